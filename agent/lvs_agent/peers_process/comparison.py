# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what this director can serve with the reports of the others, and tells the VRRP process where to yield.

peers/yielding.py decides. The checker supplies the health of the services, and runs the checks of a trial.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ..ipc import messages
from ..peers import ability, yielding
from ..peers.ability import Ability, Health, Role, Unit
from ..plan.units import Units
from ..problem import Finding, make_finding
from . import wire

if TYPE_CHECKING:
    from ..loop import Loop
    from ..peers.stream_io import Stream

log = logging.getLogger("peers")

MAX_QUESTIONS = 4000
"""The most requests of other directors that wait for the checker."""
_NAMED_SERVICES = 3
_NO_ROLE = Role(0)
_NO_DECISION = messages.Yielding({}, frozenset(), {})


@dataclass(frozen=True)
class Ports:
    """Access to the rest of the peers process."""

    send: messages.Send
    find_others: Callable[[], Mapping[str, Ability | None]]
    """Returns the reports of the directors that answer; None for one that does not compare."""
    find_role: Callable[[str], Role | None]
    """Returns this director's role in an instance, without YIELDING; None if it is in FAULT or not running."""
    find_stream: Callable[[str], Stream | None]
    on_change: Callable[[], None]
    """Called when this director's report has changed."""


