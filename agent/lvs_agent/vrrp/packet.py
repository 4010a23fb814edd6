# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodes, decodes and validates VRRP advertisements: version 2 (RFC 3768 section 5) and 3 (RFC 9568 section 5).

A refused packet gives only a `Discard` cause. Independent of state machine and sockets. Addresses are packed (4 or 16
bytes), intervals are in centiseconds for both versions (version 2 has whole seconds in the packet).
"""

from __future__ import annotations

import enum
import hmac
import struct
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.network import VRRP_PROTOCOL, checksum
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

PROTOCOL = VRRP_PROTOCOL
TTL = 255  # RFC 9568 5.1.1.3
TOS = 0xC0  # internetwork control, as keepalived sends
GROUP4 = bytes((224, 0, 0, 18))  # RFC 9568 5.1.1.2
GROUP6 = bytes.fromhex("ff020000000000000000000000000012")  # RFC 9568 5.1.2.2
OWNER = 255
AUTH_NONE, AUTH_PASS, AUTH_AH = 0, 1, 2

_NO_NOTES: frozenset[Note] = frozenset()


class Discard(enum.Enum):
    """Why a packet was discarded; each cause is counted, and its value is used in status and logs."""

    IP_HEADER = "ip_header"  # not a whole IPv4 packet, or a fragment
    TTL = "ttl"  # not 255 (RFC 9568 7.1)
    OWN = "own"  # our own packet came back
    DESTINATION = "destination"  # unicast in multicast mode, or the reverse
    SOURCE = "source"  # the unicast sender is not a configured peer
    TRUNCATED = "truncated"
    TRAILING = "trailing"
    VERSION = "version"
    TYPE = "type"
    VRID = "vrid"
    COUNT_ZERO = "count_zero"  # RFC 9568 5.2.5, erratum 8299
    CHECKSUM = "checksum"
    AUTH_TYPE = "auth_type"
    AUTH_DATA = "auth_data"
    REPLAY = "auth_replay"
    HMAC_MISSING = "auth_ext_missing"
    HMAC_MALFORMED = "auth_ext_malformed"
    HMAC_UNKNOWN_KEY = "auth_ext_unknown_key"
    HMAC_INVALID = "auth_ext_invalid_hmac"
    HMAC_STALE = "auth_ext_stale"
    HMAC_REPLAY = "auth_ext_replay"
    INTERVAL_ZERO = "interval_zero"  # RFC 9568 7.1, erratum 8301
    INTERVAL = "interval"  # version 2 only: not ours (RFC 3768 7.1)
    LINK_LOCAL = "link_local"  # IPv6: the first address must be link-local (erratum 8300)
    OWNER = "owner"  # version 2: the address owner ignores all adverts (RFC 3768 7.1)
    ADDRESSES = "addresses"  # another cluster has our VRID: none of our addresses, and no sender that we know


class Note(enum.Enum):
    """An inconsistency in a packet that is still processed; logged at most once per LOG_PERIOD."""

    ADDRESSES = "addresses_differ"  # RFC 9568 7.1: SHOULD log, continues
    INTERVAL = "interval_differs"  # version 3 adopts the sender's (RFC 9568 6.4.2)
    RIVAL_OWNER = "rival_owner"  # we are the owner, and another router sends 255 too (erratum 8298)


@dataclass(frozen=True)
class Advert:
    """One advertisement.

    `interval` in centiseconds (version 2: a multiple of 100). `addresses` packed, all of one family.
    """

    version: int
    vrid: int
    priority: int
    interval: int
    addresses: tuple[bytes, ...]
    auth_type: int = AUTH_NONE


class Datagram(NamedTuple):
    """A received message with the data of its IP packet.

    `header` is the IPv4 header (which AH signs), `trailer` the part cut off after the message (auth_hmac).
    """

    source: bytes
    destination: bytes
    ttl: int
    payload: bytes
    header: bytes = b""
    trailer: bytes = b""

    def has_same_content(self, other: Datagram) -> bool:
        """Whether all that `parse` reads is equal; the IP header has a number that changes."""
        return (
            self.payload == other.payload
            and self.source == other.source
            and self.ttl == other.ttl
            and self.destination == other.destination
            and self.trailer == other.trailer
        )


@dataclass(frozen=True)
class Expect:
    """What one virtual router accepts on one interface.

    `source` is our own primary address, `peers` is empty in multicast mode, `group` the multicast destination,
    `auth_type` is version 2's, `secret` the 8 zero-padded bytes of PASS. `addresses` are those we advertise ourselves.
    `link_local`: IPv6 adverts must begin with a link-local address; False where our own do not either. `ttls`: the
    smallest and largest accepted TTL by peer, if not 255. `owner_ignores`: an owner ignores all adverts in version 3
    too. `group_checksum`: also accept the checksum of old keepalived versions, which compute it for unicast with the
    multicast address.
    """

    version: int
    vrid: int
    source: bytes
    interval: int
    addresses: frozenset[bytes]
    group: bytes = GROUP4
    peers: frozenset[bytes] = frozenset()
    auth_type: int = AUTH_NONE
    secret: bytes = b""
    owner: bool = False
    link_local: bool = True
    ttls: Mapping[bytes, tuple[int, int]] = field(default_factory=dict)
    owner_ignores: bool = False
    group_checksum: bool = False


@dataclass(frozen=True)
class ValidAdvert:
    """A valid advertisement, and its sender."""

    advert: Advert
    source: bytes
    notes: frozenset[Note] = _NO_NOTES


def secret(auth_pass: str) -> bytes:
    """The 8 bytes of PASS in the packet: truncated or zero padded, as in keepalived."""
    return octets(auth_pass)[:8].ljust(8, b"\0")


def pseudo_header(source: bytes, destination: bytes, length: int) -> bytes:
    """The pseudo-header that a checksum covers too: RFC 8200 8.1, and for IPv4 like RFC 793 3.1."""
    if len(source) == 4:
        return source + destination + struct.pack("!BBH", 0, PROTOCOL, length)
    return source + destination + struct.pack("!IxxxB", length, PROTOCOL)


def encode(
    advert: Advert,
    source: bytes,
    destination: bytes,
    secret: bytes = b"",
    *,
    checksum_as_v2: bool = False,
) -> bytes:
    """The message without its IP header.

    In version 3 over IPv4 the checksum includes the pseudo-header, as existing implementations expect. RFC 9568 5.2.8
    covers only the message: `checksum_as_v2`, keepalived's v3_checksum_as_v2. Raises ValueError for values that cannot
    be encoded.
    """
    count = len(advert.addresses)
    if count > 255:  # RFC 9568 5.2.5; none at all is keepalived's no_virtual_ipaddress
        raise ValueError(f"{count} addresses in an advertisement, 1 to 255 are possible")
    if any(len(address) != len(source) for address in advert.addresses):  # RFC 9568 5.2.9
        raise ValueError("addresses of another family than the packet's")
    body = b"".join(advert.addresses)
    if advert.version == 2:
        if len(source) != 4:
            raise ValueError("version 2 is for IPv4 only")
        if advert.interval % 100 or not 1 <= advert.interval // 100 <= 255:  # RFC 3768 5.3.7
            raise ValueError(f"version 2 cannot encode an interval of {advert.interval} centiseconds")
        head = struct.pack(
            "!BBBBBB", 0x21, advert.vrid, advert.priority, count, advert.auth_type, advert.interval // 100
        )
        body += secret or bytes(8)  # RFC 3768 5.3.10
        covered = b""
    else:
        if not 1 <= advert.interval <= 4095:  # RFC 9568 5.2.7
            raise ValueError(f"version 3 cannot encode an interval of {advert.interval} centiseconds")
        head = struct.pack("!BBBBH", 0x31, advert.vrid, advert.priority, count, advert.interval)
        covered = b"" if checksum_as_v2 and len(source) == 4 else pseudo_header(source, destination, 8 + len(body))
    return head + struct.pack("!H", checksum(covered + head + b"\0\0" + body)) + body


def with_trailer6(message: bytes, trailer: bytes, source: bytes, destination: bytes) -> bytes:
    """Append a trailer to an IPv6 message; the packet's checksum covers both (RFC 8200 8.1)."""
    covered = message[:6] + b"\0\0" + message[8:] + trailer
    return (
        covered[:6]
        + struct.pack("!H", checksum(pseudo_header(source, destination, len(covered)) + covered))
        + covered[8:]
    )


