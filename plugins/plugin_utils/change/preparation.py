# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans what hosts get before the turns: settings of real servers, the agent's files, drains and weights; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import admission, commits, real_servers
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import (
    AskRequest,
    Requests,
    ServerRequest,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster, Membership


def plan_new_settings(change: Change) -> Requests:
    """Give each real server what the new revisions need. Its settings for a refused cluster stay as they are."""
    targets = {}
    for name, cluster in admission.decide(change, is_prepared=False).admitted.items():
        target = real_servers.find_target(cluster)
        if target is not None:
            targets[name] = target
    knows_all_clusters = len(targets) == len(change.clusters)

    requests = {}
    for host, server in change.servers.items():
        if not server.is_changeable or Stage.PREPARE in server.outcomes:
            continue
        memberships: list[Membership] = []
        for target in targets.values():
            memberships += target.get(host, ())
        if knows_all_clusters or server.leaves or server.has_own_addresses:
            requests[host] = ServerRequest(memberships, only=None)
        elif targets:
            requests[host] = ServerRequest(memberships, only=real_servers.add_former_names(targets, memberships))
    return requests


def plan_unpacking(change: Change) -> Requests:
    """Send a new version of the agent to all directors at once, so that their turns are shorter."""
    directors = change.directors
    return {host: None for host in commits.plan_turns(change) if directors[host].lacks_version}


def plan_sharing(change: Change) -> Requests:
    """Let each director fetch the drains and run-time weights of the others, so that its agent starts with them."""
    if not change.changes_directors:
        return {}
    requests = {}
    for cluster in admission.decide(change).admitted.values():
        if not _may_differ_in_overrides(cluster):
            continue
        # A director that is selected and was not inspected is dead.
        sources = [
            host for host, director in cluster.directors.items() if director.inspected or not director.is_selected
        ]
        for host, director in cluster.directors.items():
            if director.wants_agent:
                requests[host] = AskRequest({source: () for source in sources if source != host})
    return requests


def _may_differ_in_overrides(cluster: Cluster) -> bool:
    """Return whether an agent may lack a drain or a run-time weight that another one has."""
    variants = set()
    for director in cluster.directors.values():
        if director.wants_agent or director.overrides is not None:
            variants.add(director.overrides)
    if len(variants) > 1:
        return True
    # What a director outside --limit has is not known. It is asked only for an agent that does not run yet.
    starts_agent = None in variants
    return starts_agent and any(not director.is_selected for director in cluster.directors.values())
