# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a director that cannot forward or judge the last resort: it yields to any other, and serves if there is none.

Its routers have priority 1, so that any other preempts them. For those with nopreempt or preempt_delay, a MASTER also
offers its addresses by a standby (vrrp/planned.py), and keeps them if nobody takes over. An impaired BACKUP declines
the offer of an impaired MASTER, so that the addresses stay where they are if no director is able.

Single routers yield in the same way when the peers process has found a director that serves more (peers/yielding.py).
One whose tracked quorum holds only because of `floor` still serves, so its offers are brief, and it declines none.
"""

from __future__ import annotations

import logging
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Callable

from ..ipc.messages import Yielding
from ..problem import Finding, make_finding
from ..vrrp.events import Event, PlannedEnd, PlannedStandBy
from ..vrrp.planned import STANDBY, may_offer_briefly
from ..vrrp.router import OWNER, Router, State

if TYPE_CHECKING:
    from ..loop import Loop
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

PRIORITY = 1
CHECK_INTERVAL = 0.1
"""Seconds between two checks of the routers while this director is impaired."""
FIRST_OFFER = 1.5
"""Advert intervals before the first offer, so that the others have heard priority 1."""
OFFER_INTERVAL = 10.0
"""Seconds from an offer that nobody took to the next one."""
DECISION_TTL = 10.0
"""Seconds for which a decision of the peers process holds, so that it ends when that process fails."""
_NO_DECISION = Yielding({}, frozenset(), {})


def may_offer(group: Sequence[Router], *, is_requested: bool) -> bool:
    """Return whether a sync group can offer its addresses. In an operator's standby it is MASTER as the last one."""
    allowed = (None, STANDBY) if is_requested else (None,)
    return all(one.state is State.MASTER and one.farewells is None and one.planned in allowed for one in group)


def find_end_of_offer(group: Sequence[Router], *, is_requested: bool) -> Event | None:
    """Return the event that restores the priority from before an offer. One that nobody takes ends any standby."""
    if not is_requested:
        return PlannedEnd(waiting=True) if any(one.planned == STANDBY for one in group) else None
    return PlannedStandBy(offers=False) if any(one.planned is None for one in group) else None


