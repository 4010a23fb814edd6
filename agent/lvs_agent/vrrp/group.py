# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sync groups: virtual routers that are MASTER only together (keepalived's vrrp_sync_group).

Pure, one level above machine.step: an event to one member may change all. They become MASTER when every member wants to
or already is. If one becomes BACKUP all do, and if one is in FAULT all are, until every fault is gone. An operator's
request to one member applies to all. A router without a group is treated as a group of one, where none of this has an
effect.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import GROUP_FAULT, GROUP_PENDING

from . import machine
from .events import (
    AdvertReceived,
    Announce,
    Effect,
    Event,
    FaultCleared,
    FaultRaised,
    Notice,
    Notify,
    PlannedEnd,
    PlannedTakeOver,
    PlannedYield,
    Startup,
    StepDown,
    TakeOver,
    TimerExpired,
    WantMaster,
)
from .router import Router, State, replace

WANTS_MASTER = WantMaster()


@dataclass(frozen=True)
class Regrouped:
    """A reload changed the members of sync groups. A MASTER stays MASTER for now: see `_follow_backup`."""


Members = Mapping[str, Router]
MemberEffects = tuple[tuple[str, Effect], ...]


def state(members: Members) -> State:
    """The state of the group: the worst of its members' states. INIT while it is unknown whether there is a fault."""
    states = {State.INIT if router.undecided else router.state for router in members.values()}
    return next(state for state in (State.INIT, State.FAULT, State.BACKUP, State.MASTER) if state in states)


def find_common_state(members: Members) -> State | None:
    """Return the state of the group, or None while some members are MASTER and others BACKUP, as after a reload."""
    worst = state(members)
    is_split = worst is State.BACKUP and any(router.state is State.MASTER for router in members.values())
    return None if is_split else worst


def step(members: Members, name: str, event: Event | Regrouped, now: float) -> tuple[dict[str, Router], MemberEffects]:
    """Apply `event` to the member `name`, and its consequences to the others; return (member, effect) in order."""
    progress = _Progress(members)
    if isinstance(event, (PlannedTakeOver, PlannedYield, PlannedEnd)):  # a request to one member applies to all
        progress.each(members, event, now)
        _follow_master(progress, members, now)
        return progress.members, tuple(progress.effects)
    if isinstance(event, Regrouped):
        _share_faults(progress, now)
        return progress.members, tuple(progress.effects)
    if isinstance(event, Startup) and _joins_master(members, name):
        progress.members[name], _as_backup = machine.step(members[name], event, now)
        progress.apply_event(name, TakeOver(), now)
        return progress.members, tuple(progress.effects)
    before = progress.members[name].state
    effects = progress.apply_event(name, event, now)
    if len(members) == 1:
        if any(isinstance(effect, WantMaster) for effect in effects):
            progress.apply_event(name, TakeOver(), now)
        return progress.members, tuple(progress.effects)
    after = progress.members[name].state
    others = [other for other in members if other != name]
    if any(isinstance(effect, WantMaster) for effect in effects):
        if all(progress.ready(other) for other in others):
            progress.each(members, TakeOver(), now)
    elif before is State.MASTER and after is State.BACKUP:
        progress.each(others, StepDown(), now)
    elif isinstance(event, AdvertReceived):
        _announce_again(progress, others, effects)
        if after is State.BACKUP and event.priority and progress.members[name].deadline != members[name].deadline:
            _follow_backup(progress, others, now)
    if isinstance(event, (FaultRaised, FaultCleared)):
        _share_faults(progress, now)
    return progress.members, tuple(progress.effects)


def alone(router: Router, event: Event, now: float) -> tuple[Router, tuple[Effect, ...]]:
    """As `step`, for a router without a group."""
    after, effects = machine.step(router, event, now)
    if after.wants_master and WANTS_MASTER in effects:
        after, effects = machine.step(after, TakeOver(), now)
    return after, effects


