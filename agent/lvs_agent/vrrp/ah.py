# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""auth_type AH as in keepalived: HMAC-MD5-96 in an Authentication Header (RFC 2402, RFC 2403), IPv4 only.

The ICV covers the IP header with its mutable fields zeroed (RFC 2402 3.3.3.1), the AH with a zeroed ICV, and the
message. The TTL counts as mutable only for unicast. The SPI is the sender's address. Sent and received adverts of a
virtual router share one 32-bit sequence, so that a new master continues above the old one's. Pure: the caller keeps the
counter.
"""

from __future__ import annotations

import hmac
import struct

from ansible_collections.lvs.cluster.plugins.module_utils.network import checksum

from ..system import md5
from .packet import PROTOCOL, TOS, TTL, Datagram, Discard

AH = 51
_HEADER = struct.Struct("!BBH4sI12s")
LENGTH = _HEADER.size
_MULTICAST = 0xE0


def _icv(key: bytes, header: bytes, sequence: int, spi: bytes, message: bytes) -> bytes:
    """Compute the ICV: the first 96 bits of the HMAC. `header`: the IP header as sent, including options."""
    still = header[8:9] if header[16] & 0xF0 == _MULTICAST else b"\0"
    zeroed = header[:1] + b"\0" + header[2:6] + b"\0\0" + still + header[9:10] + b"\0\0" + header[12:]
    sealed = zeroed + _HEADER.pack(PROTOCOL, 4, 0, spi, sequence, bytes(12)) + message
    return md5.hmac(key, sealed)[:12]


def seal(
    message: bytes,
    source: bytes,
    destination: bytes,
    *,
    key: bytes,
    sequence: int,
    identification: int,
    ttl: int = TTL,
) -> bytes:
    """Build a signed IPv4 packet. `identification` must not be 0: the kernel would then set it after signing."""
    total = 20 + LENGTH + len(message)
    header = struct.pack("!BBHHHBBH4s4s", 0x45, TOS, total, identification, 0, ttl, AH, 0, source, destination)
    header = header[:10] + struct.pack("!H", checksum(header)) + header[12:]
    icv = _icv(key, header, sequence, source, message)
    return header + _HEADER.pack(PROTOCOL, 4, 0, source, sequence, icv) + message


def unseal(datagram: Datagram, key: bytes, last: int) -> Discard | tuple[Datagram, int]:
    """Verify a datagram; return it without its AH, and its sequence, which must be above `last`."""
    if len(datagram.payload) < LENGTH:
        return Discard.TRUNCATED
    following, length, reserved, spi, sequence, icv = _HEADER.unpack_from(datagram.payload)
    message = datagram.payload[LENGTH:]
    if (following, length, reserved) != (PROTOCOL, 4, 0):
        return Discard.AUTH_TYPE
    if not hmac.compare_digest(icv, _icv(key, datagram.header, sequence, spi, message)):
        return Discard.AUTH_DATA
    if spi != datagram.source:
        return Discard.AUTH_DATA
    if sequence <= last:
        return Discard.REPLAY
    return Datagram(datagram.source, datagram.destination, datagram.ttl, message), sequence
