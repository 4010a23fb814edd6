# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Types for the simulation: the real servers of a virtual service in the kernel's order, and clients.

The kernel inserts new servers at the front of its list. All schedulers go through that list, in which a server that was
removed and added again has another position.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from ipaddress import ip_address
from typing import NamedTuple

WORD = 0xFFFFFFFF
"""The hashing schedulers use 32-bit numbers."""


class ScheduledServer(NamedTuple):
    """One real server. address: folded to 32 bits. weight: with 0 it gets no new connections. last_weight: the last one
    above 0, which mh continues to use.
    """

    name: str
    address: int
    port: int
    weight: int
    last_weight: int


class Client(NamedTuple):
    """One new connection: its source and destination, with addresses folded to 32 bits."""

    address: int
    port: int
    destination: int


class Service(NamedTuple):
    """The service's settings that influence the choice.

    port: sh-port, mh-port. fallback: sh-fallback, mh-fallback. active: whether its connections count as active, which
    those of UDP never do. address: its only address, folded to 32 bits, which replaces the clients' destinations.
    """

    port: bool = False
    fallback: bool = False
    active: bool = True
    address: int | None = None


class DesiredServer(NamedTuple):
    """A server wanted in the table."""

    name: str
    address: int
    port: int
    weight: int


def fold(address: str, family: int = 0) -> int:
    """Fold an address to 32 bits as the hashing schedulers do: the four words of an IPv6 address are combined by XOR.

    family: 4 or 6, that of the service. In a service of IPv4 only the first word of an IPv6 server counts.
    """
    number = int(ip_address(address))
    return number >> 96 if family == 4 and ":" in address else folded(number)


def folded(number: int) -> int:
    """Fold an address given as a number; an IPv4 address is unchanged."""
    return (number >> 96 ^ number >> 64 ^ number >> 32 ^ number) & WORD


def update_list(current: Sequence[ScheduledServer], desired: Iterable[DesiredServer]) -> tuple[ScheduledServer, ...]:
    """The kernel's list after it is changed to these servers one by one: existing ones keep their positions, new ones
    are inserted at the front, others are removed.
    """
    by_endpoint: dict[tuple[int, int], DesiredServer] = {(each.address, each.port): each for each in desired}
    existing = {(each.address, each.port) for each in current}
    new = [ScheduledServer(*each, each.weight) for key, each in by_endpoint.items() if key not in existing]
    stay: list[ScheduledServer] = []
    for server in current:
        now = by_endpoint.get((server.address, server.port))
        if now is not None:
            stay.append(server._replace(weight=now.weight, last_weight=now.weight or server.last_weight))
    return (*reversed(new), *stay)
