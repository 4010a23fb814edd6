# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rounds the times of adverts to common moments, so that one wake-up of the process serves many routers. Pure.

The moments divide the interval, which therefore stays the same from the second advert on.
"""

from __future__ import annotations

import math

from .router import Router, State, wake_at

STEPS = 128
"""The moments in one interval. An advert waits for the next one."""
MANY, STEPS_OF_MANY = 32, 8
"""With so many routers there are fewer moments, and an advert is sent at the one before it is due."""
_ON_TIME = -math.inf


def next_wake(router: Router, now: float, routers: int) -> tuple[float | None, float]:
    """(when to deliver TimerExpired, the earliest time to give with it). routers: how many the process runs."""
    when = wake_at(router, now)
    if when is None or router.state is not State.MASTER:
        return when, _ON_TIME
    interval, deadline = router.settings.advert_int, router.deadline
    if routers >= MANY and deadline is not None and router.farewells is None and router.settle_at is None:
        early = deadline - deadline % (interval / STEPS_OF_MANY)
        if early <= when:
            return max(now, early), deadline
    step = interval / STEPS
    return math.ceil(when / step) * step, _ON_TIME
