# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a server that responses lack counts as gone. Pure; times are seconds of a monotonic clock.

Route 53 gives 8 of its records at random, Consul cuts a response without a flag, and name servers differ for a while
after each change. So one response proves that a server exists, but not that another is gone.

Most names have complete responses, and a deploy relies on that: it takes a server out of DNS, waits, and stops it. So a
missing server is held by default only after records have come and gone in a way that no deploy explains.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping
from types import MappingProxyType
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from .records import Source

Identity = tuple[str, int]
"""As `Source.identify` returns it."""
MIN_HOLD_TIME = 30.0
HOLD_LOOKUPS = 12
"""The default hold time has room for so many lookups."""
PARTIAL_RETURNS = 3
"""So many records that were missing and came back show that responses are partial."""
PARTIAL_FACTOR = 20
"""Then the default hold time is so much longer: 8 of 100 records miss a server 12 times in a row in 1 case of 3."""
MAX_GAP = 5.0
"""Seconds. A server that one response lacks for no longer than this was not stopped and started meanwhile."""
RELAPSE_LOOKUPS = 3
"""No deploy takes a server out again within so many lookups of its return."""
COMPLETE, DIFFERING, PARTIAL = "complete", "differing", "partial"
"""What the responses of a name have been. These words are stored."""


class Absences(NamedTuple):
    """What the responses for one pool have lacked. Only `responses` is stored: a new process begins each hold anew."""

    seconds: Mapping[Identity, float] = MappingProxyType({})
    """For how long each server has been missing. It outlasts the server, so that a late return counts too."""
    returns: tuple[float, ...] = ()
    """When the last few came back in the place of others."""
    differed_at: float | None = None
    """When a record last came and went faster than in a deploy."""
    back_for: Mapping[Identity, int] = MappingProxyType({})
    """The lookups since each server last came back."""
    same_size_for: int = 0
    """The lookups since a response last had another number of records."""
    size: int = 0

    @property
    def is_partial(self) -> bool:
        """Whether responses are known to lack servers that exist."""
        return len(self.returns) >= PARTIAL_RETURNS

    @property
    def responses(self) -> str:
        """COMPLETE, DIFFERING or PARTIAL."""
        if self.is_partial:
            return PARTIAL
        return COMPLETE if self.differed_at is None else DIFFERING


def resume_absences(responses: str, now: float) -> Absences:
    """Continue from what an earlier process knew of the responses."""
    if responses == PARTIAL:
        return Absences(returns=(now,) * PARTIAL_RETURNS)
    return Absences(differed_at=now if responses == DIFFERING else None)


def record_response(
    source: Source, before: Absences, present: Collection[Identity], missing: Collection[Identity], now: float
) -> Absences:
    """Count a usable response. It stands for one interval, so that an outage of DNS uses up no hold time."""
    memory = PARTIAL_FACTOR * _find_default(source)
    returned = [server for server in present if server in before.seconds]
    dropped = [server for server in missing if server not in before.seconds]

    seconds = dict.fromkeys(missing, 0.0)
    for server, absence in before.seconds.items():
        if server not in present and (server in missing or absence < memory):
            seconds[server] = absence + source.interval

    returns = [moment for moment in before.returns if now - moment < memory]
    if dropped:
        returns += [now] * _count_returns(before, returned, len(present))

    differed_at = before.differed_at
    if _is_too_quick(source, before, returned, dropped):
        differed_at = now
    elif differed_at is not None and now - differed_at >= memory:
        differed_at = None

    back_for = {server: count + 1 for server, count in before.back_for.items() if count * source.interval < memory}
    back_for.update(dict.fromkeys(returned, 0))
    same_size_for = before.same_size_for + 1 if len(present) == before.size else 0
    return Absences(seconds, tuple(returns[-PARTIAL_RETURNS:]), differed_at, back_for, same_size_for, len(present))


def _is_too_quick(source: Source, before: Absences, returned: list[Identity], dropped: list[Identity]) -> bool:
    """Whether a record has come back or gone again sooner than in a deploy."""
    if source.interval <= MAX_GAP and any(before.seconds[server] == 0 for server in returned):
        return True
    return any(before.back_for.get(server, math.inf) < RELAPSE_LOOKUPS for server in dropped)


def _count_returns(before: Absences, returned: list[Identity], size: int) -> int:
    """Count the records that came back in the place of others, unless a deploy explains that.

    A rolling deploy brings each server back once, and ends with a longer response. A switch between two sets of servers
    replaces the whole response. If these counted, a deploy would stop servers that still get clients.
    """
    is_switch = len(returned) == size
    if before.responses != COMPLETE:
        return 1 if is_switch else len(returned)
    if is_switch:
        return 0
    return sum(before.back_for.get(server, math.inf) < before.same_size_for for server in returned)


def select_held(
    source: Source, absences: Absences, missing: Collection[Identity], failed: Collection[Identity], room: int
) -> set[Identity]:
    """Return the missing servers that stay, at most `room`.

    failed: those that fail their checks too. They go early, or `floor` would give clients to what was shut down.
    """
    hold_time = source.hold_time
    if hold_time is None:
        hold_time = _find_default(source) * {COMPLETE: 0, DIFFERING: 1, PARTIAL: PARTIAL_FACTOR}[absences.responses]
    held = [server for server in missing if absences.seconds[server] < hold_time]
    failed_time = _find_default(source) if absences.is_partial else 0.0
    held = [server for server in held if server not in failed or absences.seconds[server] < failed_time]
    held.sort(key=lambda server: (absences.seconds[server], server))
    return set(held[: max(0, room)])


def forget_servers(absences: Absences, servers: Collection[Identity]) -> Absences:
    """Forget servers that were really gone. Their returns in a rolling deploy would look like partial responses."""
    return absences._replace(seconds={key: value for key, value in absences.seconds.items() if key not in servers})


def _find_default(source: Source) -> float:
    return max(MIN_HOLD_TIME, HOLD_LOOKUPS * source.interval)
