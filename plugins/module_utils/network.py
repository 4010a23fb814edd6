# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Well-known ports and groups, the Internet checksum, and endpoints as text. Shared with the agent. Pure."""

from __future__ import annotations

import functools
import struct
from collections.abc import Iterable, Sequence
from ipaddress import ip_address, ip_network

VRRP_PROTOCOL = 112  # RFC 9568 5.1.1.4
VRRP_GROUP4, VRRP_GROUP6 = "224.0.0.18", "ff02::12"  # RFC 9568 5.1.1.2, 5.1.2.2
BFD_PORT, BFD_MULTIHOP_PORT = 3784, 4784  # RFC 5881 4, RFC 5883 5
SYNC_GROUP, SYNC_PORT = "224.0.0.81", 8848
"""The defaults of the kernel's IPVS sync daemon."""
PEER_PORT = 9651
"""The default TCP port of the link between directors."""
CONNTRACKD_PORT, CONNTRACKD_MODULE = 3780, "nf_conntrack_netlink"
"""For conntrack_sync: the UDP port of conntrackd, and the kernel module that it talks to."""
RETAINED_LABEL = "lo:finishing"
"""The label of a former VIP that a host keeps only for its open connections. The host does not have such an address."""

SSH_PORTS = (22, 2222)
"""Since 9.8, OpenSSH penalises an address for each connection without a login (PerSourcePenalties)."""


def checksum(data: bytes) -> int:
    """RFC 1071: the ones' complement of the ones' complement sum of the 16-bit words; 0 if `data` includes it."""
    if len(data) & 1:
        data += b"\0"
    total: int = sum(struct.unpack(f"!{len(data) // 2}H", data))
    while total >> 16:
        total = (total & 0xFFFF) + (total >> 16)
    return ~total & 0xFFFF


def format_host(address: str) -> str:
    """An address or name as it stands before a port: an IPv6 address in brackets (RFC 5952, section 6)."""
    return f"[{address}]" if ":" in address else address


def format_endpoint(address: str, port: int | str) -> str:
    """192.0.2.1:80 or [2001:db8::1]:80."""
    return f"{format_host(address)}:{port}"


def format_ports(ranges: Iterable[Sequence[int]]) -> str:
    """80,10000-20000 for ranges, each given by its first and last port."""
    return ",".join(str(first) if first == last else f"{first}-{last}" for first, last in ranges)


def parse_server(text: str) -> tuple[str, int | None]:
    """Parse ADDRESS, ADDRESS:PORT, [ADDRESS]:PORT, or [ADDRESS]:PROTOCOL:PORT as in the status and the log.

    Raises ValueError with a text for the operator.
    """
    address, port = text, None
    if text.startswith("["):
        address, _bracket, rest = text[1:].partition("]")
        port = rest[1:] if rest else None
        protocol, _colon, last = rest[1:].partition(":")
        if protocol.lower() in ("tcp", "udp", "sctp", "none"):
            port = None if last == "0" else last
    elif text.count(":") == 1:
        address, _colon, port = text.partition(":")
    try:
        packed, number = ip_address(address), None if port is None else int(port)
    except ValueError:
        raise ValueError(f"{text!r} is not a valid server: write ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT") from None
    if number is not None and not 0 < number < 65536:
        raise ValueError(f"{text!r}: the port must be from 1 to 65535")
    return str(packed), number


@functools.lru_cache(maxsize=65536)
def normalise_address(address: str) -> str:
    """Return the canonical text of an address. Other texts stay as they are."""
    if ":" not in address:  # an IPv4 address has only one spelling
        return address
    try:
        return str(ip_address(address))
    except ValueError:
        return address


def is_address(text: object) -> bool:
    """Return whether a value is an IP address."""
    try:
        ip_address(str(text))
    except ValueError:
        return False
    return True


def family_of(address: str) -> int:
    """The IP version of an address or network."""
    return 6 if ":" in address else 4


def is_within(address: str, networks: Iterable[str]) -> bool:
    """Whether one of these networks or addresses contains the address. Raises ValueError."""
    return any(ip_address(address) in ip_network(one, strict=False) for one in networks)
