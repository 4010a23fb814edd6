# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the rounds in which the clients of one server are stuck in their handshake, and no others. Pure.

A scheduler such as wlc counts a stuck client as an open connection, and avoids its server until the entry expires after
a minute. So a server whose responses get lost gets too few clients to show its fault in one round. But a scanner's SYN
diverts clients in the same way, so the evidence has to repeat, each time beside new clients that are served.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from .clients import count_stuck_clients, select_server

if TYPE_CHECKING:
    from ..ipvs.connections import Connection
    from ..ipvs.table import Destination

LONG_STREAK, MAX_STREAK = 6, 8
"""The rounds that prove a fault, and the most that are kept. The margin carries a report over a quiet round."""
CLEAR_MAJORITY = 5
"""The new clients that a service must serve for each one that is stuck."""


class Streak(NamedTuple):
    """The rounds since a server has last served a client."""

    sources: tuple[str, ...] = ()
    """The address of one stuck client for each round that counts."""
    has_gap: bool = False
    """Nothing was stuck in the last round. That also happens between an entry's expiry and the next client."""


Streaks = Mapping[tuple[str, int], Streak]
"""By a server's address and port."""


def extend_streaks(
    streaks: Streaks,
    present: Sequence[Connection],
    new: Sequence[Connection],
    servers: Sequence[Destination],
    *,
    is_sticky: bool,
) -> Streaks:
    """Return the streaks after a round. present: all connections of the service. new: the clients since the last round.

    A streak ends when a client connects, or nothing is stuck in two rounds, so that it cannot outlast a repair.
    is_sticky: a source counts once, because persistence sends all its connections to the same server.
    """
    if not streaks and not count_stuck_clients(present):
        return {}
    stuck = count_stuck_clients(new)
    is_clear = len(new) - stuck >= CLEAR_MAJORITY * stuck
    extended = {}
    for server in servers:
        before, own = streaks.get(server.key, Streak()), select_server(new, server)
        has_gap = not count_stuck_clients(select_server(present, server))
        if count_stuck_clients(own) < len(own) or (has_gap and before.has_gap):
            continue
        sources = before.sources
        if is_clear:
            sources += tuple(entry.client for entry in own if not (is_sticky and entry.client in sources))[:1]
        elif own:
            sources = sources[1:]
        if sources:
            extended[server.key] = Streak(sources[-MAX_STREAK:], has_gap)
    return extended


def find_long_streak(streaks: Streaks) -> str:
    """Return the address of a server to which no client could connect in many rounds, or ''."""
    return next((address for (address, _port), streak in streaks.items() if len(streak.sources) >= LONG_STREAK), "")
