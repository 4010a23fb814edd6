# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delays the takeover of starting virtual routers while other directors send them their connections.

A delayed router has the lowest priority, as in standby: it becomes MASTER only if no other router is. The process that
talks to the other directors reports when all connections have arrived (`returned`). The time limit is kept here, so
that a fault in that process cannot delay a takeover any longer.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Any, Callable, Collection, Dict, Iterable, Mapping

from ..ipc import messages
from ..vrrp.events import Event, PlannedEnd, PlannedStandBy
from ..vrrp.planned import STANDBY
from ..vrrp.router import OWNER, State

if TYPE_CHECKING:
    from ..loop import Loop
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

AGAIN = 1.0
"""Seconds until the peers process is asked again: it may have been restarted."""
VALID = 10.0
"""Seconds for which the peers process's message to give way holds, and between two attempts to yield."""
AHEAD = 1.0
"""The most seconds before a preemption at which the peers process hears of it."""
HEAR = 0.05
"""Seconds between two checks whether an advert of the present master has arrived."""


class Returning:
    """The delayed routers. `give` delivers an event to a router, `tell` a message to the parent process."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        give: Callable[[str, Event], None],
        tell: messages.Send,
    ) -> None:
        self._loop, self._routers, self._give, self._tell = loop, routers, give, tell
        self.wait = 0.0
        """The longest delay in seconds; 0: the file names no other director."""
        self._until: Dict[str, float] = {}
        self._early: Dict[str, float] = {}
        """By router: the earliest time to preempt a master, from preempt_delay."""
        self._gives_way = False
        self._gave_way: Dict[str, float] = {}
        """By router: when it last yielded to a director that reaches more ping nodes."""

    def hold(self, name: str) -> None:
        """Delay a router that starts or has left FAULT."""
        router = self._routers[name].router
        if not self.wait or router.settings.priority == OWNER or router.planned is not None or name in self._until:
            return
        now, delay = self._loop.now(), router.settings.preempt_delay
        self._until[name] = now + (max(self.wait, delay + AGAIN) if delay else self.wait)
        self._early[name] = now + delay
        self._give(name, PlannedStandBy())
        self._limit(name)
        self._ask_peers(now)

    def _limit(self, name: str) -> None:
        self._loop.wake(("returning", name), self._until[name], lambda _now: self._timed_out(name))

    def _ask_peers(self, now: float) -> None:
        if self._until:
            self._tell(messages.Returning())
            self._loop.wake("returning", now + AGAIN, self._ask_peers)

    def _timed_out(self, name: str) -> None:
        if name in self._until:
            log.warning("(%s) takes over without all connections of the other director: it waited long enough", name)
            self._release(name, waiting=False)

    def returned(self, *, switch: bool) -> None:
        """All connections have arrived. switch: a present master yields at once if our priority is higher."""
        for name in list(self._until):
            self._release_when_heard(name, switch=switch)

    def _release_when_heard(self, name: str, *, switch: bool) -> None:
        """End the delay; a switch waits for the master's first advert and for preempt_delay."""
        one, now = self._routers.get(name), self._loop.now()
        if name not in self._until or one is None:
            return
        unheard = one.router.state is State.BACKUP and one.router.master is None
        if switch and (unheard or now < self._early[name]):
            due = max(now + HEAR, self._early[name])
            if due < self._until[name]:
                self._loop.wake(("returned", name), due, lambda _now: self._release_when_heard(name, switch=True))
                return
        self._release(name, waiting=not switch)

    def moved(self, before: Mapping[str, State]) -> None:
        """After changes of state, end the delay of routers that became MASTER and delay those that left FAULT."""
        states = {name: self._routers[name].router.state for name in before if name in self._routers}
        masters = [name for name, state in states.items() if state is State.MASTER and name in self._until]
        back = [name for name, state in states.items() if state is State.BACKUP and before[name] is State.FAULT]
        if masters or back:
            self._loop.wake(("moved", *states), self._loop.now(), lambda _now: self._follow(masters, back))

    def _follow(self, masters: Iterable[str], back: Iterable[str]) -> None:
        for name in masters:
            self._release(name, waiting=True)
        for name in back:
            if name in self._routers and self._routers[name].router.state is State.BACKUP:
                self.hold(name)

    def _release(self, name: str, *, waiting: bool) -> None:
        """End the delay: the router uses its configured priority again, unless this director gives way."""
        if self._until.pop(name, None) is None:
            return
        self._early.pop(name, None)
        self._loop.wake(("returning", name), None, lambda _now: None)
        one = self._routers.get(name)
        if one is None or one.router.planned != STANDBY:
            return
        if self._gives_way:
            self._gave_way[name] = self._loop.now()
        else:
            self._give(name, PlannedEnd(waiting=waiting))

    def heard_lower(self, name: str) -> None:
        """After an advert with a lower priority: tell the peers process shortly before the router preempts."""
        router = self._routers[name].router
        if not self.wait or router.state is not State.BACKUP or router.deadline is None:
            return

        def tell(_now: float) -> None:
            if name in self._routers and self._routers[name].router.deadline == router.deadline:
                self._tell(messages.TakingOver())

        self._loop.wake(("preempts", name), router.deadline - min(AHEAD, 2 * router.active_adver_interval), tell)

    def give_way(self, *, gives: bool) -> None:
        """Yield to a director that reaches more ping nodes (`gives`), or stop doing so. It ends unless it is repeated.

        A router stays MASTER if no other takes over, and tries again later.
        """
        now, self._gives_way = self._loop.now(), gives
        self._loop.wake("give way", now + VALID if gives else None, lambda _now: self.give_way(gives=False))
        for name, one in list(self._routers.items()):
            router, since = one.router, self._gave_way.get(name)
            if router.settings.priority == OWNER or name in self._until:
                continue
            if not gives:
                if self._gave_way.pop(name, None) is not None and router.planned == STANDBY:
                    self._give(name, PlannedEnd())
                continue
            again = since is not None and now - since >= VALID
            if (router.planned is None and (since is None or again)) or (again and router.state is State.MASTER):
                self._give(name, PlannedStandBy())
                self._gave_way[name] = now

    def rename(self, names: Mapping[str, str]) -> None:
        """After a reload, forget removed routers and rename the others. names: new name by old name."""
        for name in self._until:
            self._loop.wake(("returning", name), None, lambda _now: None)
        self._until, self._early, self._gave_way = (
            {names[name]: time for name, time in times.items() if name in names}
            for times in (self._until, self._early, self._gave_way)
        )
        for name in self._until:
            self._limit(name)

    def asked(self, names: Collection[str]) -> None:
        """An operator's request for these routers replaces their delay."""
        self._gave_way = {name: since for name, since in self._gave_way.items() if name not in names}
        gone = set(names) & set(self._until)
        for name in gone:
            del self._until[name], self._early[name]

    def status(self) -> Dict[str, Any]:
        """JSON-able: by instance, the seconds until its delay ends at the latest."""
        now = self._loop.now()
        return {name: {"seconds_left": round(until - now, 3)} for name, until in self._until.items()}
