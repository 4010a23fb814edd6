# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides for how long a failed DNS pool counts as undecided in the comparison with linked directors. Pure.

Directors look up at different moments, so the first to learn of a new server would get the VIP. But each change of a
report begins the trial anew. So a failure has one wait for a slow lookup and one for new servers: neither a dead name
server nor records that rotate keep the VIP on a director that is cut off.
"""

from __future__ import annotations

import math
from typing import NamedTuple

from ..peers.ability import WORKING, Health

QUICK_LOOKUP = 0.1
"""Seconds within which a response comes before any trial can end, so that the report need not change."""
LOOKUP_WAIT = 1.0
"""The most seconds that an examination waits for its lookup."""


class Doubt(NamedTuple):
    """One failure of a pool, until it works again."""

    asked_at: float = -math.inf
    """When the awaited lookup began."""
    has_waited: bool = False
    """Whether a lookup has made the pool count as undecided."""
    has_lost_newcomer: bool = False
    """Whether a new server has failed too. Later ones count as down until they pass."""


def begin_lookup(doubt: Doubt, now: float) -> Doubt:
    """Take a lookup that an examination has asked for."""
    return doubt if doubt.has_waited or is_waiting(doubt, now) else doubt._replace(asked_at=now)


def is_waiting(doubt: Doubt, now: float) -> bool:
    """Return whether an examination waits for a lookup."""
    return now < doubt.asked_at + LOOKUP_WAIT


def judge(doubt: Doubt, health: Health, now: float, *, responded_at: float, has_newcomer: bool) -> tuple[Health, Doubt]:
    """Return the health to report. has_newcomer: the pool has a server that has never passed its checks."""
    if health in WORKING:
        return health, Doubt()
    if responded_at >= doubt.asked_at:
        doubt = doubt._replace(asked_at=-math.inf)
    if health is not Health.DOWN:
        return health, doubt
    if has_newcomer:
        doubt = doubt._replace(has_lost_newcomer=True)
    if is_waiting(doubt, now) and now >= doubt.asked_at + QUICK_LOOKUP:
        return Health.CHANGING, doubt._replace(has_waited=True)
    return health, doubt
