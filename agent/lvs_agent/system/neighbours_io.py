# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and sets the MAC addresses to which the kernel sends (rtnetlink(7)), for processes without pyroute2."""

from __future__ import annotations

import errno
import socket
import struct
from ipaddress import ip_address
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from . import netlink, netlink_io

NUD_FAILED, NUD_NOARP, NUD_PERMANENT = 0x20, 0x40, 0x80
_RTM_GETLINK, _RTM_NEWNEIGH, _RTM_GETNEIGH = 18, 28, 30
_IFLA_ADDRESS, _IFLA_IFNAME, _NDA_DST, _NDA_LLADDR = 1, 3, 1, 2
_ARPHRD_ETHER = 1
_IFINFOMSG = struct.Struct("=2xHi8x")  # the type and the index
_NDMSG = struct.Struct("=B3xiH2x")  # the family, the interface and the state


class Ethernet(NamedTuple):
    """The index of an interface, and its own MAC address."""

    number: int
    mac: str


class Neighbour(NamedTuple):
    """state: NUD_*. mac: '' unless the neighbour has responded."""

    state: int
    mac: str


def read_ethernet(name: str) -> Ethernet | None:
    """Return the interface of this name, or None if it is not Ethernet. Raises OSError."""
    body = bytes(_IFINFOMSG.size) + netlink.attribute(_IFLA_IFNAME, octets(name) + b"\0")
    reply = netlink_io.request(netlink_io.ROUTE, netlink.frame(_RTM_GETLINK, netlink.REQUEST, 1, body))[0].body
    kind, index = _IFINFOMSG.unpack_from(reply)
    if kind != _ARPHRD_ETHER:
        return None
    return Ethernet(index, netlink.attributes(reply[_IFINFOMSG.size :])[_IFLA_ADDRESS].hex(":"))


def read_neighbour(index: int, address: str) -> Neighbour | None:
    """Return the entry of an address on an interface, if there is one. Raises OSError, and always before Linux 5.0."""
    message = netlink.frame(_RTM_GETNEIGH, netlink.REQUEST, 1, _encode(index, address, 0))
    try:
        reply = netlink_io.request(netlink_io.ROUTE, message)[0].body
    except netlink_io.RefusedError as error:
        if error.errno == errno.ENOENT:
            return None
        raise
    _family, _index, state = _NDMSG.unpack_from(reply)
    mac = netlink.attributes(reply[_NDMSG.size :]).get(_NDA_LLADDR, b"")
    return Neighbour(state, mac.hex(":"))


def write_neighbour(index: int, address: str, entry: Neighbour) -> None:
    """Add or replace the entry of an address on an interface. Raises OSError."""
    mac = netlink.attribute(_NDA_LLADDR, bytes.fromhex(entry.mac.replace(":", "")))
    flags = netlink.REQUEST | netlink.ACK | netlink.CREATE | netlink.REPLACE
    body = _encode(index, address, entry.state) + mac
    netlink_io.request(netlink_io.ROUTE, netlink.frame(_RTM_NEWNEIGH, flags, 1, body))


def _encode(index: int, address: str, state: int) -> bytes:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    return _NDMSG.pack(family, index, state) + netlink.attribute(_NDA_DST, ip_address(address).packed)