def cut(datagram: Datagram, version: int, trailer: int) -> Datagram:
    """Split a trailer of so many bytes off the datagram; unchanged if its length shows that it has none."""
    payload = datagram.payload
    length = 8 + (payload[3] * len(datagram.source) if len(payload) > 3 else 0) + (8 if version == 2 else 0)
    if len(payload) != length + trailer:
        return datagram
    return datagram._replace(payload=payload[:length], trailer=payload[length:])


def ip4(payload: bytes, source: bytes, destination: bytes, ttl: int = TTL) -> bytes:
    """Prepend an IPv4 header, for a socket with IP_HDRINCL; the kernel sets the identification."""
    head = struct.pack("!BBHHHBBH4s4s", 0x45, TOS, 20 + len(payload), 0, 0, ttl, PROTOCOL, 0, source, destination)
    return head[:10] + struct.pack("!H", checksum(head)) + head[12:] + payload


def ip6(payload: bytes, source: bytes, destination: bytes) -> bytes:
    """Prepend an IPv6 header, for a packet socket."""
    return struct.pack("!IHBB16s16s", 6 << 28 | TOS << 20, len(payload), PROTOCOL, TTL, source, destination) + payload


def ethernet(source: bytes, group: bytes) -> bytes:
    """The Ethernet header from a MAC address to a multicast group (RFC 1112 6.4, RFC 2464 7)."""
    if len(group) == 4:
        return b"\x01\x00\x5e" + bytes((group[1] & 0x7F,)) + group[2:] + source + b"\x08\x00"
    return b"\x33\x33" + group[12:] + source + b"\x86\xdd"


