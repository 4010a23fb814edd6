# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Types for interfaces, addresses, routes and rules, and the update of the interfaces by a kernel message. Pure.

Addresses are packed. netlink_io.py receives the messages.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Union

IFF_UP, IFF_LOOPBACK, IFF_RUNNING, IFF_NOARP = 0x1, 0x8, 0x40, 0x80
IFA_F_SECONDARY, IFA_F_DADFAILED, IFA_F_TENTATIVE = 0x01, 0x08, 0x40
MACVLAN_PRIVATE, IPVLAN_BRIDGE, IPVLAN_PRIVATE, IPVLAN_VEPA = 1, 0, 1, 2
_SIBLINGS = {"macvlan": ("macvlan", "macvtap"), "ipvlan": ("ipvlan", "ipvtap")}
"""The kernel does not stack these kinds: it puts the new interface on the one below its base."""


@dataclass(frozen=True)
class Address:
    """An address to set, from a line of virtual_ipaddress. `flags` are IFA_F_*.

    `preferred` is preferred_lft in seconds, None without limit. `broadcast` and `peer` are packed. `metric` is that of
    the route to its network.
    """

    address: bytes
    prefixlen: int
    interface: str
    scope: int = 0
    label: str = ""
    broadcast: bytes | None = None
    peer: bytes | None = None
    flags: int = 0
    preferred: int | None = None
    metric: int = 0


@dataclass(frozen=True)
class Hop:
    """A route's next hop: a packed gateway, an interface's name (both optional), and the `weight` among several.

    `encap` is the tunnel for its packets: LWTUNNEL_ENCAP_* and the packed attributes of linux/lwtunnel.h.
    """

    gateway: bytes | None = None
    interface: str = ""
    weight: int = 1
    onlink: bool = False
    realms: int | None = None
    encap: tuple[int, bytes] | None = None


@dataclass(frozen=True)
class Route:
    """A route to set. `destination` is packed, with `prefixlen` (zeros and 0: default); RT_* and RTN_* are numbers.

    `scope` None: the kernel's choice. `metrics` are pyroute2's names of RTAX_* and their numbers. `realms` is (source
    << 16) | destination, `expires` in seconds, `sources` the source network (IPv6).
    """

    destination: bytes
    prefixlen: int
    hops: tuple[Hop, ...] = ()
    table: int = 254
    kind: int = 1
    scope: int | None = None
    protocol: int = 18
    source: bytes | None = None
    priority: int | None = None
    tos: int = 0
    metrics: tuple[tuple[str, int | str], ...] = ()
    realms: int | None = None
    expires: int | None = None
    preference: int | None = None
    sources: tuple[bytes, int] | None = None


@dataclass(frozen=True)
class Rule:
    """A routing rule to set. `source` and `destination` are (packed, prefixlen); `action` is FR_ACT_*.

    `family` is 4 or 6. `sport` and `dport` are (first, last).
    """

    family: int
    priority: int
    table: int = 254
    action: int = 1
    source: tuple[bytes, int] | None = None
    destination: tuple[bytes, int] | None = None
    iif: str = ""
    oif: str = ""
    mark: tuple[int, int] | None = None
    tos: int = 0
    invert: bool = False
    ipproto: int | None = None
    sport: tuple[int, int] | None = None
    dport: tuple[int, int] | None = None
    suppress_prefixlength: int | None = None
    protocol: int = 18
    suppress_group: int | None = None
    realms: int | None = None
    tunnel: int | None = None
    users: tuple[int, int] | None = None
    l3mdev: bool = False
    goto: int | None = None


@dataclass(frozen=True)
class Device:
    """An interface of our own on `base`: a macvlan with `mac` in private mode, or an ipvlan (`mac` empty).

    `mode` is a macvlan's MACVLAN_MODE_*, an ipvlan's IPVLAN_F_*; `group` the kernel's interface group.
    """

    name: str
    base: str
    mac: bytes = b""
    mode: int = MACVLAN_PRIVATE
    group: int = 0

    @property
    def kind(self) -> str:
        """The kernel's name for the kind of interface."""
        return "macvlan" if self.mac else "ipvlan"


@dataclass(frozen=True)
class Raised:
    """An interface to set up, by its name."""

    interface: str


KernelObject = Union[Address, Route, Rule, Device, Raised]
"""An object that a virtual router sets as MASTER, or that exists as long as the agent runs."""


@dataclass(frozen=True)
class KernelAddress:
    """An address in the kernel."""

    address: bytes
    prefixlen: int
    scope: int
    flags: int


@dataclass(frozen=True)
class Interface:
    """An interface in the kernel; `flags` are IFF_*, where IFF_RUNNING means carrier and operational state.

    `kind` is the driver's name if the kernel reports it (macvlan, vrf), `base` the index of the interface below,
    `master` that of the VRF, bridge or bond that it belongs to.
    """

    index: int
    name: str
    flags: int
    mac: bytes
    mtu: int
    addresses: tuple[KernelAddress, ...] = ()
    kind: str = ""
    base: int = 0
    master: int = 0

    @property
    def up(self) -> bool:
        """Whether it is set up and has a carrier."""
        return self.flags & (IFF_UP | IFF_RUNNING) == IFF_UP | IFF_RUNNING

    @cached_property
    def packed(self) -> frozenset[bytes]:
        """Its addresses, for searching."""
        return frozenset(address.address for address in self.addresses)


@dataclass(frozen=True)
class LinkSeen:
    """An interface is new or has changed."""

    index: int
    name: str
    flags: int
    mac: bytes
    mtu: int
    kind: str = ""
    base: int = 0
    master: int = 0


@dataclass(frozen=True)
class LinkGone:
    """An interface was removed."""

    index: int


@dataclass(frozen=True)
class AddressSeen:
    """An address is new or has changed."""

    index: int
    held: KernelAddress


