# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Announces virtual addresses, and keeps them on this director while its engine starts a virtual router anew.

Both engines treat an instance with another VRID, interface or destination as a new one: they remove its addresses, and
add them again after the master down interval. Meanwhile the addresses are on `lo`, so that the kernel goes on accepting
the clients' packets. They have a lifetime there, so they also disappear if the guard is killed.
"""

from __future__ import annotations

import contextlib
import ipaddress
import socket
import struct
from collections.abc import Collection
from typing import NamedTuple

from ..host.real_server import LINKS
from ..interfaces import InterfaceError, read_interfaces
from ..segment import frames
from .snapshot_io import run_tool

REPEAT = 3
"""How often an announcement is sent, because a frame can be lost."""


class Place(NamedTuple):
    """The interface that has an address, and the one below it if it is a macvlan or ipvlan of the engine."""

    interface: str
    below: str


def locate(*, loopback: bool = False) -> dict[str, Place]:
    """The addresses of this host. loopback: those on `lo` and `tunl0` instead of all others."""
    try:
        interfaces = read_interfaces(run_tool, details=True)
    except InterfaceError:
        return {}
    places = {}
    for interface in interfaces:
        if (interface.name in LINKS) == loopback:
            place = Place(interface.name, interface.parent or interface.name)
            places.update({address: place for address, _length in interface.addresses})
    return places


def build_announcement(source: str, holder: str, address: str) -> bytes:
    """A gratuitous ARP (RFC 5227, 2.3) or unsolicited Neighbor Advertisement (RFC 4861, 7.2.6): `holder` has `address`.

    source: the MAC address of the sender, so that switches learn nothing wrong if that is not the holder.
    """
    ip, mac = ipaddress.ip_address(address), frames.mac_bytes(holder)
    if ip.version == 4:
        head = frames.BROADCAST + frames.mac_bytes(source) + struct.pack("!H", frames.ETH_ARP)
        return head + struct.pack("!HHBBH", 1, frames.ETH_IPV4, 6, 4, 1) + mac + ip.packed + bytes(6) + ip.packed
    nodes = ipaddress.IPv6Address("ff02::1").packed
    router_and_override = 0xA0000000  # as VRRP sends it (RFC 9568, 6.4.2); hosts would drop a gateway without R
    body = struct.pack("!BBHI", frames.ADVERTISEMENT, 0, 0, router_and_override) + ip.packed + b"\x02\x01" + mac
    body = body[:2] + struct.pack("!H", frames.icmpv6_checksum(ip.packed, nodes, body)) + body[4:]
    head = b"\x33\x33" + nodes[12:] + frames.mac_bytes(source) + struct.pack("!H", frames.ETH_IPV6)
    return head + struct.pack("!IHBB", 6 << 28, len(body), frames.ICMPV6, 255) + ip.packed + nodes + body


def announce(interface: str, address: str, holder: str = "") -> None:
    """Tell the segment that this interface, or the MAC address `holder`, has the address."""
    # An interface that is down or gone has no neighbours to tell.
    with contextlib.suppress(OSError), socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0) as sender:
        sender.bind((interface, 0))
        hardware = sender.getsockname()[4]
        if len(hardware) != 6:  # not Ethernet
            return
        for _turn in range(REPEAT):
            sender.send(build_announcement(frames.mac_text(hardware), holder or frames.mac_text(hardware), address))


def announce_own(addresses: Collection[str]) -> None:
    """Announce those of these addresses that this director has."""
    for address, place in locate().items():
        if address in addresses:
            announce(place.interface, address)


class Bridge:
    """Keeps those of the addresses that this director has now."""

    def __init__(self, addresses: Collection[str]) -> None:
        located = locate() if addresses else {}
        self.places = {address: place for address, place in located.items() if address in addresses}
        # A director that is also a real server has the address on `lo` for good.
        self._added = sorted(set(self.places) - set(locate(loopback=True))) if self.places else []

    def open(self, seconds: float) -> None:
        """Put the addresses on `lo` for this long at most, and lead clients away from a macvlan. Raises OSError."""
        lifetime = f"valid_lft {int(seconds) + 1} preferred_lft 0"
        lines = [f"address replace {one} dev lo {lifetime}{' nodad' if ':' in one else ''}\n" for one in self._added]
        status, _out, error = run_tool(["ip", "-batch", "-"], "".join(lines))
        if status:
            raise OSError(f"the VIPs cannot be kept on lo during the change: {error.strip()}")
        for address, place in self.places.items():
            announce(place.below, address)

    def announce_missing(self) -> None:
        """Announce the addresses that the engine has not added again yet."""
        for address in set(self.places) - set(locate()):
            announce(self.places[address].below, address)

    def close(self) -> None:
        """Remove the addresses from `lo`."""
        lines = [f"address del {address}/{128 if ':' in address else 32} dev lo\n" for address in self._added]
        run_tool(["ip", "-force", "-batch", "-"], "".join(lines))
