# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends one netlink request and waits for the response. The failover and IPVS have their own sockets, for batches."""

from __future__ import annotations

import os
import socket
from collections.abc import Iterator

from . import netlink

ROUTE, SOCK_DIAG, NETFILTER = 0, 4, 12  # NETLINK_*
TIMEOUT = 5.0
"""Seconds to wait for each datagram. The kernel normally responds at once."""
_BUFFER_SIZE = 1 << 17


class RefusedError(OSError):
    """The kernel has responded with an error."""


def open_socket(protocol: int, timeout: float = TIMEOUT) -> socket.socket:
    """Open a socket for several requests. With a timeout of 0 it never blocks. Raises OSError."""
    sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol)
    sock.settimeout(timeout)
    return sock


def request(protocol: int, message: bytes, timeout: float = TIMEOUT) -> list[netlink.Message]:
    """Return the response to a message of `netlink.frame`, without its end. Raises RefusedError or another OSError."""
    with open_socket(protocol, timeout) as sock:
        return list(exchange(sock, message))


def exchange(sock: socket.socket, message: bytes) -> Iterator[netlink.Message]:
    """As `request`, on an open socket, and without keeping a long dump in memory."""
    _length, _kind, flags, _sequence, _port = netlink.HEADER.unpack_from(message)
    has_end = flags & netlink.ACK or flags & netlink.DUMP == netlink.DUMP
    sock.send(message)
    while True:
        for reply in netlink.messages(sock.recv(_BUFFER_SIZE)):
            if reply.kind in (netlink.DONE, netlink.ERROR):
                if number := netlink.error(reply):
                    raise RefusedError(number, os.strerror(number))
                return
            yield reply
        if not has_end:
            return
