# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the peers process and the status why each instance has its priority. No I/O."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.masking import URL_QUERY
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import CauseKind
from ansible_collections.lvs.cluster.plugins.module_utils.status_types import READ_ONLY_TEXT, REPLICA_TEXT

from ..ipc import messages
from ..vrrp import track
from ..vrrp.reasons import RULES, Condition, Reason
from ..vrrp.router import State
from . import interface

if TYPE_CHECKING:
    from ..vrrp.track import Tracked
    from .arbiter import Arbiter
    from .instance import VirtualRouter
    from .primary_role import PrimaryRole
    from .tracking import Tracking

_NAMED_OBJECTS = 3
_OF_NETWORK = frozenset(
    (
        CauseKind.INTERFACE_MISSING,
        CauseKind.INTERFACE_DOWN,
        CauseKind.NO_ADDRESS,
        CauseKind.SOURCE_MISSING,
        CauseKind.NO_SOCKET,
        CauseKind.NO_MEMBERSHIP,
        CauseKind.NO_PACKET_SOCKET,
        CauseKind.CANNOT_SEND,
    )
)
"""The causes of FAULT that say nothing about the application. A restart of systemd-networkd brings them briefly."""


def list_standings(
    routers: Mapping[str, VirtualRouter],
    members: Mapping[str, Sequence[str]],
    arbiter: Arbiter,
    tracking: Tracking,
    primary_role: PrimaryRole,
) -> messages.Standings:
    """Return the standings of all instances. members: those of each instance's sync group."""
    standings, verdicts, replicas = {}, tracking.verdicts, tracking.list_replicas()
    troubles: list[str] = []
    failing = {name: _find_failing(instance, tracking) for name, instance in routers.items()}
    without_role = {name for name, instance in routers.items() if _has_lost_role(instance)}
    for name, instance in routers.items():
        group = members.get(name, (name,))
        symptoms = (tracking.find_symptom(each) for each in instance.plan.tracked if _lowers_priority(each, tracking))
        penalty = sum(_find_penalties(instance, verdicts).values())
        reasons = frozenset(arbiter.list_reasons(name))
        standings[name] = messages.Standing(
            reasons,
            arbiter.find_base_priority(name),
            penalty,
            bool(instance.kernel.refused),
            tuple(symptoms),
            has_lost_role=not without_role.isdisjoint(group),
            failing=frozenset().union(*(failing[member] for member in group if member in failing)),
        )
        troubles += _list_troubles(
            instance, arbiter, primary_role, replicas.union(primary_role.list_replicas(instance))
        )
    all_failing = frozenset(("check", name) for name in tracking.failing_open).union(*failing.values())
    return messages.Standings(standings, all_failing, "; ".join([*dict.fromkeys(troubles)][:_NAMED_OBJECTS]))


def _lowers_priority(tracked: Tracked, tracking: Tracking) -> bool:
    verdict = tracking.verdicts.get((tracked.kind, tracked.name))
    return bool(tracked.weight or tracked.yields) and track.is_failing(tracked, verdict)


def _find_failing(instance: VirtualRouter, tracking: Tracking) -> set[tuple[str, str]]:
    """Return the kind and name of each of its objects that lowers its priority, or passes only because of `floor`."""
    return {
        (each.kind, each.name)
        for each in instance.plan.tracked
        if _lowers_priority(each, tracking) or (each.kind == "check" and each.name in tracking.failing_open)
    }


def _list_troubles(
    instance: VirtualRouter, arbiter: Arbiter, primary_role: PrimaryRole, replicas: set[tuple[str, str]]
) -> Iterator[str]:
    """List what speaks against this director as master. The link is not encrypted, so no URL keeps its query."""
    named = set()
    for each in instance.plan.tracked:
        tracked = primary_role.describe(instance, each)
        if tracked["failing"]:
            named.add(f"{each.kind} {each.name}")
            result = f" ({URL_QUERY.sub('', tracked['last'])})" if tracked["last"] else ""
            yield REPLICA_TEXT if (each.kind, each.name) in replicas else f"{each.kind} {each.name} fails{result}"
    yield from (str(cause) for cause in instance.causes if str(cause) not in named)
    for reason, text in arbiter.list_reasons(instance.plan.name).items():
        is_told = reason in (Reason.TRACKED_FAILS, Reason.READ_ONLY) and named
        if RULES[reason].condition not in (Condition.NONE, Condition.TAKEOVER) and not is_told:
            yield READ_ONLY_TEXT if reason is Reason.READ_ONLY else text


def _has_lost_role(instance: VirtualRouter) -> bool:
    """After a start, each check is a cause of FAULT until its first result, although nothing has failed."""
    return any(not cause.is_pending and cause.kind not in _OF_NETWORK for cause in instance.causes)


def explain_state(instance: VirtualRouter, arbiter: Arbiter, verdicts: track.Verdicts) -> str:
    """Return in one line why an instance is or is not master."""
    router, name = instance.machine, instance.plan.name
    if router.state is State.INIT:
        return "it has not started yet"
    if router.state is State.FAULT:
        return f"it takes no part in the election: {router.reason}"
    reasons, texts = arbiter.decide(name).reasons, arbiter.list_reasons(name)
    causes = [texts[reason] for reason in reasons]
    if not any(RULES[reason].overrides for reason in reasons):
        failing = list(_find_penalties(instance, verdicts))
        causes += [f"{each.kind} {each.name} fails" for each in failing[:_NAMED_OBJECTS]]
    election = _describe_election(instance)
    return f"{election}: {'; '.join(dict.fromkeys(causes))}" if causes else election


def _describe_election(instance: VirtualRouter) -> str:
    router, heard = instance.machine, instance.last_advert
    if router.state is State.MASTER:
        if router.farewells is not None:
            return "it serves until another director takes its offer"
        return f"no director preempts its priority {router.priority}"
    if heard is None or not heard.advert.priority:
        return f"it waits for the election with priority {router.priority}"
    master = f"{interface.text(heard.source)} has priority {heard.advert.priority}, and this one {router.priority}"
    if heard.advert.priority > router.priority:
        return master
    if heard.advert.priority == router.priority:
        return f"{master}, so it does not preempt"
    if not router.settings.preempt:
        return f"{master} with nopreempt"
    if router.preempt_at is not None:
        return f"{master}, but it waits for preempt_delay"
    return f"{master}, but it waits for its sync group" if router.wants_master else f"{master}, so it preempts soon"


def _find_penalties(instance: VirtualRouter, verdicts: track.Verdicts) -> dict[track.Tracked, int]:
    """Return the failed tracked objects with a weight, each with the priority that it costs."""
    penalties = {}
    for each in instance.plan.tracked:
        verdict = verdicts.get((each.kind, each.name))
        if each.weight and track.is_failing(each, verdict):
            penalties[each] = abs(track.priority_change(each, verdict) or each.weight)
    return penalties
