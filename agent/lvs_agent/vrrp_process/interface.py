# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a virtual router's interface: index, MAC, source address and faults. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from ..link import state as link

if TYPE_CHECKING:
    from ..plan.vrrp import Instance


@dataclass(frozen=True)
class Place:
    """What a virtual router has on its interface. source: packed, b"" if none; there: whether sockets can be opened.

    others: name, index and MAC of the interfaces of virtual addresses and routes, because encoded messages contain
    them. up: whether the interface is; with dont_track_primary a router stays MASTER without that.
    """

    index: int = 0
    mac: bytes = b""
    source: bytes = b""
    faults: tuple[Cause, ...] = ()
    others: tuple[tuple[str, int, bytes], ...] = ()
    there: bool = False
    up: bool = True

    def needs_announcing(self, before: Place) -> bool:
        """Whether the neighbours of a master may have a wrong MAC address for it after this change."""
        return (self.up and not before.up) or not set(self.others) <= set(before.others)


def read_place(plan: Instance, links: link.Links, vips: frozenset[bytes] = frozenset(), current: bytes = b"") -> Place:
    """Evaluate the plan's interface in its present state.

    vips: the addresses that move with any instance of this host. Adverts are never sent from them.
    current: the source address so far.
    """
    name = plan.interface
    interface = link.named(links, name)
    carriers = (link.named(links, each) for each in sorted(_carriers(plan)))
    others = tuple((each.name, each.index, each.mac) for each in carriers if each is not None)
    if not name:
        return Place(0, b"", plan.source or b"", tuple(_own_faults(plan, links)), others, there=True)
    if interface is None:
        return Place(faults=(Cause(CauseKind.INTERFACE_MISSING, name),), others=others)
    faults: list[Cause] = []
    if not interface.up and plan.track_primary:
        faults.append(Cause(CauseKind.INTERFACE_DOWN, name))
    faults += [
        Cause(CauseKind.INTERFACE_MISSING, each.name)
        for each in plan.devices
        if not link.is_device_present(links, each)
    ]
    speaks = link.named(links, plan.own.advert_interfaces[0])
    source = plan.source or (link.primary(speaks, plan.family, vips, current) if speaks else None) or b""
    if not source:
        faults.append(Cause(CauseKind.NO_ADDRESS, name))
    faults += _own_faults(plan, links)
    return Place(interface.index, interface.mac, source, tuple(faults), others, there=True, up=interface.up)


def interfaces_of(plan: Instance) -> frozenset[str]:
    """The names of the interfaces on which a router depends; its configured source address may be on any."""
    devices = (name for each in plan.devices for name in (each.name, each.base))
    return frozenset((plan.interface, *plan.own.advert_interfaces, *devices, *_carriers(plan)))


def _carriers(plan: Instance) -> set[str]:
    """The interfaces of its addresses and routes."""
    routes = (each for each in plan.settings.addresses if isinstance(each, link.Route))
    return {address.interface for address in plan.addresses} | {hop.interface for each in routes for hop in each.hops}


def _own_faults(plan: Instance, links: link.Links) -> Iterator[Cause]:
    """Faults from missing unicast peers and a missing source address."""
    if plan.needs_peer:
        yield Cause(CauseKind.NO_PEER)
    # peers send to the source address, and the kernel sends IPv6 only from an address of its own
    needed = plan.track_source or plan.peers or (plan.family == 6 and not plan.own.vmac)
    if needed and plan.source and not link.has_address(links, plan.source):
        yield Cause(CauseKind.SOURCE_MISSING, text(plan.source))


def text(address: bytes) -> str:
    """A packed address as text, '' for b""."""
    return str(ip_address(address)) if address else ""
