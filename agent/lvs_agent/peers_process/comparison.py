# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what this director can serve with the reports of the others, and tells the VRRP process of the leases.

peers/yielding.py grants them, and peers/lease.py takes them. The checker supplies the health of the services, and runs
the checks of a trial. The next peers process continues from each UnitState, whose times are those of the monotonic
clock, which all processes of a host share.
"""

from __future__ import annotations

import functools
import json
import logging
import math
from collections.abc import Callable, Iterator, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..ipc import messages
from ..peers import ability, lease, trial, yielding
from ..peers.ability import Ability, Health, Rank, Reach, Reports, Role, Unit
from ..peers.trial import Trials
from ..plan.units import Units, identify_tracked
from ..vrrp.reasons import MAX_LEASE
from . import comparison_texts as texts
from . import wire

if TYPE_CHECKING:
    from ..loop import Loop
    from ..peers.stream_io import Stream

log = logging.getLogger("peers")

MAX_QUESTIONS = 4000
"""The most requests of other directors that wait for the checker."""
RENEWAL_INTERVAL = 2.5
"""Seconds after which the VRRP process is told the same decision again."""


@dataclass(frozen=True)
class UnitState:
    """Both sides of the leases of one unit."""

    granted: yielding.State = field(default_factory=yielding.State)
    held: lease.State = field(default_factory=lease.State)


_IDLE = UnitState()


def dump_state(state: UnitState) -> str:
    """Return the record of a unit; '' if there is nothing to keep. Trials begin anew."""
    kept = replace(state, granted=replace(state.granted, trials=Trials(), was_serving=False))
    return "" if kept == UnitState() else json.dumps(asdict(kept), default=sorted)


def load_state(text: str) -> UnitState:
    """Read a record. After one of another form the file decides, until the directors have compared again."""
    try:
        record = json.loads(text, object_hook=_restore_sets)
        granted, held = record["granted"], record["held"]
        grant = None if granted["grant"] is None else yielding.Grant(**granted["grant"])
        own = None if held["lease"] is None else lease.Lease(**held["lease"])
        history, debt = yielding.History(**granted["history"]), lease.Debt(**held["debt"])
    except (ValueError, TypeError, LookupError):
        return UnitState()
    return UnitState(yielding.State(grant, history), lease.State(own, debt, bool(held.get("is_lender"))))


def _restore_sets(fields: dict[str, object]) -> dict[str, object]:
    return {key: frozenset(value) if isinstance(value, list) else value for key, value in fields.items()}


@dataclass(frozen=True)
class Ports:
    """Access to the rest of the peers process."""

    send: messages.Send
    find_others: Callable[[], Mapping[str, wire.Report]]
    """Returns the reports of the directors that answer."""
    find_role: Callable[[str], tuple[Role, Rank] | None]
    """Returns this director's part in an instance, without YIELDING; None if it is in FAULT or not running."""
    has_begun: Callable[[], bool]
    """Whether those parts are known. Before that a report would look like a FAULT, and end the leases."""
    find_stream: Callable[[str], Stream | None]
    protect: Callable[[str, Callable[[], None]], None]
    """Fetches the connections of a director, and calls back when those that are still missing are protected."""
    on_change: Callable[[], None]
    """Called when what this director reports or grants has changed."""


