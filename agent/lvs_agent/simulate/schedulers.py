# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""sh and dh: 256 buckets are assigned to the servers in turn, and the hash of an address selects a bucket.

When the list of servers changes all buckets are reassigned, so most of them get another server.
"""

from __future__ import annotations

from typing import List, Optional, Sequence

from .servers import WORD, Client, Server, Service

BUCKETS = 256
_RATIO = 0x61C88647
"""The kernel's multiplier for hashing 32-bit numbers (since Linux 4.7)."""


def source(servers: Sequence[Server], clients: Sequence[Client], service: Service) -> List[Optional[str]]:
    """sh: the server of each client by its source address; None if the client is refused."""
    if not any(server.weight > 0 for server in servers):
        return [None] * len(clients)
    buckets = dealt(servers)
    return [_pick(buckets, _bucket(each.address + each.port * service.port), service.fallback) for each in clients]


def _pick(buckets: Sequence[Server], first: int, fallback: bool) -> Optional[str]:
    """The server for a bucket. With fallback the search continues from twice the bucket's number."""
    places = [first, *((2 * first + step) % BUCKETS for step in range(BUCKETS))] if fallback else [first]
    return next((buckets[place].name for place in places if buckets[place].weight > 0), None)


def destination(servers: Sequence[Server], clients: Sequence[Client], _service: Service) -> List[Optional[str]]:
    """dh: the server of each client by its destination address. Weights have no effect, but 0 refuses clients."""
    if not servers:
        return [None] * len(clients)
    found = [servers[_bucket(client.destination) % len(servers)] for client in clients]
    return [server.name if server.weight > 0 else None for server in found]


def dealt(servers: Sequence[Server]) -> List[Server]:
    """The server of each bucket for sh: in turn each server gets as many buckets as its weight, at least one."""
    buckets: List[Server] = []
    while len(buckets) < BUCKETS:
        for server in servers:
            buckets += [server] * min(max(1, server.weight), BUCKETS)
            if len(buckets) >= BUCKETS:
                break
    return buckets[:BUCKETS]


def _bucket(number: int) -> int:
    """The bucket of a number: the upper 8 bits of the product."""
    return ((number & WORD) * _RATIO & WORD) >> 24