@dataclass(frozen=True)
class AddressGone:
    """An address was removed."""

    index: int
    address: bytes
    prefixlen: int


@dataclass(frozen=True)
class RouteGone:
    """A rule, or a route that the kernel did not create itself, was removed. `index` is unused."""

    index: int = 0


@dataclass(frozen=True)
class SettingChanged:
    """A sysctl of an interface changed (`index` below 1: of all). The kernel reports only some, such as forwarding and
    rp_filter.
    """

    index: int


LinkEvent = Union[LinkSeen, LinkGone, AddressSeen, AddressGone, RouteGone, SettingChanged]
Links = Mapping[int, Interface]
"""Interfaces by index."""


class Snapshot(dict[int, Interface]):
    """Links that no longer change, so that `named` need not search them."""

    @cached_property
    def by_name(self) -> dict[str, Interface]:
        """The same interfaces by name."""
        return {each.name: each for each in self.values()}


def changed_names(before: Links, after: Links) -> set[str]:
    """The old and new names of the interfaces that were added, removed or changed."""
    return {
        each.name
        for one, other in ((before, after), (after, before))
        for index, each in one.items()
        if other.get(index) is not each
    }


def lacks_routes(links: Links, message: LinkEvent) -> bool:
    """Whether routes or rules may be lost after a message that is not applied to `links` yet.

    The kernel sends no messages about routes removed with an interface that is set down (net/ipv4/fib_frontend.c,
    fib_disable_ip). So an interface that comes up counts as having none. It may already be up again when the message
    about its going down is read. Nor does it report the routes that go with an IPv4 address (fib_del_ifaddr).
    """
    if isinstance(message, LinkSeen):
        before = links.get(message.index)
        return bool(message.flags & IFF_UP) and not (before is not None and before.flags & IFF_UP)
    return isinstance(message, (RouteGone, AddressGone))


def apply(links: Links, message: LinkEvent) -> dict[int, Interface]:
    """`links` after one message. Messages about addresses of an unknown interface are ignored."""
    changed = Snapshot(links)
    old = changed.get(message.index)
    if isinstance(message, LinkSeen):
        addresses = old.addresses if old else ()
        changed[message.index] = Interface(
            message.index,
            message.name,
            message.flags,
            message.mac,
            message.mtu,
            addresses,
            message.kind,
            message.base,
            message.master,
        )
    elif isinstance(message, LinkGone):
        changed.pop(message.index, None)
    elif old is not None and isinstance(message, (AddressSeen, AddressGone)):
        key = _key(message.held) if isinstance(message, AddressSeen) else (message.address, message.prefixlen)
        position = next((at for at, address in enumerate(old.addresses) if _key(address) == key), None)
        addresses = old.addresses
        if isinstance(message, AddressGone):
            addresses = tuple(address for address in addresses if _key(address) != key)
        elif position is None:
            addresses = (*addresses, message.held)
        else:  # keep the kernel's order, because the first one is the primary address
            addresses = (*addresses[:position], message.held, *addresses[position + 1 :])
        changed[message.index] = replace(old, addresses=addresses)
    return changed


def _key(address: KernelAddress) -> tuple[bytes, int]:
    return address.address, address.prefixlen


def named(links: Links, name: str) -> Interface | None:
    """The interface of that name, if there is one now."""
    if isinstance(links, Snapshot):
        return links.by_name.get(name)
    return next((interface for interface in links.values() if interface.name == name), None)


def places(links: Links, addresses: Iterable[Address] = ()) -> dict[str, int]:
    """Interface indexes by name. A renamed interface is found under its old name by one of these addresses on it."""
    indexes = {interface.name: interface.index for interface in links.values()}
    for address in addresses:
        if address.interface not in indexes:
            present = (address.address, address.prefixlen)
            for interface in links.values():
                if not interface.flags & IFF_LOOPBACK and present in map(_key, interface.addresses):
                    indexes[address.interface] = interface.index
    return indexes


def is_device_present(links: Links, device: Device) -> bool:
    """Whether our own interface exists with the right kind, base and MAC."""
    current, base = named(links, device.name), named(links, device.base)
    if current is None or base is None or current.kind != device.kind:
        return False
    lower = base.base if base.kind in _SIBLINGS[device.kind] else base.index
    if current.base != lower:
        return False
    return not device.mac or current.mac == device.mac


def vrf_of(links: Links, interface: Interface) -> int:
    """The index of the interface's VRF, 0 if it is in none."""
    master = links.get(interface.master)
    return master.index if master is not None and master.kind == "vrf" else 0


def has_address(links: Links, address: bytes) -> bool:
    """Whether an interface has this address, and it can be used."""
    return any(
        present.address == address and not present.flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE)
        for interface in links.values()
        if address in interface.packed
        for present in interface.addresses
    )


def primary(interface: Interface, family: int, virtual: AbstractSet[bytes], current: bytes = b"") -> bytes | None:
    """Return the source address for adverts (RFC 9568 7.2), or None if the interface has none.

    It is never in `virtual`, and stays `current` as long as that is usable. For IPv6 it is link-local. For IPv4 it may
    be secondary: the kernel promotes a VIP when the host's address is deleted, and the next one is secondary to it.
    """
    usable = [held for held in interface.addresses if held.address not in virtual and _can_send_from(held, family)]
    if not usable:
        return None
    return min(usable, key=lambda held: (held.address != current, held.flags & IFA_F_SECONDARY)).address


def _can_send_from(held: KernelAddress, family: int) -> bool:
    if family == 4:
        return len(held.address) == 4
    is_link_local = len(held.address) == 16 and held.address[0] == 0xFE and held.address[1] & 0xC0 == 0x80
    return is_link_local and not held.flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE)
