# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the servers that accept connections and do not finish them, although their checks pass. Pure.

The number of open connections cannot show that: wlc keeps it equal on all servers, and a few idle sessions look the
same. What differs is how many of a server's new connections are still open a few seconds later.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

FACTOR = 10
"""How many times longer than elsewhere connections must stay open. A server that is merely slower stays below it."""
MIN_OTHERS = 10
"""The new connections that the other servers need for a comparison."""
ATTRACTION = 3
"""How many times more new connections than the others a server must get. Chance hardly does that in a busy pool."""
LOOKS = 3
"""So many looks in a row make a pile."""


class Turnover(NamedTuple):
    """The connections of a server: those that have begun since the last look, and those that are open."""

    new: int = 0
    open: int = 0
    growth: int = 0
    """By how many the open ones have grown."""


def list_outliers(servers: Mapping[str, Turnover]) -> set[str]:
    """Return the servers that have far more open connections for each new one than the others together."""
    all_new = sum(server.new for server in servers.values())
    all_open = sum(server.open for server in servers.values())
    outliers = set()
    for name, server in servers.items():
        others = Turnover(new=all_new - server.new, open=all_open - server.open)
        keeps_a_tenth_open = server.open > 0 and 10 * server.open >= server.new
        keeps_far_more = server.open * others.new >= FACTOR * others.open * server.new  # open / new, multiplied out
        if others.new >= MIN_OTHERS and keeps_a_tenth_open and keeps_far_more:
            outliers.add(name)
    return outliers


def list_unfinishing(servers: Mapping[str, Turnover]) -> set[str]:
    """Return the servers that may have ended hardly any connection since the last look, while clients arrive."""
    if not any(server.new for server in servers.values()):
        return set()
    keeping_half_open = {name for name, server in servers.items() if server.open and 2 * server.growth >= server.new}
    return list_outliers(servers) | keeping_half_open


def list_attracting(servers: Mapping[str, Turnover], weights: Mapping[str, int]) -> set[str]:
    """Return the servers that get far more new connections for their weight than the others together."""
    all_new, all_weight = sum(server.new for server in servers.values()), sum(weights.values())
    attracting = set()
    for name, server in servers.items():
        others_new, others_weight = all_new - server.new, all_weight - weights[name]
        if server.new * others_weight > ATTRACTION * others_new * weights[name]:  # new / weight, multiplied out
            attracting.add(name)
    return attracting


def count_looks(before: Mapping[str, int], servers: Mapping[str, Turnover]) -> dict[str, int]:
    """Return for how many looks in a row each server has been an outlier. servers: only their new connections.

    A server without a new connection keeps its count, because wlc sends few to a server that hangs.
    """
    looks = {name: count for name, count in before.items() if servers.get(name, Turnover()).new == 0}
    looks.update({name: before.get(name, 0) + 1 for name in list_outliers(servers)})
    return looks
