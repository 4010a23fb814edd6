# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""BFD's sockets: one to receive, and one to send for each neighbour (RFC 5881 4, 5; RFC 5883 5)."""

from __future__ import annotations

import errno
import socket
import struct

from .packet import MULTIHOP_PORT, PORT

_FIRST_PORT, _LAST_PORT = 49152, 65535  # source ports, RFC 5881 4
_IP_RECVTTL, _IP_FREEBIND, _IPV6_FREEBIND, _IPV6_RECVHOPLIMIT = 12, 15, 78, 51
_MAX_PACKET_SIZE = 128


class Receiver:
    """Receives from all neighbours of one family, on the port for single-hop or multihop sessions."""

    def __init__(self, *, is_ipv6: bool, multihop: bool) -> None:
        """Raises OSError if another program uses the port."""
        self._socket = socket.socket(socket.AF_INET6 if is_ipv6 else socket.AF_INET, socket.SOCK_DGRAM)
        try:
            if is_ipv6:
                self._socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
                self._socket.setsockopt(socket.IPPROTO_IPV6, _IPV6_RECVHOPLIMIT, 1)
            else:
                self._socket.setsockopt(socket.IPPROTO_IP, _IP_RECVTTL, 1)
            self._socket.setblocking(False)
            self._socket.bind(("::" if is_ipv6 else "0.0.0.0", MULTIHOP_PORT if multihop else PORT))
        except OSError:
            self._socket.close()
            raise

    def fileno(self) -> int:
        """The descriptor for the event loop."""
        return self._socket.fileno()

    def receive(self, limit: int) -> list[tuple[str, int, bytes]]:
        """(source, TTL, bytes) of at most so many received packets."""
        datagrams: list[tuple[str, int, bytes]] = []
        for _packet in range(limit):
            try:
                data, ancillary, _flags, source = self._socket.recvmsg(_MAX_PACKET_SIZE, _MAX_PACKET_SIZE)
            except BlockingIOError:
                break
            except OSError:  # an ICMP error about an earlier packet; reading it has cleared it
                continue
            ttl = next((struct.unpack("=i", value[:4])[0] for _level, _kind, value in ancillary), 0)
            datagrams.append((source[0].partition("%")[0], ttl, data))
        return datagrams

    def close(self) -> None:
        """Close the socket."""
        self._socket.close()


class Sender:
    """Sends to one neighbour, from its own source port."""

    def __init__(self, neighbour: str, source: str | None, ttl: int, *, multihop: bool) -> None:
        """Raises OSError if no source port is free or the source address is invalid."""
        family = socket.AF_INET6 if ":" in neighbour else socket.AF_INET
        self._target = (neighbour, MULTIHOP_PORT if multihop else PORT)
        self._socket = socket.socket(family, socket.SOCK_DGRAM)
        try:
            self._socket.setblocking(False)
            self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_PRIORITY, 6)
            if family == socket.AF_INET6:
                self._socket.setsockopt(socket.IPPROTO_IPV6, _IPV6_FREEBIND, 1)
                self._socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_UNICAST_HOPS, ttl)
            else:
                self._socket.setsockopt(socket.IPPROTO_IP, _IP_FREEBIND, 1)
                self._socket.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, ttl)
            self._bind(source or ("::" if family == socket.AF_INET6 else "0.0.0.0"))
        except OSError:
            self._socket.close()
            raise

    def _bind(self, source: str) -> None:
        for port in range(_FIRST_PORT, _LAST_PORT + 1):
            try:
                self._socket.bind((source, port))
            except OSError as error:
                if error.errno != errno.EADDRINUSE:
                    raise
            else:
                return
        raise OSError(errno.EADDRINUSE, "no port between 49152 and 65535 is free")

    def send(self, data: bytes) -> None:
        """Send one packet; errors count as packet loss."""
        try:
            self._socket.sendto(data, self._target)
        except OSError:
            return

    def close(self) -> None:
        """Close the socket."""
        self._socket.close()
