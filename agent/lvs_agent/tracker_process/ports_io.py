# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel about an application's ports and connections, in ways that the application does not notice."""

from __future__ import annotations

import itertools
import math
import socket
import struct
from collections.abc import Collection, Iterator
from typing import Any, get_args

from ..checks.transports import DatagramCheck
from ..link import connections
from ..link.listeners_io import list_listeners
from ..system import netlink, netlink_io

_RESET_ON_CLOSE = struct.pack("ii", 1, 0)
_MAX_SOCKETS = 5000
"""The most sockets that `Responses` reads at a time, because the checks wait for it."""


def is_open(check: Any) -> bool:
    """Return whether the port of a check is known to be open: for UDP by its socket, for TCP by half a handshake.

    For TCP the list of sockets would not do. A port that is published by DNAT has no socket, or one that only reserves
    the number and outlives the application. Half a handshake takes the way of a client, also through the firewall.
    """
    endpoint = check.endpoint
    try:
        if isinstance(check, get_args(DatagramCheck)):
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
        return any(listener.waiting for listener in list_listeners(check.endpoint.port, is_udp=False))
    except OSError:
        return False


class Responses:
    """Tells a slow application from a hung one, by its TCP connections on some packed addresses and ports."""

    def __init__(self, addresses: Collection[bytes], ports: Collection[int]) -> None:
        self._addresses, self._ports = addresses, ports
        self._open: set[connections.Connection] = set()
        self._looked_at = -math.inf

    def has_responded(self, now: float) -> bool:
        """Return whether the application has sent data or completed a connection since the last call.

        Only a connection that was open at that call counts. On a new one, the data may be no more than a TLS handshake.
        """
        open_before, elapsed = self._open, now - self._looked_at
        self._open, self._looked_at = set(), now
        has_responded = False
        try:
            for body in itertools.islice(self._list_sockets(), _MAX_SOCKETS):
                connection = connections.parse_connection(body)._replace(interface=0, request=b"")
                if connection.address not in self._addresses:
                    continue
                is_completed = connections.is_time_wait(body)  # only the end that closes first gets there
                if connection in open_before:
                    has_responded |= is_completed or connections.parse_activity(body).response_age < elapsed
                if not is_completed and connections.is_accepted(body):
                    self._open.add(connection)
        except OSError:
            return False
        return has_responded

    def _list_sockets(self) -> Iterator[memoryview]:
        """Yield the kernel's sock_diag record of each TCP socket on the ports."""
        with netlink_io.open_socket(netlink_io.SOCK_DIAG) as channel:
            for family, port in itertools.product((socket.AF_INET, socket.AF_INET6), self._ports):
                body = connections.encode_port_dump(family, port)
                dump = netlink.frame(connections.SOCK_DIAG_BY_FAMILY, netlink.REQUEST | netlink.DUMP, 1, body)
                yield from (reply.body for reply in netlink_io.exchange(channel, dump))
