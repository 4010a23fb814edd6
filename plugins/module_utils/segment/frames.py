# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds and parses Ethernet frames that show which host has an address (ARP, ND), and which hosts send VRRP adverts.

It builds only requests, never announcements: an ARP request with sender 0.0.0.0 (an ARP probe of RFC 5227, which
changes no cache), and a Neighbor Solicitation from an address of the asking host. It parses ARP (RFC 826), Neighbor
Solicitations and Advertisements (RFC 4861, 4.3 and 4.4), and VRRP adverts (RFC 3768, RFC 9568) with or without AH (RFC
4302). It uses no sockets and no clock.
"""

from __future__ import annotations

import ipaddress
import struct
from dataclasses import dataclass

from ..network import VRRP_PROTOCOL, checksum

ETH_ARP, ETH_IPV4, ETH_IPV6 = 0x0806, 0x0800, 0x86DD
VRRP, AH, ICMPV6 = VRRP_PROTOCOL, 51, 58
SOLICITATION, ADVERTISEMENT = 135, 136
BROADCAST = b"\xff" * 6
VIRTUAL_MAC = {"00:00:5e:00:01": 4, "00:00:5e:00:02": 6}
"""The first five octets of the MAC address of a virtual router (RFC 9568, 7.3), and its IP version."""
SHARED_MAC = "02:4c:56:53:04"
"""The first five bytes of the MAC address with which all directors answer for an address with active_active."""
DUMMY_ADDRESS = "192.0.0.8"
"""No host has this address (RFC 7600), so only a proxy replies for it."""


@dataclass(frozen=True)
class Sighting:
    """A frame in which a MAC address appears as the owner of an IP address.

    `how`: "reply" (an ARP reply or a solicited Neighbor Advertisement), "request" (the sender of an ARP request or of a
    Neighbor Solicitation) or "announce" (gratuitous ARP or an unsolicited Neighbor Advertisement). `mac` is the address
    inside the message, which is the one that other hosts store in their caches. `is_proxy`: the reply says that
    it comes from a proxy (RFC 4861, 7.2.8).
    """

    mac: str
    address: str
    how: str
    target: str = ""
    is_proxy: bool = False


@dataclass(frozen=True)
class Advert:
    """A received VRRP advertisement. `interval` is in seconds. `addresses` are the virtual addresses in it."""

    mac: str
    source: str
    version: int
    vrid: int
    priority: int
    interval: float
    addresses: tuple[str, ...]


def mac_text(mac: bytes) -> str:
    """The text aa:bb:cc:dd:ee:ff for six octets."""
    return ":".join(f"{octet:02x}" for octet in mac)


def mac_bytes(mac: str) -> bytes:
    """The six octets of aa:bb:cc:dd:ee:ff. Raises ValueError."""
    octets = bytes.fromhex(mac.replace(":", "").replace("-", ""))
    if len(octets) != 6:
        raise ValueError(f"{mac!r} is not a MAC address")
    return octets


def reply_mac(mac: str) -> str:
    """An unused MAC address to which answers are sent. It is locally administered and derived from the host's own."""
    own = mac_bytes(mac)
    return mac_text(bytes([(own[0] | 2) ^ 4]) + own[1:])


def link_local(mac: str) -> ipaddress.IPv6Address:
    """The link-local address of a MAC address (RFC 4291, appendix A)."""
    own = mac_bytes(mac)
    return ipaddress.IPv6Address(b"\xfe\x80" + bytes(6) + bytes([own[0] ^ 2]) + own[1:3] + b"\xff\xfe" + own[3:])


def build_request(mac: str, answer_to: str, address: str) -> bytes:
    """A frame from `mac` that asks which host has `address`. The answer goes to the MAC address `answer_to`.

    For IPv6, its source is the link-local address of `answer_to`. With the unspecified address as source, the request
    would count as duplicate address detection and could prevent another host from using the address.
    """
    ip = ipaddress.ip_address(address)
    if isinstance(ip, ipaddress.IPv4Address):
        return arp_probe(mac, answer_to, ip)
    return solicitation(mac, answer_to, link_local(answer_to), ip)


def build_client_request(mac: str, source: str, address: str) -> bytes:
    """Build the frame with which any host that has the address `source` asks for `address`."""
    if ":" in address:
        return solicitation(mac, mac, ipaddress.IPv6Address(source), ipaddress.IPv6Address(address))
    probe = arp_probe(mac, mac, ipaddress.IPv4Address(address))
    return probe[:28] + ipaddress.IPv4Address(source).packed + probe[32:]


def arp_probe(mac: str, answer_to: str, address: ipaddress.IPv4Address) -> bytes:
    """A broadcast ARP request for `address` with sender address 0.0.0.0 (RFC 5227, 2.1.1)."""
    head = BROADCAST + mac_bytes(mac) + struct.pack("!HHHBBH", ETH_ARP, 1, ETH_IPV4, 6, 4, 1)
    return head + mac_bytes(answer_to) + bytes(4) + bytes(6) + address.packed


