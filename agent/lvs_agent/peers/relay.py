# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adverts that take the peer link because the network loses them: the message, and when such an advert counts. Pure.

A link on another network says nothing about which director the clients reach. A link on the VIP's own network does:
what arrives by it proves as much as a unicast advert, and stops arriving when the master dies or is cut off.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from ipaddress import ip_address
from typing import NamedTuple


class Advert(NamedTuple):
    """A copy of an advert. interval: in centiseconds. source: packed.

    stamp: when it was sent at the earliest, in milliseconds of the receiver's clock. That is the stamp of the
    receiver's last request, plus the time since the request arrived.
    """

    router: str
    priority: int
    interval: int
    source: bytes
    stamp: int


@dataclass(frozen=True)
class Relay:
    """Either a request for copies, or copies. Routers have their names on a host, and their ids on the link.

    missed: those of `wanted` of which the sender would be a second master without the copies.
    stamp: the sender's clock in milliseconds.
    """

    wanted: tuple[str, ...] = ()
    missed: tuple[str, ...] = ()
    stamp: int = 0
    adverts: tuple[Advert, ...] = ()


class Network(NamedTuple):
    """An own address of this host, packed."""

    interface: str
    address: bytes
    prefixlen: int


def rename(relay: Relay, names: Mapping[str, str]) -> Relay:
    """Translate the routers, and leave out those without a translation."""
    return replace(
        relay,
        wanted=tuple(names[router] for router in relay.wanted if router in names),
        missed=tuple(names[router] for router in relay.missed if router in names),
        adverts=tuple(each._replace(router=names[each.router]) for each in relay.adverts if each.router in names),
    )


def find_link_interfaces(director: str, networks: Collection[Network]) -> set[str]:
    """Return the interfaces on whose network a director's address is; none if it is behind a router."""
    packed = ip_address(director).packed
    matches = [network for network in networks if _contains(network, packed)]
    longest = max((network.prefixlen for network in matches), default=0)
    return {network.interface for network in matches if network.prefixlen == longest}


def _contains(network: Network, address: bytes) -> bool:
    if len(address) != len(network.address):
        return False
    difference = int.from_bytes(address, "big") ^ int.from_bytes(network.address, "big")
    return not difference >> (8 * len(address) - network.prefixlen)