def datagram4(packet: bytes, protocol: int = PROTOCOL) -> Datagram | Discard:
    """Parse an IPv4 packet from a raw socket; options are skipped, frame padding is cut off."""
    if len(packet) < 20 or packet[0] >> 4 != 4:
        return Discard.IP_HEADER
    start, total = (packet[0] & 15) * 4, packet[2] << 8 | packet[3]
    fragment = (packet[6] << 8 | packet[7]) & 0x3FFF  # more-fragments flag and offset
    if start < 20 or not start <= total <= len(packet) or fragment or packet[9] != protocol:
        return Discard.IP_HEADER
    return Datagram(packet[12:16], packet[16:20], packet[8], packet[start:total], packet[:start])


def vrid_of(payload: bytes) -> int | None:
    """The VRID in a message, to find its instance; None if it is too short."""
    return payload[1] if len(payload) >= 2 else None


def parse(datagram: Datagram, expect: Expect) -> ValidAdvert | Discard:
    """Validate one received message by RFC 9568 7.1 and RFC 3768 7.1.

    The IP data is checked first, as that is cheap and most likely to be wrong in a flood, then the message.
    """
    refused = _check_ip(datagram, expect) or _message(datagram, expect)
    if refused:
        return refused
    payload, version, size = datagram.payload, expect.version, len(datagram.source)
    end = 8 + payload[3] * size
    addresses = tuple(payload[at : at + size] for at in range(8, end, size))
    if version == 2:
        interval, auth_type = payload[5] * 100, payload[4]
        refused = _check_auth(auth_type, payload[end:], expect)
        if not refused and interval != expect.interval:  # RFC 3768 7.1
            refused = Discard.INTERVAL if interval else Discard.INTERVAL_ZERO
        if not refused and expect.owner:  # RFC 3768 7.1: the owner verifies that it is not the owner
            refused = Discard.OWNER
    else:
        # RFC 9568 5.2.6: the reserve bits are ignored
        interval, auth_type = (payload[4] << 8 | payload[5]) & 0x0FFF, AUTH_NONE
        if expect.owner and expect.owner_ignores:
            refused = Discard.OWNER
        elif not interval:
            refused = Discard.INTERVAL_ZERO
        elif size == 16 and expect.link_local and addresses and addresses[0][:2] != b"\xfe\x80":
            refused = Discard.LINK_LOCAL
    if refused:
        return refused
    advert = Advert(version, payload[1], payload[2], interval, addresses, auth_type)
    return ValidAdvert(advert, datagram.source, _notes(advert, expect))


