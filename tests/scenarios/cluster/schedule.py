# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster and its faults as a value: drawn from a seed, and shrunk to the faults that matter."""

from __future__ import annotations

import random
from dataclasses import dataclass, replace
from typing import Callable, NamedTuple

from . import faults

WARM_UP = 8.0
LONG_DURATION = 80.0
"""Seconds of a fault that outlasts peer_wait."""


class Fault(NamedTuple):
    """`other` is a second director, for faults between two."""

    at: float
    duration: float
    kind: str
    director: str
    other: str = ""


@dataclass(frozen=True)
class Schedule:
    """keeps_connections: the faults come one at a time, and are of the kinds that lose no connection."""

    seed: int
    directors: int
    faults: tuple[Fault, ...]
    shared: bool = False
    preempt: bool = True
    pings: bool = False
    advert_int: float = 1.0
    keeps_connections: bool = False
    linked: bool = True
    services: bool = False
    """Whether the directors check real servers, and compare the results."""
    feature: str = ""
    """What they have besides: floor (with quorum_of), acquire, or ledger (drains and weights)."""


def draw(seed: int, *, services: bool = False) -> Schedule:
    """Every third seed has faults of the back end too; with `services`, every seed. Most of those have a feature."""
    schedule = _draw_directors(seed)
    if not services and seed % 3 != 2:
        return schedule
    schedule = _add_back_end(schedule)
    feature = random.Random(f"feature {seed}").choice(("", "", "floor", "acquire", "ledger"))
    if feature == "acquire":
        return add_acquire(schedule)
    if feature == "ledger":
        return _add_commands(schedule) if schedule.linked else schedule
    return replace(schedule, feature=feature)


def add_acquire(schedule: Schedule) -> Schedule:
    """Return the schedule with `acquire` in place of active_active, and with an API that refuses some directors."""
    rng = random.Random(f"acquire {schedule.seed}")
    drawn = [fault for fault in schedule.faults if faults.BY_NAME[fault.kind] not in faults.SHARES]
    for name in rng.sample(["d1", "d2"], rng.randint(1, 2)):
        drawn.append(Fault(round(rng.uniform(0, 10), 2), round(rng.uniform(5, 15), 2), "refused_calls", name))
    return replace(schedule, faults=tuple(sorted(drawn)), shared=False, keeps_connections=False, feature="acquire")


def _add_commands(schedule: Schedule) -> Schedule:
    rng, drawn = random.Random(f"ledger {schedule.seed}"), list(schedule.faults)
    for _command in range(rng.randint(2, 5)):
        names = rng.sample([f"d{number}" for number in range(1, schedule.directors + 1)], 2)
        at, duration = round(rng.uniform(0, 25), 2), round(rng.uniform(0, 10), 2)
        drawn.append(Fault(at, duration, rng.choice(faults.LEDGER).__name__, *names))
    return replace(schedule, faults=tuple(sorted(drawn)), feature="ledger")


def _add_back_end(schedule: Schedule) -> Schedule:
    rng = random.Random(f"back end {schedule.seed}")
    names = [f"d{number}" for number in range(1, schedule.directors + 1)]
    drawn = rng.sample(schedule.faults, min(len(schedule.faults), rng.randint(0, 3)))
    drawn = [fault._replace(at=round(rng.uniform(0, 25), 2), duration=min(fault.duration, 20.0)) for fault in drawn]
    for _fault in range(rng.randint(1, 3)):
        name = rng.choice(["d1", *names])
        other = rng.choice([each for each in names if each != name])
        duration = round(rng.choice((3.0, 8.0, 16.0, 30.0)) * rng.uniform(0.7, 1.3), 2)
        drawn.append(Fault(round(rng.uniform(0, 16), 2), duration, rng.choice(faults.BACK_END).__name__, name, other))
    return replace(schedule, faults=tuple(sorted(drawn)), services=True, keeps_connections=False)


def _draw_directors(seed: int) -> Schedule:
    rng = random.Random(seed)
    count, shared, returns = rng.choice((2, 2, 2, 3, 3, 3, 4, 5)), rng.random() < 0.6, rng.random() < 0.3
    linked = shared or returns or rng.random() < 0.8
    others = (*faults.LINK * 2 * linked, *faults.OTHERS, *faults.SHARES * shared)
    kinds = faults.RETURNS if returns else (*faults.RETURNS, *others)
    names, drawn, at = (
        [f"d{number}" for number in range(1, count + 1)],
        [],
        WARM_UP if returns else rng.uniform(0, WARM_UP),
    )
    for _fault in range(rng.randint(1, 2) if returns else rng.randint(2, 5)):
        name = rng.choice(["d1", *names])
        duration = round(rng.choice((0.5, 2.0, 4.0, 8.0, 16.0)) * rng.uniform(0.7, 1.3), 2)
        other = rng.choice([each for each in names if each != name])
        drawn.append(Fault(round(at, 2), duration, rng.choice(kinds).__name__, name, other))
        at += duration + 12 if returns else rng.choice((0.02, 0.5, 2.0, 5.0)) * rng.uniform(0.5, 1.5)
    if not returns and rng.random() < 0.05:
        drawn[0] = drawn[0]._replace(duration=LONG_DURATION)
    preempt, pings, advert_int = rng.random() < 0.8, rng.random() < 0.2, rng.choice((0.5, 1.0, 1.0))
    return Schedule(seed, count, tuple(drawn), shared, preempt, pings, advert_int, returns, linked)


def shrink(schedule: Schedule, fails: Callable[[Schedule], bool]) -> Schedule:
    """A schedule that still fails, from which no fault and no director can be left out."""
    drawn = schedule.faults
    smaller = [replace(schedule, faults=drawn[:index] + drawn[index + 1 :]) for index in range(len(drawn))]
    if schedule.directors > 2 and all(fault.director != f"d{schedule.directors}" for fault in drawn):
        smaller.append(replace(schedule, directors=schedule.directors - 1))
    failing = next(filter(fails, smaller), None)
    return schedule if failing is None else shrink(failing, fails)
