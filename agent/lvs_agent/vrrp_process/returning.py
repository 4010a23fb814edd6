# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delays the takeover of returning virtual routers while other directors send them their connections.

peers/hold.py decides. The peers process reports when all connections have arrived (`returned`). Waiting is worth it
only while the master is sound: otherwise it would block a failover that plain VRRP makes.
"""

from __future__ import annotations

import logging
from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..peers import hold as machine
from ..peers.ability import Masters
from ..peers.hold import Effect, Hold
from ..vrrp.planned import LOWEST_PRIORITY
from ..vrrp.reasons import Failback, Reason
from ..vrrp.router import State, skew_time

if TYPE_CHECKING:
    from ..loop import Loop
    from .arbiter import Arbiter
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

PREEMPTION_NOTICE = 1.0
"""The most seconds before a preemption at which the peers process hears of it."""
HURRIED_WAIT = 2.0
"""Seconds that a return still waits when the master is worse. They are for the packet filter and a small table."""
REPORT_AGE = 6.0
"""Seconds after a fall from which a report without a fault is newer than the fall: a dead link takes time to show."""
_REASONS = {machine.State.HELD: Reason.RETURNING, machine.State.PERMITTED: Reason.PREEMPT_DELAY}


class Returning:
    """The delayed routers. `send` sends to the parent process; `on_change` is called when a delay has changed."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        arbiter: Arbiter,
        send: messages.Send,
        on_change: Callable[[], None],
    ) -> None:
        self._loop, self._routers, self._arbiter, self._send, self._on_change = loop, routers, arbiter, send, on_change
        self.wait = 0.0
        """The longest delay in seconds; 0: the file names no other director."""
        self._holds: dict[str, Hold] = {}
        self._masters: Masters | None = None
        self._highest_heard: dict[str, tuple[int, float]] = {}
        """By backup, the master's highest priority and when it was last heard."""
        self._fallen: set[str] = set()
        """The delayed routers whose master has a lower priority now."""
        self._is_hurrying = False
        self._exempt: set[str] = set()

    def hold(self, name: str, failback: Failback = Failback.DELAYED) -> None:
        """Delay a router that starts, has left FAULT, or no longer yields."""
        if self.wait and self._arbiter.can_move(name) and Reason.TAKEOVER not in self._arbiter.list_reasons(name):
            self._step(name, machine.Event.RETURNED, failback)
            self._ask_peers(self._loop.now())

    def check_pause(self, name: str, now: float) -> None:
        """Before a router handles a timer or an advert. A MASTER that was paused for so long that another may have
        taken over lacks that one's connections, so it returns as after a start. Without one it keeps its addresses.
        """
        if not self.wait:
            return
        router = self._routers[name].machine
        if router.state is not State.MASTER or router.deadline is None:
            return
        settings = router.settings
        # In doubt, hand over where that keeps the connections. A floating IP would lose them, and so waits to be sure.
        skew = skew_time(router) if settings.syncs_connections else settings.advert_int
        if now - router.deadline >= (settings.down_timer_adverts - 1) * settings.advert_int + skew:
            self.hold(name)
            self._arbiter.offer(name)

    def returned(self, *, switch: bool, held_back: Collection[str] = ()) -> None:
        """All connections have arrived. switch: a present master yields at once if our priority is higher."""
        for name in [name for name in self._holds if name not in held_back]:
            self._step(name, machine.Event.SWITCH if switch else machine.Event.RELEASE)

    def extend(self, names: Collection[str] | None) -> None:
        """Begin the time limit of these routers, or of all, anew."""
        for name in list(self._holds if names is None else names):
            self._step(name, machine.Event.EXTEND)

    def release(self, names: Iterable[str]) -> None:
        """End the delay of these routers."""
        for name in names:
            self._step(name, machine.Event.RELEASE)

    def moved(self, before: Mapping[str, State]) -> None:
        """After changes of state, end the delay of routers that became MASTER and delay those that left FAULT."""
        states = {name: self._routers[name].machine.state for name in before if name in self._routers}
        masters = [name for name, state in states.items() if state is State.MASTER and name in self._holds]
        back = [name for name, state in states.items() if state is State.BACKUP and before[name] is State.FAULT]
        for name, state in states.items():
            if State.MASTER in (state, before[name]) and name not in self._holds:
                self._highest_heard.pop(name, None)
        if masters or back:
            self._loop.wake(("moved", *states), self._loop.now(), lambda _now: self._follow(masters, back))

    def exempt(self, name: str) -> None:
        """Do not delay a router that has just left FAULT, because no other director has anything to give it."""
        self._exempt.add(name)

    def _follow(self, masters: Iterable[str], back: Iterable[str]) -> None:
        self.release(masters)
        for name in back:
            if name in self._exempt:
                self._exempt.remove(name)
            elif name in self._routers and self._routers[name].machine.state is State.BACKUP:
                self.hold(name)

    # the master

    def on_advert(self, name: str, priority: int) -> None:
        """Take the priority of an advert that a router has handled."""
        if not self.wait:
            return
        if priority < self._routers[name].machine.priority:
            self._announce_preemption(name)
        if not priority:
            return
        now = self._loop.now()
        highest, heard_at = self._highest_heard.get(name, (priority, now))
        # A fall before a delay counts too, unless the link has shown since then that it is no fault.
        is_explained = now - heard_at > REPORT_AGE and self._masters is Masters.SOUND and name not in self._holds
        if is_explained or priority >= highest:
            self._highest_heard[name] = priority, now
        if name in self._holds:
            # A master that took over while its check failed has never had a higher priority.
            is_last_resort = priority == LOWEST_PRIORITY and any(
                each.yields for each in self._routers[name].plan.tracked
            )
            if (is_last_resort or priority < highest) and priority < self._arbiter.find_base_priority(name):
                self._fallen.add(name)
            else:
                self._fallen.discard(name)
            self._check_masters()

    def on_masters(self, masters: Masters | None) -> None:
        """Take what the link shows of the masters."""
        self._masters = masters
        self._check_masters()

    def _check_masters(self) -> None:
        """A priority also falls at the end of a takeover or a lease, so it counts only where the link cannot tell."""
        is_worse = self._masters is Masters.WORSE or (self._masters is None and bool(self._fallen))
        hurries = is_worse and any(hold.state is machine.State.HELD for hold in self._holds.values())
        if hurries is self._is_hurrying:
            return
        self._is_hurrying = hurries
        self._loop.wake("hurry", self._loop.now() + HURRIED_WAIT if hurries else None, self._stop_waiting)
        if hurries:
            self._send(messages.TakingOver())

    def _stop_waiting(self, _now: float) -> None:
        self._is_hurrying = False
        if any(hold.state is machine.State.HELD for hold in self._holds.values()):
            log.warning("this director no longer waits for the master, which has a fault")
            self.returned(switch=True)

    def _announce_preemption(self, name: str) -> None:
        """Tell the peers process shortly before the router preempts."""
        router = self._routers[name].machine
        if router.state is not State.BACKUP or router.deadline is None:
            return

        def send_notice(_now: float) -> None:
            if name in self._routers and self._routers[name].machine.deadline == router.deadline:
                self._send(messages.TakingOver())

        notice = min(PREEMPTION_NOTICE, 2 * router.active_adver_interval)
        self._loop.wake(("preempts", name), router.deadline - notice, send_notice)

    # reloads, new processes and the status

    def rename(self, names: Mapping[str, str]) -> None:
        """Follow a reload. names: new name by old name, of the instances that continue."""
        before, heard = dict(self._holds), dict(self._highest_heard)
        for name in before:
            self._store(name, Hold())
        for name, hold in before.items():
            if name in names:
                self._store(names[name], hold)
        self._highest_heard = {names[name]: each for name, each in heard.items() if name in names}

    def list_delays(self) -> dict[str, float]:
        """Return when the preempt_delay of each returning router ends."""
        return {name: hold.not_before for name, hold in self._holds.items()}

    def resume_delay(self, name: str, not_before: float) -> None:
        """Let a returning router's preempt_delay end when it would have in the previous process."""
        if name in self._holds:
            self._store(name, replace(self._holds[name], not_before=not_before))

    def is_delayed(self, name: str) -> bool:
        """Whether a router is returning."""
        return name in self._holds

    def status(self) -> dict[str, dict[str, float]]:
        """By instance, the seconds until its delay ends at the latest."""
        now = self._loop.now()
        return {name: {"seconds_left": round(hold.until - now, 3)} for name, hold in self._holds.items()}

    def _step(self, name: str, event: machine.Event, failback: Failback = Failback.DELAYED) -> None:
        if name not in self._routers:
            return
        router = self._routers[name].machine
        view = machine.View(
            unheard=router.state is State.BACKUP and router.master is None,
            preempt_delay=router.settings.preempt_delay if failback is Failback.DELAYED else 0.0,
            wait=self.wait,
        )
        after, effects = machine.step(self._holds.get(name, Hold()), event, view, self._loop.now())
        self._store(name, after)
        if Effect.WARN in effects and Reason.STANDBY not in self._arbiter.list_reasons(name):
            log.warning("(%s) takes over without all connections of the other director: it waited long enough", name)
        at_once = "it no longer waits for the other directors" if Effect.PREEMPT in effects else ""
        with self._arbiter.gather():
            for state, reason in _REASONS.items():
                if state is after.state:
                    self._arbiter.add(name, reason)
                else:
                    self._arbiter.remove(name, reason, at_once=at_once)

    def _store(self, name: str, value: Hold) -> None:
        if value != self._holds.get(name, Hold()):
            self._on_change()
        self._holds[name] = value
        if value.state is machine.State.FREE:
            del self._holds[name]
            self._highest_heard.pop(name, None)
            self._fallen.discard(name)
        self._loop.wake(("returning", name), value.wake_at, lambda _now: self._step(name, machine.Event.TIMER))

    def _ask_peers(self, now: float) -> None:
        self._check_masters()
        if self._holds:
            self._send(messages.Returning())
            self._loop.wake("returning", now + machine.ASK_INTERVAL, self._ask_peers)
