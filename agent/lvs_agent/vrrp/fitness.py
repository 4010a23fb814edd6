# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Grades a host by a script or check with yield_on_failure, so that the VIP moves only to a better host. Pure.

Up and down are not enough for that. When something fails that all hosts share, their checks go down one after the
other, and later come up one after the other. In both intervals one host looks better than another, although it is not.
So a master gives way only after a failure has lasted, and a backup counts as better only after its success has lasted.
"""

from __future__ import annotations

import enum
import math
from typing import Any, NamedTuple

CRASH_LOOP = 10.0
"""Seconds after a refusal in which the next outage of the application shows a crash loop, however short it is."""
HURRIED_SKEW, DEAD_SKEW = 0.125, 1.5
"""Multiples of Skew_Time. The first still keeps two backups 5 ms apart whose priorities differ by 10."""


class Fitness(enum.IntEnum):
    """From the best to the worst. reasons.py says which offers a host makes and takes with each."""

    FIT = 0
    UNSTEADY = 1
    """The application has just given a bad response or none, or has only just recovered from a lasting failure."""
    RESTARTING = 2
    """It has refused a connection, but not yet `fall` times; or it runs again, and has not yet passed `rise` times."""
    FAILING = 3
    """It has not passed for yield_after. It may still serve clients, for example slowly."""
    DEAD = 4
    """It does not run, refuses connections, or keeps crashing."""


class Attempt(enum.Enum):
    """The result of one run."""

    PASSED = "passed"
    FAILED = "a bad response, or none"
    REFUSED = "nothing listens, or the unit does not run"


class Symptom(NamedTuple):
    """How a tracked object fails. It decides what becomes of the connections of a former master."""

    is_slow: bool = False
    """Its responses come too late, or not at all."""
    error_interval: float = 0.0
    """The seconds until its next attempt, if the last one has got an error; else 0."""
    is_of_page: bool = False
    """That error is one of the page in `probe`, which an application does not use to say that it is stopping."""


class Patience(NamedTuple):
    """In seconds. failure: how long a failure has to last. recovery: how long the success after it has to last."""

    failure: float
    recovery: float


NO_PATIENCE = Patience(0.0, 0.0)


def make_patience(yield_after: float | None, timeout: float) -> Patience:
    """Return the patience of a script or check.

    When a shared fault ends, the master's attempt in progress may still time out, so a backup waits that much longer.
    """
    return Patience(yield_after, yield_after + timeout) if yield_after else NO_PATIENCE


class Grade(NamedTuple):
    """The fitness, and what the next one depends on.

    passed_at: the last success while it was up. was_down: bad or missing responses have taken it down since then.
    steady_at: when a recovery will have lasted long enough. refused_at: the last refusal.
    """

    fitness: Fitness = Fitness.FIT
    passed_at: float = -math.inf
    steady_at: float = -math.inf
    was_down: bool = False
    refused_at: float = -math.inf


def begin_grade(now: float, *, is_up: bool | None) -> Grade:
    """Return the grade that follows from a verdict alone. Without an earlier success, the first failure counts."""
    if is_up is None:
        return Grade()
    return Grade(passed_at=now) if is_up else Grade(Fitness.FAILING)


def grade_attempt(before: Grade, attempt: Attempt, patience: Patience, now: float, *, is_up: bool) -> Grade:
    """Return the grade after an attempt. is_up: the verdict by `rise` and `fall`, with this attempt counted."""
    if attempt is Attempt.REFUSED:
        return _grade_refusal(before, patience, now, is_up=is_up)
    if attempt is Attempt.FAILED:
        has_lasted = not is_up and now - before.passed_at >= patience.failure
        return before._replace(fitness=Fitness.FAILING if has_lasted else Fitness.UNSTEADY, was_down=not is_up)
    if not is_up:  # it has passed, but not yet `rise` times
        return before._replace(fitness=Fitness.RESTARTING) if before.fitness is Fitness.DEAD else before
    # Only a failure long enough for a master to yield needs a wait. After each blip, the wait would never end on a host
    # with an occasional error, and a master that hangs would keep the VIP.
    was_long = before.was_down and now - before.passed_at >= patience.failure
    steady_at = now + patience.recovery if was_long else before.steady_at
    fitness = Fitness.UNSTEADY if now < steady_at else Fitness.FIT
    return before._replace(fitness=fitness, passed_at=now, steady_at=steady_at, was_down=False)


def _grade_refusal(before: Grade, patience: Patience, now: float, *, is_up: bool) -> Grade:
    """Return the grade after a refusal: RESTARTING at first, and DEAD once the check is down or in a crash loop.

    An application that systemd restarts at once never fails `fall` times in a row, but breaks all connections.
    So a second outage soon after the first counts at once, and the host is no better than others until it stays up.
    """
    has_passed_since = before.passed_at > before.refused_at
    is_crash_loop = has_passed_since and now - before.refused_at < CRASH_LOOP
    if is_crash_loop and patience.failure > 0:
        return before._replace(fitness=Fitness.DEAD, refused_at=now, steady_at=now + patience.recovery)
    is_dead = not is_up or before.fitness is Fitness.DEAD
    return before._replace(fitness=Fitness.DEAD if is_dead else Fitness.RESTARTING, refused_at=now)


def scale_skew(fitness: Fitness, *, is_master_dead: bool) -> float:
    """Return the multiple of Skew_Time that a backup waits.

    A master with a dead application refuses every client until it is replaced, so its backups hurry. When a master
    falls silent, all failing backups have priority 1 and the same timer, so one with a dead application waits longer.
    """
    if fitness is Fitness.DEAD:
        return DEAD_SKEW
    return HURRIED_SKEW if is_master_dead else 1.0


def dump_grade(grade: Grade) -> tuple[object, ...]:
    """Return a record for the next process. While attempts pass, `passed_at` is None, so the record stays the same."""
    is_recovering = grade.refused_at < grade.passed_at < grade.steady_at
    is_up = grade.passed_at > -math.inf and not grade.was_down
    is_passing = is_up and (grade.fitness is Fitness.FIT or is_recovering)
    return grade.fitness, None if is_passing else grade.passed_at, grade.steady_at, grade.was_down, grade.refused_at


def load_grade(record: Any, now: float) -> Grade:
    """Read a record of `dump_grade`. Raises ValueError or TypeError if it has another form."""
    fitness, passed_at, steady_at, was_down, refused_at = record
    passed_at = now if passed_at is None else float(passed_at)
    return Grade(Fitness(fitness), passed_at, float(steady_at), bool(was_down), float(refused_at))
