# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the servers that have just stopped responding, long before their checks time out. Pure.

wlc avoids such a server by itself, because its connections pile up. A hash would give it its full share.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

MARGIN = 0.25
"""An attempt is overdue after these seconds and twice the time of the last one. So a slow server is not stalled."""


class Progress(NamedTuple):
    """One check, in monotonic seconds."""

    started: float | None
    """When the running attempt began."""
    last_started: float
    last_duration: float
    has_passed: bool
    """Whether the last attempt has passed."""

    def find_silence(self, now: float) -> float | None:
        """Return since when the server owes a good response; None if it is in time."""
        if not self.has_passed:
            return self.last_started
        if self.started is not None and now - self.started > MARGIN + 2 * self.last_duration:
            return self.started
        return None


class Stalls(NamedTuple):
    """The result of one look at a pool."""

    stalled: frozenset[str] = frozenset()
    overdue: frozenset[str] = frozenset()
    """A server stalls only at the second look: after a pause of this host, its response may be waiting."""
    is_general: bool = False
    """Most servers have been overdue together, and some still are. Then the fault is not theirs."""
    all_silent_at: float = float("-inf")
    """When all of several servers were last overdue. This director had probably lost its network then."""


def find_stalls(before: Stalls, servers: Mapping[str, Sequence[Progress]], now: float) -> Stalls:
    """Return the stalls after another look at a pool. servers: for each server, its checks that count as passed."""
    silent_since: dict[str, float] = {}
    last_response = float("-inf")
    for name, checks in servers.items():
        silences = [check.find_silence(now) for check in checks]
        if any(since is not None for since in silences):
            silent_since[name] = min(since for since in silences if since is not None)
        else:
            last_response = max([last_response, *(check.last_started for check in checks)])
    are_all_silent = len(servers) > 1 and len(silent_since) == len(servers)
    are_most_silent = 2 * len(silent_since) > len(servers)
    all_silent_at = now if are_all_silent else before.all_silent_at
    if are_most_silent or (before.is_general and silent_since):
        return Stalls(is_general=True, all_silent_at=all_silent_at)
    # A later response of another server shows that this director has not lost its network.
    at_fault = {name for name, since in silent_since.items() if since < last_response or name in before.stalled}
    return Stalls(stalled=before.overdue & at_fault, overdue=frozenset(silent_since), all_silent_at=all_silent_at)
