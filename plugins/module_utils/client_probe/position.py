# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a host can act as a client of a VIP, and with which interface and address; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection
from typing import TYPE_CHECKING, NamedTuple

from ..health.records import list_addresses

if TYPE_CHECKING:
    from ..health.records import Link
    from .records import Target


class PositionError(Exception):
    """Requests from this host would not tell whether clients are served. The message follows the host's name."""


class Position(NamedTuple):
    """source: an address of the interface, with its prefix length. is_on_link: the VIP is in its network."""

    interface: str
    source: str
    is_on_link: bool


def check_host(target: Target, links: dict[str, Link]) -> None:
    """Raise PositionError if this host takes part in serving the target."""
    own = list_addresses(links)
    if any(server in own and not ipaddress.ip_address(server).is_loopback for server in target["servers"]):
        raise PositionError("is one of the real servers")
    if target["address"] in own:
        raise PositionError("has the VIP")


def find_position(target: Target, links: dict[str, Link], vips: Collection[str]) -> Position:
    """Choose a director's interface and address for requests. vips: never a source. Raises PositionError."""
    check_host(target, links)
    vip = ipaddress.ip_address(target["address"])
    positions = []
    for name, link in links.items():
        if not link["up"] or target["interface"] not in ("", name):
            continue
        for source in map(ipaddress.ip_interface, link["addresses"]):
            if source.version != vip.version or source.is_link_local or source.is_loopback or str(source.ip) in vips:
                continue
            if vip in source.network or target["interface"]:
                positions.append(Position(name, str(source), vip in source.network))
    if not positions:
        raise PositionError("has no address of its own on the VIP's network")
    return max(positions, key=lambda position: position.is_on_link)