def solicitation(mac: str, answer_to: str, source: ipaddress.IPv6Address, address: ipaddress.IPv6Address) -> bytes:
    """A Neighbor Solicitation for `address`, sent to its solicited-node multicast group (RFC 4861, 4.3)."""
    group = ipaddress.IPv6Address("ff02::1:ff00:0").packed[:13] + address.packed[13:]
    body = struct.pack("!BBHI", SOLICITATION, 0, 0, 0) + address.packed + b"\x01\x01" + mac_bytes(answer_to)
    check = icmpv6_checksum(source.packed, group, body)
    body = body[:2] + struct.pack("!H", check) + body[4:]
    # RFC 4861, 7.1.1: a hop limit of 255 proves that no router forwarded it.
    head = struct.pack("!IHBB", 6 << 28, len(body), ICMPV6, 255) + source.packed + group
    return b"\x33\x33" + group[12:] + mac_bytes(mac) + struct.pack("!H", ETH_IPV6) + head + body


def make_broadcast(frame: bytes) -> bytes:
    """Address a frame to all hosts, so that it also passes a switch that loses multicast."""
    return BROADCAST + frame[6:]


def icmpv6_checksum(source: bytes, destination: bytes, body: bytes) -> int:
    """The checksum of RFC 4443, 2.3, over the pseudo-header of RFC 8200, 8.1 and the message."""
    return checksum(source + destination + struct.pack("!II", len(body), ICMPV6) + body)


def read(frame: bytes) -> Sighting | Advert | None:
    """The owner of an address or the VRRP advert in an Ethernet frame. None for other and for malformed frames."""
    if len(frame) < 14:
        return None
    kind = int.from_bytes(frame[12:14], "big")
    source, body = frame[6:12], frame[14:]
    try:
        if kind == ETH_ARP:
            return _arp(body)
        if kind == ETH_IPV4:
            return read_ipv4(mac_text(source), body)
        if kind == ETH_IPV6:
            return _ipv6(mac_text(source), body)
    except (IndexError, ValueError, struct.error):
        return None
    return None


def _arp(body: bytes) -> Sighting | None:
    hardware, protocol, hlen, plen, operation = struct.unpack("!HHBBH", body[:8])
    if (hardware, protocol, hlen, plen) != (1, ETH_IPV4, 6, 4) or len(body) < 28:
        return None
    mac, sender, target = body[8:14], body[14:18], body[24:28]
    if sender == bytes(4):
        return None
    # RFC 5227, 2.3: an announcement has its own address as target; both operations are in use.
    how = "announce" if sender == target else "reply" if operation == 2 else "request"
    return Sighting(mac_text(mac), str(ipaddress.IPv4Address(sender)), how, str(ipaddress.IPv4Address(target)))


def read_ipv4(mac: str, body: bytes) -> Advert | None:
    """The VRRP advert in an IPv4 packet, or None. Raises IndexError and ValueError for a malformed packet."""
    length = (body[0] & 0x0F) * 4
    total = int.from_bytes(body[2:4], "big")
    protocol, source = body[9], str(ipaddress.IPv4Address(body[12:16]))
    payload = body[length:total]
    if protocol == AH:
        # RFC 4302, 2.2: the length is in 32-bit words, less two.
        protocol, payload = payload[0], payload[(payload[1] + 2) * 4 :]
    return read_vrrp(mac, source, payload, 4) if protocol == VRRP else None


def _ipv6(mac: str, body: bytes) -> Sighting | Advert | None:
    size, protocol = int.from_bytes(body[4:6], "big"), body[6]
    source, payload = ipaddress.IPv6Address(body[8:24]), body[40 : 40 + size]
    if protocol == VRRP:
        return read_vrrp(mac, str(source), payload, 16)
    if protocol == ICMPV6 and payload[0] in (SOLICITATION, ADVERTISEMENT):
        return _neighbor(mac, source, payload)
    return None


def _neighbor(mac: str, source: ipaddress.IPv6Address, message: bytes) -> Sighting | None:
    if len(message) < 24:
        return None
    target = str(ipaddress.IPv6Address(message[8:24]))
    is_solicitation = message[0] == SOLICITATION
    option_type, options = 1 if is_solicitation else 2, message[24:]
    while len(options) >= 8 and options[1]:
        if options[0] == option_type:
            mac = mac_text(options[2:8])
        options = options[options[1] * 8 :]
    if is_solicitation:
        return None if source.is_unspecified else Sighting(mac, str(source), "request", target)
    # RFC 4861, 4.4: the S flag tells an answer from an announcement.
    if not message[4] & 0x40:
        return Sighting(mac, target, "announce", target)
    # The owner of an address sets the O flag whenever it gives its MAC address.
    return Sighting(mac, target, "reply", target, is_proxy=len(message) > 24 and not message[4] & 0x20)


def read_vrrp(mac: str, source: str, data: bytes, size: int) -> Advert | None:
    """The VRRP advert in an IP payload, with addresses of `size` octets. Raises IndexError if it is truncated."""
    version, kind = data[0] >> 4, data[0] & 0x0F
    if kind != 1 or version not in (2, 3) or len(data) < 8:
        return None
    vrid, priority, count = data[1:4]
    # RFC 3768, 5.3.7: seconds in one octet; RFC 9568, 5.2.7: centiseconds in 12 bits.
    interval = float(data[5]) if version == 2 else (int.from_bytes(data[4:6], "big") & 0x0FFF) / 100
    packed = data[8 : 8 + count * size]
    if len(packed) < count * size:
        return None
    addresses = tuple(str(ipaddress.ip_address(packed[n * size : (n + 1) * size])) for n in range(count))
    return Advert(mac, source, version, vrid, priority, interval, addresses)
