# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Corrects the weights of a wlc pool whose numbers of connections are not its load. Pure; times in seconds.

wlc sends a client to the server with the fewest connections for its weight. That misleads it in two ways:

- Connections stand: they are idle, or the server has reset them, which the director does not see with DR and TUN.
  A server with fewer of them, such as one that has just returned, gets all clients.
- A server is hasty: it ends its connections at once, as if with an error, and so always has the fewest.

The remedy is the same. A server's level is the number of connections that it would have with its fair share of clients,
and the weights follow the levels. The kernel goes on avoiding a server that rises above its level because it is slow.
Changing the scheduler instead would refuse the clients that arrive during the change.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import NamedTuple

LOOKS, FEW_LOOKS = 15, 5
"""The looks that are kept, and those that show the present shares. The kernel publishes totals only every 2 s."""
MIN_GAP = 5
"""By so many standing connections the servers must differ. Any server can queue fewer."""
WIDE_GAP_FACTOR = 2
"""A few looks are enough if a server has so many times that gap, and the most connections of the other server."""
MIN_FINISHED = 5
"""So many connections show that a server finishes them."""
MIN_SHARE = 0.9
"""The part of its fair share that a correction should leave to a server."""
HASTE_FACTOR = 10
"""A hasty server has ended its connections so many times sooner than usual."""
RECOVERY_FACTOR = 3
"""It counts as hasty until they are within this factor."""
HASTY_SHARE = 1.1
"""It also has to get so many times its fair share."""
RISE_RATE, FALL_RATE = 0.2, 0.01
"""The part of the usual duration that one look replaces. It falls slowly, so that a fault does not become usual."""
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


class Look(NamedTuple):
    """The servers of a pool at one time."""

    time: float
    servers: Mapping[str, Reading]


class Correction(NamedTuple):
    """What is known of a pool. The mappings are by server."""

    factors: Mapping[str, float] = MappingProxyType({})
    """For the weights, each at most 1. Empty while wlc needs no help."""
    standing: Mapping[str, float] = MappingProxyType({})
    """The connections that are no load. Empty while the servers hardly differ in them."""
    hasty: tuple[str, ...] = ()
    durations: Mapping[str, float] = MappingProxyType({})
    """How long a connection usually lasts."""


class _Summary(NamedTuple):
    """One server during some looks."""

    size: float
    """Its weight over the average."""
    counts: list[float]
    """Its connections at each look."""
    active: list[int]
    new: int
    is_steady: bool
    """Its clients have come over some time. One burst may fall between two looks, or before the first."""
    finished: int
    """At least so many have ended. The inactive ones show that sooner than the totals do."""
    fair: float
    """The new connections that its weight entitles it to."""
    seconds: float

    @property
    def load(self) -> float:
        """Its mean number of active connections."""
        return sum(self.active) / len(self.active)

    @property
    def duration(self) -> float:
        """Of a connection, by Little's law. Those that were open all the time may be idle, and do not count."""
        return (self.load - min(self.active)) * self.seconds / self.new


_Summaries = Mapping[str, _Summary]


def add_look(looks: Sequence[Look], look: Look) -> tuple[Look, ...]:
    """Return the latest looks. Those at another set of servers say nothing about the present shares."""
    if looks and looks[-1].servers.keys() == look.servers.keys():
        return (*looks[1 - LOOKS :], look)
    return (look,)


def correct_weights(before: Correction, looks: Sequence[Look]) -> Correction:
    """Return the correction after the last of these looks."""
    if len(looks[-1].servers) < 2:
        return Correction(durations=before.durations)
    if len(looks) < (FEW_LOOKS if before.hasty else 2):
        return before
    servers, lately = _summarise(looks), _summarise(looks[-FEW_LOOKS:])
    standing = _follow_standing(before.standing, lately)
    if not standing or len(looks) <= FEW_LOOKS:
        standing = _find_standing(servers, 0) or _find_standing(lately, WIDE_GAP_FACTOR) or standing
    hasty = _find_hasty(before, servers) or _find_hasty(before, lately)
    levels = _level_hasty(hasty, lately) if hasty else _level_standing(standing, lately)
    highest = max(levels.values(), default=1)
    factors = {name: level / highest for name, level in levels.items()}
    durations = before.durations if hasty else _learn_durations(before.durations, servers)
    return Correction(factors, standing, hasty, durations)


