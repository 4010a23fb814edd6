# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws a site and its faults from a seed, and shrinks them. The repr of a schedule is its source."""

import random
from typing import NamedTuple

from .. import seeds
from . import faults
from .sites import BALANCED, DECLARATIONS, FLOATING, FRONT_PAGES, GUARDS, OTHER_FEATURES, SERVERS, Site

KINDS = (FLOATING, FLOATING, BALANCED)
"""Seeds take these in turn."""
DURATIONS = (1.5, 6, 15, 15, 30, 70, 70)
CALM_TIME = 15.0
"""Seconds without a fault after which both runs have settled."""
_DECLARED = {FLOATING: ("health",) * 5, BALANCED: ("health",) * 2}
"""Drawn besides one of each."""


class Fault(NamedTuple):
    at: float
    """Seconds after the site has settled."""
    kind: str
    duration: float
    host: int = 0
    """For a floating IP, 0 is the host that had the VIP when the site was last calm. So both runs meet the fault."""
    level: int = 0


class Schedule(NamedTuple):
    seed: int
    site: Site
    faults: tuple = ()


def draw(seed, kinds=KINDS):
    rng = random.Random(seed)
    site = _draw_site(rng, kinds[seed % len(kinds)])
    hosts = site.directors if site.kind == FLOATING else len(SERVERS)
    weights, drawn, at = faults.WEIGHTS[site.kind], [], rng.uniform(0, 6)
    is_left_healthy = bool(site.features) and rng.random() < 0.12
    for _fault in range(rng.choice((1, 1, 2, 2, 3)) * (not is_left_healthy)):
        (kind,) = rng.choices(list(weights), list(weights.values()))
        duration = rng.choice(DURATIONS[: -2 if drawn else None]) * rng.uniform(0.9, 1.2)
        if kind in faults.IN_TURN:
            duration = hosts * faults.TURN_TIME
        if all(kind != each.kind for each in drawn):
            host = rng.choice((0, 0, rng.randrange(hosts)))
            drawn.append(Fault(round(at, 2), kind, round(duration, 2), host, rng.randrange(3)))
        if duration > 30 or rng.random() < 0.5:
            at += rng.uniform(0, min(duration, 40))
        else:
            at = max(each.at + each.duration for each in drawn) + CALM_TIME + rng.uniform(0.1, 2)
    return Schedule(seed, site, tuple(drawn))


def _draw_site(rng, kind):
    declared = rng.choice((*DECLARATIONS[kind], *_DECLARED[kind]))
    features = [rng.choice(group) for group in (FRONT_PAGES, GUARDS) if rng.random() < 0.3]
    features += [name for name, share in OTHER_FEATURES.items() if rng.random() < share]
    site = Site(kind, declared, tuple(features), 3 if rng.random() < 0.08 else 2)
    return site if site.is_valid() else _draw_site(rng, kind)


def shrink(schedule, fails):
    """Return a schedule that still fails, without the faults, features and directors that it does not need."""
    return seeds.shrink(schedule, fails, _is_valid, ({"directors": 2}, {"declared": "health"}))


def _is_valid(schedule):
    hosts = schedule.site.directors if schedule.site.kind == FLOATING else len(SERVERS)
    return schedule.site.is_valid() and all(fault.host < hosts for fault in schedule.faults)
