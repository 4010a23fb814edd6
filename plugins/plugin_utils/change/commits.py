# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the stages that change the revision of directors: turns, reverts, and the end of pending changes; pure.

progress.py decides for one cluster. This file joins the clusters, and makes the requests.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import admission, progress, real_servers
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Outcome, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import (
    CommitRequest,
    Requests,
    SettleRequest,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.witnesses import drop_accepted

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.progress import Step
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster

HOLD_PER_TURN = 150.0
"""The time in seconds that a hold lasts for each director that is changed after the held one."""


def plan_end_of_interrupted_change(change: Change) -> Requests:
    """Have the directors finish or revert the unconfirmed change that an earlier play has left."""
    requests = {}
    for cluster in change.clusters.values():
        for host in progress.list_pending(cluster):
            wanted = cluster.directors[host].revision if progress.may_finish(cluster) else ""
            requests[host] = SettleRequest(progress.may_release(cluster, host), wanted)
    return requests


def has_turns(change: Change) -> bool:
    """Return whether any director gets a turn, provided that the real servers can be prepared."""
    clusters = admission.decide(change, is_prepared=False).admitted.values()
    return change.changes_directors and any(map(progress.plan_turns, clusters))


def plan_turns(change: Change) -> Requests:
    """Return the turns of all directors, in order. A cluster gets no more turns once a director has rejected one."""
    if not change.changes_directors:
        return {}
    clusters = admission.decide(change).admitted.values()
    steps = _join_clusters([progress.plan_turns(cluster) for cluster in clusters])
    requests = {}
    for cluster in clusters:
        if cluster.list_rejections():
            continue
        hosts = [host for host in cluster.directors if host in steps]
        is_joint = any(steps[host].hold for host in hosts)
        for host in hosts:
            requests[host] = _request_turn(change, cluster, host, steps[host], is_joint=is_joint)
    return {host: requests[host] for host in steps if host in requests}


def _request_turn(change: Change, cluster: Cluster, host: str, step: Step, *, is_joint: bool) -> CommitRequest:
    """Return what one director does in its turn. is_joint: its cluster holds a director."""
    director = cluster.directors[host]
    witnesses = drop_accepted(director.witnesses, cluster.accepted, is_protected=cluster.is_protected)
    if step.hold or change.is_check_mode:
        witnesses = {}
    if step.restore:
        return CommitRequest(step.restore.id, step.hold, rejects=True, witnesses=witnesses)
    unpacked = director.outcomes.get(Stage.UNPACK)
    return CommitRequest(
        director.revision,
        step.hold,
        real_servers=real_servers.select_stored(change, cluster),
        has_version=bool(unpacked and not unpacked.error),
        lacks_key=director.lacks_key,
        leaves=director.leaves,
        only_reloads=director.only_reloads and not director.lacks_key,
        witnesses=witnesses,
        hands_over=change.kind is Kind.UPGRADE and not is_joint and not director.leaves and director.is_holder,
    )


def plan_settling(change: Change) -> Requests:
    """After the turns, have the directors finish or revert what is pending, and say where they stand."""
    return _request_settling(change, progress.list_unsettled)


def plan_rereading(change: Change) -> Requests:
    """If clients fail after the turns, ask the directors where they stand: the VIPs may have moved."""
    return _request_settling(change, progress.list_regressed)


def plan_reverts(change: Change) -> Requests:
    """Return the reverts of all directors, in order. A cluster gets no more of them once one has failed."""
    steps = _join_clusters([progress.plan_reverts(cluster) for cluster in change.clusters.values()])
    stopped: set[str] = set()
    for cluster in change.clusters.values():
        for director in cluster.directors.values():
            revert = director.outcomes.get(Stage.REVERT, Outcome())
            if revert.error or revert.rejection:
                stopped.update(cluster.directors)
    requests = {}
    for host, step in steps.items():
        if step.restore and host not in stopped:
            requests[host] = CommitRequest(step.restore.id, step.hold, step.discard)
    return requests


def plan_settling_after_reverts(change: Change) -> Requests:
    """After the reverts, have the directors finish what is pending, and say where they stand."""
    return _request_settling(change, progress.list_unsettled_after_reverts)


def _request_settling(change: Change, select_hosts: Callable[[Cluster], list[str]]) -> Requests:
    requests = {}
    for cluster in change.clusters.values():
        for host in select_hosts(cluster):
            requests[host] = SettleRequest(release=progress.may_release(cluster, host))
    return requests


def _join_clusters(plans: Sequence[Mapping[str, Step]]) -> dict[str, Step]:
    """Put the steps of all clusters into one order, and give each hold the time for the steps after it.

    Holds end only after the last step of all, so the clusters that have any come last.
    """
    without_holds: dict[str, Step] = {}
    with_holds: dict[str, Step] = {}
    for plan in plans:
        if any(step.hold for step in plan.values()):
            with_holds.update(plan)
        else:
            without_holds.update(plan)
    steps = {**without_holds, **with_holds}
    remaining = len(steps)
    for host, step in steps.items():
        remaining -= 1
        if step.hold:
            steps[host] = replace(step, hold=replace(step.hold, seconds=HOLD_PER_TURN * remaining))
    return steps