def rehearse(members: Members, name: str, now: float) -> None:
    """Compute an imminent takeover and discard the result, so that the real one runs with warm CPU caches."""
    deadline = members[name].deadline
    if deadline is not None and now < deadline:
        step(members, name, TimerExpired(), deadline)


class _Progress:
    """The members during one step, and the effects so far."""

    def __init__(self, members: Members) -> None:
        self.members = dict(members)
        self.effects: list[tuple[str, Effect]] = []

    def apply_event(self, name: str, event: Event, now: float, *, silent: bool = False) -> tuple[Effect, ...]:
        """Apply an event to one member. `silent`: without notifications; as in keepalived only members with a
        fault of their own notify at the start.
        """
        self.members[name], effects = machine.step(self.members[name], event, now)
        if silent:
            effects = tuple(effect for effect in effects if not isinstance(effect, Notify))
            self.members[name] = replace(self.members[name], silent_fault=True)
        self.effects += [(name, effect) for effect in effects if not isinstance(effect, WantMaster)]
        return effects

    def each(self, names: Iterable[str], event: Event, now: float) -> None:
        for name in names:
            self.apply_event(name, event, now)

    def ready(self, name: str) -> bool:
        router = self.members[name]
        return router.wants_master or router.state is State.MASTER


def _joins_master(members: Members, name: str) -> bool:
    """Return whether a reload has added this member to a group that is MASTER. Their election is then decided."""
    running = [router for router in members.values() if router.state is not State.INIT]
    is_serving = bool(running) and all(router.state is State.MASTER and router.farewells is None for router in running)
    return is_serving and not members[name].faults


def _share_faults(progress: _Progress, now: float) -> None:
    """Put the others in FAULT if a member has a fault of its own, or if that is still unknown."""
    own = {name: router.faults - {GROUP_FAULT, GROUP_PENDING} for name, router in progress.members.items()}
    faulty = {name for name, faults in own.items() if any(not fault.is_pending for fault in faults)}
    unsure = {name for name, faults in own.items() if faults} - faulty
    for name, router in list(progress.members.items()):
        held = {GROUP_FAULT: bool(faulty - {name}), GROUP_PENDING: bool(unsure - {name})}
        for cause, is_held in held.items():
            if is_held and cause not in router.faults:
                progress.apply_event(name, FaultRaised(cause), now, silent=router.undecided)
        for cause, is_held in held.items():
            if not is_held and cause in router.faults:
                progress.apply_event(name, FaultCleared(cause), now)


def _follow_master(progress: _Progress, before: Members, now: float) -> None:
    """One member preempts at the end of a request, while another has lost the adverts and sees no master to preempt.

    The old master gives up its whole group, so that member must not wait for its timer.
    """
    members = progress.members
    if any(before[name].state is State.BACKUP and members[name].state is State.MASTER for name in members):
        waiting = [name for name, router in members.items() if router.state is State.BACKUP and router.wants_master]
        progress.each(waiting, TakeOver(), now)


def _follow_backup(progress: _Progress, others: Iterable[str], now: float) -> None:
    """Make masters yield after a BACKUP member has accepted another router as its master.

    A reload can put both into one group. A master that is already yielding finishes its planned switch.
    """
    for name in others:
        router = progress.members[name]
        if router.state is State.MASTER and router.farewells is None:
            progress.apply_event(name, StepDown(), now)


def _announce_again(progress: _Progress, others: Iterable[str], effects: Iterable[Effect]) -> None:
    """Repeat the announcements of all members after a split brain, which only one of them noticed."""
    if not any(isinstance(effect, Notify) and effect.notice is Notice.MASTER_RX_LOWER_PRI for effect in effects):
        return
    for name in others:
        router = progress.members[name]
        repeat = router.settings.garp_lower_prio_repeat
        if router.state is State.MASTER and repeat:
            progress.effects.append((name, Announce(router.settings.addresses, repeat)))