class Comparison:
    """The decisions for all units of this director."""

    def __init__(self, loop: Loop, ports: Ports) -> None:
        self._loop, self._ports = loop, ports
        self._plan = Units()
        self.report: Ability | None = None
        """For the other directors; None if this one does not compare."""
        self.decision = _NO_DECISION
        self._health: Mapping[str, Health] = {}
        """By name, as the checker reported it."""
        self._services: Mapping[str, Health] = {}
        """The same by id."""
        self._states: dict[str, yielding.State] = {}
        """By the first virtual router of each unit."""
        self._questions: dict[int, tuple[Stream, wire.AskProof]] = {}
        self._last_question = 0
        self._hastened_at = -yielding.RETRY_INTERVAL

    def configure(self, plan: Units) -> None:
        """Use this plan. A unit goes on yielding if one of its virtual routers did, also in the previous process."""
        before = {router: self._find_state(unit) for unit in self._plan.units for router in unit.routers}
        for router, name in plan.routers.items():
            if router not in before and name in self.decision.instances:
                rival, causes = self.decision.instances[name]
                before[router] = yielding.State(causes, rival)
        self._plan, self._states = plan, {}
        for unit in plan.units:
            states = [before[router] for router in unit.routers if router in before]
            self._states[unit.routers[0]] = max(states, key=lambda state: len(state.causes), default=yielding.State())
        self.on_health(self._health)

    def resume(self, decision: messages.Yielding) -> None:
        """Before `configure`, take the previous process's decision, whose reasons the reports may no longer show."""
        self.decision = decision

    def on_health(self, health: Mapping[str, Health]) -> None:
        """Take the checker's report."""
        self._health = health
        self._services = {service: health.get(name, Health.UNKNOWN) for service, name in self._plan.services.items()}
        self.request_update()

    def request_update(self) -> None:
        """Decide when all waiting messages have been read."""
        if self._plan.services:
            self._loop.wake(self, self._loop.now(), self._update)

    def renew(self) -> None:
        """The periodic work: notice silent directors, and repeat the decision before the VRRP process drops it."""
        before = self.decision
        if self._plan.services or self.report is not None or before != _NO_DECISION:
            self._update(self._loop.now())
        if self.decision == before != _NO_DECISION:
            self._ports.send(self.decision)

    # trials

    def on_question(self, stream: Stream, question: wire.AskProof) -> None:
        """Let the checker examine the services that another director asks about."""
        names = self._name_services(question.services)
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
            self._states[proof.unit] = yielding.confirm(state, director, proof.number, proof.services, self._loop.now())
            self.request_update()

    def check_return(self) -> bool:
        """Return whether a return has to wait, because this director may turn out to be the worse one.

        The checks in doubt run early: with a long delay_loop the time limit of the return would come first.
        """
        if self.report is None:
            return bool(self._plan.units)
        now, here, others = self._loop.now(), Ability(self._services, self.report.roles), self._find_comparing()
        doubts: set[str] = set()
        for unit in self._plan.units:
            if not self._find_state(unit).causes:
                doubts |= ability.find_doubts(unit, here, others)
        undecided = doubts - here.failed
        if undecided and now - self._hastened_at >= yielding.RETRY_INTERVAL:
            self._hastened_at = now
            self._ports.send(messages.Examine(0, self._name_services(undecided)))
        return bool(doubts)

    # the decision

    def _find_state(self, unit: Unit) -> yielding.State:
        return self._states[unit.routers[0]]

    def _find_comparing(self) -> dict[str, Ability]:
        return {name: report for name, report in self._ports.find_others().items() if report is not None}

    def _name_services(self, services: Iterable[str]) -> tuple[str, ...]:
        return tuple(sorted(self._plan.services[service] for service in services if service in self._plan.services))

    def _make_report(self) -> Ability:
        yields = {router for unit in self._plan.units if self._find_state(unit).causes for router in unit.routers}
        roles = {}
        for router, name in self._plan.routers.items():
            role = self._ports.find_role(name)
            if role is not None:
                roles[router] = role | (Role.YIELDING if router in yields else _NO_ROLE)
        if self.report is not None and self.report.services is self._services and self.report.roles == roles:
            return self.report
        return Ability(self._services, roles)

    def _update(self, _now: float) -> None:
        now, here, others = self._loop.now(), self._make_report(), self._find_comparing()
        for unit in self._plan.units:
            before = self._find_state(unit)
            self._states[unit.routers[0]], effects = yielding.step(before, unit, here, others, now)
            for effect in effects:
                self._execute(unit, effect)
            self._log_change(unit, before)
        moments = (state.wake_at for state in self._states.values())
        self._loop.wake(self, min((moment for moment in moments if moment is not None), default=None), self._update)
        before_decision, self.decision = self.decision, self._make_decision(here, others)
        if self.decision != before_decision:
            self._ports.send(self.decision)
        report = self._make_report() if self._plan.services else None
        if report is not self.report or self.decision != before_decision:
            self.report = report
            self._ports.on_change()

    def _execute(self, unit: Unit, effect: yielding.Effect) -> None:
        if isinstance(effect, yielding.Recheck):
            self._ports.send(messages.Examine(0, self._name_services(effect.services), effect.restart))
            return
        stream = self._ports.find_stream(effect.director)
        if stream is not None:
            stream.send(wire.encode(wire.AskProof(unit.routers[0], effect.number, effect.services)))

    def _make_decision(self, here: Ability, others: Mapping[str, Ability]) -> messages.Yielding:
        instances, offers, unfit = {}, set(), {}
        do_all_compare = len(others) == len(self._ports.find_others())
        for unit in self._plan.units:
            state, names = self._find_state(unit), [self._plan.routers[router] for router in unit.routers]
            if state.causes:
                instances.update(dict.fromkeys(names, (state.rival, state.causes)))
            if state.offers:
                offers.update(names)
            successors = ability.find_unfit(unit, here, others) if do_all_compare else {}
            if successors:
                unfit.update(dict.fromkeys(names, self._describe_unfit(unit, successors, others)))
        return messages.Yielding(instances, frozenset(offers), unfit)

    # texts

    def list_problems(self) -> Iterator[Finding]:
        """List one problem for each instance that yields."""
        for unit in self._plan.units:
            if self._find_state(unit).causes:
                for name in sorted(self._plan.routers[router] for router in unit.routers):
                    yield make_finding("serves-less", name, f"{name} yields: {self._describe_causes(unit)}")

    def _log_change(self, unit: Unit, before: yielding.State) -> None:
        is_yielding = bool(self._find_state(unit).causes)
        if is_yielding is bool(before.causes):
            return
        names = ", ".join(sorted(self._plan.routers[router] for router in unit.routers))
        if is_yielding:
            log.warning("(%s) yields: %s", names, self._describe_causes(unit))
        else:
            log.info("(%s) no longer yields to %s", names, before.rival)

    def _format_services(self, services: Iterable[str]) -> str:
        names = self._name_services(services)
        more = f" and {len(names) - _NAMED_SERVICES} more" if len(names) > _NAMED_SERVICES else ""
        return ", ".join(names[:_NAMED_SERVICES]) + more

    def _describe_causes(self, unit: Unit) -> str:
        state = self._find_state(unit)
        text = f"{state.rival} could serve {self._format_services(state.causes)}, and this director could not"
        if state.release_at is not None:
            return f"{text}; it gets its priority back in {max(0.0, state.release_at - self._loop.now()):.0f} s"
        if any(self._services.get(service) is Health.BLOCKED for service in state.causes):
            return f"{text}: IP forwarding is off here"
        return f"{text}: too many servers fail their checks from here"

    def _describe_unfit(self, unit: Unit, unfit: Mapping[str, frozenset[str]], others: Mapping[str, Ability]) -> str:
        texts = []
        for name, services in sorted(unfit.items()):
            roles = [others[name].roles[router] for router in unit.routers]
            if services:
                texts.append(f"{name} cannot serve {self._format_services(services)}")
            elif any(Role.STANDBY in role for role in roles):
                texts.append(f"{name} is in standby")
            elif any(Role.IMPAIRED in role for role in roles):
                texts.append(f"{name} is impaired")
            else:
                texts.append(f"{name} still yields after a failure")
        return "; ".join(texts)
