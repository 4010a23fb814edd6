# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the kernel's routes of one protocol number, with all tables."""

from __future__ import annotations

import socket
import struct
import sys
from collections.abc import Iterator
from ipaddress import ip_address
from typing import NamedTuple

from ..system import netlink, netlink_io

_RTM_NEWROUTE, _RTM_GETROUTE = 24, 26
_SOL_NETLINK, _STRICT = 270, 12  # NETLINK_GET_STRICT_CHK: the kernel applies the filter (Linux 4.20)
_ROUTE = struct.Struct("=8BI")  # rtmsg
_DST, _PRIORITY, _TABLE = 1, 6, 15  # RTA_*


class KernelRoute(NamedTuple):
    """A route to one address: its table, type (RTN_*) and metric."""

    address: str
    table: int
    kind: int
    metric: int


class Routes:
    """A socket for requests, which stays in the network namespace in which it was opened."""

    def __init__(self) -> None:
        self._socket = netlink_io.open_socket(netlink_io.ROUTE)
        try:
            self._socket.setsockopt(_SOL_NETLINK, _STRICT, 1)
        except OSError:
            pass  # an older kernel sends all routes, and the others are left out here

    def read(self, protocol: int) -> list[KernelRoute]:
        """The routes of this protocol to single addresses. Raises OSError."""
        routes: list[KernelRoute] = []
        for family in (socket.AF_INET, socket.AF_INET6):
            body = _ROUTE.pack(family, 0, 0, 0, 0, protocol, 0, 0, 0)
            dump = netlink.frame(_RTM_GETROUTE, netlink.REQUEST | netlink.DUMP, 1, body)
            for reply in netlink_io.exchange(self._socket, dump):
                routes += decode(reply.kind, bytes(reply.body), protocol)
        return routes

    def close(self) -> None:
        """Close the socket."""
        self._socket.close()


def decode(kind: int, body: bytes, protocol: int) -> Iterator[KernelRoute]:
    """The route in one message, if it is of this protocol and to a single address."""
    if kind != _RTM_NEWROUTE:
        return
    family, length, _source, _tos, table, by, _scope, route_type, _flags = _ROUTE.unpack_from(body)
    if by != protocol or length != (32 if family == socket.AF_INET else 128):
        return
    values = netlink.attributes(memoryview(body)[_ROUTE.size :])
    if _DST in values:
        metric = int.from_bytes(values.get(_PRIORITY, b""), sys.byteorder)
        table = int.from_bytes(values[_TABLE], sys.byteorder) if _TABLE in values else table
        yield KernelRoute(str(ip_address(bytes(values[_DST]))), table, route_type, metric)
