# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel whether an application still responds on its TCP connections, which tells a slow one from a hung one.

Only a connection that was open at the look before counts. On a new one, the data may be no more than a TLS handshake.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterator
from socket import AF_INET, AF_INET6

from ..link import connections as wire
from ..system import netlink, netlink_io

_SAMPLE = 5000
"""The most sockets that one look reads, because the checks wait for it."""


class Responses:
    """The looks at the connections of some ports on some packed addresses."""

    def __init__(self, addresses: Collection[bytes], ports: Collection[int]) -> None:
        self._addresses, self._ports = addresses, ports
        self._open: set[wire.Connection] = set()
        self._looked_at = -math.inf

    def has_responded(self, now: float) -> bool:
        """Return whether the application has sent data or completed a connection since the last look."""
        was_open, seconds = self._open, now - self._looked_at
        self._open, self._looked_at, has_responded = set(), now, False
        try:
            for body in itertools.islice(self._list_sockets(), _SAMPLE):
                connection = wire.parse_connection(body)._replace(interface=0, request=b"")
                if connection.address not in self._addresses:
                    continue
                is_completed = wire.is_time_wait(body)  # only the end that closes first gets there
                if connection in was_open and (is_completed or wire.parse_activity(body).response_age < seconds):
                    has_responded = True
                if not is_completed and wire.is_accepted(body):
                    self._open.add(connection)
        except OSError:
            return False
        return has_responded

    def _list_sockets(self) -> Iterator[memoryview]:
        with netlink_io.open_socket(netlink_io.SOCK_DIAG) as channel:
            for family, port in itertools.product((AF_INET, AF_INET6), self._ports):
                body = wire.encode_port_dump(family, port)
                dump = netlink.frame(wire.SOCK_DIAG_BY_FAMILY, netlink.REQUEST | netlink.DUMP, 1, body)
                yield from (reply.body for reply in netlink_io.exchange(channel, dump))
