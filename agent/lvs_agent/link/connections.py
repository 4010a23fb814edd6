# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages that end the TCP connections of an address which has left this host. Pure.

Without the address the kernel sends no reset, and the sequence numbers that a reset needs are not public. So the client
gets a SYN-ACK, which it answers with an ACK whatever the numbers are (RFC 5961 4.2). That ACK reaches the new master,
whose kernel resets the connection (RFC 9293 3.5.2). Pacemaker's portblock does this with a "tickle ACK"; unlike that,
a SYN-ACK also passes Linux's connection tracking. sock_diag(7) lists and destroys the local sockets.
"""

from __future__ import annotations

import math
import struct
from socket import AF_INET, AF_INET6, IPPROTO_TCP, IPPROTO_UDP
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.network import checksum

from ..system import netlink

SOCK_DIAG_BY_FAMILY, SOCK_DESTROY = 20, 21
_STATES = sum(1 << state for state in (1, 2, 3, 4, 5, 8, 9, 11))
"""All of tcp_states.h but TIME_WAIT, CLOSE and LISTEN."""
_FIN_WAIT2, _TIME_WAIT, _CLOSE, _LISTEN = 5, 6, 7, 10
"""An unconnected UDP socket has the state CLOSE."""
_REQUEST = struct.Struct("=BBBxI48s")  # inet_diag_req_v2: family, protocol, extensions, states, inet_diag_sockid
_IDENTITY = struct.Struct("!HH16s16s4s8x")  # inet_diag_sockid: ports, addresses, interface, cookie
_NO_COOKIE = b"\xff" * 8
_QUEUES = struct.Struct("=52x4xI8xI")  # inet_diag_msg: unread bytes, inode
_INFO = 2  # INET_DIAG_INFO
_AGES = struct.Struct("=44xI4xII")  # tcp_info, in milliseconds: last data sent, last data received, last ACK received
_MAPPED = bytes(10) + b"\xff\xff"
_TCP = struct.Struct("!HHIIBBHHH")
SYN, RST, ACK = 0x02, 0x04, 0x10
_IPV6_HEADER_SIZE = 40


class Connection(NamedTuple):
    """A TCP connection. The addresses are packed, and have four bytes also if an IPv6 socket carries IPv4."""

    address: bytes
    port: int
    peer: bytes
    peer_port: int
    interface: int = 0
    """The index of the interface or VRF to which it is bound, or 0."""
    request: bytes = b""
    """For a local socket: the body of a request that concerns only this one."""
    translation: bytes = b""
    """If it has its address by NAT: the body of the request that deletes its entry of conntrack."""


class Activity(NamedTuple):
    """How a local socket is used. Times are seconds."""

    is_open: bool
    """False if its program has closed it, and the peer has got everything."""
    silence: float = math.inf
    """Since the peer has sent a packet."""
    idleness: float = math.inf
    """Since its program has sent anything, or has got data that it has read."""
    request_age: float = math.inf
    """Since the peer has sent data."""
    response_age: float = math.inf
    """Since its program has sent data."""
    is_unread: bool = False
    """Its program has accepted it, and has left data of the peer unread."""


class Segment(NamedTuple):
    """A TCP segment from the peer."""

    connection: Connection
    flags: int
    sequence: int
    acknowledged: int


def encode_dump(family: int) -> bytes:
    """Return the body of the request that lists the TCP connections of an address family."""
    return _REQUEST.pack(family, IPPROTO_TCP, 1 << (_INFO - 1), _STATES, b"")


def encode_port_dump(family: int, port: int) -> bytes:
    """Return the body of the request that lists the TCP connections of a local port, also those in TIME_WAIT."""
    return _REQUEST.pack(family, IPPROTO_TCP, 1 << (_INFO - 1), _STATES | 1 << _TIME_WAIT, struct.pack("!H", port))


def encode_listener_dump(family: int, protocol: int, port: int) -> bytes:
    """Return the body of the request that lists the TCP or UDP sockets that wait for clients on a port."""
    state = _LISTEN if protocol == IPPROTO_TCP else _CLOSE
    return _REQUEST.pack(family, protocol, 0, 1 << state, struct.pack("!H", port))


def encode_udp_lookup(address: bytes, port: int) -> bytes:
    """Return the body of the request for the socket that would get a datagram from this host to itself.

    Unlike in a dump, the socket's own end comes second.
    """
    identity = _IDENTITY.pack(0, port, address, address, b"")[: -len(_NO_COOKIE)] + _NO_COOKIE
    return _REQUEST.pack(find_family(address), IPPROTO_UDP, 0, 0, identity)


def count_waiting(body: memoryview) -> int:
    """Read from the inet_diag_msg of a TCP listener how many connections its program has not accepted yet."""
    return int(_QUEUES.unpack_from(body)[0])


def is_accepted(body: memoryview) -> bool:
    """Read from an inet_diag_msg whether a program has the socket."""
    _unread, inode = _QUEUES.unpack_from(body)
    return bool(inode)


def is_time_wait(body: memoryview) -> bool:
    """Read from an inet_diag_msg whether the socket is in TIME_WAIT."""
    return body[1] == _TIME_WAIT


def encode_identity(address: bytes, port: int, peer: bytes, peer_port: int) -> bytes:
    """Return the body of a request that concerns the socket with these ends."""
    identity = _IDENTITY.pack(port, peer_port, address, peer, b"")[: -len(_NO_COOKIE)] + _NO_COOKIE
    return _REQUEST.pack(find_family(address), IPPROTO_TCP, 0, _STATES, identity)


def parse_connection(body: memoryview) -> Connection:
    """Read an inet_diag_msg."""
    family, identity = body[0], bytes(body[4 : 4 + _IDENTITY.size])
    port, peer_port, address, peer, interface = _IDENTITY.unpack(identity)
    if family == AF_INET:
        address, peer = address[:4], peer[:4]
    elif address.startswith(_MAPPED):
        address, peer = address[12:], peer[12:]
    request = _REQUEST.pack(family, IPPROTO_TCP, 0, _STATES, identity)
    return Connection(address, port, peer, peer_port, struct.unpack("=I", interface)[0], request)


def parse_activity(body: memoryview) -> Activity:
    """Read an inet_diag_msg of `encode_dump`. A socket in its handshake or without a program has no times."""
    unread, inode = _QUEUES.unpack_from(body)
    is_open = body[1] != _FIN_WAIT2 or bool(inode)
    info = netlink.attributes(body[_QUEUES.size :]).get(_INFO, b"")
    if len(info) < _AGES.size:
        return Activity(is_open)
    sent, received, acknowledged = (age / 1000 for age in _AGES.unpack_from(info))
    idleness = sent if unread else min(sent, received)
    return Activity(is_open, min(received, acknowledged), idleness, received, sent, is_unread=bool(unread and inode))


def find_family(address: bytes) -> int:
    """Return the address family of a packed address."""
    return AF_INET if len(address) == 4 else AF_INET6


def parse_segment(packet: bytes) -> Segment | None:
    """Read an IP packet with TCP directly after its header; None if it is too short."""
    if packet[0] >> 4 == 6:
        peer, address, start = packet[8:24], packet[24:40], _IPV6_HEADER_SIZE
    else:
        peer, address, start = packet[12:16], packet[16:20], 4 * (packet[0] & 0x0F)
    if len(packet) < start + _TCP.size:
        return None
    peer_port, port, sequence, acknowledged, _offset, flags = _TCP.unpack_from(packet, start)[:6]
    return Segment(Connection(address, port, peer, peer_port), flags, sequence, acknowledged)


def encode_tickle(connection: Connection) -> bytes:
    """Return the TCP segment that makes the peer send an ACK."""
    return _encode_segment(connection, SYN | ACK, 0, 0)


def encode_reset(received: Segment) -> bytes:
    """Return the reset that the sender of an ACK accepts. Its own ACK flag lets it pass peers/partition_filter.py."""
    return _encode_segment(received.connection, RST | ACK, received.acknowledged, received.sequence)


def _encode_segment(connection: Connection, flags: int, sequence: int, acknowledged: int) -> bytes:
    def pack(total: int) -> bytes:
        ports = connection.port, connection.peer_port
        return _TCP.pack(*ports, sequence, acknowledged, _TCP.size << 2, flags, 1024, total, 0)

    # the pseudo headers of IPv4 and IPv6 have the same sum
    pseudo_header = connection.address + connection.peer + struct.pack("!HH", IPPROTO_TCP, _TCP.size)
    return pack(checksum(pseudo_header + pack(0)))
