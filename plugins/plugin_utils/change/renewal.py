# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a play must find out again which services work, because its preflight could not tell; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import admission, progress

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster


def list_clusters(change: Change) -> dict[str, Cluster]:
    """Return the clusters that need a new baseline, and new witnesses."""
    if change.is_check_mode or not change.changes_directors:
        return {}
    plannable = admission.decide_without_servers(change).admitted
    return {name: cluster for name, cluster in plannable.items() if _is_needed(change, cluster)}


def list_senders(change: Change) -> list[str]:
    """Return the hosts that send requests for these clusters."""
    return [host for cluster in list_clusters(change).values() for host in cluster.senders]


def _is_needed(change: Change, cluster: Cluster) -> bool:
    """Return whether the baseline or the witnesses from the preflight are unfit for the turns of a cluster."""
    changing = [cluster.directors[host] for host in progress.plan_turns(cluster)]
    if not cluster.senders or all(director.leaves for director in changing):
        return False
    # The preflight has seen the harm of an interrupted play. As a baseline, it would let the same harm pass.
    if not cluster.is_rollback and any(director.has_failed_unconfirmed for director in cluster.directors.values()):
        return True
    has_left_out = not set(cluster.senders).issubset(change.live_hosts)
    for director in changing:
        if director.is_holder and not director.witnesses and has_left_out:
            return True
        # The preflight of a rollback does not know the revision to come, which may need other witnesses.
        if cluster.is_rollback and director.witnesses:
            return True
    return False
