# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Route netlink messages (rtnetlink(7)) to create, configure and remove our own interfaces and set them up or down.
Pure.

They refer to interfaces by name, so that they can be encoded before the interface exists.
"""

from __future__ import annotations

import struct
from collections.abc import Mapping

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..system.netlink import CREATE, EXCL, REQUEST, attribute, frame, nested
from .state import IFF_UP, Device, Raised

RTM_NEWLINK, RTM_DELLINK = 16, 17
_ADDRESS, _IFNAME, _LINK, _MASTER, _LINKINFO, _AF_SPEC, _GROUP = 1, 3, 5, 10, 18, 26, 27  # IFLA_*
_KIND, _DATA = 1, 2  # IFLA_INFO_*
_AF_INET, _AF_INET6 = 2, 10
_INET_CONF, _INET6_ADDR_GEN_MODE, _GEN_NONE = 1, 8, 1

DEVCONF = {"rp_filter": 8, "arp_announce": 18, "arp_ignore": 19, "promote_secondaries": 20}
"""IPV4_DEVCONF_* of linux/ip.h, by the name of the sysctl."""
INET = {"rp_filter": 2, "arp_ignore": 1, "promote_secondaries": 1}
"""Settings of a macvlan. rp_filter 2 (loose): replies to its packets leave by another interface; the larger of this and
conf/all counts. arp_ignore 1: ARP is answered only for its own addresses. promote_secondaries: removing an address does
not remove its secondary ones."""


def create(device: Device, base: int, sequence: int) -> bytes:
    """Create the interface, set down. base: the index of the interface below."""
    if device.mac:
        data = attribute(1, struct.pack("=I", device.mode))  # IFLA_MACVLAN_MODE
    else:
        data = attribute(1, struct.pack("=H", 0)) + attribute(2, struct.pack("=H", device.mode))  # L2, and flags
    info = attribute(_KIND, octets(device.kind)) + nested(_DATA, data)
    body = attribute(_LINK, struct.pack("=I", base)) + nested(_LINKINFO, info)
    if device.mac:
        body += attribute(_ADDRESS, device.mac)
    if device.group:
        body += attribute(_GROUP, struct.pack("=I", device.group))
    return _message(RTM_NEWLINK, REQUEST | CREATE | EXCL, device.name, body, sequence)


def disable_link_local(name: str, sequence: int) -> bytes:
    """Disable the IPv6 address that the kernel derives from the MAC."""
    inet6 = nested(_AF_INET6, attribute(_INET6_ADDR_GEN_MODE, struct.pack("=B", _GEN_NONE)))
    return _message(RTM_NEWLINK, REQUEST, name, nested(_AF_SPEC, inet6), sequence)


def configure(name: str, values: Mapping[str, int], sequence: int) -> bytes:
    """Set IPv4 sysctls of an interface, by their names in DEVCONF."""
    return _message(RTM_NEWLINK, REQUEST, name, nested(_AF_SPEC, _inet(values)), sequence)


def _inet(values: Mapping[str, int]) -> bytes:
    conf = b"".join(attribute(DEVCONF[word], struct.pack("=I", value)) for word, value in values.items())
    return nested(_AF_INET, nested(_INET_CONF, conf))


def join_vrf(device: Device, vrf: int, sequence: int) -> bytes:
    """Move the interface into the VRF with this index, or with 0 out of its VRF."""
    return _message(RTM_NEWLINK, REQUEST, device.name, attribute(_MASTER, struct.pack("=I", vrf)), sequence)


def remove(device: Device, sequence: int) -> bytes:
    """Remove the interface, with all its addresses and routes."""
    return _message(RTM_DELLINK, REQUEST, device.name, b"", sequence)


def set_link_state(link: Raised, sequence: int, *, down: bool = False) -> bytes:
    """Set an interface up or down."""
    return _message(RTM_NEWLINK, REQUEST, link.interface, b"", sequence, flags=(0 if down else IFF_UP, IFF_UP))


def _message(
    kind: int, request_flags: int, name: str, body: bytes, sequence: int, flags: tuple[int, int] = (0, 0)
) -> bytes:
    parts: list[bytes] = [struct.pack("=BxHiII", 0, 0, 0, *flags), attribute(_IFNAME, octets(name) + b"\0"), body]
    payload = b"".join(parts)
    return frame(kind, request_flags, sequence, payload)
