# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel where a port listens. Reading /proc/net/tcp instead would walk through all connections."""

from __future__ import annotations

import socket
from ipaddress import ip_address
from typing import NamedTuple

from ..system import netlink, netlink_io
from . import connections as wire


class Listener(NamedTuple):
    """waiting: for TCP, the connections that its program has not accepted yet."""

    address: str
    waiting: int = 0


def list_listeners(port: int, *, is_udp: bool) -> list[Listener]:
    """Return the sockets that wait for clients on a port. Raises OSError."""
    protocol, listeners = socket.IPPROTO_UDP if is_udp else socket.IPPROTO_TCP, []
    with netlink_io.open_socket(netlink_io.SOCK_DIAG) as channel:
        for family in (socket.AF_INET, socket.AF_INET6):
            body = wire.encode_listener_dump(family, protocol, port)
            dump = netlink.frame(wire.SOCK_DIAG_BY_FAMILY, netlink.REQUEST | netlink.DUMP, 1, body)
            for reply in netlink_io.exchange(channel, dump):
                listener = wire.parse_connection(reply.body)
                if listener.port == port:
                    listeners.append(Listener(str(ip_address(listener.address)), wire.count_waiting(reply.body)))
    return listeners
