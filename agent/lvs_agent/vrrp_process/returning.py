# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delays the takeover of returning virtual routers while other directors send them their connections.

peers/hold.py decides. The peers process reports when all connections have arrived (`returned`).
"""

from __future__ import annotations

import logging
from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..peers import hold as machine
from ..peers.hold import Effect, Hold
from ..vrrp.events import Event, PlannedEnd, PlannedStandBy
from ..vrrp.planned import STANDBY
from ..vrrp.router import OWNER, State

if TYPE_CHECKING:
    from ..loop import Loop
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

PREEMPTION_NOTICE = 1.0
"""The most seconds before a preemption at which the peers process hears of it."""
_EVENTS: Mapping[Effect, Event] = {
    Effect.STAND_BY: PlannedStandBy(),
    Effect.PREEMPT: PlannedEnd(reason="it no longer waits for the other directors"),
    Effect.RESUME: PlannedEnd(waiting=True),
}


class Returning:
    """The delayed routers. `give` delivers an event to a router, `send` a message to the parent process."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        give: Callable[[str, Event], None],
        send: messages.Send,
    ) -> None:
        self._loop, self._routers, self._give, self._send = loop, routers, give, send
        self.wait = 0.0
        """The longest delay in seconds; 0: the file names no other director."""
        self.on_change: Callable[[], None] = lambda: None
        """Called when a delay has begun, changed or ended."""
        self.is_requested: Callable[[str], bool] = lambda _name: False
        """Whether an operator's request holds for an instance."""
        self._holds: dict[str, Hold] = {}
        self._gives_way = self._stopping = False

    def hold(self, name: str) -> None:
        """Delay a router that starts or has left FAULT."""
        self._step(name, machine.Event.RETURNED)
        if self._holds.get(name, Hold()).is_delayed:
            self._ask_peers(self._loop.now())

    def check_pause(self, name: str, now: float) -> None:
        """Before a router handles a timer or an advert. A MASTER that was paused for so long that another one has taken
        over lacks that one's connections, so it returns as after a start. It keeps its addresses if there is none.
        """
        if not self.wait:
            return
        router = self._routers[name].router
        limit = router.settings.down_timer_adverts * router.settings.advert_int
        if router.state is State.MASTER and router.deadline is not None and now - router.deadline >= limit:
            self.hold(name)

    def returned(self, *, switch: bool, held_back: Collection[str] = ()) -> None:
        """All connections have arrived. switch: a present master yields at once if our priority is higher."""
        for name in [name for name in self._holds if name not in held_back]:
            self._step(name, machine.Event.SWITCH if switch else machine.Event.RELEASE)

    def extend(self, names: Collection[str] | None) -> None:
        """Begin the time limit of these routers, or of all, anew."""
        for name in list(self._holds if names is None else names):
            self._step(name, machine.Event.EXTEND)

    def moved(self, before: Mapping[str, State]) -> None:
        """After changes of state, end the delay of routers that became MASTER and delay those that left FAULT."""
        states = {name: self._routers[name].router.state for name in before if name in self._routers}
        masters = [name for name, state in states.items() if state is State.MASTER and name in self._holds]
        back = [name for name, state in states.items() if state is State.BACKUP and before[name] is State.FAULT]
        if masters or back:
            self._loop.wake(("moved", *states), self._loop.now(), lambda _now: self._follow(masters, back))

    def _follow(self, masters: Iterable[str], back: Iterable[str]) -> None:
        for name in masters:
            self._step(name, machine.Event.RELEASE)
        for name in back:
            if name in self._routers and self._routers[name].router.state is State.BACKUP:
                self.hold(name)

    def heard_lower(self, name: str) -> None:
        """After an advert with a lower priority: tell the peers process shortly before the router preempts."""
        router = self._routers[name].router
        if not self.wait or router.state is not State.BACKUP or router.deadline is None:
            return

        def send_notice(_now: float) -> None:
            if name in self._routers and self._routers[name].router.deadline == router.deadline:
                self._send(messages.TakingOver())

        notice = min(PREEMPTION_NOTICE, 2 * router.active_adver_interval)
        self._loop.wake(("preempts", name), router.deadline - notice, send_notice)

    def give_way(self, *, gives: bool) -> None:
        """Yield to a director that reaches more ping nodes, or stop doing so. It ends unless it is repeated."""
        self._gives_way = gives
        expires_at = self._loop.now() + machine.YIELD_INTERVAL if gives else None
        self._loop.wake("give way", expires_at, lambda _now: self.give_way(gives=False))
        for name in list(self._routers):
            self._step(name, machine.Event.GIVE_WAY if gives else machine.Event.STOP_GIVING_WAY)

    def yield_for_stop(self, names: Iterable[str]) -> None:
        """Let these masters yield. No router gets its own priority back by a message of the peers process."""
        self._stopping = True
        for name in names:
            self._give(name, PlannedStandBy())

    def list_holds(self, members: Mapping[str, tuple[str, ...]]) -> dict[str, Hold]:
        """Return the delay of each router. That of a sync group is kept for one member, and applies to all."""
        return {member: hold for name, hold in self._holds.items() for member in members[name]}

    def replace_holds(self, holds: Mapping[str, Hold]) -> None:
        """Keep exactly these delays: those of the routers that a reload continues, by their new names."""
        for name in list(self._holds):
            self._store(name, Hold())
        for name, hold in holds.items():
            self._store(name, hold)

    def regroup(self, members: Mapping[str, tuple[str, ...]]) -> None:
        """After a reload, keep one delay for each sync group. New members wait too, unless one of them serves."""
        for names in dict.fromkeys(members[name] for name in self._holds):
            first, *others = (name for name in names if name in self._holds)
            for name in others:
                self._store(name, Hold())
            routers = [self._routers[name].router for name in names]
            has_new_member = {router.planned for router in routers} == {None, STANDBY}
            if has_new_member and all(router.state is not State.MASTER for router in routers):
                self._give(first, PlannedStandBy())

    def list_delays(self) -> dict[str, float]:
        """Return when the preempt_delay of each returning router ends."""
        return {name: hold.not_before for name, hold in self._holds.items() if hold.is_delayed}

    def resume_delay(self, name: str, not_before: float) -> None:
        """Let a returning router's preempt_delay end when it would have in the previous process."""
        if name in self._holds:
            self._store(name, replace(self._holds[name], not_before=not_before))

    def on_operator_request(self, names: Collection[str]) -> None:
        """An operator's request for these routers replaces their delay."""
        for name in names:
            self._step(name, machine.Event.OPERATOR)

    def return_from_standby(self, name: str) -> bool:
        """End an operator's standby by a return, without preempt_delay. False: this router has nothing to wait for."""
        if not self.wait or self._stopping or self._routers[name].router.state is not State.BACKUP:
            return False
        now = self._loop.now()
        self._store(name, Hold(machine.State.HELD, now + self.wait, now, wake_at=now + self.wait))
        self._ask_peers(now)
        return True

    def is_delayed(self, name: str) -> bool:
        """Whether a router is returning."""
        return self._holds.get(name, Hold()).is_delayed

    def status(self) -> dict[str, dict[str, float]]:
        """By instance, the seconds until its delay ends at the latest."""
        now = self._loop.now()
        return {
            name: {"seconds_left": round(one.until - now, 3)} for name, one in self._holds.items() if one.is_delayed
        }

    def _step(self, name: str, event: machine.Event) -> None:
        if name not in self._routers or self._stopping:
            return
        router = self._routers[name].router
        view = machine.View(
            free=router.planned is None and router.settings.priority != OWNER,
            standing_by=router.planned == STANDBY,
            master=router.state is State.MASTER,
            unheard=router.state is State.BACKUP and router.master is None,
            preempt_delay=router.settings.preempt_delay,
            wait=self.wait,
            gives_way=self._gives_way,
            in_maintenance=router.planned == STANDBY and self.is_requested(name),
        )
        after, effects = machine.step(self._holds.get(name, Hold()), event, view, self._loop.now())
        self._store(name, after)
        for effect in effects:
            if effect is Effect.WARN:
                log.warning(
                    "(%s) takes over without all connections of the other director: it waited long enough", name
                )
            else:
                self._give(name, _EVENTS[effect])

    def _store(self, name: str, value: Hold) -> None:
        if value != self._holds.get(name, Hold()):
            self.on_change()
        self._holds[name] = value
        if value.state is machine.State.FREE:
            del self._holds[name]
        self._loop.wake(("returning", name), value.wake_at, lambda _now: self._step(name, machine.Event.TIMER))

    def _ask_peers(self, now: float) -> None:
        if any(one.is_delayed for one in self._holds.values()):
            self._send(messages.Returning())
            self._loop.wake("returning", now + machine.ASK_INTERVAL, self._ask_peers)
