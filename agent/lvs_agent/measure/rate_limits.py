# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers which services seem to have a rate limit. Pure.

A master's requests to the servers come from the same address as its health checks, so under a tight limit they make
checks fail. It sends only handshakes there, and these cannot show an HTTP error. A deploy gives status 503 too, so a
single sign counts briefly, and only signs that keep coming count for long.
"""

from __future__ import annotations

from typing import NamedTuple

MIN_DURATION, MAX_DURATION = 60.0, 3600.0
"""Seconds for which a sign counts. Each further one doubles them."""
SAME_EVENT = 25.0
"""Seconds in which further signs add nothing, because the rounds after a failure come faster than the regular ones."""


class _Sign(NamedTuple):
    seen_at: float
    duration: float


class RateLimits:
    """All names are those of probes."""

    def __init__(self) -> None:
        self._signs: dict[str, _Sign] = {}

    def note_sign(self, name: str, now: float) -> None:
        """Take a response with status 429 or 503."""
        last = self._signs.get(name)
        if last is None or now > last.seen_at + 2 * last.duration:
            self._signs[name] = _Sign(now, MIN_DURATION)
        elif now > last.seen_at + SAME_EVENT:
            self._signs[name] = _Sign(now, min(2 * last.duration, MAX_DURATION))

    def forget(self, name: str) -> None:
        """Let the master send whole requests again."""
        self._signs.pop(name, None)

    def list_limited(self, now: float) -> set[str]:
        """Return the probes whose servers get only handshakes."""
        return {name for name, sign in self._signs.items() if now < sign.seen_at + sign.duration}
