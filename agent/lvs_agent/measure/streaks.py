# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts over many rounds the clients that are stuck in their handshake with one server. Pure.

A scheduler such as wlc counts a stuck client as an open connection, and avoids its server until the entry expires after
a minute. So a server whose responses get lost gets too few clients to show its fault in one round.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from .clients import MIN_STUCK, STUCK_STATE, count_stuck_clients, select_server

if TYPE_CHECKING:
    from ..ipvs.connections import Connection
    from ..ipvs.table import Destination

Streaks = Mapping[tuple[str, int], Sequence["Connection"]]
"""By a server's address and port, its newest clients. None of them has completed its handshake."""

LONG_STREAK = 2 * MIN_STUCK
"""As many as two rounds need without a streak. A scanner's SYN also diverts clients, but rarely so often in a row."""
CLEAR_MAJORITY = 10
"""The connections that a working server has for each stuck one."""


def extend_streaks(
    streaks: Streaks,
    present: Sequence[Connection],
    new: Sequence[Connection],
    servers: Sequence[Destination],
    *,
    is_sticky: bool,
) -> Streaks:
    """Return the streaks after a round. present: all connections of the service. new: the clients since the last round.

    A streak ends when a client connects or nobody is stuck any more, so that it cannot outlast a repair. It also ends
    when no other server works clearly, because a scan or a flood leaves stuck connections everywhere.
    """
    if not count_stuck_clients(present):
        return {}
    connections = {server.key: select_server(present, server) for server in servers}
    working = {key for key, own in connections.items() if _works_clearly(own)}
    extended = {}
    for server in servers:
        if not count_stuck_clients(connections[server.key]) or not working - {server.key}:
            continue
        streak = [*streaks.get(server.key, ()), *select_server(new, server)]
        if any(connection.state != STUCK_STATE for connection in streak):
            continue
        if is_sticky:  # persistence sends all connections of one source to the same server
            streak = list({connection.client: connection for connection in streak}.values())
        extended[server.key] = streak[-LONG_STREAK:]
    return extended


def find_long_streak(streaks: Streaks) -> str:
    """Return the address of a server to which many clients in a row could not connect, or ''."""
    return next((address for (address, _port), streak in streaks.items() if len(streak) >= LONG_STREAK), "")


def _works_clearly(connections: Sequence[Connection]) -> bool:
    stuck = count_stuck_clients(connections)
    return len(connections) - stuck >= CLEAR_MAJORITY * max(1, stuck)
