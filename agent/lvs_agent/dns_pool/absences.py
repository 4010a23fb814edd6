# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a server that responses lack counts as gone. Pure; times are seconds of a monotonic clock.

Route 53 gives 8 of its records at random, Consul cuts a response without a flag, and name servers differ for a while
after each change. So one response proves that a server exists, but not that another is gone.
"""

from __future__ import annotations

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


class Absences(NamedTuple):
    """What the responses for one pool have lacked. It is not stored: a new process begins each hold time anew."""

    seconds: Mapping[Identity, float] = MappingProxyType({})
    """For how long each server has been missing. It outlasts the server, so that a late return counts too."""
    returns: tuple[float, ...] = ()
    """When the last few came back."""

    @property
    def is_partial(self) -> bool:
        """Whether responses are known to lack servers that exist."""
        return len(self.returns) >= PARTIAL_RETURNS


def record_response(
    source: Source, before: Absences, present: Collection[Identity], missing: Collection[Identity], now: float
) -> Absences:
    """Count a usable response. It stands for one interval, so that an outage of DNS uses up no hold time."""
    memory = PARTIAL_FACTOR * _find_default(source)
    seconds = dict.fromkeys(missing, 0.0)
    returns = [moment for moment in before.returns if now - moment < memory]
    returns += [now] * _count_returns(before, present, missing)
    for server, absence in before.seconds.items():
        if server not in present and (server in missing or absence < memory):
            seconds[server] = absence + source.interval
    return Absences(seconds, tuple(returns[-PARTIAL_RETURNS:]))


def _count_returns(before: Absences, present: Collection[Identity], missing: Collection[Identity]) -> int:
    """Count the records that came back in the place of others.

    Those of a rolling deploy displace none, and a switch back to all former servers is one event. If these counted, the
    servers of a bad release would get clients for the long hold time.
    """
    if all(server in before.seconds for server in missing):
        return 0
    count = sum(server in before.seconds for server in present)
    return 1 if count == len(present) else count


def select_held(
    source: Source, absences: Absences, missing: Collection[Identity], failed: Collection[Identity], room: int
) -> set[Identity]:
    """Return the missing servers that stay, at most `room`.

    failed: those that fail their checks too. They go early, or `floor` would give clients to what was shut down.
    """
    hold_time = source.hold_time
    if hold_time is None:
        hold_time = _find_default(source) * (PARTIAL_FACTOR if absences.is_partial else 1)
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
