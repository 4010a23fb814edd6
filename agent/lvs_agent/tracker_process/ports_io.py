# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel about the local port of a check, in ways that the application does not notice."""

from __future__ import annotations

import socket
import struct
from typing import Any, get_args

from ..checks.transports import DatagramCheck
from ..link import connections
from ..link.listeners_io import list_listeners
from ..system import netlink, netlink_io

_RESET_ON_CLOSE = struct.pack("ii", 1, 0)
_DATAGRAM_CHECKS = get_args(DatagramCheck)


def is_open(check: Any) -> bool:
    """Return whether the port is known to be open.

    For TCP the list of sockets would not do. A port that is published by DNAT has no socket, or one that only reserves
    the number and outlives the application. Half a handshake takes the way of a client, also through the firewall.
    """
    endpoint = check.endpoint
    try:
        if isinstance(check, _DATAGRAM_CHECKS):
            body = connections.encode_udp_lookup(socket.inet_pton(endpoint.family, endpoint.address), endpoint.port)
            lookup = netlink.frame(connections.SOCK_DIAG_BY_FAMILY, netlink.REQUEST, 1, body)
            return bool(netlink_io.request(netlink_io.SOCK_DIAG, lookup))
        with socket.socket(endpoint.family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK) as sock:
            # The kernel holds the last acknowledgement back, and the close sends a reset in its place.
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, _RESET_ON_CLOSE)
            sock.connect_ex((endpoint.address, endpoint.port))
            sock.getpeername()  # within one host, the SYN has its response when connect(2) returns
    except OSError:
        return False
    return True


def has_waiting_clients(check: Any) -> bool:
    """Return whether the TCP port is known to have connections that the application has not accepted."""
    try:
        return any(one.waiting for one in list_listeners(check.endpoint.port, is_udp=False))
    except OSError:
        return False
