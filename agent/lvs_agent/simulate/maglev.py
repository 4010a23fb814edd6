# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""mh (Maglev hashing): a table with a prime number of slots, which the servers claim in turn, each in its own order.

A client's hash selects a slot. When a server is removed, the others keep most of their slots. Computed as on 64-bit
Linux with the default size (CONFIG_IP_VS_MH_TAB_INDEX=12).
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from math import gcd

from .servers import WORD, Client, ScheduledServer, Service

SLOTS = 4093
WEIGHT_BITS = 6
"""Weights are divided by their greatest common divisor, then reduced to so many bits."""

_PLACE, _STRIDE = 2654435761, 2654446892
"""The keys of the two hashes; both halves of a key are equal."""
_LONG = 0xFFFFFFFFFFFFFFFF


def choose(servers: Sequence[ScheduledServer], clients: Sequence[Client], service: Service) -> list[str | None]:
    """The server of each client; None if the client is refused."""
    if len(servers) > SLOTS or not any(server.weight > 0 for server in servers):
        return [None] * len(clients)
    slots = table(servers)
    names = [server.name if server.weight > 0 else None for server in slots]
    places = _place_clients(tuple(clients), service.port)
    if service.fallback:
        return [names[first] or _fall_back(names, number, first) for number, first in places]
    return [names[first] for _number, first in places]


@lru_cache(maxsize=4)
def _place_clients(clients: tuple[Client, ...], has_port: bool) -> list[tuple[int, int]]:
    """The number and the first slot of each client, which are the same for all services."""
    numbers = (client.address + client.port * has_port for client in clients)
    return [(number, _hash(number & WORD, _PLACE) % SLOTS) for number in numbers]


def _fall_back(names: Sequence[str | None], number: int, first: int) -> str | None:
    further = ((number + (first + step) % SLOTS) & WORD for step in range(SLOTS))
    return next(filter(None, (names[_hash(each, _PLACE) % SLOTS] for each in further)), None)


def table(servers: Sequence[ScheduledServer]) -> list[ScheduledServer]:
    """The server of each slot. Drained servers keep their slots by their last weights, not all of which may be 0."""
    slots: list[ScheduledServer | None] = [None] * SLOTS
    shares = turns([server.last_weight for server in servers])
    places = [_hash((server.address + server.port) & WORD, _PLACE) % SLOTS for server in servers]
    strides = [_hash((server.address + server.port) & WORD, _STRIDE) % (SLOTS - 1) + 1 for server in servers]
    free = SLOTS
    while free:
        for number, server in enumerate(servers):
            for _turn in range(min(shares[number], free)):
                while slots[places[number]] is not None:
                    places[number] = (places[number] + strides[number]) % SLOTS
                slots[places[number]] = server
                free -= 1
    return [server for server in slots if server is not None]


def turns(weights: Sequence[int]) -> list[int]:
    """The number of slots that each server claims per turn."""
    divisor = gcd(*weights) or 1
    shift = max(0, (max(weights) // divisor).bit_length() - WEIGHT_BITS)
    return [(weight // divisor >> shift) or int(weight > 0) for weight in weights]


@lru_cache(maxsize=1 << 17)
def _hash(number: int, key: int) -> int:
    """The lower 32 bits of SipHash-1-3 of four bytes (Aumasson and Bernstein, SipHash: a fast short-input PRF)."""
    state = (key ^ 0x736F6D6570736575, key ^ 0x646F72616E646F6D, key ^ 0x6C7967656E657261, key ^ 0x7465646279746573)
    block = 4 << 56 | number
    a, b, c, d = _round(state[0], state[1], state[2], state[3] ^ block)
    a, c = a ^ block, c ^ 0xFF
    for _number in range(3):
        a, b, c, d = _round(a, b, c, d)
    return (a ^ b ^ c ^ d) & WORD


def _round(a: int, b: int, c: int, d: int) -> tuple[int, int, int, int]:
    a = (a + b) & _LONG
    c = (c + d) & _LONG
    b = _rotate(b, 13) ^ a
    d = _rotate(d, 16) ^ c
    a = (_rotate(a, 32) + d) & _LONG
    c = (c + b) & _LONG
    return a, _rotate(b, 17) ^ c, _rotate(c, 32), _rotate(d, 21) ^ a


def _rotate(number: int, bits: int) -> int:
    return (number << bits | number >> (64 - bits)) & _LONG
