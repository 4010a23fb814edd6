# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices that only one of two directors can connect to the other. Pure.

Reports pass on both connections every second. So it is enough to know for how long they have come on only one.
"""

from __future__ import annotations

import enum
import math
from typing import NamedTuple

from .returning import SILENCE

CALL_BACK_DELAY = 0.9
"""Seconds after which a director asks the other one to open its connection. A restart is over sooner."""
REPORT_DELAY = 4.5
"""Seconds after which it is a problem. A broken connection is replaced sooner."""


class Direction(enum.Enum):
    """Which director has opened a connection."""

    OUTGOING = enum.auto()
    INCOMING = enum.auto()


class Series(NamedTuple):
    """The latest messages of a director that came without a pause, and on connections of one direction."""

    direction: Direction | None = None
    first_at: float = -math.inf
    last_at: float = -math.inf


def add_message(series: Series, direction: Direction, now: float) -> Series:
    """Return the series after another message."""
    continues = series.direction is direction and now - series.last_at < SILENCE
    return Series(direction, series.first_at if continues else now, now)


def find_only_direction(series: Series, seconds: float, now: float) -> Direction | None:
    """Return the only direction that has worked for so long; None if both work, or neither."""
    if now - series.last_at < SILENCE and series.last_at - series.first_at >= seconds:
        return series.direction
    return None
