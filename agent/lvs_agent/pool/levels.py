# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Corrects the weights of a wlc pool whose numbers of connections are not its load. Pure.

wlc sends a client to the server with the fewest connections for its weight. It is misled by standing connections: those
that are idle, or that the server has reset, which the director does not see with DR and TUN. A server with fewer of
them, such as one that has just returned, gets all clients.

A server's level is the number of connections that it would have with its fair share of clients, and the weights follow
the levels. The kernel goes on avoiding a server that rises above its level because it is slow.
Changing the scheduler instead would refuse the clients that arrive during the change.

A server that ends its connections at once is left alone. It may give errors, but the counters are the same if it is the
only sound one, or has a warm cache, and then it has to get the clients of the others.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import NamedTuple

LOOKS, FEW_LOOKS, MIN_LOOKS = 15, 5, 3
"""The looks that are kept, that show the present shares, and that span the 2 s between the kernel's totals."""
MIN_GAP = 5
"""By so many standing connections the servers must differ. Any server can queue fewer."""
WIDE_GAP_FACTOR = 2
"""A few looks are enough if a server has so many times that gap, and the most connections of the other server."""
MIN_STANDING = 0.9
"""The part of a server's connections that has to outlast the looks. If more of them end, they are its load."""
MIN_FINISHED = 5
"""So many connections show that a server finishes them."""
MIN_SHARE = 0.9
"""The part of its fair share that a correction should leave to a server."""
INACTIVE_PER_ACTIVE = 256
"""As wlc counts them (ip_vs_dest_conn_overhead)."""


class Reading(NamedTuple):
    """One server that gets clients. weight: without a correction. total: the connections that it has ever had."""

    weight: int
    active: int
    inactive: int
    total: int

    @property
    def connections(self) -> float:
        """What wlc counts."""
        return self.active + self.inactive / INACTIVE_PER_ACTIVE


Look = Mapping[str, Reading]
"""The servers of a pool at one time."""


class Correction(NamedTuple):
    """What is known of a pool. The mappings are by server."""

    factors: Mapping[str, float] = MappingProxyType({})
    """For the weights, each at most 1. Empty while wlc needs no help."""
    standing: Mapping[str, float] = MappingProxyType({})
    """The connections that are no load. Empty while the servers hardly differ in them."""


class _Summary(NamedTuple):
    """One server during some looks."""

    size: float
    """Its weight over the average."""
    counts: list[float]
    """Its connections at each look."""
    active: list[int]
    new: int
    finished: int
    """At least so many have ended. The inactive ones show that sooner than the totals do."""
    fair: float
    """The new connections that its weight entitles it to."""


_Summaries = Mapping[str, _Summary]


def add_look(looks: Sequence[Look], look: Look) -> tuple[Look, ...]:
    """Return the latest looks. Those at another set of servers say nothing about the present shares."""
    if looks and looks[-1].keys() == look.keys():
        return (*looks[1 - LOOKS :], look)
    return (look,)


def correct_weights(before: Correction, looks: Sequence[Look]) -> Correction:
    """Return the correction after the last of these looks."""
    if len(looks[-1]) < 2:
        return Correction()
    if len(looks) < MIN_LOOKS:
        return before
    servers, lately = _summarise(looks), _summarise(looks[-FEW_LOOKS:])
    standing = _follow_standing(before.standing, lately)
    if not standing or len(looks) <= FEW_LOOKS:
        standing = _find_standing(servers, 0) or _find_standing(lately, WIDE_GAP_FACTOR) or standing
    levels = _level_standing(standing, lately)
    highest = max(levels.values(), default=1)
    return Correction({name: level / highest for name, level in levels.items()}, standing)


def _summarise(looks: Sequence[Look]) -> _Summaries:
    first, last = looks[0], looks[-1]
    average_weight = sum(reading.weight for reading in last.values()) / len(last)
    new = {name: max(0, reading.total - first[name].total) for name, reading in last.items()}
    average_new, summaries = sum(new.values()) / len(last), {}
    for name, reading in last.items():
        size, readings = reading.weight / average_weight, [look[name] for look in looks]
        counts, active = [past.connections for past in readings], [past.active for past in readings]
        finished = max(new[name] - (active[-1] - active[0]), reading.inactive - first[name].inactive)
        summaries[name] = _Summary(size, counts, active, new[name], finished, average_new * size)
    return summaries


def _find_standing(servers: _Summaries, factor: float) -> dict[str, float]:
    """Return the standing connections if one server gets no clients because of them, while another finishes its own.

    Where connections last, as those of websockets do, their number is the load, and a returning server should catch up.
    factor: see WIDE_GAP_FACTOR.
    """
    lowest = min(servers.values(), key=lambda server: min(server.counts) / server.size)
    if lowest.finished < max(MIN_FINISHED, lowest.active[-1] - lowest.active[0]):
        return {}
    for server in servers.values():
        least, ratio = min(server.counts), server.size / lowest.size
        needed = max(min(lowest.counts) * ratio + MIN_GAP, factor * max(MIN_GAP, max(lowest.counts) * ratio))
        has_no_new = server.counts == sorted(server.counts, reverse=True)
        if has_no_new and least >= max(needed, MIN_STANDING * server.counts[0]):
            return {name: min(other.counts) for name, other in servers.items()}
    return {}


def _follow_standing(before: Mapping[str, float], servers: _Summaries) -> dict[str, float]:
    """Return the standing connections after another look.

    Some of the others' may be load after all, and some new connections may stay. So a server that is short of its share
    is allowed more. But it may also be slow or hang. So it gets only as many as every other server has, which wlc alone
    would give it too.
    """
    if not before:
        return {}
    standing = {name: min(before.get(name, math.inf), server.counts[-1]) for name, server in servers.items()}
    highest = max(standing[name] / server.size for name, server in servers.items())
    floors = sorted((min(server.counts) / server.size, name) for name, server in servers.items())
    for name, server in servers.items():
        if server.new < MIN_SHARE * server.fair:
            missing = max(0, server.fair / 2 - server.new) / len(server.counts)  # more would overshoot
            ceiling = min(highest, next(floor for floor, other in floors if other != name)) * server.size
            standing[name] = max(standing[name], min(ceiling, server.counts[-1] + missing))
    lowest = min(standing[name] / server.size for name, server in servers.items())
    return standing if highest - lowest >= MIN_GAP / 2 else {}


def _level_standing(standing: Mapping[str, float], servers: _Summaries) -> dict[str, float]:
    loads = [max(0, sum(servers[name].counts) / len(servers[name].counts) - count) for name, count in standing.items()]
    fair_load = 1 + sum(loads) / len(servers)
    return {name: count / servers[name].size + fair_load for name, count in standing.items()}
