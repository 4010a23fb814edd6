# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans which hosts are examined after the turns, and which clusters get a verdict; pure."""

from __future__ import annotations

from functools import reduce
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.change.untouched import Untouched
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import admission, progress, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Stage

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import Requests


def plan_comparison(change: Change) -> Requests:
    """Examine the hosts if a director has changed, to compare the services with those before the play."""
    if not list_changed(change):
        return {}
    return _request_reports(change)


def plan_last_examination(change: Change) -> Requests:
    """Examine the hosts for the verdict, unless the reports of the preflight or of the comparison still hold."""
    if not has_verdict(change) or not has_changed(change):
        return {}
    was_compared = bool(list_changed(change))
    has_removed_since = any(Stage.REMOVE in server.outcomes for server in change.servers.values())
    has_waited = any(Stage.WAIT in director.outcomes for director in change.directors.values())
    if was_compared and not has_removed_since and not has_waited:
        return {}
    return _request_reports(change)


def _request_reports(change: Change) -> Requests:
    kept = set(list_kept_reports(change))
    return {host: None for host in change.reached_hosts if host not in kept}


def list_changed(change: Change) -> list[str]:
    """Return the directors whose change is judged by its effect on clients."""
    if change.is_check_mode:
        return []
    return [host for cluster in change.clusters.values() for host in progress.list_changed(cluster)]


def find_untouched(change: Change) -> dict[str, Untouched]:
    """Return, by cluster, what the play cannot have broken."""
    untouched = {}
    for name, cluster in change.clusters.items():
        turns = [cluster.directors[host].outcomes[Stage.TURN] for host in progress.list_changed(cluster)]
        if turns and not _has_changed_members(change, name, cluster):
            untouched[name] = reduce(Untouched.intersect, [Untouched.load(turn.untouched) for turn in turns])
    return untouched


def _has_changed_members(change: Change, name: str, cluster: Cluster) -> bool:
    """Return whether the play has changed a real server that may have had clients of this cluster already."""
    for host, server in change.servers.items():
        prepared = server.outcomes.get(Stage.PREPARE)
        is_member = cluster.is_rollback or cluster.settings.get(host)
        if is_member and prepared and prepared.is_changed and name not in prepared.joined:
            return True
    return False


def list_kept_reports(change: Change) -> list[str]:
    """Return the real servers that have not changed since the preflight, and so are not examined again."""
    if change.kind is not Kind.SITE:
        return []
    hosts = []
    for host, server in change.servers.items():
        prepared = server.outcomes.get(Stage.PREPARE)
        is_unchanged = prepared is not None and not prepared.is_changed and Stage.REMOVE not in server.outcomes
        if is_unchanged and server.is_examined and host not in change.directors and host not in change.probe_hosts:
            hosts.append(host)
    return hosts


def has_changed(change: Change) -> bool:
    """Return whether hosts may differ from what the preflight has seen, or from the cluster configuration."""
    for cluster in admission.decide(change).admitted.values():
        if any(director.needs_change for director in cluster.directors.values()):
            return True
    for _host, stage, outcome in change.list_outcomes():
        if outcome.is_changed or stage in (Stage.END_PENDING, Stage.TURN):
            return True
    return False


def list_judged_directors(change: Change) -> list[str]:
    """Return the directors of the clusters that get a verdict, also the dead ones."""
    failed = report.list_failed_clusters(change)
    hosts = []
    for name, cluster in change.clusters.items():
        if name not in failed and cluster.is_selected:
            hosts += [
                host for host, director in cluster.directors.items() if director.is_selected and not director.leaves
            ]
    return hosts


def has_verdict(change: Change) -> bool:
    """Return whether the play ends by saying if clients are served. It does not with --check, or with no director."""
    is_tagged = change.changes_directors or change.changes_servers
    return is_tagged and not change.is_check_mode and bool(list_judged_directors(change))
