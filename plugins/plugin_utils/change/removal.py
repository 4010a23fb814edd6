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


def plan_removals(change: Change) -> dict[str, Removal]:
    """Return a plan for each server that the play has prepared."""
    admitted = admission.list_admitted(change)[0]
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
    memberships: list[Membership] = []
    finished, obstacles = [], {}
    is_reverted = False
    for name, final in finals.items():
        cluster = change.clusters[name]
        is_stored = cluster.is_rollback or cluster.list_rejections()
        if (
            is_stored
            and not isinstance(final, Obstacle)
            and final
            and host not in final
            and name not in prepared.joined
        ):
            final = _UNLISTED  # noqa: PLW2901
        if isinstance(final, Obstacle):
            if name in prepared.outdated and final is not _NOT_CHANGED:
                obstacles[name] = final
        elif not _is_rejected_first_install(cluster) or name in prepared.joined or not cluster.settings.get(host):
            finished.append(name)
            memberships += final.get(host, ())
            if cluster.list_rejections():
                target = real_servers.find_target(cluster) or {}
                is_reverted = is_reverted or list(target.get(host, ())) != list(final.get(host, ()))
    if len(finished) == len(finals):
        return Removal(memberships, None, has_work=is_reverted or bool(prepared.outdated))
    # A stored revision has the name that its cluster had then.
    only = list(dict.fromkeys([*finished, *(membership["name"] for membership in memberships)]))
    return Removal(memberships, only, obstacles, has_work=is_reverted or not set(only).isdisjoint(prepared.outdated))


def _is_rejected_first_install(cluster: Cluster) -> bool:
    """What an earlier play has prepared for such a cluster may serve the directors of another tool."""
    standings = [
        standing for director in cluster.directors.values() for standing in (director.initial, director.latest)
    ]
    has_engine = any(standing and standing.engine for standing in standings)
    return not cluster.is_rollback and bool(cluster.list_rejections()) and not has_engine


def _plan_leave(change: Change, host: str, prepared: Outcome, finals: Mapping[str, Settings | Obstacle]) -> Removal:
    # Settings under a name that the inventory lacks may be those of any cluster before it was renamed.
    has_other_name = not set(prepared.outdated) <= set(change.clusters)
    obstacles = {}
    for name, cluster in change.clusters.items():
        if name not in prepared.outdated and not has_other_name:
            continue
        final = finals[name]
        if isinstance(final, Obstacle) or cluster.list_rejections():
            obstacle = real_servers.find_user(cluster, host)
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
