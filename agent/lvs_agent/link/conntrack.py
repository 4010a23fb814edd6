# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages that list and delete the flows of conntrack (linux/netfilter/nfnetlink_conntrack.h). Pure."""

from __future__ import annotations

import sys
from collections.abc import Container, Iterator, Mapping
from socket import IPPROTO_TCP, IPPROTO_UDP
from typing import NamedTuple

from ..system import netlink

GET, DELETE = 1 << 8 | 1, 1 << 8 | 2
_ORIGINAL, _REPLY, _STATUS, _PROTOCOL_INFO, _TIMEOUT, _ID, _ZONE = 1, 2, 3, 4, 7, 12, 18  # CTA_*
_FILTER, _STATUS_MASK = 25, 26
_BY_PROTOCOL = (1 << 3).to_bytes(4, sys.byteorder)  # CTA_FILTER_F_CTA_PROTO_NUM
_SEEN_REPLY, _SOURCE_NAT, _DESTINATION_NAT = 1 << 1, 1 << 4, 1 << 5  # IPS_*
OPEN_STATES = {2: "syn_recv", 3: "established", 4: "fin_wait", 5: "close_wait", 6: "last_ack"}
"""The states in which a TCP connection still needs its packets, as the sysctls of their timeouts name them."""
_SHORTER = ("unacknowledged", "max_retrans")
TIMEOUTS = (*OPEN_STATES.values(), *_SHORTER)


class Ends(NamedTuple):
    """The packed addresses and the ports of a packet."""

    source: bytes
    source_port: int
    destination: bytes
    destination_port: int


class Translation(NamedTuple):
    """A flow with NAT. original, reply: its packets as they come from the side that began it, and from the other."""

    is_tcp: bool
    original: Ends
    reply: Ends
    state: str
    """Of an open TCP connection that both sides know, else ""."""
    seconds_left: int
    request: bytes
    """The body of the request that deletes it."""


def encode_dumps(family: int, *, only_tcp: bool) -> Iterator[bytes]:
    """Yield the bodies of the requests that together list the flows with NAT.

    A busy firewall has so many others that reading them would stall a move for seconds. Linux leaves out other
    protocols since 5.8, and flows without NAT since 5.15.
    """
    protocol = _encode_filter(IPPROTO_TCP) if only_tcp else b""
    for nat in (_DESTINATION_NAT, _SOURCE_NAT):
        status = (netlink.attribute(kind, nat.to_bytes(4, "big")) for kind in (_STATUS, _STATUS_MASK))
        yield b"".join((bytes([family, 0, 0, 0]), protocol, *status))


def encode_udp_dump(family: int) -> bytes:
    """Return the body of the request that lists the UDP flows. Some kernels invert a filter for an IPv6 address."""
    return bytes([family, 0, 0, 0]) + _encode_filter(IPPROTO_UDP)


def _encode_filter(protocol: int) -> bytes:
    wanted = netlink.nested(_ORIGINAL, netlink.nested(2, netlink.attribute(1, bytes([protocol]))))
    return wanted + netlink.nested(_FILTER, netlink.attribute(1, _BY_PROTOCOL))


def select_stale(body: memoryview, left: Container[bytes], arrived: Container[bytes]) -> bytes | None:
    """Return the request that deletes an entry of a dump, if it is a UDP flow that a move of its VIP has outdated.

    At a VIP that has arrived, a flow with NAT may be new, or a copy from the former master, so it stays. One without
    loses nothing, and would keep its sender from a rule of NAT for as long as it sends.
    """
    found = netlink.attributes(body[4:])
    protocol, original = _parse_tuple(found[_ORIGINAL])
    if protocol != IPPROTO_UDP or not (original.destination in left or original.destination in arrived):
        return None
    _protocol, reply = _parse_tuple(found[_REPLY])  # IPVS translates without the flags of NAT
    has_nat = reply != Ends(original.destination, original.destination_port, original.source, original.source_port)
    return _encode_deletion(body, found) if original.destination in left or not has_nat else None


def _encode_deletion(body: memoryview, found: dict[int, memoryview]) -> bytes:
    identity = (netlink.attribute(kind, bytes(found[kind])) for kind in (_ID, _ZONE) if kind in found)
    return b"".join((bytes(body[:4]), netlink.nested(_ORIGINAL, bytes(found[_ORIGINAL])), *identity))


def parse_translation(body: memoryview, *, only_open: bool) -> Translation | None:
    """Read an entry of a dump; None if it has no NAT. only_open: also if it is no open TCP connection."""
    found = netlink.attributes(body[4:])
    status = _read_number(found, _STATUS)
    if not status & (_SOURCE_NAT | _DESTINATION_NAT):
        return None
    tcp = netlink.attributes(found[_PROTOCOL_INFO]).get(1) if _PROTOCOL_INFO in found else None
    state = OPEN_STATES.get(_read_number(netlink.attributes(tcp), 1), "") if tcp and status & _SEEN_REPLY else ""
    if only_open and not state:
        return None
    (protocol, original), (_protocol, reply) = _parse_tuple(found[_ORIGINAL]), _parse_tuple(found[_REPLY])
    request = _encode_deletion(body, found)
    return Translation(protocol == IPPROTO_TCP, original, reply, state, _read_number(found, _TIMEOUT), request)


def measure_silence(flow: Translation, timeouts: Mapping[str, int]) -> int:
    """Return the seconds since the last packet of an open connection, in either direction.

    Each packet starts the timeout of its state again, or a shorter one while data is under way.
    """
    started = (timeouts[name] for name in (flow.state, *_SHORTER) if timeouts[name] >= flow.seconds_left)
    return max(0, min(started, default=0) - flow.seconds_left - 1)  # the kernel rounds down


def _parse_tuple(view: memoryview) -> tuple[int, Ends]:
    """Return the protocol too. ICMP has no ports."""
    parts = netlink.attributes(view)
    addresses, transport = netlink.attributes(parts[1]), netlink.attributes(parts[2])
    source, destination = (bytes(addresses[kind]) for kind in ((1, 2) if 1 in addresses else (3, 4)))
    return _read_number(transport, 1), Ends(source, _read_number(transport, 2), destination, _read_number(transport, 3))


def _read_number(found: dict[int, memoryview], kind: int) -> int:
    return int.from_bytes(found.get(kind, b""), "big")
