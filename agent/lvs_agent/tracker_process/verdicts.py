# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict of each vrrp_track_check from the results of its conditions. Pure."""

from __future__ import annotations

import math
from collections.abc import Container, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ..checks.outcome import Outcome
from ..failure_kind import FailureKind, suggest_remedy
from ..memory import match_predecessors
from ..plan.track_checks import CONNECTION_PAUSE, NetworkCondition, PageCondition
from ..primary_evidence import Lineage, Role, TrackedRole
from ..vrrp import track
from ..vrrp.fitness import Attempt, Fitness, Grade, Symptom, begin_grade, grade_attempt
from .hold import Failures, Hold

if TYPE_CHECKING:
    from ..plan.track_checks import Condition, TrackCheck

SILENCE_LIMIT = 30.0
"""Seconds after which a missing answer of systemd or of the checker counts as a failure. A `systemctl daemon-reload`
or a restart of the checker says nothing about the service, and must not move an address."""
PLAIN_SUCCESS = Outcome(True, "")
TIMEOUTS = (FailureKind.SILENT, FailureKind.UNREACHABLE)
"""The failures of a slow application. One with a full queue does not even complete the handshake."""


class Result(NamedTuple):
    """The state of one condition. answered: when it last had a result, in monotonic seconds.

    unchecked: the last failure says nothing about what the condition asks, as after a refused login.
    is_stale: the last attempt could not be made. says_replica: the last failure is the response of a standby.
    """

    score: track.Hysteresis
    text: str
    answered: float
    grade: Grade
    failures: Failures
    unchecked: bool = False
    is_stale: bool = False
    says_replica: bool = False
    role: Role = Role.UNKNOWN
    """What the last failure says of the role."""
    success: Outcome | None = None
    """The last one of this process, which says what kind of primary the server is."""
    lineage: Lineage | None = None
    """The last one that the server has told, until its condition is down without one."""
    kind: FailureKind | None = None
    """That of the last failure that this process has seen."""
    remedy: str = ""
    """For the way in which the last attempt has failed, if that is known."""
    rested: int = 0
    """The intervals since the last result that `score` has counted."""

    @property
    def is_steady(self) -> bool:
        """Whether it passes, and has nothing left to prove after a failure."""
        return self.grade.fitness is Fitness.FIT and self.score.verdict is True

    @property
    def is_slow(self) -> bool:
        """Whether nothing but timeouts is known of its last failure."""
        return (self.kind is None or self.kind in TIMEOUTS) and not self.failures.late_errors


