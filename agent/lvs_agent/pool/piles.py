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
    all_new, all_open = sum(each.new for each in servers.values()), sum(each.open for each in servers.values())
    outliers = set()
    for name, own in servers.items():
        others = Turnover(all_new - own.new, all_open - own.open)
        is_open_for_long = own.open > 0 and 10 * own.open >= own.new
        if is_open_for_long and others.new >= MIN_OTHERS and own.open * others.new >= FACTOR * others.open * own.new:
            outliers.add(name)
    return outliers


def list_unfinishing(servers: Mapping[str, Turnover]) -> set[str]:
    """Return the servers that may have ended hardly any connection since the last look, while clients arrive."""
    if not any(server.new for server in servers.values()):
        return set()
    return list_outliers(servers) | {name for name, own in servers.items() if own.open and 2 * own.growth >= own.new}


def list_attracting(servers: Mapping[str, Turnover], weights: Mapping[str, int]) -> set[str]:
    """Return the servers that get far more new connections for their weight than the others together."""
    all_new, all_weight = sum(each.new for each in servers.values()), sum(weights.values())
    return {
        name
        for name, own in servers.items()
        if own.new * (all_weight - weights[name]) > ATTRACTION * (all_new - own.new) * weights[name]
    }


def count_looks(before: Mapping[str, int], servers: Mapping[str, Turnover]) -> dict[str, int]:
    """Return for how many looks in a row each server has been an outlier. servers: only their new connections.

    A look without a new connection says nothing about a server. wlc sends few to one that hangs.
    """
    looks = {name: count for name, count in before.items() if not servers.get(name, Turnover()).new}
    looks.update({name: before.get(name, 0) + 1 for name in list_outliers(servers)})
    return looks
