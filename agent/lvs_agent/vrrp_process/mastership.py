# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operator's requests `takeover` and `standby`, by instance or sync group.

Keeps the requests until they expire, reports them to the parent (so that the next VRRP process continues them), and
answers when the switch is done. vrrp/planned.py defines what a request does to a virtual router.
"""

from __future__ import annotations

import functools
import logging
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable

from ..control import events
from ..ipc import messages
from ..vrrp import planned
from ..vrrp.events import Event, PlannedEnd, PlannedStandBy, PlannedTakeOver
from ..vrrp.router import OWNER, Router, State, skew_time
from .last_resort import FIRST_OFFER, OFFER_INTERVAL

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Request

    from ..loop import Loop
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

POLL_INTERVAL = 0.01
"""Seconds between two checks whether a switch is done."""
DIRECTOR = ""
"""In the published requests, the name for a standby of the whole director, which also applies to later instances."""
EVENTS: Mapping[str, Event] = {"takeover": PlannedTakeOver(), "standby": PlannedStandBy(), "end": PlannedEnd()}
_FORCING = "to move it all the same, run lvs-agent takeover there first"
MastershipRequests = dict[str, tuple[str, float]]
"""By instance: takeover or standby, and when it expires on the monotonic clock, which all processes of a host share.
A standby without a time limit expires at infinity."""


@dataclass(frozen=True)
class Ports:
    """Access to the virtual routers of this host. `groups` gives the members of each sync group by its name, `members`
    those of an instance's group (at least itself); `give` delivers an event, `send` sends to the parent.
    """

    routers: Mapping[str, VirtualRouter]
    groups: Callable[[], Mapping[str, tuple[str, ...]]]
    members: Callable[[str], tuple[str, ...]]
    give: Callable[[str, Event], None]
    send: messages.Send
    asked: Callable[[Sequence[str]], None] = lambda _names: None
    """Called with the instances of each accepted request."""
    return_from_standby: Callable[[str], bool] = lambda _name: False
    """Begins the return of an instance, which then gets its own priority. False if it has nothing to wait for."""
    is_returning: Callable[[str], bool] = lambda _name: False


class Mastership:
    """The mastership requests of one VRRP process."""

    def __init__(self, loop: Loop, ports: Ports) -> None:
        self.loop, self.ports = loop, ports
        self.mastership_requests: MastershipRequests = {}
        self.resumed: MastershipRequests = {}
        """Requests made to an earlier process, for instances that have not started yet."""
        self.explain_unfit: Callable[[str], str] = lambda _name: ""
        """Returns why the linked directors would serve an instance worse than this one; '' if one would not."""
        self.is_failing_open: Callable[[str], bool] = lambda _name: False
        self._leaving: set[str] = set()
        """The instances that were MASTER when they were last told to stand by."""
        self._offered_back: set[str] = set()
        """The instances whose master has offered the VIPs since their last request."""
        self._standby_until = -math.inf
        """The end of the standby of the whole director."""

    def resume(self, requests: MastershipRequests) -> None:
        """Take over the requests that were made to an earlier process."""
        self.resumed = dict(requests)
        _kind, self._standby_until = self.resumed.pop(DIRECTOR, ("", -math.inf))

    def begin(self, name: str) -> None:
        """Apply an earlier process's request, or the director's standby, to an instance that is about to start."""
        if name in self.resumed:
            self._continue(name, *self.resumed.pop(name))
        elif self._standby_until > self.loop.now():
            self._continue(name, "standby", self._standby_until)

    def regroup(self) -> None:
        """Extend the standby of a sync group to its new members."""
        for name, (kind, until) in list(self.mastership_requests.items()):
            for member in self.ports.members(name):
                if kind == "standby" and member not in self.mastership_requests:
                    self._continue(member, kind, until)

    def _continue(self, name: str, kind: str, until: float) -> None:
        if until > self.loop.now() and self.ports.routers[name].router.settings.priority != OWNER:
            self.ports.give(name, PlannedStandBy(offers=False) if kind == "standby" else EVENTS[kind])
            self._remember(name, kind, until)
        # Once for all instances that start, because the parent writes each list to the disk.
        self.loop.wake("resumed requests", self.loop.now(), lambda _now: self._publish_requests())

    def configure(self, names: Mapping[str, str]) -> None:
        """After a reload, drop requests for removed instances and rename the others. names: new name by old name."""
        before = dict(self.mastership_requests)
        self._forget([name for name in before if names.get(name) != name])
        for name, (kind, until) in before.items():
            if names.get(name, name) != name:
                self._request([names[name]], kind, until)

    def ask(self, number: int, kind: str, names: Sequence[str], seconds: float) -> None:
        """Handle one request; the parent gets the answer under `number` when the result is known."""
        chosen, unknown = self._select(names)
        routers = self.ports.routers
        refused = [f"there is no vrrp_instance or vrrp_sync_group {name}" for name in unknown]
        if not chosen and not refused:
            refused.append("there is no vrrp_instance")
        if kind == "end":
            chosen = [name for name in chosen if name in self.mastership_requests]
        for name in chosen:
            why = planned.refusal(routers[name].router, EVENTS[kind]) or self._refuse_standby(kind, name)
            if why:
                refused.append(f"{name}: {why}")
        if refused:
            self._answer(number, {"ok": False, "error": "; ".join(refused)})
            return
        now = self.loop.now()
        self._leaving.difference_update(chosen)
        self._offered_back.difference_update(chosen)
        self._leaving.update(
            name for name in chosen if kind == "standby" and routers[name].router.state is State.MASTER
        )
        self.ports.asked(chosen)
        for name in self._one_of_each_group(chosen):
            if kind == "end":
                log.info(events.REQUEST_ENDED, name)
                self._end(name)
            else:
                log.info(events.REQUEST if math.isfinite(seconds) else events.UNLIMITED_REQUEST, name, kind, seconds)
                self.ports.give(name, EVENTS[kind])
        if kind != "standby" or not names:
            self._standby_until = now + seconds if kind == "standby" else -math.inf
        if kind == "end":
            self._forget(chosen)
        else:
            self._request(chosen, kind, now + seconds)
        longest = max((planned.longest_standby(routers[name].router) for name in chosen), default=0.0)
        self._await_switch(number, kind, chosen, now + longest + 1.0, now)

    def on_resignation(self, name: str) -> None:
        """Take an advert with priority 0.

        Priority 1 may also be a director's configured one. So one that takes over as the last resort offers the VIPs
        back after FIRST_OFFER intervals, and the other's standby fails only then.
        """
        router = self.ports.routers[name].router
        if router.state is not State.BACKUP:
            return
        self._offered_back.add(name)
        if self._is_last_resort(name):
            # The other director's patience follows its own interval.
            due = self.loop.now() + skew_time(router) + FIRST_OFFER * router.active_adver_interval
            self.loop.wake(("offer back", name), due, functools.partial(self._offer_back, name))

    def has_request(self, name: str) -> bool:
        """Return whether a request holds for an instance, or for another member of its sync group."""
        return any(member in self.mastership_requests for member in self.ports.members(name))

    def status(self) -> dict[str, Request]:
        """JSON-able."""
        now = self.loop.now()
        return {
            name: {"asked": kind, "seconds_left": round(until - now, 3) if math.isfinite(until) else None}
            for name, (kind, until) in self.mastership_requests.items()
        }

    def _refuse_standby(self, kind: str, name: str) -> str:
        if kind != "standby" or self.ports.routers[name].router.state is not State.MASTER:
            return ""
        reason = self.explain_unfit(name)
        return reason and f"it stays MASTER here, because {reason}; {_FORCING}"

    # which instances

    def _select(self, names: Sequence[str]) -> tuple[list[str], list[str]]:
        """The named instances and all members of their groups, in the file's order; and the unknown names."""
        groups, routers = self.ports.groups(), self.ports.routers
        wanted = set(routers) if not names else set()
        unknown = []
        for name in names:
            members = groups.get(name) or (self.ports.members(name) if name in routers else ())
            wanted.update(members)
            if not members:
                unknown.append(name)
        return [name for name in routers if name in wanted], unknown

    def _one_of_each_group(self, names: Sequence[str]) -> list[str]:
        seen: set[str] = set()
        first = []
        for name in names:
            if name not in seen:
                first.append(name)
                seen.update(self.ports.members(name))
        return first

    # requests

    def _request(self, names: Sequence[str], kind: str, until: float) -> None:
        for name in names:
            self._remember(name, kind, until)
        self._publish_requests()

    def _remember(self, name: str, kind: str, until: float) -> None:
        self.mastership_requests[name] = (kind, until)
        due = until if math.isfinite(until) else None
        self.loop.wake(("mastership", name), due, functools.partial(self._on_expired, name))
        if kind == "standby":
            self.loop.wake("brief offers", self.loop.now() + OFFER_INTERVAL, self._offer_briefly)

    def _offer_briefly(self, now: float) -> None:
        """A backup with nopreempt would leave the VIPs to a master in standby for good."""
        names = [name for name, (kind, _until) in self.mastership_requests.items() if kind == "standby"]
        for name in self._one_of_each_group(names):
            self._make_brief_offer(name)
        if names:
            self.loop.wake("brief offers", now + OFFER_INTERVAL, self._offer_briefly)

    def _is_last_resort(self, name: str) -> bool:
        return self.ports.routers[name].router.planned == planned.STANDBY or self.is_failing_open(name)

    def _offer_back(self, name: str, _now: float) -> None:
        if name in self.ports.routers and self._is_last_resort(name):
            self._make_brief_offer(name)

    def _make_brief_offer(self, name: str) -> None:
        group = [self.ports.routers[member].router for member in self.ports.members(name)]
        if all(map(planned.may_offer_briefly, group)) and not self.explain_unfit(name):
            self.ports.give(name, PlannedStandBy(is_brief=True))

    def _end(self, name: str) -> None:
        """After a standby, a linked director takes over only when it has its checks and the newest connections."""
        is_standing_by = self.ports.routers[name].router.planned == planned.STANDBY
        if not (is_standing_by and self.ports.return_from_standby(name)):
            self.ports.give(name, EVENTS["end"])

    def _on_expired(self, name: str, _now: float) -> None:
        kind, _until = self.mastership_requests.get(name, ("", 0.0))
        if kind and name in self.ports.routers:
            log.info(events.REQUEST_OVER, name, kind)
            self.ports.asked(self.ports.members(name))
            self._end(name)
            self._forget(self.ports.members(name))

    def _forget(self, names: Sequence[str]) -> None:
        for name in names:
            self.mastership_requests.pop(name, None)
            self.loop.cancel(("mastership", name))
        self._publish_requests()

    def _publish_requests(self) -> None:
        requests = dict(self.mastership_requests)
        if self._standby_until > self.loop.now():
            requests[DIRECTOR] = ("standby", self._standby_until)
        self.ports.send(messages.MastershipRequests(requests))

    # result

    def _await_switch(self, number: int, kind: str, names: list[str], patience: float, now: float) -> None:
        routers = {name: self.ports.routers[name].router for name in names if name in self.ports.routers}
        moving = any(r.farewells is not None or r.settle_at is not None for r in routers.values())
        is_returning = kind == "end" and any(map(self.ports.is_returning, routers))
        # A successor with the lowest priority may be the last resort. It then offers the VIPs back.
        leaving = {name: router for name, router in routers.items() if name in self._leaving}
        doubtful = [name for name, router in leaving.items() if _follows_lowest_priority(router)]
        if (moving or is_returning or doubtful) and now < patience:
            self.loop.wake(
                ("asked", number),
                now + POLL_INTERVAL,
                lambda later: self._await_switch(number, kind, names, patience, later),
            )
            return
        states = {name: router.state.value for name, router in routers.items()}
        failed = [name for name, router in routers.items() if kind != "end" and router.planned is None]
        failed += [name for name, r in routers.items() if kind == "takeover" and r.state is not State.MASTER]
        returned = [name for name, router in leaving.items() if router.state is State.MASTER and name not in failed]
        unfit = [name for name in doubtful if name in self._offered_back and name not in failed]
        unfit = [name for name in unfit if not self.is_failing_open(name)]
        error = _failure_text(kind, failed) if failed else _describe_return([*returned, *unfit])
        failed += [*returned, *unfit]
        if not failed:
            self._answer(number, {"ok": True, "instances": states})
            return
        self._standby_until = -math.inf
        self._forget(failed)
        for name in self._one_of_each_group(failed):
            if routers[name].planned is not None:  # otherwise it would keep the priority of a forgotten request
                self.ports.give(name, EVENTS["end"])
        states = {name: self.ports.routers[name].router.state.value for name in routers}
        self._answer(number, {"ok": False, "error": error, "instances": states})

    def _answer(self, number: int, answer: dict[str, object]) -> None:
        self.ports.send(messages.Answer(number, answer))


def _follows_lowest_priority(router: Router) -> bool:
    return router.state is State.BACKUP and router.master_priority == planned.STANDBY


def _describe_return(names: Sequence[str]) -> str:
    reason = "the director that took over is impaired or in standby (priority 1), so this one does not stand by"
    return f"{', '.join(names)}: {reason}; {_FORCING}"


def _failure_text(kind: str, names: Sequence[str]) -> str:
    listed = ", ".join(dict.fromkeys(names))
    if kind == "standby":
        return f"{listed}: nobody took over; it stays MASTER here, with its own priority"
    return f"{listed}: it did not become MASTER; the log says why"