class Verdicts:
    """A check is down if any condition is down, and up if all are up. Until then it keeps its earlier verdict."""

    def __init__(self, carried: Mapping[str, bool], grades: Mapping[str, Grade] | None = None) -> None:
        """carried: the verdicts of the previous process. grades: its `list_grades`."""
        self._carried_grades = dict(grades or {})
        self.verdicts = dict(carried)
        self._plans: Mapping[str, TrackCheck] = {}
        self._results: dict[tuple[str, Condition], Result] = {}

    def configure(self, plans: Mapping[str, TrackCheck], now: float) -> None:
        """Use these plans. An edited or renamed check keeps its verdict, and the results of unchanged conditions."""
        old_names = match_predecessors(_list_traits(self._plans), _list_traits(plans))
        verdicts, self.verdicts = self.verdicts, {}
        results, self._results = self._results, {}
        for name, plan in plans.items():
            old_name = old_names.get(name, name)
            if old_name in verdicts:
                self.verdicts[name] = verdicts[old_name]
            for condition in plan.conditions:
                rise, fall = plan.find_rise(condition), plan.find_fall(condition)
                grade = self._carried_grades.get(identify_condition(name, plan, condition))
                first = _first_score(plan, rise, fall, verdicts.get(old_name))
                if grade is None or first.verdict is None:
                    grade = begin_grade(now, is_up=first.verdict)
                result = results.get((old_name, condition)) or Result(first, "", now, grade, Failures(now))
                self._results[name, condition] = result._replace(score=track.carry_over(result.score, rise, fall))
        self._plans, self._carried_grades = plans, {}

    def record(
        self,
        name: str,
        condition: Condition,
        text: str,
        now: float,
        *,
        success: bool,
        unchecked: bool = False,
        says_replica: bool = False,
        is_refusal: bool = False,
        role: Role = Role.DENIES,
        outcome: Outcome = PLAIN_SUCCESS,
        has_responses: bool = False,
    ) -> None:
        """Count a result. is_refusal: the failure shows that the application does not run. role: of a failure.

        has_responses: as in `Failures`. A rest between two equal results counts as more of them, so that `rise` and
        `fall` take as long as without it.
        """
        before = self._results.get((name, condition))
        if before is None:
            return  # removed by a reload
        has_passed_before = not before.failures.attempts
        is_back_from_errors = success and not has_passed_before and before.kind is not FailureKind.REFUSED
        if is_back_from_errors and self._plans[name].needs_second_success(condition):
            self._results[name, condition] = before._replace(failures=before.failures.after_success(now), rested=1)
            return
        count = 1 + before.rested if success == has_passed_before else 1
        score = before.score
        for _result in range(count):
            score = track.after_result(score, success=success)
        attempt = Attempt.PASSED if success else Attempt.REFUSED if is_refusal else Attempt.FAILED
        patience = self._plans[name].find_patience(condition, was_slow=before.kind in (*TIMEOUTS, None))
        grade = grade_attempt(before.grade, attempt, patience, now, is_up=score.up)
        if success:
            failures = before.failures.after_success(now)
        else:
            is_timeout = outcome.kind in TIMEOUTS
            failures = before.failures.after_failure(count, is_timeout=is_timeout, has_responses=has_responses)
        self._results[name, condition] = Result(
            score,
            text,
            now,
            grade,
            failures,
            unchecked,
            says_replica=says_replica or (success and before.says_replica and not score.up),
            role=before.role if success else role,
            success=outcome if success else before.success,
            lineage=outcome.lineage or (before.lineage if score.up and not success else None),
            kind=before.kind if success else outcome.kind,
            remedy="" if outcome.ok or says_replica else suggest_remedy(outcome.kind, outcome.status),
        )
        verdicts = [self._results[name, each].score.verdict for each in self._plans[name].conditions]
        if False in verdicts or None not in verdicts:
            self.verdicts[name] = False not in verdicts

    def is_routine(self, name: str, condition: Condition, text: str, outcome: Outcome) -> bool:
        """Return whether a success with this text and outcome would change nothing but times."""
        before = self._results.get((name, condition))
        if before is None or not before.is_steady or before.is_stale:
            return False
        return (text, outcome) == (before.text, before.success)

    def record_late(self, name: str, condition: Condition, outcome: Outcome, seconds: float) -> None:
        """Note what a request has got that waited longer than the check does. The verdict stays."""
        before = self._results[name, condition]
        failures = before.failures
        if outcome.ok:
            failures = failures._replace(late_errors=0, has_late_success=True)
        elif outcome.kind is FailureKind.BAD_RESPONSE:
            failures = failures._replace(late_errors=failures.late_errors + 1, lateness=seconds)
        self._results[name, condition] = before._replace(failures=failures)

    def record_silence(self, name: str, condition: Condition, text: str, now: float) -> None:
        """Note that there was no answer, which is a failure only after SILENCE_LIMIT."""
        before = self._results[name, condition]
        if now - before.answered >= SILENCE_LIMIT:
            self.record(name, condition, text, before.answered, success=False, unchecked=True, role=Role.NOT_ASKED)
        else:
            self._results[name, condition] = before._replace(text=text)

    def record_not_made(self, name: str, condition: Condition, text: str) -> None:
        """Note an attempt that this host could not make. It says nothing about the service, so the verdict stays."""
        before = self._results.get((name, condition))
        if before is not None:
            self._results[name, condition] = before._replace(text=text, is_stale=True, says_replica=False)

    def record_rest(self, name: str, condition: Condition, now: float) -> None:
        """Note that a condition rests with its port open. A success lasts, or the rest would come off yield_after."""
        before = self._results[name, condition]
        if before.is_steady:
            failures, grade = before.failures._replace(passed_at=now), before.grade._replace(passed_at=now)
            after = before._replace(failures=failures, grade=grade)
        else:
            after = before._replace(rested=before.rested + 1)
        self._results[name, condition] = after

    def find_pause(self, name: str, condition: NetworkCondition, now: float) -> float:
        """Return the seconds from an attempt that the application has responded to until the next; 0: the interval.

        An application that gives errors is asked no more often than a healthy one, or a rate limit would never let a
        check pass again. Only the attempt that makes a failure count may come earlier.
        """
        plan, result = self._plans[name], self._results[name, condition]
        pause = plan.find_pause(condition)
        if result.is_steady:
            return pause
        if not condition.needs_response:
            return 0.0
        if not result.failures.attempts or result.grade.fitness >= Fitness.FAILING:
            return pause
        until_lasted = result.grade.passed_at + plan.patience.failure - now
        until_down = (plan.fall - result.failures.attempts) * plan.interval
        return min(pause, max(until_lasted, until_down))

    def list_unchecked(self) -> frozenset[str]:
        """The checks with a condition that is down, or keeps an old verdict, because it cannot be tested."""
        return frozenset(
            name
            for (name, _condition), result in self._results.items()
            if result.is_stale or (result.unchecked and not result.score.verdict)
        )

    def list_symptoms(self, bound_to_vip: Container[str]) -> dict[str, Symptom]:
        """Return how each check fails that is down. bound_to_vip: those that only a master can test."""
        down = (name for name, is_up in self.verdicts.items() if not is_up)
        return {name: self._find_symptom(name, is_bound_to_vip=name in bound_to_vip) for name in down}

    def _find_symptom(self, name: str, *, is_bound_to_vip: bool) -> Symptom:
        """Return how a check fails. Its errors do not count in two cases.

        An application that has closed its port is stopping, and ends the connections that it has by itself.
        If only a master can test a page, the new master needs longer to find the same errors than a reset would wait.
        """
        plan = self._plans[name]
        down = {each: self._results[name, each] for each in plan.conditions if not self._results[name, each].score.up}
        is_slow = all(result.is_slow for result in down.values())
        is_stopping = any(result.kind is FailureKind.REFUSED for result in down.values())
        errors = {each: result for each, result in down.items() if result.failures.attempts and not result.is_slow}
        is_of_page = any(isinstance(condition, PageCondition) for condition in errors)
        if is_stopping or not errors or (is_of_page and is_bound_to_vip):
            return Symptom(is_slow)
        interval = min(plan.find_interval(each) + result.failures.lateness for each, result in errors.items())
        return Symptom(is_slow, interval, is_of_page)

    def list_failures(self, name: str) -> list[Failures]:
        """Return those of each condition of a check."""
        return [self._results[name, condition].failures for condition in self._plans[name].conditions]

    def is_held(self, name: str, hold: Hold) -> bool:
        """Return whether a check has failed for long enough to move the VIP, and its hold keeps the VIP here."""
        results = {each: self._results[name, each] for each in self._plans[name].conditions}
        failing = {each: result for each, result in results.items() if result.grade.fitness >= Fitness.FAILING}
        return bool(failing) and all(
            isinstance(condition, NetworkCondition)
            and result.grade.fitness is not Fitness.DEAD
            and hold.keeps_vip(result.failures)
            for condition, result in failing.items()
        )

    def list_remedies(self) -> dict[str, str]:
        """Return what repairs each check whose last attempt has failed."""
        return {name: result.remedy for (name, _condition), result in self._results.items() if result.remedy}

    def list_standbys(self) -> frozenset[str]:
        """The checks that are down only by the answer of a standby: no_row_is_standby, standby_status."""
        return frozenset(name for name in self._plans if self._says_replica(name))

    def _says_replica(self, name: str) -> bool:
        results = (self._results[name, each] for each in self._plans[name].conditions)
        failures = [result for result in results if not result.score.verdict]
        return bool(failures) and all(result.says_replica for result in failures)

    def list_roles(self) -> dict[str, TrackedRole]:
        """Return the role that each check with one_primary and a verdict has found."""
        roles = {}
        for name in self.verdicts:
            timeout = self._plans[name].primary_timeout
            if timeout is not None:
                results = [self._results[name, condition] for condition in self._plans[name].conditions]
                failed = [result for result in results if result.score.verdict is False]
                successes = [result.success for result in results if result.success is not None]
                passing = Role.CLAIMS if len(successes) == len(results) else Role.UNKNOWN  # a verdict may be carried
                role = max((result.role for result in failed), default=passing)
                passed_at = min((result.failures.passed_at for result in failed), default=0.0)
                roles[name] = TrackedRole(
                    role,
                    timeout,
                    passed_at,
                    is_equal=self._plans[name].has_same_data or any(one.is_equal for one in successes),
                    is_read_only=any(one.is_read_only for one in successes),
                    says_replica=self._says_replica(name),
                    lineage=next((result.lineage for result in results if result.lineage is not None), None),
                )
        return roles

    def list_fitness(self) -> dict[str, Fitness]:
        """Return the worst grade among the conditions of each check that has a verdict."""
        return {
            name: max(self._results[name, condition].grade.fitness for condition in self._plans[name].conditions)
            for name in self.verdicts
        }

    def list_grades(self) -> dict[str, Grade]:
        """Return the grade of each condition, by `identify_condition`."""
        return {
            identify_condition(name, self._plans[name], condition): result.grade
            for (name, condition), result in self._results.items()
        }

    def describe(self, name: str) -> str:
        """The last result of each condition, those that are down first. An old success is left out beside a failure."""
        plan = self._plans[name]
        own = {each: self._results[name, each] for each in plan.conditions}
        failed_at = max((one.answered for one in own.values() if one.score.verdict is False), default=-math.inf)
        results = []
        for condition, result in own.items():
            is_old = failed_at - result.answered > 2 * max(plan.find_interval(condition), CONNECTION_PAUSE)
            if not is_old or result.failures.attempts or not result.score.verdict:
                results.append((condition.label, result))
        results.sort(key=lambda item: item[1].score.verdict is not False)
        return "; ".join(f"{label}: {result.text}" for label, result in results if result.text)


def identify_condition(name: str, plan: TrackCheck, condition: Condition) -> str:
    """Return what the next process knows a condition by."""
    return f"{name} {plan.conditions.index(condition)} {condition.label}"


def _list_traits(plans: Mapping[str, TrackCheck]) -> dict[str, tuple[Condition, ...]]:
    return {name: plan.conditions for name, plan in plans.items()}


def _first_score(plan: TrackCheck, rise: int, fall: int, carried: bool | None) -> track.Hysteresis:
    if carried:
        return track.Hysteresis(rise, fall, rise + fall - 1, verdict=True)
    return track.begin(rise, fall, init_fail=plan.init_fail or carried is False)
