# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server's share of its weight: by its load, and during a slow start. Pure.

Adjusts a server's share of its weight to its agent's answers, damped so that loads do not oscillate.

The file sets the full weight. An agent can only lower it, and below the floor only with the answer `drain`. An answer
takes at least one interval plus the length of the connections to change the load, so each answer moves the share only
part of the way; docs/internals/balancing.md has the simulation.

Slow start: the weight of a recovered server grows from a small share to the full value. Pure; times in seconds.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

FULL_SHARE = 100.0
MIN_REVERSAL = 12
"""The smallest change against the direction of the last one, in percent of the weight. With smaller ones a weight
between two values would change for ever: each change moves load, which the next answers report.
"""


@dataclass(frozen=True)
class LoadSettings:
    """How answers change the share; all in percent of the weight except hold. damping: the part of the way to the
    answer that is not taken; step: the largest change by one answer; floor: the smallest share; threshold: the smallest
    change that is applied. hold: seconds for which a silent agent's last answer counts, before the share returns to
    100. dry_run: nothing is changed. The floor also keeps the loads stable: the smaller the shares, the more load a
    small difference between them moves.
    """

    damping: int = 90
    step: int = 10
    floor: int = 20
    threshold: int = 2
    hold: float = 10.0
    dry_run: bool = False


class Load(NamedTuple):
    """The load state of one server. share: the exact share; applied: the one in its weight, both in percent. direction:
    1 or -1 after a change of the weight upwards or downwards.
    """

    share: float = FULL_SHARE
    applied: int = 100
    drain: bool = False
    max_connections: int | None = None
    answered_at: float = 0.0
    direction: int = 0


class LoadEffect(NamedTuple):
    """The effect of an agent's answers on its server's weight and connection limit."""

    share: int = 100
    drain: bool = False
    max_connections: int | None = None

    def weight(self, configured: int) -> int:
        """The weight in the table: at least 1 unless the server is drained or has weight 0."""
        if self.drain or not configured:
            return 0
        return max(1, round(configured * self.share / 100))


def after_answer(
    settings: LoadSettings, load: Load, share: float, now: float, *, drain: bool, max_connections: int | None
) -> Load:
    """The load state after an answer of `share` percent."""
    return _move(settings, load._replace(drain=drain, max_connections=max_connections, answered_at=now), share)


def after_timeout(settings: LoadSettings, load: Load, now: float) -> Load:
    """The load state after a missing answer: unchanged for `hold` seconds, then back to the full weight in steps."""
    if now - load.answered_at < settings.hold:
        return load
    return _move(settings, load._replace(drain=False, max_connections=None, direction=0), FULL_SHARE)


def _move(settings: LoadSettings, load: Load, target: float) -> Load:
    target = min(FULL_SHARE, max(float(settings.floor), target))
    move = (target - load.share) * (100 - settings.damping) / 100
    share = load.share + max(-settings.step, min(settings.step, move))
    if abs(target - share) < 1:  # with damping alone it would never arrive
        share = target
    change = share - load.applied
    reverses = change * load.direction < 0
    at_end = share == target and target in (FULL_SHARE, settings.floor)
    if not at_end and abs(change) < max(settings.threshold, MIN_REVERSAL if reverses else 0):
        return load._replace(share=share)
    direction = (change > 0) - (change < 0) or load.direction
    return load._replace(share=share, applied=round(share), direction=direction)


SLOW_START_STEPS = 20
"""The number of steps in a slow start; each takes at least a second."""


def slow_start_pause(slow_start: float) -> float:
    """Seconds between two steps."""
    return max(1.0, slow_start / SLOW_START_STEPS)


def slow_start_share(slow_start: float, weight: int, since: float | None, now: float) -> int:
    """The weight of a server whose slow start began at `since`: at least 1, so that it gets connections."""
    if since is None or weight <= 1 or now >= since + slow_start:  # rounds as the timer of the last step does
        return weight
    return max(1, int(weight * (now - since) / slow_start))
