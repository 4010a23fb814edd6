# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes when a dead child is restarted. Pure. `Respawn` counts deaths, `after_death` gives the pause."""

from __future__ import annotations

from dataclasses import dataclass

STABLE_TIME = 60.0
"""After so many seconds of running, a death counts as the first in a row again."""
IMMEDIATE_RESTARTS = 3
"""The number of deaths in a row after which the child is restarted at once."""
MAX_PAUSE = 30.0
"""The longest pause before a restart, in seconds."""


@dataclass(frozen=True)
class Respawn:
    """The deaths of one child. row: those without a run of STABLE_TIME between; last: when; total: all."""

    row: int = 0
    last: float = 0.0
    total: int = 0


def after_death(record: Respawn, now: float) -> tuple[Respawn, float]:
    """Record a death at `now` (monotonic seconds); return the new record and the seconds until the next start.

    After the first deaths the child restarts at once, before the peer's timers expire; after further ones the pause
    doubles. As with keepalived, its addresses and table stay in the kernel meanwhile, and the next child adopts them.
    Only addresses that another director takes over are removed.
    """
    ran = now - record.last - _pause(record.row)
    row = 1 if ran >= STABLE_TIME else record.row + 1
    return Respawn(row, now, record.total + 1), _pause(row)


def _pause(row: int) -> float:
    return 0.0 if row <= IMMEDIATE_RESTARTS else min(MAX_PAUSE, 0.5 * 2.0 ** (min(row, 20) - IMMEDIATE_RESTARTS - 1))