def _summarise(looks: Sequence[Look]) -> _Summaries:
    first, last = looks[0].servers, looks[-1].servers
    average_weight = sum(reading.weight for reading in last.values()) / len(last)
    new = {name: max(0, reading.total - first[name].total) for name, reading in last.items()}
    average_new, seconds, summaries = sum(new.values()) / len(last), looks[-1].time - looks[0].time, {}
    for name, reading in last.items():
        size, readings = reading.weight / average_weight, [look.servers[name] for look in looks]
        counts, active = [past.connections for past in readings], [past.active for past in readings]
        finished = max(new[name] - (active[-1] - active[0]), reading.inactive - first[name].inactive)
        is_steady = len({past.total for past in readings}) > 2
        summaries[name] = _Summary(size, counts, active, new[name], is_steady, finished, average_new * size, seconds)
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
        if least >= needed and server.counts == sorted(server.counts, reverse=True):
            return {name: min(other.counts) for name, other in servers.items()}
    return {}


def _follow_standing(before: Mapping[str, float], servers: _Summaries) -> dict[str, float]:
    """Return the standing connections after another look.

    Some of the others' may be load after all, and some new connections may stay. So a server that is short of its share
    is allowed more. But it may also hang. So none rises above the highest, and that one only falls.
    """
    if not before:
        return {}
    standing = {name: min(before.get(name, math.inf), server.counts[-1]) for name, server in servers.items()}
    highest = max(standing[name] / server.size for name, server in servers.items())
    for name, server in servers.items():
        if server.new < MIN_SHARE * server.fair:
            missing = max(0, server.fair / 2 - server.new) / len(server.counts)  # more would overshoot
            standing[name] = min(highest * server.size, server.counts[-1] + missing)
    lowest = min(standing[name] / server.size for name, server in servers.items())
    return standing if highest - lowest >= MIN_GAP / 2 else {}


def _level_standing(standing: Mapping[str, float], servers: _Summaries) -> dict[str, float]:
    loads = [max(0, sum(servers[name].counts) / len(servers[name].counts) - count) for name, count in standing.items()]
    fair_load = 1 + sum(loads) / len(servers)
    return {name: count / servers[name].size + fair_load for name, count in standing.items()}


def _find_hasty(before: Correction, servers: _Summaries) -> tuple[str, ...]:
    """Return the servers whose connections are far shorter than they used to be, and than those of the others.

    A sound server between slow ones differs from the others too, but not from its past, and has to get their clients.
    """
    longest = max((server.duration for server in servers.values() if server.new >= MIN_FINISHED), default=0)
    hasty = []
    for name, server in servers.items():
        duration = min(before.durations.get(name, 0), longest)
        seen, expected = sum(server.active), duration * server.new / server.seconds * len(server.active)
        attracts = server.is_steady and server.new >= HASTY_SHARE * server.fair
        # A few looks can miss all connections of a sound server, so one more counts as seen.
        begins = attracts and HASTE_FACTOR * (seen + 1) <= expected
        if begins or (name in before.hasty and RECOVERY_FACTOR * seen + 1 <= expected):
            hasty.append(name)
    return tuple(hasty) if len(hasty) < len(servers) else ()


def _level_hasty(hasty: Sequence[str], servers: _Summaries) -> dict[str, float]:
    """A hasty server is at its level already, so it gets only the clients that would lift the others above theirs.

    Those have room for one more connection together. With more it would get no client, and never show a repair.
    """
    others = [server for name, server in servers.items() if name not in hasty]
    fair, new = sum(server.fair for server in others), sum(server.new for server in others)
    load = sum(server.load for server in others) / sum(server.size for server in others)
    fair_load = 1 / len(others) + load * min(RECOVERY_FACTOR, fair / max(1, new))
    levels = {}
    for name, server in servers.items():
        closed = max(server.counts[-1] - server.active[-1], 1 / INACTIVE_PER_ACTIVE) / server.size
        levels[name] = closed if name in hasty else closed + fair_load
    return levels


def _learn_durations(before: Mapping[str, float], servers: _Summaries) -> dict[str, float]:
    durations = dict(before)
    for name, server in servers.items():
        if server.new >= MIN_FINISHED and len(server.active) >= FEW_LOOKS:
            usual = before.get(name, server.duration)
            durations[name] = usual + (RISE_RATE if server.duration > usual else FALL_RATE) * (server.duration - usual)
    return durations
