# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the `acquire` and `verify` commands of the virtual routers, and lets a master that keeps failing yield.

vrrp/acquisition.py decides. A demotion applies to the whole sync group. What a command prints is shown only on the
control socket, never in a problem or the log: it may contain credentials.
"""

from __future__ import annotations

import itertools
import logging
import zlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..notify.job import NOT_STARTED, TIMED_OUT, Job, describe_failure
from ..vrrp import acquisition as machine
from ..vrrp.acquisition import Acquisition, Effect, Event
from ..vrrp.machine import FAREWELL_TIME
from ..vrrp.planned import LOWEST_PRIORITY
from ..vrrp.reasons import Reason
from ..vrrp.router import Router, State

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types

    from ..loop import Loop
    from ..memory import Memory
    from ..plan.acquisition import Commands
    from .arbiter import Arbiter
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

USUAL_TIME = 2.0
"""Seconds after a takeover from which an attempt that still runs is a problem."""
_SUBJECT = "acquisitions"
_IDENT = "\0acquire "
_RESULTS = {0: Event.SUCCEEDED, 1: Event.DENIED}
_REMEMBERED = (
    "is_verified",
    "failures",
    "failed_terms",
    "is_demoted",
    "demoted_until",
    "rests_until",
    "is_rested",
    "stays_until",
    "contested_until",
)
_DEMOTIONS = (Reason.ACQUIRE_FAILED, Reason.ACQUIRE_RESTED)
_ATTEMPTING = (machine.State.ACQUIRING, machine.State.VERIFYING)
_UNWANTED = (machine.State.CANCELLING, machine.State.RESTARTING)


@dataclass(frozen=True)
class Ports:
    """Access to the rest of the VRRP process."""

    routers: Mapping[str, VirtualRouter]
    members: Callable[[str], tuple[str, ...]]
    """Gives the members of an instance's sync group, at least itself."""
    arbiter: Arbiter
    start: Callable[[Job], None]
    on_change: Callable[[], None]
    """Called when the memory has to be saved."""


@dataclass(eq=False)
class _Subject:
    """A virtual router with commands. It outlasts a reload that renames the instance."""

    names: list[str]
    """Its instance, and the other members of its sync group that have the same commands."""
    router: VirtualRouter
    commands: Commands
    vips: frozenset[bytes]
    ident: str
    acquisition: Acquisition = field(default_factory=Acquisition)
    running: str = ""
    """The keyword of the command that runs."""
    errors: dict[str, str] = field(default_factory=dict)
    """By keyword, how its last run failed. Empty after a success."""
    outputs: dict[str, str] = field(default_factory=dict)
    runs: int = 0
    """How often `acquire` was started."""
    has_succeeded: bool = False
    """With these commands and VIPs. Before that, a `verify` that precedes `acquire` is expected to fail."""
    is_changed: bool = False
    """A reload has changed a command or the VIPs, and no attempt has succeeded since."""

    @property
    def name(self) -> str:
        return self.names[0]

    @property
    def fingerprint(self) -> int:
        """Changes with what `acquire` has to do. It reveals no argument."""
        return zlib.crc32(ascii((self.commands.acquire, self.commands.verify, sorted(self.vips))).encode())


class Record(NamedTuple):
    """What the next process continues from, for one instance."""

    acquisition: Acquisition
    errors: dict[str, str]
    fingerprint: int


def parse_record(value: Any) -> dict[str, Record]:
    """Read the records by instance. Raises ValueError, TypeError, LookupError or AttributeError for another form."""
    records = {}
    for name, (fields, errors, fingerprint) in value.items():
        texts = {str(keyword): str(text) for keyword, text in errors.items()}
        records[name] = Record(load_acquisition(fields), texts, int(fingerprint))
    return records


def dump_acquisition(acquisition: Acquisition) -> dict[str, object]:
    """Return the fields that the next process continues from."""
    return {key: getattr(acquisition, key) for key in _REMEMBERED}


