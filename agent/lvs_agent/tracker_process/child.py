# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tracker child process: runs the conditions of each tracked vrrp_track_check and reports the verdicts.

verdicts.py explains conditions, rests.py rests, hold.py holds, and binding.py where an application is looked for.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple, get_args

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.track_check import LOCAL_ADDRESS, list_lone_units
from ansible_collections.lvs.cluster.plugins.module_utils.engine.daemons import RUNNING_STATES, UNUSABLE_STATES
from ansible_collections.lvs.cluster.plugins.module_utils.engine.daemons_io import SeenDaemons
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint

from ..checks import certificates_io
from ..checks.protocols.upstream import UpstreamCheck
from ..checks.runner_io import Runner
from ..checks.transports import DatagramCheck
from ..ipc import handover_file, memory_io, messages
from ..ipc.child_loop import follow_parent, freeze_heap
from ..link.listeners_io import list_listeners
from ..loop import Loop
from ..memory import Memory
from ..plan import track_checks
from ..plan.track_checks import NetworkCondition, QuorumCondition, UnitCondition
from ..system.addresses_io import list_addresses
from ..throttle import Throttle
from ..vrrp.fitness import Fitness, dump_grade
from . import binding
from .hold import Holds, parse_holds
from .rests import Rests
from .slowness import LATE_TIMEOUT, Slowness
from .units_io import Units
from .verdicts import TIMEOUTS, Result, Verdicts, identify_condition, parse_grades, select_quorums

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding

    from ..checks.outcome import Outcome
    from ..checks.runner_io import Check
    from ..checks.scheduler import State
    from ..ipc.channel import Channel

WITHOUT_FLOOR = "\0without floor"
"""Follows the name of a check in the memory, for its verdict by the servers that pass their checks."""
GRADES, BINDINGS, HOLDS = "\0grades", "\0bindings", "\0holds"
"""The subjects in the memory that hold these for all conditions."""


class ConditionKey(NamedTuple):
    """The key of a network check in the runner, whose log uses `service` and `server`."""

    service: str
    condition: NetworkCondition
    address: str = LOCAL_ADDRESS
    """Where the application has been found, if not where the file says."""
    waits_longer: bool = False
    """It is the second request for a page that times out (slowness.py)."""

    @property
    def subject(self) -> ConditionKey:
        """The key of the condition itself, whatever the address and the timeout."""
        return ConditionKey(self.service, self.condition)

    @property
    def check(self) -> Check:
        """The condition's check, with the address and the timeout of this key."""
        changes: dict[str, object] = {} if self.address == LOCAL_ADDRESS else {"address": self.address}
        if self.waits_longer:
            changes["timeout"] = LATE_TIMEOUT
        return self.condition.vary(**changes) if changes else self.condition.check

    @property
    def server(self) -> str:
        """The name of the condition in the runner's log."""
        return self.condition.label


def run(channel: Channel, document: model.Document, resume: Mapping[str, str]) -> int:
    """Run until Stop, SIGTERM or the parent's end."""
    loop = Loop()
    memory = memory_io.open_memory(channel.handover_path, "tracker")
    carried = {name: state == "up" for name, state in resume.items()}
    tracker = Tracker(loop, channel.send, carried, memory, channel.handover_path)
    follow_parent(
        channel,
        loop,
        tracker.configure,
        tracker.status,
        problems=tracker.list_problems,
        handlers={messages.Quorums: tracker.on_quorums, messages.ReplacedFailing: tracker.on_replaced_failing},
        without_parent=lambda: loop.wake("orphaned", loop.now() + handover_file.ORPHAN_TIME, lambda _now: loop.stop()),
    )
    tracker.configure(document)
    channel.send(messages.Ready())
    freeze_heap()
    loop.run()
    return 0


