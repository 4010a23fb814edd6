# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel where a port listens. Reading /proc/net/tcp instead would walk through all connections."""

from __future__ import annotations

import socket
from ipaddress import ip_address

from ..system import netlink, netlink_io
from . import connections as wire


def list_bound_addresses(port: int, *, is_udp: bool) -> set[str]:
    """Return the addresses of the sockets that wait for clients on a port. Raises OSError."""
    protocol, addresses = socket.IPPROTO_UDP if is_udp else socket.IPPROTO_TCP, set()
    with netlink_io.open_socket(netlink_io.SOCK_DIAG) as channel:
        for family in (socket.AF_INET, socket.AF_INET6):
            body = wire.encode_listener_dump(family, protocol)
            dump = netlink.frame(wire.SOCK_DIAG_BY_FAMILY, netlink.REQUEST | netlink.DUMP, 1, body)
            for reply in netlink_io.exchange(channel, dump):
                listener = wire.parse_connection(reply.body)
                if listener.port == port:
                    addresses.add(str(ip_address(listener.address)))
    return addresses
