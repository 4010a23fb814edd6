# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes with which a master looks for another host that has its VIP. Pure.

An ARP probe (RFC 5227 2.1.1) or a neighbour solicitation from the host's own address changes no neighbour's entry for
the VIP, and the reply goes only to this host. Both are broadcast, because lost multicast is a cause of split brain.
"""

from __future__ import annotations

import ipaddress
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.segment import frames

from ..link import state as link

if TYPE_CHECKING:
    from ..plan.vrrp import Instance

_NOBODY = ipaddress.IPv4Address(frames.DUMMY_ADDRESS).packed


class Probe(NamedTuple):
    """The frames for one VIP, and the interface by which they leave."""

    interface: link.Interface
    frame: bytes
    proxy_tests: dict[bytes, bytes]
    """Probes by packed address. No other host has these addresses, so whatever replies is a proxy."""
    virtual_mac: bytes
    """The MAC address with which every master of this virtual router replies; empty without use_vmac."""


def select_vip(plan: Instance) -> link.Address | None:
    """Return the VIP that stands for the virtual router; None if its master sets none, as with active_active."""
    advertised = set(plan.advertised)
    vips = [vip for vip in plan.addresses if vip.address in advertised]
    # unrelated IPv6 clusters may well use the same link-local address
    return min(vips, key=lambda vip: vip.address.startswith(b"\xfe\x80"), default=None)


def encode_probe(plan: Instance, vip: link.Address, links: link.Links, *, like_client: bool = False) -> Probe | None:
    """Return the probe, or None where a reply would prove nothing or do harm. like_client: IPv6 uses multicast."""
    if plan.commands is not None:
        return None  # an API moves the VIP, and the network replies as it likes
    name, virtual_mac = vip.interface, b""
    for device in plan.devices:
        if device.name == vip.interface and device.mac:
            name, virtual_mac = device.base, device.mac
    if virtual_mac and (virtual_mac != plan.own.vmac or name != plan.interface):
        return None  # the switches would learn the rival's port from its reply, and no advert would undo that
    interface = link.named(links, name)
    if interface is None or len(interface.mac) != 6 or interface.flags & (link.IFF_NOARP | link.IFF_LOOPBACK):
        return None
    family = 4 if len(vip.address) == 4 else 6  # an excluded address may be of the other one
    source = link.primary(interface, family, {address.address for address in plan.addresses}) or b""
    if family == 6 and not source:
        return None
    tested = [source] if source else []
    if family == 4:
        tested.append(_NOBODY)
    proxy_tests = {address: frames.make_broadcast(encode_frame(interface.mac, source, address)) for address in tested}
    frame = encode_frame(interface.mac, source, vip.address)
    return Probe(interface, frame if like_client else frames.make_broadcast(frame), proxy_tests, virtual_mac)


def encode_frame(own_mac: bytes, source: bytes, address: bytes) -> bytes:
    """Return the frame that asks who has a packed address. source: only for IPv6."""
    mac, target = own_mac.hex(":"), ipaddress.ip_address(address)
    if isinstance(target, ipaddress.IPv4Address):
        return frames.arp_probe(mac, mac, target)
    return frames.solicitation(mac, mac, ipaddress.IPv6Address(source), target)
