# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""IPv4 and IPv6 packets with TCP, UDP and ICMP errors, for requests that bypass the host's own stack; pure.

RFC 791, RFC 8200, RFC 9293 (3.1), RFC 768, RFC 792 and RFC 4443. Received checksums are not verified, because a packet
socket sees packets whose checksum was left to a network card.
"""

from __future__ import annotations

import struct
from typing import NamedTuple

from ..network import checksum

ICMP, TCP, UDP, ICMPV6 = 1, 6, 17, 58
FIN, SYN, RST, PSH, ACK = 0x01, 0x02, 0x04, 0x08, 0x10
SEGMENT_SIZE = 1100
"""Bytes of data in a TCP segment. It fits IPv6's smallest MTU, also inside a tunnel."""
_FRAGMENT_HEADER = 44
_UNREACHABLE = {ICMP: 3, ICMPV6: 1}
_HOP_LIMIT = 64
_WINDOW = 65535


class Flow(NamedTuple):
    """One direction of a connection. The addresses are packed."""

    protocol: int
    source: bytes
    source_port: int
    destination: bytes
    destination_port: int

    def reverse(self) -> Flow:
        """Return the other direction."""
        return Flow(self.protocol, self.destination, self.destination_port, self.source, self.source_port)


class Segment(NamedTuple):
    """A TCP segment. A UDP datagram has only `data`."""

    data: bytes = b""
    flags: int = 0
    sequence: int = 0
    acknowledged: int = 0
    max_size: int = SEGMENT_SIZE
    """The MSS option of a SYN that is sent."""


class Packet(NamedTuple):
    """A received packet. segment None: an ICMP error came in place of a packet of this flow."""

    flow: Flow
    segment: Segment | None


def encode(flow: Flow, segment: Segment) -> bytes:
    """Return the IP packet."""
    body = struct.pack("!HH", flow.source_port, flow.destination_port)
    if flow.protocol == UDP:
        body += struct.pack("!H", 8 + len(segment.data))
        tail = segment.data
    else:
        options = struct.pack("!BBH", 2, 4, segment.max_size) if segment.flags & SYN else b""
        offset = (20 + len(options)) << 2
        body += struct.pack("!IIBBH", segment.sequence, segment.acknowledged, offset, segment.flags, _WINDOW)
        tail = bytes(2) + options + segment.data
    length = len(body) + 2 + len(tail)
    addresses = flow.source + flow.destination
    total = checksum(addresses + struct.pack("!HH", flow.protocol, length) + body + tail)
    if flow.protocol == UDP and total == 0:
        total = 0xFFFF
    body += struct.pack("!H", total) + tail
    if len(flow.source) == 16:
        return struct.pack("!IHBB", 6 << 28, length, flow.protocol, _HOP_LIMIT) + addresses + body
    header = struct.pack("!BBHHHBB", 0x45, 0, 20 + length, 0, 0x4000, _HOP_LIMIT, flow.protocol)
    return header + struct.pack("!H", checksum(header + addresses)) + addresses + body


def decode(data: bytes) -> Packet | None:
    """Parse an IP packet. Return None for other protocols, later fragments and truncated packets."""
    try:
        flow, body = _split(data)
        if flow.protocol == TCP:
            sequence, acknowledged, offset, flags = struct.unpack_from("!IIBB", body, 4)
            return Packet(flow, Segment(body[(offset >> 4) * 4 :], flags, sequence, acknowledged))
        if flow.protocol == UDP:
            return Packet(flow, Segment(body[8:]))
        if body[0] == _UNREACHABLE.get(flow.protocol):
            return Packet(_split(body[8:])[0].reverse(), None)
    except (struct.error, IndexError, ValueError):
        pass
    return None


def _split(data: bytes) -> tuple[Flow, bytes]:
    """Return the flow of an IP packet, and what follows the IP header."""
    if data[0] >> 4 == 4:
        length, fragment, protocol, source, destination = struct.unpack_from("!2xH2xHxB2x4s4s", data)
        fragment_offset = fragment & 0x1FFF
        body = data[(data[0] & 0x0F) * 4 : length]
    else:
        length, protocol, source, destination = struct.unpack_from("!4xHBx16s16s", data)
        fragment_offset = 0
        body = data[40 : 40 + length]
        if protocol == _FRAGMENT_HEADER:
            protocol, fragment = struct.unpack_from("!BxH", body)
            fragment_offset = fragment >> 3
            body = body[8:]
    if fragment_offset:
        raise ValueError("only the first fragment has ports")
    source_port, destination_port = struct.unpack_from("!HH", body)
    return Flow(protocol, source, source_port, destination, destination_port), body