class Comparison:
    """The decisions for all units of this director."""

    def __init__(self, loop: Loop, ports: Ports) -> None:
        self._loop, self._ports = loop, ports
        self._plan, self._peers = Units(), 0
        self._units: tuple[Unit, ...] = ()
        """Those of the plan, and one without services for each other virtual router."""
        self.report: Ability | None = None
        """For the other directors; None at the start, and if there are too many virtual routers."""
        self.grants: Mapping[str, Mapping[str, lease.Terms]] = {}
        """By director and virtual router."""
        self.decision = messages.Compared()
        self._health: Mapping[str, Health] = {}
        """By name, as the checker reported it."""
        self._services: Mapping[str, Health] = {}
        """The same by id."""
        self._reach: Mapping[str, Reach] = {}
        self._reach_by_id: Mapping[str, Reach] = {}
        self._states: dict[str, UnitState] = {}
        """By the first virtual router of each unit."""
        self._refused: set[str] = set()
        self._failing: frozenset[str] = frozenset()
        self._record: Mapping[str, str] = {}
        self._protected: dict[str, bool] = {}
        """By director whose VIPs are claimed: whether the packet filter is set."""
        self._questions: dict[int, tuple[Stream, wire.AskProof]] = {}
        self._last_question = 0
        self._hastened_at = -trial.RETRY_INTERVAL
        self._sent_at = -math.inf

    def resume(self, record: Mapping[str, str]) -> None:
        """Before `configure`, take the previous process's leases, whose reasons the reports may no longer show."""
        self._record = record
        self._states = {router: load_state(text) for router, text in record.items()}

    def configure(self, plan: Units, peers: int) -> None:
        """Use this plan. A unit keeps the state of one of its virtual routers. peers: the number of other directors."""
        before = dict(self._states)
        for unit in self._plan.units:
            before.update(dict.fromkeys(unit.routers, self._find_state(unit)))
        self._plan, self._peers, self._states = plan, peers, {}
        for unit in plan.units:
            states = [before[router] for router in unit.routers if before.get(router, _IDLE) != _IDLE]
            self._states[unit.routers[0]] = states[0] if states else _IDLE
        compared = {router for unit in plan.units for router in unit.routers}
        self._units = (
            *plan.units,
            *(Unit((router,), frozenset()) for router in plan.routers if router not in compared),
        )
        self.on_health(self._health, self._reach)
        self._decide(self._list_reports())

    def on_health(self, health: Mapping[str, Health], reach: Mapping[str, Reach]) -> None:
        """Take the checker's report."""
        self._health, self._reach = health, reach
        self._services = {service: health.get(name, Health.UNKNOWN) for service, name in self._plan.services.items()}
        self._reach_by_id = {service: reach[name] for service, name in self._plan.services.items() if name in reach}
        self.request_update()

    def on_standings(self, standings: messages.Standings) -> None:
        """Take the failed tracked objects, and the masters of which the kernel has refused something."""
        self._refused = {name for name, standing in standings.instances.items() if standing.is_refused}
        self._failing = identify_tracked(standings.failing)
        self.request_update()

    def request_update(self) -> None:
        """Decide when all waiting messages have been read."""
        self._loop.wake(self, self._loop.now(), self._update)

    def renew(self) -> None:
        """The periodic work: notice silent directors, and repeat the decision before the VRRP process drops it."""
        now = self._loop.now()
        self._update(now)
        if now - self._sent_at >= RENEWAL_INTERVAL:
            self._sent_at = now
            self._ports.send(self.decision)

    # trials

    def on_question(self, stream: Stream, question: wire.AskProof) -> None:
        """Let the checker examine the services that another director asks about."""
        names = texts.name_services(self._plan, question.services)
        if not names:
            stream.send(wire.encode(wire.Proof(question.unit, question.number, frozenset())))
            return
        self._last_question += 1
        self._questions[self._last_question] = (stream, question)
        self._questions.pop(self._last_question - MAX_QUESTIONS, None)
        self._ports.send(messages.Examine(self._last_question, names))

    def on_examined(self, result: messages.Examined) -> None:
        """Pass the checker's result to the director that asked."""
        if result.number in self._questions:
            stream, question = self._questions.pop(result.number)
            passed = frozenset(each for each in question.services if self._plan.services.get(each) in result.passed)
            stream.send(wire.encode(wire.Proof(question.unit, question.number, passed)))

    def on_proof(self, director: str, proof: wire.Proof) -> None:
        """Take another director's answer."""
        if proof.unit in self._states:
            state = self._states[proof.unit]
            trials = trial.confirm(state.granted.trials, director, proof.number, proof.services, self._loop.now())
            self._states[proof.unit] = replace(state, granted=replace(state.granted, trials=trials))
            self.request_update()

    def check_return(self) -> bool:
        """Return whether a return has to wait, because this director may turn out to be the worse one.

        The checks in doubt run early: with a long delay_loop the time limit of the return would come first.
        """
        now = self._loop.now()
        doubts: set[str] = set()
        for reports in self._list_reports():
            if self._find_state(reports.unit).granted.grant is None:
                doubts |= ability.find_doubts(reports)
        undecided = [service for service in doubts if self._services[service] not in ability.FAILED]
        if undecided and now - self._hastened_at >= trial.RETRY_INTERVAL:
            self._hastened_at = now
            self._ports.send(messages.Examine(0, texts.name_services(self._plan, undecided)))
        return bool(doubts)

    def _execute(self, unit: Unit, effect: trial.Effect) -> None:
        if isinstance(effect, trial.Recheck):
            self._ports.send(messages.Examine(0, texts.name_services(self._plan, effect.services), effect.restart))
            return
        stream = self._ports.find_stream(effect.director)
        if stream is not None:
            stream.send(wire.encode(wire.AskProof(unit.routers[0], effect.number, effect.services)))

    # the reports

    def _find_state(self, unit: Unit) -> UnitState:
        return self._states.get(unit.routers[0], _IDLE)

    def _list_reports(self) -> list[Reports]:
        here = self._make_report()
        others = {name: each.ability for name, each in self._ports.find_others().items() if each.ability is not None}
        return [Reports(unit, here, others, self._peers) for unit in self._units]

    def _make_report(self) -> Ability:
        roles, ranks = {}, {}
        for unit in self._units:
            state = self._find_state(unit)
            for router in unit.routers:
                part = self._ports.find_role(self._plan.routers[router])
                if part is not None:
                    roles[router], ranks[router] = part
                    if state.held.is_lender:
                        roles[router] |= Role.LENDER
                    if state.granted.grant is not None:
                        roles[router] |= Role.YIELDING
        shapes = frozenset(unit.shape for unit in self._plan.units)
        report = Ability(self._list_health(), roles, ranks, shapes, self._failing, self._reach_by_id)
        return self.report if self.report is not None and self.report == report else report

    def _list_health(self) -> Mapping[str, Health]:
        """What the kernel refuses may be harmless. So it counts only for borrowed services that the lender serves."""
        services = self._services
        for unit in self._plan.units:
            if not self._refused or self._refused.isdisjoint(self._name_routers(unit)):
                continue
            lender = self._ports.find_others().get(self._find_state(unit).held.debt.lender)
            if lender is not None and lender.ability is not None:
                services = {**services, **dict.fromkeys(unit.services - lender.ability.failed, Health.REFUSED)}
        return services

    # the decision

    def _update(self, _now: float) -> None:
        if not self._ports.has_begun():
            return
        now, units = self._loop.now(), self._list_reports()
        granted = {name: report.grants for name, report in self._ports.find_others().items() if report.grants}
        before = dict(self._states)
        for reports in units:
            if reports.unit.services:
                self._step_unit(reports, granted, now)
        due = min((state.granted.wake_at for state in self._states.values()), default=math.inf)
        self._loop.wake(self, due if math.isfinite(due) else None, self._update)
        if self._states != before:
            self._keep_record()
        self._protect_claims()
        is_new = self._decide(units)
        report, grants = self._make_report() if self._units else None, self._list_grants(units)
        if is_new or report is not self.report or grants != self.grants:
            self.report, self.grants = report, grants
            self._ports.on_change()

    def _step_unit(self, reports: Reports, granted: Mapping[str, Mapping[str, lease.Terms]], now: float) -> None:
        unit, before = reports.unit, self._find_state(reports.unit)
        own, effects = yielding.step(before.granted, reports, before.held.debt.lender, now)
        if own.grant is not None:  # two directors that held each other's lease would outbid one another
            granted = {name: terms for name, terms in granted.items() if name != own.grant.holder}
        has_lent = own.grant is not None and not own.grant.is_return
        held = lease.step(before.held, reports, granted, now, has_lent=has_lent)
        self._states[unit.routers[0]] = UnitState(own, held)
        for effect in effects:
            self._execute(unit, effect)
        if own.grant is not None and before.granted.grant is None:
            log.warning("(%s) yields: %s", ", ".join(self._name_routers(unit)), self._describe_grant(own.grant))
        elif own.grant is None and before.granted.grant is not None:
            log.info("(%s) no longer yields to %s", ", ".join(self._name_routers(unit)), before.granted.grant.holder)

    def _keep_record(self) -> None:
        record = {router: text for router, state in self._states.items() if (text := dump_state(state))}
        if record != self._record:
            self._record = record
            self._ports.send(messages.States(record))

    def _protect_claims(self) -> None:
        """Set the packet filter before the VIPs come, or the young connections of healthy services would be reset."""
        leases = (state.held.lease for state in self._states.values())
        grantors = {held.grantor for held in leases if held is not None and held.claims}
        self._protected = {name: is_set for name, is_set in self._protected.items() if name in grantors}
        for name in sorted(grantors - self._protected.keys()):
            self._protected[name] = False
            self._ports.protect(name, functools.partial(self._on_protected, name))

    def _on_protected(self, name: str) -> None:
        if name in self._protected:
            self._protected[name] = True
            self.request_update()

    def _list_grants(self, units: list[Reports]) -> dict[str, dict[str, lease.Terms]]:
        grants: dict[str, dict[str, lease.Terms]] = {}
        for reports in units:
            unit, state = reports.unit, self._find_state(reports.unit)
            grant, held = state.granted.grant, state.held.lease
            if grant is None or unit.is_shared or not ability.takes_part(unit, reports.here):
                continue
            for router in unit.routers:
                priority = reports.here.ranks[router].priority
                if held is not None:
                    priority = held.priorities.get(router, priority)
                terms = lease.Terms(min(priority + 1, MAX_LEASE), grant.is_return)
                grants.setdefault(grant.holder, {})[router] = terms
        return grants

    def _decide(self, units: list[Reports]) -> bool:
        """Tell the VRRP process what follows from the states. Return whether that is news."""
        decision = messages.Compared(masters=ability.judge_masters(units))
        answering = len(self._ports.find_others())
        for reports in units:
            self._add_reasons(decision, reports)
            unfit = texts.describe_unfit(self._plan, reports) if len(reports.others) == answering else ""
            if unfit:
                decision.unfit.update(dict.fromkeys(self._name_routers(reports.unit), unfit))
        if decision == self.decision:
            return False
        self.decision = decision
        self._ports.send(decision)
        return True

    def _add_reasons(self, decision: messages.Compared, reports: Reports) -> None:
        unit, state, now = reports.unit, self._find_state(reports.unit), self._loop.now()
        grant, held, names = state.granted.grant, state.held.lease, self._name_routers(unit)
        if grant is not None:
            text = texts.describe_grant(self._plan, grant)
            decision.serves_less.update(dict.fromkeys(names, text))
            if grant.yields:
                decision.yields.update(dict.fromkeys(names, text))
        elif (reports.here.failed or reports.here.thin) and ability.is_serving(unit, reports.here):
            text = texts.describe_obstacles(self._plan, reports, yielding.find_paused(state.granted.history, now))
            if text:
                decision.obstacles.update(dict.fromkeys(names, text))
        if now < state.held.debt.hands_back_until:
            text = "it gives borrowed VIPs back, because it cannot serve all of them"
            decision.yields.update(dict.fromkeys(names, text))
        if held is not None and (self._protected.get(held.grantor) or not held.claims):
            text = f"it has a lease from {held.grantor}, which could not serve as much"
            for router in held.priorities.keys() & set(unit.routers):
                terms = messages.Lease(held.priorities[router], held.bases[router], held.claims, text)
                decision.leases[self._plan.routers[router]] = terms

    # texts

    def list_problems(self) -> Iterator[Finding]:
        """List one problem for each instance that yields."""
        for unit in self._plan.units:
            grant = self._find_state(unit).granted.grant
            if grant is not None:
                for name in self._name_routers(unit):
                    yield make_finding("serves-less", name, f"{name} yields: {self._describe_grant(grant)}")

    def _name_routers(self, unit: Unit) -> list[str]:
        return sorted(self._plan.routers[router] for router in unit.routers)

    def _describe_grant(self, grant: yielding.Grant) -> str:
        text = texts.describe_grant(self._plan, grant)
        if math.isfinite(grant.ends_at):
            return f"{text}; it gets its priority back in {max(0.0, grant.ends_at - self._loop.now()):.0f} s"
        return f"{text}: {texts.describe_failure(grant, Ability(self._services))}"
