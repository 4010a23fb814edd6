# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the stages that read hosts outside the play, such as those that --limit leaves out; pure.

Such a host cannot run a task itself, so one host of the play asks it with `delegate_to`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import admission, real_servers, removal, renewal
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import AskRequest, Requests

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster, Membership


def plan_new_baseline(change: Change) -> Requests:
    """Have clients' requests sent again where the preflight could not tell which services work."""
    return _delegate(change, dict.fromkeys(renewal.list_senders(change), ()))


def plan_query_of_skipped_directors(change: Change) -> Requests:
    """Ask directors for their revisions, which may show that a doubtful real server was prepared earlier."""
    hosts = []
    for cluster in admission.decide_without_servers(change).admitted.values():
        if real_servers.list_unpreparable(change, cluster):
            hosts += _list_skipped_directors(cluster)
    return _delegate(change, dict.fromkeys(hosts, ()))


def plan_query_of_skipped_servers(change: Change) -> Requests:
    """Ask the real servers that get new traffic, and that the play leaves out, whether they have the settings."""
    needed: dict[str, list[Membership]] = {}
    for cluster in admission.decide_without_servers(change).admitted.values():
        target = real_servers.find_target(cluster) or {}
        for host in real_servers.list_unpreparable(change, cluster):
            server = change.servers[host]
            if not server.is_selected and not server.is_dead and not server.leaves:
                needed.setdefault(host, []).extend(target[host])
    return _delegate(change, needed)


def plan_query_before_removal(change: Change) -> Requests:
    """Ask skipped directors whether they still send clients to a real server that is to lose all its settings."""
    hosts = []
    for server, plan in removal.plan_removals(change).items():
        if not change.servers[server].leaves:
            continue
        for cluster_name, obstacle in plan.obstacles.items():
            if obstacle.is_unknown:
                hosts += _list_skipped_directors(change.clusters[cluster_name])
    return _delegate(change, dict.fromkeys(hosts, ()))


def _list_skipped_directors(cluster: Cluster) -> list[str]:
    """Return the directors that the play has not tried to inspect. Those that it has found dead are not tried again."""
    hosts = []
    for host, director in cluster.directors.items():
        is_skipped = not director.is_selected or cluster.refusal or cluster.is_excluded
        if is_skipped and director.inspected is None:
            hosts.append(host)
    return hosts


def _delegate(change: Change, asked: Mapping[str, Sequence[Membership]]) -> Requests:
    """Let the first host of the play ask all of these hosts."""
    if not asked or not change.reached_hosts:
        return {}
    return {change.reached_hosts[0]: AskRequest(asked)}