class Tracker:
    """Network checks run on their own schedule; units, quorums and ports are asked for at each interval."""

    def __init__(
        self,
        loop: Loop,
        send: messages.Send,
        carried: Mapping[str, bool],
        memory: Memory | None = None,
        handover_path: str = "",
    ) -> None:
        """carried: the verdicts that the previous process last reported to its parent. Its memory may be newer."""
        self._memory = memory or Memory()
        self._loop, self._send = loop, send
        grades = self._memory.take(GRADES, functools.partial(parse_grades, loop.now()))
        self._carried_bindings = self._memory.take(BINDINGS, binding.parse_bindings) or {}
        self._holds = Holds(self._memory.take(HOLDS, parse_holds) or {}, loop.now())
        recalled = self._memory.recall(bool)
        self._verdicts = Verdicts({**carried, **recalled}, grades)
        self._without_floor = Verdicts(
            {name.removesuffix(WITHOUT_FLOOR): up for name, up in recalled.items() if name.endswith(WITHOUT_FLOOR)}
        )
        """Down, with the check's own rise and fall, while a quorum holds only because of `floor`."""
        self._runner = Runner(loop, lambda *_change: None, lambda: 0.0)
        self._runner.context.on_attempt = self._on_attempt
        self._runner.context.on_postponed = self._on_postponed
        self._units, self._rests = Units(loop, SeenDaemons(handover_path)), Rests(loop)
        self._plans: Mapping[str, track_checks.TrackCheck] = {}
        self._unanswered: set[tuple[str, track_checks.Condition]] = set()
        """The units and quorums that have been asked for, each with the name of its check."""
        self._bindings: dict[ConditionKey, binding.Binding] = {}
        self._slowness = Slowness()
        self._only_at_vip: set[ConditionKey] = set()
        """The conditions whose application listens on no other address."""
        self._reported: messages.TrackedChecks | None = None
        self._report = Throttle(loop, self._send_report, lambda: len(self._plans)).request

    def configure(self, document: model.Document) -> None:
        """Run the checks that the document tracks."""
        before, self._plans = self._plans, track_checks.plan(document)
        self._verdicts.configure(self._plans, self._loop.now())
        self._without_floor.configure(select_quorums(self._plans), self._loop.now())
        for name in before.keys() - self._plans.keys():
            self._memory.forget(name)
            self._memory.forget(name + WITHOUT_FLOOR)
        self._unanswered.clear()
        self._units.lone = list_lone_units(document)
        self._load_checks()
        for name, plan in self._plans.items():
            if plan != before.get(name):
                self._poll(name, self._loop.now())
        self._report()

    def _load_checks(self) -> None:
        """Run each network check at the address on which its application listens, and forget the former ones."""
        subjects = [
            ConditionKey(name, condition)
            for name, plan in self._plans.items()
            for condition in plan.conditions
            if isinstance(condition, NetworkCondition)
        ]
        found = {key: self._find_binding(key) for key in subjects}
        self._bindings = {key: place for key, place in found.items() if place is not None}
        self._carried_bindings = {}
        self._only_at_vip.intersection_update(subjects)
        self._slowness.keep_only(subjects)
        keys = [key._replace(address=self._bindings.get(key, binding.Binding()).address) for key in subjects]
        keys += [key._replace(waits_longer=True) for key in keys if key.subject in self._slowness.pages]
        self._rests.end_all()
        self._runner.load({key: (key.condition.schedule, key.check) for key in keys}, lambda _key: None)

    def _find_binding(self, key: ConditionKey) -> binding.Binding | None:
        """Return what this process knows of where an application listens, or else what the previous one knew."""
        if key in self._bindings or self._plans[key.service].places is track_checks.NO_PLACES:
            return self._bindings.get(key)
        return self._carried_bindings.get(self._identify(key))

    def _identify(self, key: ConditionKey) -> str:
        return identify_condition(key.service, self._plans[key.service], key.condition)

    def status(self) -> dict[str, object]:
        """The tracker's part of the status. The verdicts are in the part of the VRRP process, which uses them."""
        context = self._runner.context
        rows = certificates_io.list_rows(context.certificates)
        return {"checks": len(self._plans), "not_made": context.local_errors, "certificates": rows}

    def list_problems(self) -> Iterator[Finding]:
        """List the units whose daemon nothing watches, and the certificates that need attention."""
        yield from self._units.list_problems()
        certificates = self._runner.context.certificates
        yield from certificates_io.list_problems(certificates, (), lambda _check, _keyword: "the tracked application")

    def on_quorums(self, message: messages.Quorums) -> None:
        """Count the checker's answer for each condition that waits for these quorums."""
        for name, condition in list(self._unanswered):
            if isinstance(condition, QuorumCondition) and set(condition.services) <= set(message.up):
                up = all(message.up[service] for service in condition.services)
                text = "has its quorum" if up else "no quorum"
                fails_open = up and not message.failing_open.isdisjoint(condition.services)
                if fails_open:
                    text += " only because of floor"
                self._without_floor.record(name, condition, Result(text, success=not fails_open), self._loop.now())
                self._record(name, condition, Result(text, success=up))
                self._report()  # the verdict without floor can change at a routine result

    def on_replaced_failing(self, message: messages.ReplacedFailing) -> None:
        """Begin a hold for each named check that passes here: this host has replaced a master on which it fails."""
        fitness, bound_to_vip = self._verdicts.list_fitness(), self._list_bound_to_vip()
        for name in message.checks:
            if fitness.get(name) is Fitness.FIT:
                self._holds.begin(
                    name, self._loop.now(), yielded_at=message.yielded_at, has_untested_backups=name in bound_to_vip
                )
        self._report()

    def _list_bound_to_vip(self) -> set[str]:
        return {key.service for key in self._only_at_vip}

    def _poll(self, name: str, now: float) -> None:
        """Ask for the units and quorums of a check, and look at the ports of its conditions that rest."""
        plan = self._plans.get(name)
        if plan is None:
            return
        polled = [condition for condition in plan.conditions if plan.is_polled(condition)]
        if polled:
            self._loop.wake(("poll", name), now + plan.interval, functools.partial(self._poll, name))
        for condition in polled:
            if not isinstance(condition, NetworkCondition):
                self._ask(name, condition, now)
            elif self._rests.look(ConditionKey(name, condition), now):
                self._verdicts.record_rest(name, condition, now)

    def _ask(self, name: str, condition: UnitCondition | QuorumCondition, now: float) -> None:
        """Ask systemd or the checker about a condition. Note it if the last question is still unanswered."""
        if (name, condition) in self._unanswered:
            asked = f"systemd {self._units.error}".strip() if isinstance(condition, UnitCondition) else "the checker"
            self._verdicts.record_silence(name, condition, f"no response from {asked}", now)
            self._report()
        self._unanswered.add((name, condition))
        if isinstance(condition, UnitCondition):
            self._units.ask(condition.label, functools.partial(self._on_unit_state, name, condition))
        else:
            self._send(messages.AskQuorums(condition.services))

    def _on_unit_state(self, name: str, condition: UnitCondition, state: str) -> None:
        if (name, condition) in self._unanswered:  # answers that arrive together after a delay count once
            runs, unchecked = state in RUNNING_STATES, state in UNUSABLE_STATES
            self._record(name, condition, Result(state, success=runs, unchecked=unchecked, is_refusal=not runs))

    def _on_attempt(self, key: ConditionKey, state: State, attempted: Outcome) -> None:
        """Handle the end of each attempt of a network check."""
        awaits_more_urls = attempted.ok and not (state.up and state.has_run)
        if awaits_more_urls:
            return
        if key.waits_longer:
            last = self._runner.context.tasks[key].last
            self._verdicts.record_late(key.service, key.condition, attempted, seconds=last.duration if last else 0.0)
            self._report()
            return
        outcome = self._follow_binding(key, attempted)
        is_timeout = outcome is not None and not outcome.ok and outcome.kind in TIMEOUTS
        self._follow_slowness(key.subject, is_timeout=is_timeout)
        if outcome is not None:
            self._count_outcome(key, outcome, is_of_attempt=outcome is attempted, is_timeout=is_timeout)

    def _count_outcome(self, key: ConditionKey, outcome: Outcome, *, is_of_attempt: bool, is_timeout: bool) -> None:
        """Record an outcome, and begin a rest if possible. is_of_attempt: it is no judgement of binding.py."""
        name, condition, plan, now = key.service, key.condition, self._plans[key.service], self._loop.now()
        is_timeout_in_hold = is_timeout and name in self._holds.current
        is_refusal = outcome.kind is FailureKind.REFUSED
        if is_refusal and isinstance(key.check, UpstreamCheck):
            # The other conditions watch the port. This one runs so rarely that it would prolong each restart.
            self._record(name, condition, Result("not asked, because the port is closed", success=True))
            return
        result = Result(
            _add_address(key, outcome) if is_of_attempt else outcome.text,
            success=outcome.ok,
            unchecked=condition.has_query and not outcome.ok and outcome.kind is not FailureKind.REPLICA,
            says_replica=plan.replica_signs.match(outcome),
            is_refusal=is_refusal,
            role=condition.read_role(outcome.kind),
            outcome=outcome,
            has_responses=is_timeout_in_hold and self._slowness.has_responses(key.subject, plan, condition, now),
        )
        self._record(name, condition, result)
        if is_of_attempt and self._may_rest(name, outcome):
            task = self._runner.context.tasks[key]
            self._rests.begin(key.subject, task, self._verdicts.find_pause(name, condition, self._loop.now()))

    def _may_rest(self, name: str, outcome: Outcome) -> bool:
        """Return whether a check may rest after this outcome: a success, or an error response that ends no hold.

        A run of errors would end a hold and move the VIP again. With rests, an overload would often give such a run.
        """
        is_error_response = not outcome.ok and outcome.kind is FailureKind.BAD_RESPONSE
        if not is_error_response:
            return outcome.ok
        hold = self._holds.current.get(name)
        return hold is None or hold.bears_only_errors or not self._verdicts.is_held(name, hold)

    def _follow_slowness(self, key: ConditionKey, *, is_timeout: bool) -> None:
        """Add a second request with a longer timeout while a page times out, and remove it afterwards."""
        was_slow = key in self._slowness.pages
        if is_timeout:
            self._slowness.on_timeout(key, self._plans[key.service], key.condition)
        else:
            self._slowness.forget(key)
        if was_slow != (key in self._slowness.pages):
            self._load_checks_soon()

    def _load_checks_soon(self) -> None:
        self._loop.wake("redirect", self._loop.now(), lambda _now: self._load_checks())

    def _follow_binding(self, key: ConditionKey, outcome: Outcome) -> Outcome | None:
        """Follow the application to the address on which it listens, and return the outcome that counts, if any."""
        before, places = self._bindings.get(key.subject, binding.Binding()), self._plans[key.service].places
        self._only_at_vip.discard(key.subject)
        if places is track_checks.NO_PLACES or not binding.needs_sockets(before, outcome):
            return outcome
        try:
            is_udp = isinstance(key.condition.check, get_args(DatagramCheck))
            bound = {listener.address for listener in list_listeners(key.condition.port, is_udp=is_udp)}
            sockets = binding.Sockets(key.condition.port, bound, list_addresses() if bound else {})
        except OSError:  # the kernel does not list its sockets
            return outcome
        if bound and bound.issubset(places.vips):
            self._only_at_vip.add(key.subject)
        self._bindings[key.subject], counted = binding.follow(before, outcome, places, sockets, self._loop.now())
        if self._bindings[key.subject].address != key.address:
            self._load_checks_soon()
        return counted

    def _on_postponed(self, key: ConditionKey, error: OSError) -> None:
        self._verdicts.record_not_made(key.service, key.condition, f"cannot be made: {error.strerror or error}")
        self._report()

    def _record(self, name: str, condition: track_checks.Condition, result: Result) -> None:
        """Count a result, and report unless it is routine: a report goes through all checks."""
        self._unanswered.discard((name, condition))
        is_routine = self._verdicts.is_routine(name, condition, result)
        self._verdicts.record(name, condition, result, self._loop.now())
        if not is_routine or name in self._holds.current:  # a hold ends by time alone
            self._report()

    def _send_report(self) -> None:
        """Send the verdicts to the parent if anything in them has changed, and store them for the next process."""
        report = messages.TrackedChecks(
            verdicts=dict(self._verdicts.verdicts),
            texts={name: self._verdicts.describe(name) for name in self._plans},
            unchecked=self._verdicts.list_unchecked(),
            replicas=self._verdicts.list_replicas(),
            failing_open=frozenset(name for name, up in self._without_floor.verdicts.items() if not up),
            fitness=self._verdicts.list_fitness(),
            roles=self._verdicts.list_roles(),
            symptoms=self._verdicts.list_symptoms(self._list_bound_to_vip()),
            held=self._follow_holds(),
            remedies=self._verdicts.list_remedies(),
        )
        if report == self._reported:
            return
        self._send(report)
        if self._reported is None or report.verdicts != self._reported.verdicts:
            self._send(messages.States({name: "up" if up else "down" for name, up in report.verdicts.items()}))
            for name, up in report.verdicts.items():
                self._memory.keep(name, up)
        self._save_histories()
        self._reported = report

    def _follow_holds(self) -> frozenset[str]:
        """Update and store the holds, and return the failing checks whose hold keeps the VIP here."""
        self._holds.follow(self._verdicts.verdicts, self._loop.now())
        for name in self._holds.current:
            self._holds.note_failures(name, self._verdicts.list_failures(name))
        self._memory.keep(HOLDS, self._holds.current)
        self._memory.save()
        return frozenset(name for name, hold in self._holds.current.items() if self._verdicts.is_held(name, hold))

    def _save_histories(self) -> None:
        """Store the grades and bindings, or a new process would take a host for healthy that has just failed."""
        for name, up in self._without_floor.verdicts.items():
            self._memory.keep(name + WITHOUT_FLOOR, up)
        self._memory.keep(GRADES, {key: dump_grade(grade) for key, grade in self._verdicts.list_grades().items()})
        self._memory.keep(BINDINGS, {self._identify(key): place.dump() for key, place in self._bindings.items()})
        self._memory.save()


def _add_address(key: ConditionKey, outcome: Outcome) -> str:
    """Return the outcome's text; for a failure also what was asked, which the file often does not show."""
    endpoint = key.condition.endpoint
    if outcome.ok or endpoint is None or outcome.kind is FailureKind.REPLICA:
        return outcome.text
    address = endpoint.address if key.address == LOCAL_ADDRESS else key.address
    return f"{outcome.text} (asked {format_endpoint(address, endpoint.port) if endpoint.port else address})"
