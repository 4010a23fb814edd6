# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict of each vrrp_track_check from the results of its conditions. Pure.

A *condition* is one part of a check: a network check, a unit or a quorum. Its `score` counts `rise` and `fall`, and
its `grade` (vrrp/fitness.py) says whether a failure has lasted. rests.py explains rests, and hold.py holds.
"""

from __future__ import annotations

import math
from collections.abc import Container, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind, suggest_remedy

from ..checks.outcome import Outcome
from ..memory import match_predecessors
from ..plan.track_checks import CONNECTION_PAUSE, NetworkCondition, PageCondition, QuorumCondition
from ..primary_evidence import Lineage, Role, TrackedRole
from ..vrrp import track
from ..vrrp.fitness import Attempt, Fitness, Grade, Patience, Symptom, begin_grade, grade_attempt, load_grade
from .hold import Failures, Hold

if TYPE_CHECKING:
    from ..plan.track_checks import Condition, TrackCheck

SILENCE_LIMIT = 30.0
"""Seconds after which a missing answer of systemd or of the checker counts as a failure. A `systemctl daemon-reload`
or a restart of the checker says nothing about the service, and must not move an address."""
TIMEOUTS = (FailureKind.SILENT, FailureKind.UNREACHABLE)
"""The failures of a slow application. One with a full queue does not even complete the handshake."""


class Result(NamedTuple):
    """One result of a condition. Its flags are those of `ConditionState` and `Failures`."""

    text: str
    success: bool
    unchecked: bool = False
    says_replica: bool = False
    is_refusal: bool = False
    """The failure shows that the application does not run."""
    role: Role = Role.DENIES
    outcome: Outcome = Outcome(True, "")
    """Only a network check sets it."""
    has_responses: bool = False


class ConditionState(NamedTuple):
    """What the results of one condition have shown so far. Times are monotonic seconds."""

    score: track.Hysteresis
    text: str
    answered_at: float
    grade: Grade
    failures: Failures
    unchecked: bool = False
    """The last failure says nothing about what the condition asks, as after a refused login."""
    is_stale: bool = False
    """The last attempt could not be made."""
    says_replica: bool = False
    role: Role = Role.UNKNOWN
    """What the last failure says of the role."""
    last_success: Outcome | None = None
    """The outcome of the last success in this process. It says what kind of primary the server is."""
    lineage: Lineage | None = None
    """What the server has last said of its data. It is dropped when the condition is down without a new one."""
    failure_kind: FailureKind | None = None
    """The kind of the last failure; None if this process has seen none."""
    remedy: str = ""
    """The advice for the user if the last attempt has failed in a known way."""
    rested: int = 0
    """The intervals since the last result that `score` has counted."""

    @property
    def is_steady(self) -> bool:
        """Whether the condition passes, and has nothing left to prove after a failure."""
        return self.grade.fitness is Fitness.FIT and self.score.verdict is True

    @property
    def is_down(self) -> bool:
        """Whether the condition has a verdict, and that is a failure."""
        return self.score.verdict is False

    @property
    def has_just_failed(self) -> bool:
        """Whether its last attempt has failed."""
        return self.failures.attempts > 0

    @property
    def was_refused(self) -> bool:
        """Whether its last failure has found the port closed."""
        return self.failure_kind is FailureKind.REFUSED

    @property
    def may_have_timed_out(self) -> bool:
        """Whether its last failure was a timeout, or is unknown to this process."""
        return self.failure_kind is None or self.failure_kind in TIMEOUTS

    @property
    def is_slow(self) -> bool:
        """Whether nothing but timeouts is known of its last failure."""
        return self.may_have_timed_out and not self.failures.late_errors


class Verdicts:
    """A check is down if any condition is down, and up if all are up. Until then it keeps its earlier verdict."""

    def __init__(self, carried: Mapping[str, bool], grades: Mapping[str, Grade] | None = None) -> None:
        """carried: the verdicts of the previous process. grades: its `list_grades`."""
        self._carried_grades = dict(grades or {})
        self.verdicts = dict(carried)
        self._plans: Mapping[str, TrackCheck] = {}
        self._states: dict[str, dict[Condition, ConditionState]] = {}

    def configure(self, plans: Mapping[str, TrackCheck], now: float) -> None:
        """Use these plans. An edited or renamed check keeps its verdict, and the states of unchanged conditions."""
        old_names = match_predecessors(_list_traits(self._plans), _list_traits(plans))
        old_verdicts, self.verdicts = self.verdicts, {}
        old_states, self._states = self._states, {name: {} for name in plans}
        for name, plan in plans.items():
            old_name = old_names.get(name, name)
            if old_name in old_verdicts:
                self.verdicts[name] = old_verdicts[old_name]
            for condition in plan.conditions:
                grade = self._carried_grades.get(identify_condition(name, plan, condition))
                initial_state = _begin_condition(plan, condition, self.verdicts.get(name), grade, now)
                state = old_states.get(old_name, {}).get(condition, initial_state)
                score = track.carry_over(state.score, plan.find_rise(condition), plan.find_fall(condition))
                self._states[name][condition] = state._replace(score=score)
        self._plans, self._carried_grades = plans, {}

    def record(self, name: str, condition: Condition, result: Result, now: float) -> None:
        """Count a result of one condition, and update the verdict of its check."""
        before = self._states.get(name, {}).get(condition)
        if before is None:
            return  # removed by a reload
        plan, states = self._plans[name], self._states[name]
        is_back_from_errors = result.success and before.has_just_failed and not before.was_refused
        if is_back_from_errors and plan.needs_second_success(condition):  # `rested` lets it count with the next one
            states[condition] = before._replace(failures=before.failures.after_success(now), rested=1)
            return
        patience = plan.find_patience(condition, was_slow=before.may_have_timed_out)
        states[condition] = _count_result(before, result, patience, now)
        if any(state.is_down for state in states.values()):
            self.verdicts[name] = False
        elif all(state.score.verdict for state in states.values()):
            self.verdicts[name] = True

    def is_routine(self, name: str, condition: Condition, result: Result) -> bool:
        """Return whether a result only repeats the last success, and so would change nothing but times."""
        before = self._states.get(name, {}).get(condition)
        if not result.success or before is None or not before.is_steady or before.is_stale:
            return False
        return result.text == before.text and result.outcome == before.last_success

    def record_late(self, name: str, condition: Condition, outcome: Outcome, seconds: float) -> None:
        """Note a response that came after the check's timeout. It tells a slow application from a broken one.

        The timeout has already counted as a failure, so the verdict stays. Another silence says nothing new.
        """
        before = self._states[name][condition]
        failures = before.failures
        if outcome.ok:
            failures = failures._replace(late_errors=0, has_late_success=True)
        elif outcome.kind is FailureKind.BAD_RESPONSE:
            failures = failures._replace(late_errors=failures.late_errors + 1, lateness=seconds)
        self._states[name][condition] = before._replace(failures=failures)

    def record_silence(self, name: str, condition: Condition, text: str, now: float) -> None:
        """Note that there was no answer, which is a failure only after SILENCE_LIMIT."""
        before = self._states[name][condition]
        if now - before.answered_at >= SILENCE_LIMIT:
            failure = Result(text, success=False, unchecked=True, role=Role.NOT_ASKED)
            self.record(name, condition, failure, before.answered_at)
        else:
            self._states[name][condition] = before._replace(text=text)

    def record_not_made(self, name: str, condition: Condition, text: str) -> None:
        """Note an attempt that this host could not make. It says nothing about the service, so the verdict stays."""
        before = self._states.get(name, {}).get(condition)
        if before is not None:
            self._states[name][condition] = before._replace(text=text, is_stale=True, says_replica=False)

    def record_rest(self, name: str, condition: Condition, now: float) -> None:
        """Note an interval in which a condition has rested with its port open.

        A steady condition counts as passing now, or the rest would shorten yield_after.
        """
        before = self._states[name][condition]
        if before.is_steady:
            failures, grade = before.failures._replace(passed_at=now), before.grade._replace(passed_at=now)
            after = before._replace(failures=failures, grade=grade)
        else:
            after = before._replace(rested=before.rested + 1)
        self._states[name][condition] = after

    def find_pause(self, name: str, condition: NetworkCondition, now: float) -> float:
        """Return the seconds from an attempt that the application has responded to until the next; 0: the interval.

        An application that gives errors is asked no more often than a healthy one, or a rate limit would never let a
        check pass again. Only the attempt that makes a failure count may come earlier.
        """
        plan, state = self._plans[name], self._states[name][condition]
        pause = plan.find_pause(condition)
        if state.is_steady:
            return pause
        if not condition.needs_response:
            return 0.0
        if not state.has_just_failed or state.grade.fitness >= Fitness.FAILING:
            return pause
        until_yield_after = state.grade.passed_at + plan.patience.failure - now
        until_fall = (plan.fall - state.failures.attempts) * plan.interval
        return min(pause, max(until_yield_after, until_fall))

    def list_unchecked(self) -> frozenset[str]:
        """Return the checks with a condition that is down, or keeps an old verdict, because it cannot be tested."""
        return frozenset(
            name
            for name, states in self._states.items()
            if any(state.is_stale or (state.unchecked and not state.score.verdict) for state in states.values())
        )

    def list_symptoms(self, bound_to_vip: Container[str]) -> dict[str, Symptom]:
        """Return the symptom of each check that is down. bound_to_vip: the checks that only a master can test."""
        down = (name for name, is_up in self.verdicts.items() if not is_up)
        return {name: self._find_symptom(name, is_bound_to_vip=name in bound_to_vip) for name in down}

    def _find_symptom(self, name: str, *, is_bound_to_vip: bool) -> Symptom:
        """Return how a check fails. Its errors do not count in two cases.

        An application that has closed its port is stopping, and ends the connections that it has by itself.
        If only a master can test a page, the new master needs longer to find the same errors than a reset would wait.
        """
        down = {condition: state for condition, state in self._states[name].items() if not state.score.up}
        is_slow = all(state.is_slow for state in down.values())
        is_stopping = any(state.was_refused for state in down.values())
        errors = {condition: state for condition, state in down.items() if state.has_just_failed and not state.is_slow}
        is_of_page = any(isinstance(condition, PageCondition) for condition in errors)
        if is_stopping or not errors or (is_of_page and is_bound_to_vip):
            return Symptom(is_slow)
        plan = self._plans[name]
        interval = min(plan.find_interval(condition) + state.failures.lateness for condition, state in errors.items())
        return Symptom(is_slow, interval, is_of_page)

    def list_failures(self, name: str) -> list[Failures]:
        """Return the failures of each condition of a check."""
        return [state.failures for state in self._states[name].values()]

    def is_held(self, name: str, hold: Hold) -> bool:
        """Return whether a check has failed for long enough to move the VIP, but its hold keeps the VIP here."""
        states = self._states[name]
        failing = {condition: state for condition, state in states.items() if state.grade.fitness >= Fitness.FAILING}
        return bool(failing) and all(
            isinstance(condition, NetworkCondition)
            and state.grade.fitness is not Fitness.DEAD
            and hold.keeps_vip(state.failures)
            for condition, state in failing.items()
        )

    def list_remedies(self) -> dict[str, str]:
        """Return what repairs each check whose last attempt has failed."""
        remedies: dict[str, str] = {}
        for name, states in self._states.items():
            remedies.update((name, state.remedy) for state in states.values() if state.remedy)
        return remedies

    def list_replicas(self) -> frozenset[str]:
        """Return the checks that are down only by the response of a replica: no_row_is_standby, standby_status."""
        return frozenset(name for name in self._plans if self._says_replica(name))

    def _says_replica(self, name: str) -> bool:
        not_up = [state for state in self._states[name].values() if not state.score.verdict]
        return bool(not_up) and all(state.says_replica for state in not_up)

    def list_roles(self) -> dict[str, TrackedRole]:
        """Return the role that each check with one_primary and a verdict has found."""
        timeouts = {name: self._plans[name].primary_timeout for name in self.verdicts}
        return {name: self._find_role(name, timeout) for name, timeout in timeouts.items() if timeout is not None}

    def _find_role(self, name: str, timeout: float) -> TrackedRole:
        """Return what a check with one_primary says of this host's role in its database.

        The conditions that are down decide. The host claims to be primary only if each has passed in this process.
        """
        states = self._states[name].values()
        down = [state for state in states if state.is_down]
        successes = [state.last_success for state in states if state.last_success is not None]
        role_if_up = Role.CLAIMS if len(successes) == len(states) else Role.UNKNOWN
        return TrackedRole(
            role=max((state.role for state in down), default=role_if_up),
            timeout=timeout,
            passed_at=min((state.failures.passed_at for state in down), default=0.0),
            is_equal=self._plans[name].has_same_data or any(success.is_equal for success in successes),
            is_read_only=any(success.is_read_only for success in successes),
            says_replica=self._says_replica(name),
            lineage=next((state.lineage for state in states if state.lineage is not None), None),
        )

    def list_fitness(self) -> dict[str, Fitness]:
        """Return the worst grade among the conditions of each check that has a verdict."""
        return {name: max(state.grade.fitness for state in self._states[name].values()) for name in self.verdicts}

    def list_grades(self) -> dict[str, Grade]:
        """Return the grade of each condition, by `identify_condition`."""
        return {
            identify_condition(name, self._plans[name], condition): state.grade
            for name, states in self._states.items()
            for condition, state in states.items()
        }

    def describe(self, name: str) -> str:
        """Return the last text of each condition, those that are down first. A failure hides much older successes."""
        plan, states = self._plans[name], self._states[name]
        failed_at = max((state.answered_at for state in states.values() if state.is_down), default=-math.inf)
        down: list[str] = []
        others: list[str] = []
        for condition, state in states.items():
            is_success = state.score.verdict and not state.has_just_failed
            is_old = failed_at - state.answered_at > 2 * max(plan.find_interval(condition), CONNECTION_PAUSE)
            if state.text and not (is_success and is_old):
                (down if state.is_down else others).append(f"{condition.label}: {state.text}")
        return "; ".join(down + others)


def identify_condition(name: str, plan: TrackCheck, condition: Condition) -> str:
    """Return the key under which the state of a condition is stored for the next process."""
    return f"{name} {plan.conditions.index(condition)} {condition.label}"


def parse_grades(now: float, value: Any) -> dict[str, Grade]:
    """Read the grades of the previous process from their JSON."""
    return {key: load_grade(record, now) for key, record in value.items()}


def select_quorums(plans: Mapping[str, TrackCheck]) -> dict[str, TrackCheck]:
    """Return the checks that have a quorum_of, with only that condition."""
    selected = {}
    for name, plan in plans.items():
        quorums = tuple(condition for condition in plan.conditions if isinstance(condition, QuorumCondition))
        if quorums:
            selected[name] = replace(plan, conditions=quorums, init_fail=False)
    return selected


def _list_traits(plans: Mapping[str, TrackCheck]) -> dict[str, tuple[Condition, ...]]:
    """Return the conditions of each check, by which a renamed check is recognized."""
    return {name: plan.conditions for name, plan in plans.items()}


def _begin_condition(
    plan: TrackCheck, condition: Condition, verdict: bool | None, grade: Grade | None, now: float
) -> ConditionState:
    """Return the state of a condition without results, from its check's earlier verdict and its own earlier grade."""
    rise, fall = plan.find_rise(condition), plan.find_fall(condition)
    if verdict:
        score = track.Hysteresis(rise, fall, rise + fall - 1, verdict=True)  # the highest score
    else:
        score = track.begin(rise, fall, init_fail=plan.init_fail or verdict is False)
    if grade is None or score.verdict is None:
        grade = begin_grade(now, is_up=score.verdict)
    return ConditionState(score, "", now, grade, Failures(now))