def load_acquisition(fields: Mapping[str, object]) -> Acquisition:
    """Read such fields. Raises as `parse_record`."""
    blank = Acquisition()
    return replace(blank, **{key: type(getattr(blank, key))(fields[key]) for key in _REMEMBERED})


def assign_demotion(arbiter: Arbiter, name: str, acquisition: Acquisition, reasons: tuple[Reason, Reason]) -> None:
    """Give a demoted instance the first reason, after its rest the second, and any other instance neither."""
    present = reasons[acquisition.is_rested] if acquisition.is_demoted else None
    if present is not None:
        arbiter.add(name, present)
    for reason in reasons:
        if reason is not present:
            arbiter.remove(name, reason)


class Acquisitions:
    """The verified actions of one VRRP process."""

    def __init__(self, loop: Loop, memory: Memory, ports: Ports) -> None:
        self._loop, self._memory, self._ports = loop, memory, ports
        self._inherited = memory.take(_SUBJECT, parse_record) or {}
        self._subjects: dict[VirtualRouter, _Subject] = {}
        self._numbers = itertools.count()

    def configure(self) -> None:
        """Follow the routers' plans, at the start and after a reload."""
        teams = self._list_teams()
        for router, subject in list(self._subjects.items()):
            if router not in teams:
                self._step(subject, Event.LEFT_MASTER)
                self._loop.cancel(("acquire", subject))
                del self._subjects[router]
        for router, (commands, names) in teams.items():
            vips = frozenset(vip for name in names for vip in self._ports.routers[name].virtual)
            if router in self._subjects:
                self._update(self._subjects[router], names, commands, vips)
            else:
                self._add(_Subject(names, router, commands, vips, self._make_ident()))
        self._inherited = {}
        self._publish()

    def _list_teams(self) -> dict[VirtualRouter, tuple[Commands, list[str]]]:
        """Return the members of each sync group that have the same commands, by the router for which those run.

        The commands are told no VIP, so one run serves them all. A router that has run them keeps that task.
        """
        teams: dict[tuple[str, Commands], list[str]] = {}
        routers = self._ports.routers
        for name, router in sorted(routers.items(), key=lambda item: item[1] not in self._subjects):
            if router.plan.commands is not None:
                teams.setdefault((self._ports.members(name)[0], router.plan.commands), []).append(name)
        return {routers[names[0]]: (commands, names) for (_group, commands), names in teams.items()}

    def _add(self, subject: _Subject) -> None:
        self._subjects[subject.router] = subject
        record = next((self._inherited[name] for name in subject.names if name in self._inherited), None)
        if record is not None:
            subject.acquisition, subject.errors = record.acquisition, record.errors
            if record.fingerprint != subject.fingerprint:
                subject.acquisition = replace(record.acquisition, is_verified=False)
            subject.has_succeeded = subject.acquisition.is_verified
        if subject.router.machine.state is State.MASTER:
            self._step(subject, Event.BECAME_MASTER)

    def _update(self, subject: _Subject, names: list[str], commands: Commands, vips: frozenset[bytes]) -> None:
        old, fingerprint = subject.commands, subject.fingerprint
        subject.names, subject.commands, subject.vips = names, commands, vips
        if fingerprint != subject.fingerprint:
            subject.is_changed = True
            self._step(subject, Event.CHANGED)
        elif old != commands and subject.router.machine.state is State.MASTER:
            self._step(subject, Event.RESUMED)

    # events

    def on_moved(self, router: VirtualRouter, before: Router, *, resumed: bool) -> None:
        """Follow a change of state. resumed: the previous process was master already."""
        subject = self._subjects.get(router)
        if subject is None:
            return
        if router.machine.state is State.MASTER:
            if not (resumed or subject.acquisition.is_demoted):
                subject.errors.clear()  # of an earlier term
            event = Event.TOOK_BACK if before.master_priority == LOWEST_PRIORITY else Event.BECAME_MASTER
            self._step(subject, Event.RESUMED if resumed else event)
        elif before.state in (State.MASTER, State.INIT):  # the previous process may have been master
            self._step(subject, Event.LEFT_MASTER)

    def on_rival(self, name: str) -> None:
        """A master has heard another one. The other members of its sync group had a rival too."""
        router = self._ports.routers[name].machine
        is_farewell = self._loop.now() < router.since + FAREWELL_TIME
        if not self._subjects or router.farewells is not None or is_farewell:
            return
        for member in self._list_members(name):
            if member in self._subjects:
                self._step(self._subjects[member], Event.RIVAL_HEARD)

    def take_results(self, results: list[tuple[str, int]], outputs: Mapping[str, str]) -> list[tuple[str, int]]:
        """Evaluate the results of our commands, and return the others. outputs: what they printed, by ident."""
        others = []
        for ident, status in results:
            if not ident.startswith(_IDENT):
                others.append((ident, status))
                continue
            for subject in list(self._subjects.values()):
                if subject.ident == ident and subject.running:
                    self._record_result(subject, _describe_status(status, subject.commands), outputs.get(ident, ""))
                    self._step(subject, _RESULTS.get(status, Event.BROKE))
        return others

    def _record_result(self, subject: _Subject, error: str, output: str) -> None:
        keyword, subject.running = subject.running, ""
        if subject.acquisition.state in _UNWANTED:
            return
        if error and subject.errors.get(keyword) != error:
            log.warning("(%s) %s %s", subject.name, keyword, error)
        subject.errors.pop(keyword, None)
        if error:
            subject.errors[keyword] = error
        subject.outputs[keyword] = output

    def _step(self, subject: _Subject, event: Event) -> None:
        before = subject.acquisition
        after, effects = machine.step(before, event, subject.commands.settings, self._loop.now())
        subject.acquisition = after
        subject.has_succeeded |= after.is_verified
        self._loop.wake(("acquire", subject), after.wake_at, lambda _now: self._step(subject, Event.TIMER))
        if after.state is machine.State.ACQUIRED and before.state in _ATTEMPTING:
            log.info("(%s) has acquired its addresses", subject.name)
            subject.is_changed = False
            self._ports.on_change()
        if (before.is_demoted, before.is_rested) != (after.is_demoted, after.is_rested):
            self._publish()
        elif any(getattr(before, key) != getattr(after, key) for key in _REMEMBERED):
            self._ports.on_change()
        for effect in effects:
            self._execute(subject, effect)

    # effects

    def _execute(self, subject: _Subject, effect: Effect) -> None:
        if effect is Effect.ACQUIRE:
            subject.runs += 1
            self._start(subject, "acquire")
        elif effect is Effect.VERIFY:
            self._start(subject, "verify")
        elif effect is Effect.CANCEL:
            self._ports.start(Job((), cancels=subject.ident))
        elif effect is Effect.ABANDON:
            self._record_result(subject, "gave no result", "")
            subject.ident = self._make_ident()
        else:
            self._ports.arbiter.offer(subject.name, after_notice=True)

    def _start(self, subject: _Subject, keyword: str) -> None:
        commands = subject.commands
        script = commands.verify if keyword == "verify" and commands.verify else commands.acquire
        subject.running = keyword
        job = Job(script.argv, script.user, script.group, commands.settings.timeout, subject.ident, capture=True)
        if not script.argv:
            job = replace(job, argv=(f"of {subject.name}",), error="it could not be run when the file was loaded")
        self._ports.start(replace(job, keyword=keyword))

    def _make_ident(self) -> str:
        return f"{_IDENT}{next(self._numbers)}"

    def _list_members(self, name: str) -> list[VirtualRouter]:
        routers = self._ports.routers
        return [routers[member] for member in self._ports.members(name) if member in routers]

    def _publish(self) -> None:
        """Give the demoted instances their reasons."""
        arbiter = self._ports.arbiter
        with arbiter.gather():
            for name, router in self._ports.routers.items():
                acquisition = self._subjects[router].acquisition if router in self._subjects else Acquisition()
                assign_demotion(arbiter, name, acquisition, _DEMOTIONS)
        self._ports.on_change()

    def _is_demoted(self, subject: _Subject) -> bool:
        """Also by another member of its sync group."""
        return any(reason in _DEMOTIONS for reason in self._ports.arbiter.list_reasons(subject.name))

    def keep_record(self) -> None:
        """Put the record for the next process into the memory."""
        record = {}
        for subject in self._subjects.values():
            fields = dump_acquisition(subject.acquisition)
            if subject.is_changed:  # the next process would not learn that the running command fails
                fields["is_verified"] = False
            record[subject.name] = fields, subject.errors, subject.fingerprint
        if record:
            self._memory.keep(_SUBJECT, record)
        else:
            self._memory.forget(_SUBJECT)

    # reports

    def status(self) -> dict[str, status_types.Acquisition]:
        """JSON-able, by instance."""
        return {
            name: {
                "state": subject.acquisition.state.value,
                "verified": subject.acquisition.is_verified,
                "failures": subject.acquisition.failures,
                "demoted": self._is_demoted(subject),
                "runs": subject.runs,
                "last": _join_errors(subject),
                "output": "; ".join(filter(None, (subject.outputs.get(word) for word in sorted(subject.errors)))),
            }
            for subject in self._subjects.values()
            for name in subject.names
        }

    def list_problems(self) -> Iterable[Finding]:
        """One problem for each instance that fails as master, or is demoted."""
        for subject in self._subjects.values():
            name, acquisition, errors = subject.name, subject.acquisition, _join_errors(subject)
            is_demoted = self._is_demoted(subject)
            if subject.router.machine.state is not State.MASTER:
                if is_demoted:
                    left = max(0.0, acquisition.demoted_until - self._loop.now())
                    text = f"({name}) failed to acquire its VIPs as master ({errors}): demoted for {left:.0f} s more"
                    yield make_finding("acquire-yielded", name, text)
            elif acquisition.failures and acquisition.is_verified:
                text = f"({name}) cannot tell whether its VIPs still lead here ({errors}); it stays MASTER"
                yield make_finding("acquire-unverified", name, text)
            elif acquisition.failures or is_demoted or _has_failed_command(subject):
                text = f"({name}) is MASTER and has not acquired its VIPs ({errors}); it tries again"
                yield make_finding("acquire-failed", name, text + (", and yields to any other" if is_demoted else ""))
            elif _is_attempting(subject) and self._loop.now() - subject.router.machine.since > USUAL_TIME:
                text = (
                    f"({name}) is MASTER, and clients may not reach its VIPs before its acquire command has succeeded"
                )
                yield make_finding("acquire-unverified", name, text)


def _is_attempting(subject: _Subject) -> bool:
    return subject.acquisition.state in (*_ATTEMPTING, machine.State.RESTARTING) and not subject.acquisition.is_verified


def _has_failed_command(subject: _Subject) -> bool:
    """Whether one command has failed, and the next one, which may hang, still runs."""
    is_denied = subject.has_succeeded and "verify" in subject.errors
    is_refused = subject.acquisition.state is machine.State.VERIFYING and "acquire" in subject.errors
    return _is_attempting(subject) and (is_denied or is_refused)


def _join_errors(subject: _Subject) -> str:
    return ", ".join(f"{keyword} {error}" for keyword, error in sorted(subject.errors.items()))


def _describe_status(status: int, commands: Commands) -> str:
    if status == NOT_STARTED:
        return "could not be started"
    if status == TIMED_OUT:
        return f"was terminated after {commands.settings.timeout:g} s"
    return describe_failure(status)
