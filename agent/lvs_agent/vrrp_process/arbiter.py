# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one owner of the virtual routers' priorities and offers. Features only add and remove their reasons here.

vrrp/reasons.py and vrrp/arbiter.py decide. A reason of one instance applies to its whole sync group. A group with the
address owner has none, because its addresses are the host's own.
"""

from __future__ import annotations

import contextlib
import logging
import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Callable

from ..control import events
from ..vrrp import arbiter, reasons
from ..vrrp.events import Event, PlannedYield, PriorityChanged
from ..vrrp.fitness import Fitness, scale_skew
from ..vrrp.planned import INSISTING, LOWEST_PRIORITY
from ..vrrp.reasons import RULES, Decision, Decline, Failback, Reason
from ..vrrp.router import OWNER, Router, State

if TYPE_CHECKING:
    from ..ipc.messages import Lease
    from ..loop import Loop
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

_YIELDING = (LOWEST_PRIORITY, reasons.READ_ONLY_PRIORITY)


@dataclass(frozen=True)
class Ports:
    """Access to the rest of the VRRP process."""

    routers: Mapping[str, VirtualRouter]
    members: Callable[[str], tuple[str, ...]]
    """Gives the running members of an instance's sync group, at least itself."""
    deliver: Callable[[str, Event], None]
    begin_failback: Callable[[str, Failback], None]
    end_takeover: Callable[[str], None]
    on_change: Callable[[], None]
    """Called when reasons or priorities may have changed."""


@dataclass
class _Entry:
    """What is known of one instance."""

    tracked: int
    """The priority by the file and its tracking."""
    texts: dict[Reason, str] = field(default_factory=dict)
    lease: Lease | None = None
    timers: arbiter.Timers = field(default_factory=arbiter.Timers)
    """Equal in all members of a group, so that a reload can remove any of them."""
    fitness: Fitness = Fitness.FIT
    declined: Decline = Decline.NONE
    heard_interval: float = math.inf
    """The advert interval of the master that it has just replaced, whose standby waits only so long for an offer."""


