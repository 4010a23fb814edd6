# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws a site and its faults from a seed, and shrinks them. The repr of a schedule is its source."""

from __future__ import annotations

import random
from typing import NamedTuple

from .. import seeds
from . import faults
from .sites import FEATURES, LAYOUTS, Site


class Fault(NamedTuple):
    at: float
    """Seconds after the cluster has settled."""
    kind: str
    director: int = 1
    target: int = 0
    duration: float | None = None
    """None: it lasts."""


class Schedule(NamedTuple):
    seed: int
    site: Site
    faults: tuple


class Theme(NamedTuple):
    """Faults and features that bear on each other. Drawn evenly from all, they would seldom meet."""

    kinds: tuple = tuple(faults.KINDS)
    features: tuple = ()
    directors: tuple = (2, 2, 2, 3)
    has_lease: bool = False
    """Whether the master first loses a path, so that the faults meet a lease."""


_OF_UNITS = (
    *("kill_unit", "break_unit", "break_all_units", "slow_unit", "fail_health", "fail_all_health", "fail_script"),
    *("standby", "takeover", "stop", "cut_power", "restart", "kill_child", "rename", "add_service", "cut_link"),
    *("demote", "lose_path", "isolate"),
)
THEMES = (
    *[Theme(), Theme(has_lease=True)] * 3,
    Theme(("lose_path", "refuse_service", "flush_snat", "stop_forwarding")),
    Theme(("lose_path", "lose_back_end", "cut_link"), ("back_link",), (2, 3, 3)),
    Theme(("lose_path", "kill_server", "fail_script"), ("quorum_of",)),
    Theme(("fail_script", "start_with_service", "add_service", "stop", "block_port"), ("script", "weight")),
    Theme(("lose_path", "standby", "takeover", "restart", "kill_child", "rename")),
    Theme(tuple(faults.HARMLESS), ("dns",)),
    Theme(("fail_health", "fail_all_health", "standby", "stop", "kill_child", "cut_power", "cut_link"), ("health",)),
    Theme(("demote", "lose_path", "takeover", "restart", "kill_child", "drop_all_adverts"), ("role",)),
    Theme((*faults.LOSING_ADVERTS, "cut_power", "isolate", "cut_link", "standby", "stop", "pause", "freeze_child")),
    Theme((*faults.LOSING_ADVERTS, "fail_health", "fail_all_health", "demote", "unplug"), ("health",)),
    Theme(("replug", "cut_power", "stop", "restart", "standby", "lose_path", "cut_link"), ("nopreempt",)),
    *[Theme(_OF_UNITS, ("run",))] * 2,
)


def draw(seed, themes=THEMES):
    rng = random.Random(seed)
    theme = rng.choice(themes)
    features = tuple(name for name, share in FEATURES.items() if rng.random() < share or name in theme.features)
    site = Site(
        rng.choice(("one",) * 4 + tuple(LAYOUTS)), rng.choice(theme.directors), rng.choice((2, 2, 3, 4)), features
    )
    weights = {kind: weight for kind, weight in faults.weigh_kinds(site).items() if kind in theme.kinds}
    drawn, at = [], rng.uniform(0, 2)
    if theme.has_lease:
        drawn.append(Fault(0.0, "lose_path", 1, rng.randrange(4)))
        at += rng.uniform(3, 8)
    for kind in rng.choices(list(weights), list(weights.values()), k=rng.randint(2, 5 - len(drawn))):
        duration = None
        if kind not in faults.MOMENTARY and (kind == "replace_server" or rng.random() < 0.4):
            duration = round(rng.choice((1, 4, 10, 20)) * rng.uniform(0.7, 1.3), 2)
        director = rng.choice((1, 2, rng.randint(1, site.directors)))
        drawn.append(Fault(round(at, 2), kind, director, rng.randrange(4), duration))
        at += rng.choice((0.2, 3, 8, 12)) * rng.uniform(0.5, 1.5)
    return Schedule(seed, site, tuple(drawn))


def shrink(schedule, fails):
    """Return a schedule that still fails, without the faults, features and directors that it does not need."""
    return seeds.shrink(schedule, fails, _is_valid, ({"directors": 2}, {"layout": "one"}))


def _is_valid(schedule):
    kinds = faults.weigh_kinds(schedule.site)
    return all(fault.kind in kinds and fault.director <= schedule.site.directors for fault in schedule.faults)
