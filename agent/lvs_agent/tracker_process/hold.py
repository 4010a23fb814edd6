# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a new master keeps the VIP although its check fails, because the fault has followed the VIP. Pure.

An overloaded host recovers as soon as its clients have left, so it always looks better than the host that has them now.
Without this rule the VIP would go back and forth. But the second fault may also be one of its own, so the VIP stays
only with an application that shows some sign of serving. Times are seconds.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

WELL_TIME = 60.0
"""A new master whose check has been up for so long is a master like any other."""
MAX_FAILURES = 30
"""An application that gives so many errors in a row serves nobody. One that serves a fifth of its requests rarely does,
and at the short form's interval this takes less time than a failover with keepalived's usual script."""
ARRIVAL_TIME = 2.0
"""Errors that begin so soon after the takeover have come with the clients, as from a page that sheds load."""
MAX_TIME_WITHOUT_SUCCESS = 180.0
"""The other signs can mislead, so they replace a successful check only for so long."""
_TIMEOUTS_OF_A_HANG = 2


class Hold(NamedTuple):
    """A host has taken the VIP from a master whose check failed, and has not yet been well for WELL_TIME."""

    taken_at: float
    ends_at: float


class Failures(NamedTuple):
    """The attempts of one condition since its last success."""

    passed_at: float
    attempts: int = 0
    timeouts: int = 0
    """How many of the last ones in a row got no response."""
    has_responses: bool = False
    """Between the last two timeouts, the application has responded on a connection of the VIP."""


def begin(now: float) -> Hold:
    """Return the hold of a host that has just taken over."""
    return Hold(now, now + WELL_TIME)


def follow(holds: Mapping[str, Hold], verdicts: Mapping[str, bool], now: float) -> dict[str, Hold]:
    """Return the holds that remain, by the names of their checks. One whose check is down lasts longer."""
    return {
        name: hold if verdicts[name] else hold._replace(ends_at=now + WELL_TIME)
        for name, hold in holds.items()
        if name in verdicts and (now < hold.ends_at or not verdicts[name])
    }


def serves_somebody(failures: Failures, hold: Hold, now: float) -> bool:
    """Return whether an application that fails a condition may still serve some of its clients."""
    if now - failures.passed_at >= MAX_TIME_WITHOUT_SUCCESS:
        return False
    if failures.timeouts >= _TIMEOUTS_OF_A_HANG:
        return failures.has_responses
    came_with_clients = failures.passed_at < hold.taken_at + ARRIVAL_TIME
    return came_with_clients or failures.attempts < MAX_FAILURES