class Arbiter:
    """The reasons of all instances. Each change takes effect before the call returns, or at the end of `gather`."""

    def __init__(self, loop: Loop, ports: Ports) -> None:
        self._loop, self._ports = loop, ports
        self._entries: dict[str, _Entry] = {}
        self._pending: dict[str, str] = {}
        """The groups that need a step, by their first member, each with `View.at_once`."""
        self._is_gathering = False

    # reasons

    def add(self, name: str, reason: Reason, text: str = "", *, at_once: str = "") -> bool:
        """Add a reason, and return whether it is new.

        text: for the status. at_once: why the VIPs move now, and not by VRRP's timers.
        """
        texts = self._find_entry(name).texts
        is_new = reason not in texts
        texts[reason] = text or RULES[reason].text
        if is_new and RULES[reason].is_urgent:
            self.give_up(name)
        elif is_new or at_once:
            self.update(name, at_once)
        return is_new

    def remove(self, name: str, reason: Reason, *, at_once: str = "", fails_back: bool = True) -> None:
        """Remove a reason. fails_back: False if the link that a failback would wait for is gone."""
        texts = self._find_entry(name).texts
        if texts.pop(reason, None) is None:
            return
        failback = RULES[reason].failback
        is_last = all(RULES[other].failback is Failback.NONE for other in texts)
        is_backup = self._ports.routers[name].machine.state is State.BACKUP
        with self.gather():
            if fails_back and failback is not Failback.NONE and is_last and is_backup:
                self._ports.begin_failback(name, failback)
            self.update(name, at_once)

    def assign(self, reason: Reason, texts: Mapping[str, str], *, fails_back: bool = True) -> None:
        """Let exactly these instances have a reason."""
        with self.gather():
            for name in self._ports.routers:
                if name in texts:
                    self.add(name, reason, texts[name])
                else:
                    self.remove(name, reason, fails_back=fails_back)

    def assign_leases(self, leases: Mapping[str, Lease]) -> None:
        """As `assign`, for SERVES_MORE."""
        with self.gather():
            for name in self._ports.routers:
                entry = self._find_entry(name)
                if entry.lease != leases.get(name):
                    entry.lease = leases.get(name)
                    self.update(name)

    def offer(self, name: str, *, after_notice: bool = False) -> None:
        """Make one full offer, if the instance is master with priority 1. after_notice: backups hear that first."""
        members = self._ports.members(name)
        due = self._loop.now() + (arbiter.FIRST_OFFER * self._find_interval(members) if after_notice else 0.0)
        first = self._find_entry(members[0])
        first.timers = replace(first.timers, asked_at=min(due, first.timers.asked_at))
        self.update(name)

    def give_up(self, name: str) -> None:
        """Offer at once, even against an operator's takeover."""
        with self.gather():
            self._ports.end_takeover(name)
            self.offer(name)

    def take_missed_offer(self, name: str) -> None:
        """Let a backup take the VIPs from a master that is read-only, or has offered them while it was in FAULT."""
        self._find_entry(self._ports.members(name)[0]).declined = Decline.LAST_RESORT
        self.update(name)

    @contextlib.contextmanager
    def gather(self) -> Iterator[None]:
        """Apply several changes together, so that no state between them moves a VIP."""
        if self._is_gathering:
            yield
            return
        self._is_gathering = True
        try:
            yield
            while self._pending:
                for name in list(self._pending):
                    self._step(name, self._pending.pop(name))
        finally:
            self._is_gathering = False

    # the routers

    def set_tracked(self, name: str, priority: int) -> bool:
        """Take the priority by the file and its tracking. Return whether it has changed, and so needs an `update`."""
        entry = self._find_entry(name)
        before, entry.tracked = entry.tracked, priority
        return priority != before

    def set_fitness(self, name: str, fitness: Fitness) -> None:
        """Take the worst grade of what an instance tracks. A dead application must not wait for the next offer."""
        entry = self._find_entry(name)
        before, entry.fitness = entry.fitness, fitness
        if fitness is before:
            return
        if fitness is Fitness.DEAD:
            self.give_up(name)
        else:
            self.update(name)

    def update(self, name: str, at_once: str = "") -> None:
        """Give an instance and its group what their reasons say."""
        first = self._ports.members(name)[0]
        with self.gather():
            self._pending[first] = at_once or self._pending.get(first, "")

    def on_moved(self, name: str, before: Router) -> None:
        """Follow a change of state, after the present work."""
        entry = self._find_entry(name)
        entry.declined = Decline.NONE
        if entry.texts or entry.lease is not None or before.planned is not None:
            entry.heard_interval = before.active_adver_interval
            self._wake(self._ports.members(name)[0], self._loop.now())

    def rename(self, names: Mapping[str, str]) -> None:
        """Follow a reload. names: new name by old name, of the instances that continue. Each needs an `update`."""
        for name in self._entries:
            self._wake(name, math.inf)
        self._entries = {names[name]: entry for name, entry in self._entries.items() if name in names}

    # questions

    def can_move(self, name: str) -> bool:
        """Return whether reasons apply to an instance."""
        return all(self._ports.routers[member].plan.settings.priority != OWNER for member in self._ports.members(name))

    def list_reasons(self, name: str) -> dict[Reason, str]:
        """Return the reasons of an instance's group with their texts, also those that another one overrides."""
        entries = [self._find_entry(member) for member in self._ports.members(name)]
        texts: dict[Reason, str] = {}
        for entry in entries:
            texts.update(entry.texts)
        lease = entries[0].lease
        if lease is not None and all(_has_valid_lease(entry, texts) for entry in entries):
            texts[Reason.SERVES_MORE] = lease.text
        return texts if not texts or self.can_move(name) else {}

    def decide(self, name: str) -> Decision:
        """Return what follows from an instance's reasons."""
        return _decide(self._find_entry(name), self.list_reasons(name), self._find_fitness(name))

    def find_base_priority(self, name: str) -> int:
        """As in vrrp/reasons.py."""
        return reasons.find_base_priority(self._find_entry(name).tracked, self.list_reasons(name))

    def interpret_resignation(self, name: str) -> int:
        """Return the priority that an advert with priority 0 counts for. A declined offer is a sign of life."""
        router = self._ports.routers[name]
        needed = Decline.LAST_RESORT if router.reasons.heard_priority == LOWEST_PRIORITY else Decline.ALL
        declines = router.machine.state is State.BACKUP and self.decide(name).declines >= needed
        self._find_entry(name).declined = needed if declines else Decline.NONE
        return LOWEST_PRIORITY if declines else 0

    def scale_skew(self, name: str, priority: int) -> float:
        """As in vrrp/fitness.py, after an advert that counts for this priority, or by `Rule.keeps_skew`."""
        router, entry = self._ports.routers[name], self._find_entry(name)
        if entry.texts and all(RULES[reason].keeps_skew for reason in self.list_reasons(name)):
            return (OWNER + 1 - entry.tracked) / (OWNER + 1 - router.machine.priority)
        is_insistent = not priority and router.reasons.heard_priority == INSISTING
        if not is_insistent and entry.fitness is not Fitness.DEAD:
            return 1.0
        is_master_dead = is_insistent and any(each.yields for each in router.plan.tracked)
        return scale_skew(self._find_fitness(name), is_master_dead=is_master_dead)

    # the step

    def _find_entry(self, name: str) -> _Entry:
        if name not in self._entries:
            self._entries[name] = _Entry(self._ports.routers[name].plan.settings.priority)
        return self._entries[name]

    def _find_fitness(self, name: str) -> Fitness:
        return max(self._find_entry(member).fitness for member in self._ports.members(name))

    def _find_interval(self, members: tuple[str, ...]) -> float:
        return max(self._ports.routers[member].machine.settings.advert_int for member in members)

    def _step(self, name: str, at_once: str) -> None:
        members, routers, texts = self._ports.members(name), self._ports.routers, self.list_reasons(name)
        entries = [self._find_entry(member) for member in members]
        fitness = self._find_fitness(name)
        for member, entry in zip(members, entries):
            own = _decide(entry, texts, fitness).own
            if own != routers[member].machine.own:
                log.info(events.VRRP_PRIORITY, member, routers[member].machine.own, own)
                self._ports.deliver(member, PriorityChanged(own))
        view = arbiter.View(
            [routers[member].machine for member in members],
            _decide(entries[0], texts, fitness),
            min(self._find_interval(members), *(entry.heard_interval for entry in entries)),
            claims=any(entry.lease is not None and entry.lease.claims for entry in entries),
            declined=entries[0].declined if routers[name].machine.master_priority in _YIELDING else Decline.NONE,
            at_once=at_once,
        )
        timers, planned = arbiter.step(entries[0].timers, view, self._loop.now())
        for entry in entries:
            entry.timers, entry.heard_interval = timers, math.inf
        self._wake(name, timers.wake_at)
        for event in planned:
            self._ports.deliver(name, _add_cause(event, view.decision, texts))
        self._ports.on_change()

    def _wake(self, name: str, when: float) -> None:
        self._loop.wake(("arbiter", name), when if math.isfinite(when) else None, lambda _now: self.update(name))


def _decide(entry: _Entry, texts: Mapping[Reason, str], fitness: Fitness) -> Decision:
    return reasons.decide(entry.tracked, texts, 0 if entry.lease is None else entry.lease.priority, fitness)


def _add_cause(event: Event, decision: Decision, texts: Mapping[Reason, str]) -> Event:
    """A master hands over in the same way whatever the cause, but only an operator's request is called a standby."""
    if not isinstance(event, PlannedYield) or Reason.STANDBY in decision.reasons:
        return event
    return replace(event, reason="; ".join(texts[reason] for reason in decision.reasons) or "it handed over")


def _has_valid_lease(entry: _Entry, texts: Mapping[Reason, str]) -> bool:
    """A lease must not hide a fault or a standby that its grantor did not know of, even if the link is gone."""
    return entry.lease is not None and reasons.find_base_priority(entry.tracked, texts) >= entry.lease.base
