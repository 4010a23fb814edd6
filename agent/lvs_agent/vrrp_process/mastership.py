# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operator's requests `takeover` and `standby`, by instance or sync group.

Keeps the requests until they expire, reports them to the parent (so that the next VRRP process continues them), and
answers when the switch is done. vrrp/reasons.py defines what a request does to a virtual router.
"""

from __future__ import annotations

import functools
import logging
import math
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.signature import UNSIGNED, Signature

from ..control import events
from ..ipc import messages
from ..vrrp import planned
from ..vrrp.handover import Phase
from ..vrrp.reasons import RULES, Condition, Reason
from ..vrrp.router import Router, State

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Request

    from ..loop import Loop
    from .arbiter import Arbiter
    from .instance import VirtualRouter
    from .returning import Returning

log = logging.getLogger("lvs-agent")

POLL_INTERVAL = 0.01
"""Seconds between two checks whether a switch is done."""
DIRECTOR = ""
"""In the published requests, the name for a standby of the whole director, which also applies to later instances."""
_REASONS = {"takeover": Reason.TAKEOVER, "standby": Reason.STANDBY}
_FORCING = "to move it anyway, run lvs-agent takeover there first"
_NOT_TAKEN = "nobody took over; it stays MASTER here, with its own priority"
_GIVEN_BACK = (
    f"the director that took over is impaired or in standby (priority 1), so this one does not stand by; {_FORCING}"
)
_REPLACED = "the request ended before the switch was done"
MastershipRequests = dict[str, tuple[str, float]]
"""By instance: takeover or standby, and when it expires on the monotonic clock, which all processes of a host share.
A standby without a time limit expires at infinity."""


@dataclass(frozen=True)
class Ports:
    """Access to the virtual routers of this host. `groups` gives the members of each sync group by its name, `members`
    those of an instance's group (at least itself); `send` sends to the parent.
    """

    routers: Mapping[str, VirtualRouter]
    groups: Callable[[], Mapping[str, tuple[str, ...]]]
    members: Callable[[str], tuple[str, ...]]
    arbiter: Arbiter
    returning: Returning
    send: messages.Send
    explain_unfit: Callable[[str], str]
    """Returns why the linked directors would serve an instance worse than this one; '' if one would not."""
    refuse_takeover: Callable[[str], str]
    """Returns why what an instance tracks forbids a takeover, or ''."""
    trust: Callable[[Sequence[str]], None]
    """Gets the instances that are to take over, whatever is known of their databases."""


class Mastership:
    """The mastership requests of one VRRP process."""

    def __init__(self, loop: Loop, ports: Ports) -> None:
        self.loop, self.ports = loop, ports
        self.mastership_requests: MastershipRequests = {}
        self.resumed: MastershipRequests = {}
        """Requests made to an earlier process, for instances that have not started yet."""
        self._leaving: dict[str, float] = {}
        """The instances that were MASTER when they were last told to stand by, and since when they had been."""
        self._offered_back: set[str] = set()
        """The instances whose master has offered the VIPs since their last request."""
        self._standby_until = -math.inf
        """The end of the standby of the whole director."""
        self._signatures: dict[str, Signature] = {}
        """Of the last request for each instance, and for DIRECTOR."""

    def resume(self, requests: MastershipRequests, signatures: Mapping[str, Signature]) -> None:
        """Take over the requests that were made to an earlier process."""
        self.resumed, self._signatures = dict(requests), dict(signatures)
        _kind, self._standby_until = self.resumed.pop(DIRECTOR, ("", -math.inf))

    def begin(self, name: str) -> None:
        """Apply an earlier process's request, or the director's standby, to an instance that is about to start."""
        if name in self.resumed:
            self._continue(name, *self.resumed.pop(name))
        elif self._standby_until > self.loop.now():
            self._signatures[name] = self._signatures.get(DIRECTOR, UNSIGNED)
            self._continue(name, "standby", self._standby_until)

    def regroup(self) -> None:
        """Extend the standby of a sync group to its new members."""
        for name, (kind, until) in list(self.mastership_requests.items()):
            for member in self.ports.members(name):
                if kind == "standby" and member not in self.mastership_requests:
                    self._signatures[member] = self._signatures.get(name, UNSIGNED)
                    self._continue(member, kind, until)

    def _continue(self, name: str, kind: str, until: float) -> None:
        if until > self.loop.now() and self.ports.arbiter.can_move(name):
            self.ports.arbiter.add(name, _REASONS[kind])
            self._remember(name, kind, until)
        # Once for all instances that start, because the parent writes each list to the disk.
        self.loop.wake("resumed requests", self.loop.now(), lambda _now: self._publish_requests())

    def configure(self, names: Mapping[str, str]) -> None:
        """After a reload, drop requests for removed instances and rename the others. names: new name by old name."""
        before, signatures = dict(self.mastership_requests), dict(self._signatures)
        self._forget([name for name in before if names.get(name) != name])
        for name, (kind, until) in before.items():
            if names.get(name, name) != name:
                self._signatures[names[name]] = signatures.get(name, UNSIGNED)
                self._request([names[name]], kind, until)

    def ask(
        self, number: int, kind: str, names: Sequence[str], seconds: float, signature: Signature = UNSIGNED
    ) -> None:
        """Handle one request; the parent gets the answer under `number` when the result is known."""
        chosen, unknown = self._select(names)
        routers = self.ports.routers
        refused = [f"there is no vrrp_instance or vrrp_sync_group {name}" for name in unknown]
        if not chosen and not refused:
            refused.append("there is no vrrp_instance")
        if kind == "end":
            chosen = [name for name in chosen if name in self.mastership_requests]
        if kind == "takeover" and not refused:
            self.ports.trust(chosen)
        blocked: set[str] = set()
        for name in chosen:
            why = planned.refusal(routers[name].machine, kind) or self._refuse_worse_master(kind, name)
            if why:
                refused.append(f"{name}: {why}")
                blocked.update(self.ports.members(name))
        movable = [name for name in chosen if name not in blocked]
        if blocked and movable:
            refused.append(f"to move only the others, run lvs-agent {kind} {shlex.join(movable)}")
        if refused:
            self._answer(number, {"ok": False, "error": "; ".join(refused)})
            return
        now = self.loop.now()
        self._offered_back.difference_update(chosen)
        for name in chosen:
            self._leaving.pop(name, None)
            if kind == "standby" and routers[name].machine.state is State.MASTER:
                self._leaving[name] = routers[name].machine.since
        for name in self._one_of_each_group(chosen):
            if kind == "end":
                log.info(events.REQUEST_ENDED.add_signature(signature), name)
            else:
                event = events.REQUEST if math.isfinite(seconds) else events.UNLIMITED_REQUEST
                log.info(event.add_signature(signature), name, kind, seconds)
        self._signatures.update(dict.fromkeys(chosen if names else [*chosen, DIRECTOR], signature))
        if kind != "standby" or not names:
            self._standby_until = now + seconds if kind == "standby" else -math.inf
        if kind == "end":
            self._end(chosen)
        else:
            self._begin_request(chosen, _REASONS[kind])
            self._request(chosen, kind, now + seconds)
        longest = max((planned.longest_standby(routers[name].machine) for name in chosen), default=0.0)
        self._await_switch(number, kind, chosen, now + longest + 1.0, now)

    def end_takeover(self, name: str) -> None:
        """End the takeover of an instance's sync group, if there is one."""
        if Reason.TAKEOVER in self.ports.arbiter.list_reasons(name):
            log.warning("(%s) the takeover ends, because a tracked object fails", name)
            self._end(self.ports.members(name), hands_back=False)

    def on_resignation(self, name: str) -> None:
        """Take an advert with priority 0.

        Priority 1 may also be a director's configured one. So one that takes over as the last resort offers the VIPs
        back after FIRST_OFFER intervals, and the other's standby fails only then.
        """
        if self.ports.routers[name].machine.state is State.BACKUP:
            self._offered_back.add(name)

    def status(self) -> dict[str, Request]:
        """JSON-able."""
        now = self.loop.now()
        rows: dict[str, Request] = {
            name: {"asked": kind, "seconds_left": round(until - now, 3) if math.isfinite(until) else None}
            for name, (kind, until) in self.mastership_requests.items()
        }
        return {name: self._signatures.get(name, UNSIGNED).add_to(row) for name, row in rows.items()}

    def _refuse_worse_master(self, kind: str, name: str) -> str:
        if kind == "takeover":
            return self.ports.refuse_takeover(name)
        if kind != "standby" or self.ports.routers[name].machine.state is not State.MASTER:
            return ""
        reason = self.ports.explain_unfit(name)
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

    def _begin_request(self, names: Sequence[str], reason: Reason) -> None:
        """A request replaces the one before it, and the delay of a return."""
        arbiter = self.ports.arbiter
        with arbiter.gather():
            self.ports.returning.release(names)
            for name in names:
                for earlier in _REASONS.values():
                    arbiter.remove(name, earlier, fails_back=False)
                arbiter.add(name, reason, at_once=reason.value)
                if reason is Reason.STANDBY:
                    arbiter.offer(name)

    def _end(self, names: Sequence[str], *, hands_back: bool = True, fails_back: bool = True) -> None:
        """hands_back: after a takeover, offer the VIPs. Otherwise the former master preempts, if it is able."""
        arbiter = self.ports.arbiter
        with arbiter.gather():
            for name in names:
                may_offer = hands_back and not self.ports.explain_unfit(name)
                arbiter.remove(name, Reason.TAKEOVER, at_once="the takeover is over" if may_offer else "")
                arbiter.remove(name, Reason.STANDBY, at_once="the standby is over", fails_back=fails_back)
        self._forget(names)

    def _on_expired(self, name: str, _now: float) -> None:
        kind, _until = self.mastership_requests.get(name, ("", 0.0))
        if kind and name in self.ports.routers:
            log.info(events.REQUEST_OVER, name, kind)
            # A linked director sets its packet filter before it preempts, but an offer would surprise it.
            self._end(self.ports.members(name), hands_back=not self.ports.returning.wait)

    def _forget(self, names: Sequence[str]) -> None:
        for name in names:
            self.mastership_requests.pop(name, None)
            self.loop.cancel(("mastership", name))
        self._publish_requests()

    def _publish_requests(self) -> None:
        requests = dict(self.mastership_requests)
        if self._standby_until > self.loop.now():
            requests[DIRECTOR] = ("standby", self._standby_until)
        signatures = {name: each for name, each in self._signatures.items() if not each.is_empty}
        self.ports.send(messages.MastershipRequests(requests, signatures))

    # result

    def _await_switch(self, number: int, kind: str, names: list[str], patience: float, now: float) -> None:
        routers = {name: self.ports.routers[name].machine for name in names if name in self.ports.routers}
        if now < patience and any(self._is_switching(kind, name, router) for name, router in routers.items()):
            again = functools.partial(self._await_switch, number, kind, names, patience)
            self.loop.wake(("asked", number), now + POLL_INTERVAL, again)
            return
        failures: dict[str, list[str]] = {}
        for name, router in routers.items():
            failure = self._explain_failure(kind, name, router)
            if failure:
                failures.setdefault(failure, []).append(name)
        for failure, failed in failures.items():
            if failure != _REPLACED:
                self._standby_until = -math.inf
                self._end(self._select(failed)[0], fails_back=False)
        states = {name: self.ports.routers[name].machine.state.value for name in routers}
        if failures:
            error = "; ".join(f"{', '.join(failed)}: {failure}" for failure, failed in failures.items())
            self._answer(number, {"ok": False, "error": error, "instances": states})
        else:
            self._answer(number, {"ok": True, "instances": states})

    def _is_switching(self, kind: str, name: str, router: Router) -> bool:
        is_handing_over = self.ports.routers[name].phase in (Phase.WAITING, Phase.STOPPING)
        if is_handing_over or router.farewells is not None or router.settle_at is not None:
            return True
        if kind == "end":
            return self.ports.returning.is_delayed(name)
        # A successor with the lowest priority may be the last resort. It then offers the VIPs back.
        return name in self._leaving and _follows_lowest_priority(router)

    def _explain_failure(self, kind: str, name: str, router: Router) -> str:
        """Return why a request has failed; '' if it has not."""
        if kind == "end":
            return ""
        if self.mastership_requests.get(name, ("", 0.0))[0] != kind:
            return _REPLACED
        if self.ports.routers[name].phase is Phase.STUCK:
            return "its units did not stop, so no other host serves; `lvs-agent takeover` resumes the service here"
        if kind == "takeover":
            return "" if router.state is State.MASTER else "it did not become MASTER; the log says why"
        if name not in self._leaving:
            return ""
        if router.state is State.MASTER:
            return _NOT_TAKEN if router.since == self._leaving[name] else _GIVEN_BACK
        is_failing = any(RULES[each].condition is Condition.FAILING for each in self.ports.arbiter.list_reasons(name))
        is_refused = _follows_lowest_priority(router) and name in self._offered_back
        return _GIVEN_BACK if is_refused and not is_failing else ""

    def _answer(self, number: int, answer: dict[str, object]) -> None:
        self.ports.send(messages.Answer(number, answer))


def _follows_lowest_priority(router: Router) -> bool:
    return router.state is State.BACKUP and router.master_priority == planned.LOWEST_PRIORITY
