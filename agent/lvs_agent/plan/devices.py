# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The macvlans and ipvlans of virtual routers: use_vmac, use_vmac_addr, use_ipvlan. Pure.

The names are vrrp.VRID for IPv4 and vrrp6.VRID for IPv6 (vmac_prefix for vrrp) on the instance's interface;
vrrp1.VRID and so on (vmac_addr_prefix) for single addresses on others. MAC addresses are RFC 9568 7.3's.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from ipaddress import ip_interface
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..link.state import IPVLAN_BRIDGE, IPVLAN_PRIVATE, IPVLAN_VEPA, Address, Device, KernelObject, Raised
from . import address as plan_address

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_IPVLAN = {"bridge": IPVLAN_BRIDGE, "private": IPVLAN_PRIVATE, "vepa": IPVLAN_VEPA}
_NODAD = 0x02
NETWORK_METRIC = 32768
"""Of the IPv4 route that an address makes on one of these devices. With 0 it would win over that of the interface
below, which has a metric under NetworkManager and with DHCP. Health checks would then come from the virtual address,
and with a strict rp_filter the host's own address would be unreachable."""


@dataclass(frozen=True)
class Own:
    """The interfaces of one instance. `vmac` is the source MAC of its adverts, b"" for the interface's own.

    `by_place` gives the interface for an address, by (interface, family), where family 0 means any.
    `advert_interfaces`: the interfaces on which adverts may arrive. `holds`: objects that exist as long as the
    instance, `raises`: interfaces that are up while it is MASTER.
    """

    advert_interfaces: tuple[str, ...] = ()
    holds: tuple[KernelObject, ...] = ()
    raises: tuple[Raised, ...] = ()
    vmac: bytes = b""
    by_place: tuple[tuple[tuple[str, int], str], ...] = ()
    source: bytes | None = None


def own(document: model.Document) -> Mapping[str, Own]:
    """By the name of the instance."""
    used_names = {name for block in document.vrrp_instances for name in _configured_names(block)}
    assigned_names: set[str] = set()
    owned = {}
    for block in document.vrrp_instances:
        owned[block.name] = _own(document, _with_default_names(block, assigned_names), used_names)
        assigned_names.update(_configured_names(block))
    return owned


def _with_default_names(block: model.VrrpInstance, assigned_names: set[str]) -> model.VrrpInstance:
    """Use the default name if another instance already has the configured one, as in keepalived."""
    if assigned_names.isdisjoint(_configured_names(block)):
        return block
    vmac, ipvlan = block.use_vmac, block.use_ipvlan
    return replace(
        block,
        use_vmac=None if vmac is None else replace(vmac, name=None),
        use_ipvlan=None if ipvlan is None else replace(ipvlan, name=None),
    )


def _configured_names(block: model.VrrpInstance) -> Iterator[str]:
    for line in (block.use_vmac, block.use_ipvlan):
        if line is not None and line.name:
            yield line.name


def virtual_mac(family: int, vrid: int) -> bytes:
    """RFC 9568 7.3."""
    return bytes((0, 0, 0x5E, 0, 1 if family == 4 else 2, vrid))


def group(text: str | None) -> int:
    """The number of an interface group. Raises ValueError for a name that is not `default`."""
    return 0 if text in (None, "default") else int(text or "", 0)


