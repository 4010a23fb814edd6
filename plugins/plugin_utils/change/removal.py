# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which old settings each real server loses at the end of a play; pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import admission, real_servers
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.real_servers import Obstacle
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import Requests, ServerRequest

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
        Change,
        Cluster,
        Membership,
        Outcome,
        Settings,
    )

_NOT_CHANGED = Obstacle("the play has not changed the cluster", is_unknown=True)
_UNLISTED = Obstacle("they were not managed when this revision was made, and it may use them")


@dataclass(frozen=True)
class Removal:
    """What becomes of the old settings of one server.

    memberships: those that it keeps in the clusters of `only`.
    only: the clusters whose settings are replaced. None: all, also those that the inventory lacks.
    obstacles: by cluster, why old settings stay.
    """

    memberships: list[Membership] = field(default_factory=list)
    only: list[str] | None = None
    obstacles: Mapping[str, Obstacle] = field(default_factory=dict)
    has_work: bool = False


def plan_requests(change: Change) -> Requests:
    """Have the real servers remove the settings that no director needs any more."""
    removals = plan_removals(change)
    return {host: ServerRequest(plan.memberships, plan.only) for host, plan in removals.items() if plan.has_work}


def plan_removals(change: Change) -> dict[str, Removal]:
    """Return a plan for each server that the play has prepared."""
    admitted = admission.decide(change).admitted
    finals = {
        name: real_servers.find_final(cluster) if name in admitted else _NOT_CHANGED
        for name, cluster in change.clusters.items()
    }
    removals = {}
    for host, server in change.servers.items():
        prepared = server.outcomes.get(Stage.PREPARE)
        if prepared is None or not server.is_changeable:
            continue
        if not server.leaves:
            removals[host] = _plan_surplus(change, host, prepared, finals)
        elif change.kind is Kind.SITE:
            removals[host] = _plan_leave(change, host, prepared, finals)
    return removals


def _plan_surplus(change: Change, host: str, prepared: Outcome, finals: Mapping[str, Settings | Obstacle]) -> Removal:
    """Plan for a server that stays: it keeps what the directors need in the end, and all of a cluster in doubt.

    prepared: the outcome of its preparation. finals: the result of `find_final` for each cluster.
    """
    memberships: list[Membership] = []
    certain = []
    obstacles = {}
    has_rejected_settings = False
    for name, final in finals.items():
        cluster = change.clusters[name]
        had_settings = name not in prepared.joined
        if isinstance(final, Obstacle):
            if name in prepared.outdated and final is not _NOT_CHANGED:
                obstacles[name] = final
            continue
        if had_settings and _is_unknown_to_restored_revision(cluster, final, host):
            if name in prepared.outdated:
                obstacles[name] = _UNLISTED
            continue
        if had_settings and cluster.settings.get(host) and _is_rejected_first_install(cluster):
            continue  # what an earlier play has prepared may serve the directors of another tool
        certain.append(name)
        needed = list(final.get(host, ()))
        memberships += needed
        if cluster.list_rejections():
            rejected = real_servers.find_target(cluster) or {}
            has_rejected_settings |= list(rejected.get(host, ())) != needed

    if len(certain) == len(finals):
        return Removal(memberships, only=None, has_work=has_rejected_settings or bool(prepared.outdated))
    only = real_servers.add_former_names(certain, memberships)
    has_outdated = any(name in prepared.outdated for name in only)
    return Removal(memberships, only, obstacles, has_work=has_rejected_settings or has_outdated)


def _is_unknown_to_restored_revision(cluster: Cluster, final: Settings, host: str) -> bool:
    """Return whether the directors are back on a revision from before this server was managed."""
    is_restored = cluster.is_rollback or bool(cluster.list_rejections())
    return is_restored and bool(final) and host not in final


def _is_rejected_first_install(cluster: Cluster) -> bool:
    """Return whether the change was rejected, and no director has run an engine before or after it."""
    if cluster.is_rollback or not cluster.list_rejections():
        return False
    for director in cluster.directors.values():
        for standing in (director.initial, director.latest):
            if standing and standing.engine:
                return False
    return True


def _plan_leave(change: Change, host: str, prepared: Outcome, finals: Mapping[str, Settings | Obstacle]) -> Removal:
    """Plan for a server with real_server_state=absent: it loses the settings of each cluster that does not use it."""
    # Settings under a name that the inventory lacks may be those of any cluster before it was renamed.
    has_other_name = not set(prepared.outdated) <= set(change.clusters)
    obstacles = {}
    for name, cluster in change.clusters.items():
        if name not in prepared.outdated and not has_other_name:
            continue
        final = finals[name]
        if isinstance(final, Obstacle) or cluster.list_rejections():
            obstacle = real_servers.find_remaining_use(cluster, host)
        elif final.get(host) and not cluster.force:
            obstacle = real_servers.describe_use(name for name, one in cluster.directors.items() if not one.leaves)
        else:
            obstacle = None
        if obstacle:
            obstacles[name] = obstacle
    if not obstacles:
        return Removal(has_work=bool(prepared.outdated))
    only = [name for name in prepared.outdated if name in change.clusters and name not in obstacles]
    return Removal([], only, obstacles, has_work=bool(only))
