# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops the units of `run` with the VIPs of a sync group, and lets a master whose units fail yield.

vrrp/handover.py says when this host has them. vrrp/acquisition.py says what follows from a failure, as for `acquire`.
An attempt succeeds only after the units have run for PROBATION, or hosts on which they die soon after each start would
pass the VIPs around. Long because the handover, the commands and the verdicts all act on one `_Group`.
"""

from __future__ import annotations

import functools
import itertools
import logging
import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.engine.floating_units_io import (
    free_units,
    list_confined,
    start_units,
    stop_units,
)
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..notify.job import Job, describe_failure
from ..vrrp import acquisition, handover, track
from ..vrrp.acquisition import Acquisition, Effect, Event
from ..vrrp.fitness import Fitness
from ..vrrp.handover import Phase
from ..vrrp.reasons import Reason
from ..vrrp.router import State
from .acquisitions import assign_demotion, dump_acquisition, load_acquisition
from .static_objects import present_addresses

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types

    from ..link.state import Links
    from ..loop import Loop
    from .acquisitions import Ports
    from .host_io import Host
    from .instance import VirtualRouter
    from .tracking import Tracking

log = logging.getLogger("lvs-agent")

PROBATION = 60.0
"""Seconds from the start of the units until they count as working on this host."""
UNIT_GRACE, CHECK_GRACE = 3.0, 30.0
"""Seconds after systemd has started the units in which they have to be seen running, and other checks have to pass."""
JOB_TIMEOUT = 600.0
"""Seconds for starting or stopping all units. systemd gives each of them 90 by default."""
STOP_RETRY_INTERVAL = 5.0
CLAIM_INTERVAL = 1.0
"""The fewest seconds between two responses to a host that has the addresses too."""
_SETTINGS = acquisition.Settings(has_verify=False, timeout=math.inf, interval=math.inf, attempts=1)
_DEMOTIONS = (Reason.UNIT_FAILED, Reason.UNIT_RESTED)
_SUBJECT, _IDENT = "units", "\0run "


@dataclass(eq=False)
class _Group:
    """The routers that share units. It outlasts a reload that keeps one of them."""

    name: str
    """That of its first instance."""
    routers: list[VirtualRouter]
    units: tuple[str, ...]
    rivals: dict[bytes, float]
    phase: Phase = Phase.HOLDING
    """At first, because a previous process, a boot or an operator may have started the units."""
    since: float = 0.0
    is_silent: bool = True
    """It has not been master, so nobody waits for it."""
    claimed_at: float = -math.inf
    acquisition: Acquisition = field(default_factory=Acquisition)
    error: str = ""
    """The last failure as master."""
    stop_error: str = ""
    job: tuple[str, str] | None = None
    """The ident and verb of the command that runs."""
    next_verb: str = ""
    started_at: float = math.inf
    """When systemd had started the units; infinite unless they are being watched."""
    passed: set[track.Tracked] = field(default_factory=set)
    postponed: list[Callable[[], None]] = field(default_factory=list)
    """What has to wait for the addresses to come or go."""

    @property
    def watched(self) -> tuple[track.Tracked, ...]:
        return tuple(dict.fromkeys(each for router in self.routers for each in router.plan.watched))


class FloatingUnits:
    """The units of one VRRP process. `links` gives the interfaces."""

    def __init__(self, loop: Loop, host: Host, ports: Ports, tracking: Tracking, links: Callable[[], Links]) -> None:
        self._loop, self._ports, self._tracking, self._links = loop, ports, tracking, links
        self._memory, self._permits = host.memory, host.permits
        self._inherited = self._memory.take(_SUBJECT, _parse_record) or {}
        self._groups: list[_Group] = []
        """Also those that a reload has removed, until their units have stopped."""
        self._by_router: dict[VirtualRouter, _Group] = {}
        self._numbers = itertools.count()

    @property
    def is_stopping(self) -> bool:
        """Whether this host still has addresses only because units have not stopped yet."""
        return any(group.phase is Phase.STOPPING for group in self._groups)

    # the configuration

    def configure(self) -> None:
        """Follow the routers' plans, at the start and after a reload."""
        routers, before, self._by_router = self._ports.routers, self._by_router, {}
        unclaimed, changed = list(self._groups), []
        for name, router in routers.items():
            if router.plan.units and router not in self._by_router:
                members = [routers[member] for member in self._ports.members(name)]
                group = next((before[each] for each in members if before.get(each) in unclaimed), None)
                if group is None or group.units != router.plan.units:
                    group = group or self._add_group(members)
                    changed.append(group)
                if group in unclaimed:
                    unclaimed.remove(group)
                group.name, group.routers, group.units = members[0].plan.name, members, router.plan.units
                self._by_router.update(dict.fromkeys(members, group))
        for group in unclaimed:
            group.routers = [router for router in group.routers if router not in routers.values()]
            if group.phase is not Phase.STOPPING or not group.routers:
                self._remove_group(group)
        phases = {router: group.phase for group in self._groups for router in group.routers}
        for router in {**before, **self._by_router}:
            router.follow_phase(phases.get(router))
        for group in changed:
            self._apply_units(group)
        self._inherited = {}
        self._publish()
        self._free_removed_units()

    def _add_group(self, members: list[VirtualRouter]) -> _Group:
        plan, now = members[0].plan, self._loop.now()
        silence = plan.settings.down_timer_adverts * plan.settings.advert_int
        group = _Group(plan.name, members, plan.units, {b"": now + silence})  # a master that it has not heard yet
        group.acquisition, group.error = self._inherited.get(plan.name, (Acquisition(), ""))
        self._groups.append(group)
        return group

    def _apply_units(self, group: _Group) -> None:
        """A reload has given running routers these units."""
        if group.phase is not Phase.HOLDING:
            self._run(group, "stop")
        elif any(router.machine.state is State.MASTER for router in group.routers):
            self._begin_term(group, Event.CHANGED)
        elif any(router.machine.state is not State.INIT for router in group.routers):
            self._advance(group)

    def _remove_group(self, group: _Group) -> None:
        self._groups.remove(group)
        for timer in ("handover", "attempt", "judge", "stop"):
            self._loop.cancel((timer, group))
        for call in group.postponed:
            call()

    def _free_removed_units(self) -> None:
        kept = {unit for group in self._groups for unit in group.units}
        if removed := sorted(set(list_confined(self._permits).values()) - kept):
            log.info("%s: no longer bound to a VIP", ", ".join(removed))
            call = functools.partial(free_units, self._permits, kept)
            self._ports.start(Job(("free", *removed), keyword="run", call=call))

    # the handover

    def on_moved(self, router: VirtualRouter, *, resumed: bool) -> None:
        """Follow a change of state. resumed: the previous process was master already."""
        group = self._by_router.get(router)
        if group is None:
            return
        if resumed and router.machine.state is State.MASTER:
            if group.acquisition.state is acquisition.State.IDLE:
                self._begin_term(group, Event.RESUMED)
        else:
            self._advance(group)

    def on_advert(self, router: VirtualRouter, source: bytes, priority: int) -> bool:
        """Take another host's advert, and return whether it is only meant for the handover."""
        group = self._by_router.get(router)
        if group is None:
            return False
        silence = router.machine.settings.down_timer_adverts * router.machine.active_adver_interval
        was_rival = source in group.rivals
        group.rivals = handover.record_advert(group.rivals, source, priority, silence, self._loop.now())
        if priority == handover.RELEASED and group.phase is Phase.WAITING:
            self._advance(group)
        elif priority == handover.RELEASED and group.phase is Phase.HOLDING and was_rival:
            for member in group.routers:
                member.announce()
        elif priority == handover.STOPPING and group.phase is Phase.HOLDING:
            self._claim_addresses(group)
        elif priority == handover.STOPPING and group.phase is Phase.STOPPING:
            for member in group.routers:
                member.remove_unwanted()
        return priority in handover.SIGNALS

    def _claim_addresses(self, group: _Group) -> None:
        """Tell the loser of a partition that this host serves, and win back the clients that it has answered."""
        if self._loop.now() >= group.claimed_at + CLAIM_INTERVAL:
            group.claimed_at = self._loop.now()
            self._signal(group, handover.STOPPING)
            for router in group.routers:
                router.announce()

    def after_addresses(self, router: VirtualRouter, call: Callable[[], None]) -> None:
        """Call it when the addresses have followed the router's present state. Without units, that is now."""
        group = self._by_router.get(router)
        is_master = router.machine.state is State.MASTER
        if group is None or group.phase is (Phase.HOLDING if is_master else Phase.STOPPED):
            call()
        else:
            group.postponed.append(call)

    def _advance(self, group: _Group, _now: float = 0.0) -> None:
        now = self._loop.now()
        is_master = any(router.machine.state is State.MASTER for router in group.routers)
        is_backup = all(router.machine.state in (State.BACKUP, State.FAULT) for router in group.routers)
        is_stuck = bool(group.stop_error) and is_backup and not group.is_silent and group in self._by_router.values()
        while True:
            free_at = max((group.since + handover.TIE_TIME, *group.rivals.values()))
            is_busy = group.job is not None
            phase = handover.step(group.phase, handover.View(is_master, free_at, is_busy, is_stuck), now)
            if phase is group.phase:
                break
            self._enter(group, phase, is_master=is_master)
        due = free_at if phase is Phase.WAITING else None
        if phase in (Phase.STOPPING, Phase.STUCK) and not group.is_silent:
            self._signal(group, handover.STOPPING)
            due = now + min(router.machine.settings.advert_int for router in group.routers) / 2
        self._loop.wake(("handover", group), due, functools.partial(self._advance, group))
        if phase is Phase.STOPPED and group not in self._by_router.values():
            self._remove_group(group)
            self._free_removed_units()

    def _enter(self, group: _Group, phase: Phase, *, is_master: bool) -> None:
        before, group.phase, group.since = group.phase, phase, self._loop.now()
        for router in group.routers:
            router.follow_phase(phase)
        if phase is Phase.WAITING:
            group.is_silent = False
        elif phase is Phase.STOPPING:
            group.is_silent &= all(map(self._lacks_addresses, group.routers))
            self._stop_watching(group)
            self._step(group, Event.LEFT_MASTER)
            self._run(group, "stop")
        elif phase is Phase.STOPPED and not (is_master or group.is_silent):
            self._signal(group, handover.RELEASED)
        if phase is (Phase.HOLDING if is_master else Phase.STOPPED):
            postponed, group.postponed = group.postponed, []
            for call in postponed:
                call()
        if phase is Phase.HOLDING and before is Phase.WAITING:
            group.error = group.error if group.acquisition.is_demoted else ""
            self._begin_term(group, Event.BECAME_MASTER)
        self._list_unasked()

    def _lacks_addresses(self, router: VirtualRouter) -> bool:
        return not present_addresses(router.plan.addresses, self._links())

    def _signal(self, group: _Group, priority: int) -> None:
        for router in group.routers:
            if router in self._by_router:  # the socket of a removed one is closed
                router.send_advert(priority)

    # systemd

    def _run(self, group: _Group, verb: str) -> None:
        """One command runs at a time. A stop does not wait for a start, which may hang."""
        if group.job is not None:
            group.next_verb = verb
            if (group.job[1], verb) == ("start", "stop"):
                self._ports.start(Job((), cancels=group.job[0]))
            return
        group.job = (f"{_IDENT}{next(self._numbers)}", verb)
        if verb == "start" or not (group.is_silent or group.phase is Phase.STUCK):
            log.info("(%s) %ss %s", group.name, verb, ", ".join(group.units))
        stop = functools.partial(stop_units, were_serving=not (group.is_silent or group.error))
        call = functools.partial(start_units if verb == "start" else stop, group.units, self._permits)
        argv = (verb, *group.units)
        self._ports.start(Job(argv, timeout=JOB_TIMEOUT, ident=group.job[0], capture=True, keyword="run", call=call))

    def take_results(self, results: list[tuple[str, int]], outputs: Mapping[str, str]) -> list[tuple[str, int]]:
        """Evaluate the results of our commands, and return the others. outputs: their failures, by ident."""
        for ident, status in results:
            for group in list(self._groups):
                if group.job is not None and group.job[0] == ident:
                    verb = group.job[1]
                    failure = outputs.get(ident) or f"the {verb} of its units {describe_failure(status)}"
                    self._end_job(group, verb, failure if status else "")
        return [(ident, status) for ident, status in results if not ident.startswith(_IDENT)]

    def on_helper_replaced(self) -> None:
        """Repeat the commands whose results are lost."""
        for group in self._groups:
            if group.job is not None:
                verb, group.job, group.next_verb = group.next_verb or group.job[1], None, ""
                self._run(group, verb)

    def _end_job(self, group: _Group, verb: str, failure: str) -> None:
        following, group.job, group.next_verb = group.next_verb, None, ""
        if following:
            self._run(group, following)
        elif verb == "stop":
            if failure and failure != group.stop_error:
                log.error("(%s) %s", group.name, failure)
            group.stop_error = failure
            self._advance(group)
            retry = functools.partial(self._retry_stop, group)
            self._loop.wake(("stop", group), self._loop.now() + STOP_RETRY_INTERVAL if failure else None, retry)
        elif failure:
            self._fail(group, failure)
        else:
            group.started_at = self._loop.now()
            self._list_unasked()
            self._judge(group)

    def _retry_stop(self, group: _Group, _now: float) -> None:
        if group.phase is Phase.STUCK:
            self._run(group, "stop")

    # failures

    def _begin_term(self, group: _Group, event: Event) -> None:
        """Also units that have proved themselves are started, because that writes their permits and drop-ins."""
        group.is_silent = False
        if event is Event.CHANGED and group.acquisition.state is acquisition.State.IDLE:
            event = Event.BECAME_MASTER
        elif event is Event.CHANGED:
            event = Event.TIMER if group.acquisition.state is acquisition.State.FAILED else Event.RESUMED
        if Effect.ACQUIRE not in self._step(group, event):
            self._start(group)

    def _start(self, group: _Group) -> None:
        self._stop_watching(group)
        self._run(group, "start")

    def _stop_watching(self, group: _Group) -> None:
        group.started_at, group.passed = math.inf, set()
        self._loop.cancel(("judge", group))

    def on_verdicts(self) -> None:
        """Follow what is tracked."""
        for group in self._groups:
            if math.isfinite(group.started_at):
                self._judge(group)

    def _judge(self, group: _Group, _now: float = 0.0) -> None:
        """A check that has passed since the start must go on passing. The others have a time to begin."""
        now, deadlines = self._loop.now(), []
        for each in group.watched:
            is_up = self._tracking.verdicts.get((each.kind, each.name)) == 1
            is_of_unit = each.name in group.units
            has_failed = self._tracking.find_fitness(each) >= Fitness.FAILING
            deadline = group.started_at + (UNIT_GRACE if is_of_unit else CHECK_GRACE)
            if is_up and not has_failed:
                group.passed.add(each)
            elif has_failed if each in group.passed else now >= deadline:
                self._fail(group, f"{each.name} does not run" if is_of_unit else f"{each.kind} {each.name} fails")
                return
            elif each not in group.passed:
                deadlines.append(deadline)
        if not deadlines and group.acquisition.state is acquisition.State.ACQUIRING:
            if now < group.started_at + PROBATION:
                deadlines.append(group.started_at + PROBATION)
            else:
                group.error = ""
                self._step(group, Event.SUCCEEDED)
        self._loop.wake(("judge", group), min(deadlines, default=None), functools.partial(self._judge, group))
        self._list_unasked()

    def _fail(self, group: _Group, error: str) -> None:
        log.error("(%s) %s", group.name, error)
        group.error = error
        self._stop_watching(group)
        self._list_unasked()
        self._step(group, Event.LOST)
        if Reason.TAKEOVER in self._ports.arbiter.list_reasons(group.name):
            self._ports.arbiter.give_up(group.name)

    def _on_timer(self, group: _Group, _now: float) -> None:
        self._step(group, Event.TIMER)

    def _step(self, group: _Group, event: Event) -> tuple[Effect, ...]:
        group.acquisition, effects = acquisition.step(group.acquisition, event, _SETTINGS, self._loop.now())
        if Effect.CANCEL in effects:  # `_run` orders the commands
            return self._step(group, Event.BROKE)
        due = group.acquisition.wake_at
        due = due if due is not None and math.isfinite(due) else None
        self._loop.wake(("attempt", group), due, functools.partial(self._on_timer, group))
        self._publish()
        if Effect.ACQUIRE in effects:
            self._start(group)
        if Effect.OFFER in effects:
            self._ports.arbiter.offer(group.name)
        return effects

    def _publish(self) -> None:
        with self._ports.arbiter.gather():
            for name, router in self._ports.routers.items():
                group = self._by_router.get(router)
                assign_demotion(self._ports.arbiter, name, group.acquisition if group else Acquisition(), _DEMOTIONS)
        self._list_unasked()
        self._ports.on_change()

    def _list_unasked(self) -> None:
        """Tell the tracking which objects say nothing about this host now, and which scripts need not run."""
        unasked = {(each.kind, each.name) for group in self._groups for each in group.watched}
        paused = set(unasked)
        for group in self._groups:
            unasked -= {(each.kind, each.name) for each in group.passed}
            if group.phase is Phase.HOLDING:
                paused -= {(each.kind, each.name) for each in group.watched}
        if unasked or paused:
            tracked = {(each.kind, each.name) for one in self._ports.routers.values() for each in one.plan.tracked}
            unasked, paused = unasked - tracked, paused - tracked
        self._tracking.unasked, self._tracking.paused = unasked, paused

    def keep_record(self) -> None:
        """Put the record for the next process into the memory."""
        if record := {group.name: (dump_acquisition(group.acquisition), group.error) for group in self._groups}:
            self._memory.keep(_SUBJECT, record)
        else:
            self._memory.forget(_SUBJECT)

    # reports

    def list_passed(self, router: VirtualRouter) -> list[track.Tracked]:
        """Return what a router watches of its units, as far as this host asks it now."""
        group = self._by_router.get(router)
        return [each for each in router.plan.watched if group is not None and each in group.passed]

    def status(self) -> dict[str, status_types.FloatingUnits]:
        """JSON-able, by the first instance of each sync group."""
        return {
            group.name: {"units": list(group.units), "state": _describe_state(group), "last": group.error}
            for group in self._groups
        }

    def list_problems(self) -> Iterator[Finding]:
        """One problem for each group whose units do not serve on its master, or that is demoted."""
        for group in self._groups:
            name, state, units = group.name, _describe_state(group), ", ".join(group.units)
            if group.phase is Phase.STUCK:
                text = f"({name}) {group.stop_error}; no other host serves meanwhile"
                remedy = "let it stop; or serve here again by `lvs-agent takeover`; or give up by `lvs-agent restart`"
                yield make_finding("unit-failed", name, text, remedy)
            elif group.stop_error and group.phase is not Phase.HOLDING:
                yield make_finding("unit-failed", name, f"({name}) {group.stop_error}")
            elif state == "failed" or (state == "starting" and group.acquisition.failures):
                yield make_finding("unit-failed", name, f"({name}) is MASTER, and {group.error}; it tries again")
            elif state in ("waiting", "starting"):
                doing = "waits for another host to stop" if state == "waiting" else "is starting"
                yield make_finding("unit-pending", name, f"({name}) is MASTER, and {doing} {units}")
            elif group.acquisition.is_demoted and group.phase is not Phase.HOLDING:
                left = max(0.0, group.acquisition.demoted_until - self._loop.now())
                text = f"({name}) gave its VIPs away ({group.error}), and has the lowest priority for {left:.0f} s more"
                yield make_finding("unit-yielded", name, text)


def _describe_state(group: _Group) -> str:
    if group.phase is not Phase.HOLDING:
        return str(group.phase.value)
    if group.acquisition.state is acquisition.State.FAILED:
        return "failed"
    return "running" if group.passed.issuperset(group.watched) else "starting"


def _parse_record(value: Any) -> dict[str, tuple[Acquisition, str]]:
    return {name: (load_acquisition(fields), str(error)) for name, (fields, error) in value.items()}