def _check_ip(datagram: Datagram, expect: Expect) -> Discard | None:
    if datagram.source == expect.source:
        return Discard.OWN
    # RFC 9568 7.1, 5.1.1.3; by default for unicast peers too, unlike keepalived
    min_ttl, max_ttl = expect.ttls.get(datagram.source, (TTL, TTL))
    if not min_ttl <= datagram.ttl <= max_ttl:
        return Discard.TTL
    if expect.peers:
        if datagram.destination != expect.source:
            return Discard.DESTINATION
        if datagram.source not in expect.peers:
            return Discard.SOURCE
    elif datagram.destination != expect.group:
        return Discard.DESTINATION
    return None


def _message(datagram: Datagram, expect: Expect) -> Discard | None:
    payload = datagram.payload
    if len(payload) < 8:
        return Discard.TRUNCATED
    if payload[0] >> 4 != expect.version:
        return Discard.VERSION
    if payload[0] & 15 != 1:  # RFC 9568 5.2.2
        return Discard.TYPE
    if payload[1] != expect.vrid:
        return Discard.VRID
    if not payload[3] and expect.addresses:  # a router without addresses accepts adverts without any
        return Discard.COUNT_ZERO
    length = 8 + payload[3] * len(datagram.source) + (8 if expect.version == 2 else 0)
    if len(payload) != length:  # RFC 9568 7.1: exactly the complete packet
        return Discard.TRUNCATED if len(payload) < length else Discard.TRAILING
    return None if _has_valid_checksum(datagram, expect) else Discard.CHECKSUM


def _has_valid_checksum(datagram: Datagram, expect: Expect) -> bool:
    payload = datagram.payload
    if expect.version == 2:  # RFC 3768 5.3.8: the message alone
        return checksum(payload) == 0
    covered = payload + datagram.trailer if len(datagram.source) == 16 else payload
    if checksum(pseudo_header(datagram.source, datagram.destination, len(covered)) + covered) == 0:
        return True
    if expect.group_checksum and checksum(pseudo_header(datagram.source, GROUP4, len(covered)) + covered) == 0:
        return True
    # RFC 9568 5.2.8: over IPv4 only the message; both forms are in use
    return len(datagram.source) == 4 and checksum(payload) == 0


def _check_auth(auth_type: int, data: bytes, expect: Expect) -> Discard | None:
    if auth_type != expect.auth_type:  # RFC 3768 5.3.6
        return Discard.AUTH_TYPE
    if auth_type == AUTH_PASS and not hmac.compare_digest(data, expect.secret):
        return Discard.AUTH_DATA
    return None  # RFC 3768 5.3.10: with type 0 the data is ignored; AH was verified before


def _notes(advert: Advert, expect: Expect) -> frozenset[Note]:
    notes = set()
    if advert.interval != expect.interval:
        notes.add(Note.INTERVAL)
    if frozenset(advert.addresses) != expect.addresses:
        notes.add(Note.ADDRESSES)
    if expect.owner and advert.priority == OWNER:
        notes.add(Note.RIVAL_OWNER)
    return frozenset(notes)