def _count_result(before: ConditionState, result: Result, patience: Patience, now: float) -> ConditionState:
    """Return the state of a condition after a result.

    A rest between two equal results counts as more of them, so that `rise` and `fall` take as long as without it.
    """
    has_just_passed = not before.has_just_failed
    count = 1 + before.rested if result.success == has_just_passed else 1
    score, outcome = before.score, result.outcome
    for _interval in range(count):
        score = track.after_result(score, success=result.success)
    if result.success:
        attempt = Attempt.PASSED
        after = before._replace(
            failures=before.failures.after_success(now),
            says_replica=result.says_replica or (before.says_replica and not score.up),
            last_success=outcome,
            lineage=outcome.lineage,
        )
    else:
        attempt = Attempt.REFUSED if result.is_refusal else Attempt.FAILED
        is_timeout = outcome.kind in TIMEOUTS
        after = before._replace(
            failures=before.failures.after_failure(count, is_timeout=is_timeout, has_responses=result.has_responses),
            says_replica=result.says_replica,
            role=result.role,
            lineage=outcome.lineage or (before.lineage if score.up else None),
            failure_kind=outcome.kind,
        )
    grade = grade_attempt(before.grade, attempt, patience, now, is_up=score.up)
    remedy = "" if outcome.ok or result.says_replica else suggest_remedy(outcome.kind, outcome.status)
    after = after._replace(text=result.text, unchecked=result.unchecked, remedy=remedy, answered_at=now)
    return after._replace(score=score, grade=grade, is_stale=False, rested=0)