class LastResort:
    """The impairments of this director, and the offers of its routers."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        members: Callable[[str], tuple[str, ...]],
        deliver: Callable[[str, Event], None],
        is_requested: Callable[[str], bool],
        on_change: Callable[[], None],
    ) -> None:
        """members: gives those of an instance's group, at least itself. is_requested: whether an operator's request
        holds for an instance. on_change: called when the director becomes impaired or able.
        """
        self._loop, self._routers, self._members, self._deliver = loop, routers, members, deliver
        self._is_requested, self._on_change = is_requested, on_change
        self.reasons: dict[str, str] = {}
        """Why this director is impaired, by the source of the report."""
        self.failing_open: Mapping[str, str] = {}
        """By instance, why it yields although the director is able."""
        self.decision = _NO_DECISION
        self.on_yielding: Callable[[str], None] = lambda _name: None
        """Called with each instance that begins or ceases to yield on its own."""
        self._due: dict[VirtualRouter, float] = {}
        self._offering: set[VirtualRouter] = set()

    def report(self, source: str, reason: str) -> None:
        """Take a source's present reason; empty if it has none."""
        if self.reasons.get(source, "") == reason:
            return
        was_impaired = bool(self.reasons)
        if reason:
            self.reasons[source] = reason
            log.error("this director yields to any other: %s", reason)
        else:
            log.info("no longer true: %s", self.reasons.pop(source))
        if was_impaired != bool(self.reasons):
            self._on_change()
            self._check(self._loop.now())

    def set_failing_open(self, reasons: Mapping[str, str]) -> None:
        """Take the instances whose tracked quorum holds only because of `floor`, with the reasons."""
        before, self.failing_open = self.failing_open, reasons
        changed = sorted(before.keys() ^ reasons.keys())
        for name in changed:
            if name in reasons:
                log.error("(%s) yields to any other director: %s", name, reasons[name])
            else:
                log.info("(%s) no longer true: %s", name, before[name])
            if name in self._routers:
                self.on_yielding(name)
        added = [self._routers[name].plan.settings.advert_int for name in reasons if name not in before]
        if added:  # meanwhile the other directors see a failure of the servers too
            self._loop.wake("failing open", self._loop.now() + FIRST_OFFER * max(added), self._offer_briefly)

    def _offer_briefly(self, now: float) -> None:
        for name in self.failing_open:
            group = [self._routers[member].router for member in self._members(name)]
            if all(map(may_offer_briefly, group)):
                self._deliver(name, PlannedStandBy(is_brief=True))
        if self.failing_open:
            self._loop.wake("failing open", now + OFFER_INTERVAL, self._offer_briefly)

    def follow(self, decision: Yielding) -> None:
        """Apply the result of the comparison with other directors."""
        before, self.decision, now = self.decision, decision, self._loop.now()
        expires_at = None if decision == _NO_DECISION else now + DECISION_TTL
        self._loop.wake("yielding", expires_at, lambda _now: self.follow(_NO_DECISION))
        for name in sorted(before.instances.keys() ^ decision.instances.keys()):
            if name in self._routers:
                self.on_yielding(name)
        if decision.offers != before.offers:
            self._check(now)

    def yields(self, name: str) -> bool:
        """Return whether an instance yields to other directors."""
        return bool(self.reasons) or name in self.decision.instances or name in self.failing_open

    def limit(self, router: VirtualRouter, priority: int) -> int:
        """The priority that a router may have. The owner's addresses are the host's own, and cannot move."""
        return PRIORITY if self.yields(router.plan.name) and router.plan.settings.priority != OWNER else priority

    def interpret(self, router: Router, priority: int) -> int:
        """The priority that a received advert counts for: an impaired master's offer is a sign of life here."""
        declines = self.reasons and router.state is State.BACKUP and router.master_priority == PRIORITY
        return PRIORITY if priority == 0 and declines else priority

    def list_problems(self) -> list[Finding]:
        """One problem for each reason."""
        problems = [
            make_finding("last-resort", source, f"this director has priority 1 and yields to any other: {reason}")
            for source, reason in self.reasons.items()
        ]
        for name, reason in self.failing_open.items():
            text = f"{name} has priority 1 and yields to any other director: {reason}"
            problems.append(make_finding("last-resort", name, text))
        return problems

    def _check(self, now: float) -> None:
        leaders = {one: name for name, one in self._routers.items() if self._members(name)[0] == name}
        offers = {one for name, one in self._routers.items() if self.reasons or name in self.decision.offers}
        self._due = {one: due for one, due in self._due.items() if one in offers and one.router.state is State.MASTER}
        self._offering &= set(self._routers.values())
        for name, one in list(self._routers.items()):
            if one in self._offering:
                self._finish_offer(name, one, now)
            elif one in offers and one in leaders:
                self._offer(name, one, now)
        is_busy = self.reasons or self.decision.offers or self._offering
        self._loop.wake("last resort", now + CHECK_INTERVAL if is_busy else None, self._check)

    def _offer(self, name: str, one: VirtualRouter, now: float) -> None:
        group = [self._routers[member].router for member in self._members(name)]
        has_owner = any(router.settings.priority == OWNER for router in group)
        if has_owner or not may_offer(group, is_requested=self._is_requested(name)):
            return
        longest = max(router.settings.advert_int for router in group)
        delay = 0.0 if name in self.decision.offers else FIRST_OFFER * longest  # that decision has a successor
        if now >= self._due.setdefault(one, now + delay):
            # All members, because a reload may remove or regroup any of them before the offer ends.
            self._offering.update(self._routers[member] for member in self._members(name))
            self._deliver(name, PlannedStandBy())

    def _finish_offer(self, name: str, one: VirtualRouter, now: float) -> None:
        group = [self._routers[member].router for member in self._members(name)]
        if any(router.farewells is not None for router in group):
            return
        self._offering.discard(one)
        self._due[one] = now + OFFER_INTERVAL
        end = find_end_of_offer(group, is_requested=self._is_requested(name))
        if end is not None:
            self._deliver(name, end)
