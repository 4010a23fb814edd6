# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans what concerns the host rather than one virtual router: static kernel objects, sysctls, the packet filter,
interface delays and the spacing of announcements. Pure.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..link.debounce import Delay
from ..link.no_accept import NoAcceptFilter
from ..link.state import Address
from ..vrrp.pacing import Pace
from . import address as plan_address
from . import devices as plan_devices
from . import routes as plan_routes

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..link.state import KernelObject

_DEFAULT_INTERFACE = "eth0"
_ETHERNET_MTU = 1500
FILTER = "packet filter"
"""The kind of tracked object by which an instance with no_accept depends on the nftables rules."""


def default_interface(document: model.Document) -> str:
    """The interface of a static address without one."""
    return effective.global_defs(document).default_interface or _DEFAULT_INTERFACE


def static(document: model.Document) -> tuple[KernelObject, ...]:
    """static_ipaddress, static_routes, static_rules."""
    where = default_interface(document)
    addresses = (plan_address.address(line, line.dev or where) for line in document.static_ipaddress)
    routes = (plan_routes.route(line) for line in document.static_routes)
    rules = (plan_routes.rule(line) for line in document.static_rules)
    return tuple(dict.fromkeys((*addresses, *routes, *rules)))


def restored_addresses(document: model.Document) -> frozenset[Address]:
    """The static addresses that are restored when another program removes them."""
    tracked_lines = tuple(line for line in document.static_ipaddress if not line.no_track)
    return frozenset(
        each for each in static(replace(document, static_ipaddress=tracked_lines)) if isinstance(each, Address)
    )


def restored_routes(document: model.Document) -> tuple[KernelObject, ...]:
    """The static routes and rules that are restored when another program removes them."""
    routes = (plan_routes.route(line) for line in document.static_routes if not line.no_track)
    rules = (plan_routes.rule(line) for line in document.static_rules if not line.no_track)
    return tuple(dict.fromkeys((*routes, *rules)))


def track_group_interfaces(document: model.Document, instance: str) -> tuple[str, ...]:
    """Interfaces whose loss is a fault of this instance: as in keepalived, those of its track_groups' objects."""
    groups = {group.name for group in document.track_groups if instance in (group.group or ())}
    where = default_interface(document)
    names: list[str | None] = [
        line.dev or where for line in document.static_ipaddress if line.track_group in groups and not line.no_track
    ]
    names += (line.dev for line in document.static_routes if line.track_group in groups and not line.no_track)
    names += (line.iif for line in document.static_rules if line.track_group in groups and not line.no_track)
    return tuple(name for name in dict.fromkeys(names) if name)


def settings(document: model.Document, owns: Iterable[plan_devices.Own]) -> Mapping[str, int]:
    """The minimum values of sysctls below /proc/sys/net; 0 for one that has to be off."""
    sysctls = dict(plan_devices.settings(owns))
    for block in document.vrrp_instances:
        if block.promote_secondaries and block.interface:
            sysctls[f"ipv4/conf/{block.interface}/promote_secondaries"] = 1
    if effective.global_defs(document).disable_local_igmp:
        sysctls["ipv4/igmp_link_local_mcast_reports"] = 0
    return sysctls


def size_receive_buffer(document: model.Document, block: model.VrrpInstance) -> int:
    """Return the bytes that an instance adds to the receive buffer of its socket; 0 if the file asks for none.

    Both policies count a full Ethernet frame for each advert, since the kernel needs about that much for any packet.
    """
    glob = effective.global_defs(document)
    words = [word.upper() for word in glob.vrrp_rx_bufs_policy or ()]
    if block.kernel_rx_buf_size:
        return block.kernel_rx_buf_size
    if words and words[0].isdecimal():
        return int(words[0])
    if "MTU" in words or "ADVERT" in words:
        return (glob.vrrp_rx_bufs_multiplier or 3) * _ETHERNET_MTU
    return 0


def plan_no_accept(document: model.Document, unaccepted: Iterable[Address]) -> NoAcceptFilter:
    """The addresses whose packets are dropped, and the nftables settings."""
    glob = effective.global_defs(document)
    return NoAcceptFilter(
        addresses=frozenset(each.address for each in unaccepted),
        table=glob.nftables or "lvs_agent",
        priority=-1 if glob.nftables_priority is None else glob.nftables_priority,
        counters=bool(glob.nftables_counters),
    )


def delays(document: model.Document) -> Mapping[str, Delay]:
    """interface_up_down_delays, by interface; without an up delay it is the down delay."""
    return {
        line.interface: Delay(line.down, line.down if line.up is None else line.up)
        for line in document.interface_up_down_delays
    }


def paces(document: model.Document, interfaces: Iterable[str]) -> Mapping[str, Pace]:
    """The pauses between announcements, for those of the interfaces that have any."""
    by_interface: dict[str, Pace] = {}
    for interface in interfaces:
        garp, gna = effective.garp_pauses(document, interface)
        if garp or gna:
            by_interface[interface] = Pace(_lane(document, interface), garp, gna)
    return by_interface


def _lane(document: model.Document, interface: str) -> str:
    """The name of the interface's queue, which is shared within a garp_group."""
    for number, group in enumerate(document.garp_groups):
        if interface == group.interface or interface in (group.interfaces or ()):
            return f"garp_group {number}"
    return interface
