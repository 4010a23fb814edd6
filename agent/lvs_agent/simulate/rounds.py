# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""rr and wrr: the servers in turn, starting from a new table."""

from __future__ import annotations

from itertools import cycle, islice
from math import gcd
from typing import TYPE_CHECKING, Iterator, List, Optional, Sequence

if TYPE_CHECKING:
    from .servers import Client, Server, Service


def equal(servers: Sequence[Server], clients: Sequence[Client], _service: Service) -> List[Optional[str]]:
    """rr: the server of each client; None if the client is refused."""
    names = [server.name for server in servers if server.weight > 0]
    return list(islice(cycle(names), len(clients))) if names else [None] * len(clients)


def weighted(servers: Sequence[Server], clients: Sequence[Client], _service: Service) -> List[Optional[str]]:
    """wrr: the server of each client; None if the client is refused."""
    if not any(server.weight > 0 for server in servers):
        return [None] * len(clients)
    return list(islice(_rounds(servers), len(clients)))


def _rounds(servers: Sequence[Server]) -> Iterator[str]:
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


def _first_current_weight(servers: Sequence[Server]) -> int:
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
