# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's schedulers, except mh (maglev.py). Pure.

sh and dh: 256 buckets are assigned to the servers in turn, and the hash of an address selects a bucket.

When the list of servers changes all buckets are reassigned, so most of them get another server.

lc, wlc, sed and nq: the server with the least load. All connections are assumed to stay open.

Of equal ones the first in the kernel's list is chosen.

rr and wrr: the servers in turn, starting from a new table.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from heapq import heapify, heapreplace
from itertools import cycle, islice
from math import gcd, lcm
from typing import TYPE_CHECKING, Callable

from .servers import WORD, Client, ScheduledServer, Service

if TYPE_CHECKING:
    from .servers import Client, ScheduledServer, Service

BUCKETS = 256
_RATIO = 0x61C88647
"""The kernel's multiplier for hashing 32-bit numbers (since Linux 4.7)."""


def source(servers: Sequence[ScheduledServer], clients: Sequence[Client], service: Service) -> list[str | None]:
    """sh: the server of each client by its source address; None if the client is refused."""
    if not any(server.weight > 0 for server in servers):
        return [None] * len(clients)
    buckets = assign_buckets(servers)
    return [_pick(buckets, _bucket(each.address + each.port * service.port), service.fallback) for each in clients]


def _pick(buckets: Sequence[ScheduledServer], first: int, fallback: bool) -> str | None:
    """The server for a bucket. With fallback the search continues from twice the bucket's number."""
    places = [first, *((2 * first + step) % BUCKETS for step in range(BUCKETS))] if fallback else [first]
    return next((buckets[place].name for place in places if buckets[place].weight > 0), None)


def destination(servers: Sequence[ScheduledServer], clients: Sequence[Client], service: Service) -> list[str | None]:
    """dh: the server of each client by its destination address. Weights have no effect, but 0 refuses clients."""
    if not servers:
        return [None] * len(clients)
    names = [server.name if server.weight > 0 else None for server in servers]
    if service.address is not None:
        return [names[_bucket(service.address) % len(names)]] * len(clients)
    return [names[_bucket(client.destination) % len(names)] for client in clients]


def assign_buckets(servers: Sequence[ScheduledServer]) -> list[ScheduledServer]:
    """The server of each bucket for sh: in turn each server gets as many buckets as its weight, at least one."""
    buckets: list[ScheduledServer] = []
    while len(buckets) < BUCKETS:
        for server in servers:
            buckets += [server] * min(max(1, server.weight), BUCKETS)
            if len(buckets) >= BUCKETS:
                break
    return buckets[:BUCKETS]


def _bucket(number: int) -> int:
    """The bucket of a number: the upper 8 bits of the product."""
    return ((number & WORD) * _RATIO & WORD) >> 24


Load = Callable[[int, int, bool], int]
"""Computes a server's load from its connections, its part (inversely proportional to its weight), and whether they are
active."""


def _connections(count: int, _part: int, _active: bool) -> int:
    return count


def _by_weight(count: int, part: int, _active: bool) -> int:
    return count * part


def _delay(count: int, part: int, active: bool) -> int:
    """The expected delay: only active connections count, including the new one."""
    return ((count if active else 0) + 1) * part


def _idle_first(count: int, part: int, active: bool) -> int:
    return _delay(count, part, active) if count and active else 0


def _choose(
    load: Load, servers: Sequence[ScheduledServer], clients: Sequence[Client], service: Service
) -> list[str | None]:
    able = [server for server in servers if server.weight > 0]
    if not able:
        return [None] * len(clients)
    common_multiple = lcm(*(server.weight for server in able))
    parts = [common_multiple // server.weight for server in able]
    heap = [(load(0, part, service.active), place, 0) for place, part in enumerate(parts)]
    heapify(heap)
    choices: list[str | None] = []
    for _client in clients:
        _load, place, count = heap[0]
        choices.append(able[place].name)
        heapreplace(heap, (load(count + 1, parts[place], service.active), place, count + 1))
    return choices


connections = partial(_choose, _connections)
"""lc: the server of each client; None if the client is refused."""
weighted_connections = partial(_choose, _by_weight)
"""The same for wlc."""
delay = partial(_choose, _delay)
"""The same for sed."""
idle = partial(_choose, _idle_first)
"""The same for nq."""


def round_robin(servers: Sequence[ScheduledServer], clients: Sequence[Client], _service: Service) -> list[str | None]:
    """rr: the server of each client; None if the client is refused."""
    names = [server.name for server in servers if server.weight > 0]
    return list(islice(cycle(names), len(clients))) if names else [None] * len(clients)


def weighted_round_robin(
    servers: Sequence[ScheduledServer], clients: Sequence[Client], _service: Service
) -> list[str | None]:
    """wrr: the server of each client; None if the client is refused."""
    if not any(server.weight > 0 for server in servers):
        return [None] * len(clients)
    return list(islice(_rounds(servers), len(clients)))


def _rounds(servers: Sequence[ScheduledServer]) -> Iterator[str]:
    """In each round the servers whose weight reaches a threshold get one connection. The threshold falls from the
    largest weight by the weights' greatest common divisor, and then starts at the top again.
    """
    divisor = gcd(*(server.weight for server in servers))
    top = max(server.weight for server in servers) - divisor + 1
    current_weight = _first_current_weight(servers)
    while True:
        yield from (server.name for server in servers if server.weight >= current_weight)
        current_weight -= divisor
        if current_weight <= 0:
            current_weight = top


def _first_current_weight(servers: Sequence[ScheduledServer]) -> int:
    """The threshold after the servers were added to the table one by one, the last in the list first."""
    current_weight = divisor = greatest = 0
    for server in reversed(servers):
        divisor, greatest = gcd(divisor, server.weight), max(greatest, server.weight)
        step = divisor or 1
        top = greatest - step + 1
        if current_weight > top or not current_weight:
            current_weight = top
        elif step > 1:
            current_weight = current_weight // step * step + 1
    return current_weight