def _own(document: model.Document, block: model.VrrpInstance, used_names: set[str]) -> Own:
    base, family, vrid = block.interface or block.vrf or "", effective.family(block), block.virtual_router_id or 0
    prefix = effective.global_defs(document).vmac_prefix or "vrrp"
    usual = f"{prefix}{'6' if family == 6 else ''}.{vrid}"
    if block.use_ipvlan is not None:
        return _ipvlan(
            block.use_ipvlan, base, block.use_ipvlan.name or _choose_unused_name(usual, prefix, vrid, used_names)
        )
    places: dict[tuple[str, int], Device] = {}
    line = block.use_vmac
    macs = {4: virtual_mac(4, vrid), 6: virtual_mac(6, vrid)}
    if line is not None:
        name = line.name or _choose_unused_name(usual, prefix, vrid, used_names)
        if line.mac and not effective.strict(document, block):
            macs[family] = _mac(line.mac, vrid)
        places[base, 0] = Device(name, base, macs[family], group=group(line.group))
    elsewhere = effective.global_defs(document).vmac_addr_prefix or prefix
    for item in block.all_addresses:
        kind, on = 6 if ":" in item.address else 4, item.dev or base
        other = on != base or kind != family or line is None
        if other and (item.use_vmac or (block.use_vmac_addr and line is not None)) and (on, kind) not in places:
            places[on, kind] = Device(_choose_unused_name("", elsewhere, vrid, used_names), on, macs[kind])
    first = places.get((base, 0))
    unicast = bool(block.unicast_peer)
    return Own(
        advert_interfaces=(base, first.name) if first is not None and not unicast else (base,),
        holds=tuple(places.values()),
        raises=tuple(Raised(device.name) for device in places.values()),
        vmac=first.mac if first is not None and not unicast and not _from_base(document, block) else b"",
        by_place=tuple((place, device.name) for place, device in places.items()),
    )


def _from_base(document: model.Document, block: model.VrrpInstance) -> bool:
    return bool(block.vmac_xmit_base) and not effective.strict(document, block)


def _ipvlan(line: model.UseIpvlan, base: str, name: str) -> Own:
    device = Device(name, base, b"", _IPVLAN[line.mode or "bridge"], group(line.group))
    holds: tuple[KernelObject, ...] = (device, Raised(name))
    source = None
    if line.address:
        where = ip_interface(line.address)
        source = where.ip.packed
        holds += (_with_metric(Address(source, where.network.prefixlen, name, flags=_NODAD * (where.version == 6))),)
    return Own(advert_interfaces=(name,), holds=holds, by_place=(((base, 0), name),), source=source)


def place(own: Own, item: model.VirtualAddress, interface: str) -> str:
    """The interface on which to set an address."""
    on, kind = item.dev or interface, 6 if ":" in item.address else 4
    places = dict(own.by_place)
    return places.get((on, kind)) or places.get((on, 0)) or on


def place_address(own: Own, item: model.VirtualAddress, interface: str) -> Address:
    """The address to set for a line of an instance on `interface`."""
    address = plan_address.address(item, place(own, item, interface))
    return _with_metric(address) if address.interface in dict(own.by_place).values() else address


def _with_metric(address: Address) -> Address:
    has_network = len(address.address) == 4 and address.prefixlen < 32
    return replace(address, metric=NETWORK_METRIC) if has_network else address


def _choose_unused_name(usual: str, prefix: str, vrid: int, used_names: set[str]) -> str:
    """The default name, or the first unused numbered one."""
    counted = (f"{prefix}{number}.{vrid}" for number in itertools.count(1))
    name = next(each for each in itertools.chain([usual] if usual else [], counted) if each not in used_names)
    used_names.add(name)
    return name


def _mac(text: str, vrid: int) -> bytes:
    """Parse a MAC of six octets, or of five with the VRID as the last."""
    octets = bytes(int(octet, 16) for octet in text.rstrip(":").split(":"))
    return octets if len(octets) == 6 else octets + bytes((vrid,))


def settings(owns: Iterable[Own]) -> Mapping[str, int]:
    """Minimum values of sysctls below /proc/sys/net for the interfaces below macvlans.

    These must answer and send ARP only with their own addresses, because the virtual ones belong to the virtual MAC.
    """
    devices = (each for own in owns for each in own.holds if isinstance(each, Device) and each.mac)
    words = (("arp_ignore", 1), ("arp_announce", 2))
    bases = sorted({device.base for device in devices})
    return {f"ipv4/conf/{base}/{word}": minimum for base in bases for word, minimum in words}
