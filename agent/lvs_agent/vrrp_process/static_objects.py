# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kernel objects that exist as long as the agent runs, in every VRRP state: our own interfaces, static addresses,
routes and rules.

They are set at start, and again when an interface appears or changes or another program removes them. They are
removed when the file no longer has them, and at the end. An existing interface of the same name that is no macvlan or
ipvlan belongs to another program and is not changed.
"""

from __future__ import annotations

import logging
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Callable

from ..link import settings_io
from ..link import state as link
from ..link.netlink_io import Netlink, adjust_batch, batch, describe, join_vrfs_batch
from .kernel_writer import KernelWriter

if TYPE_CHECKING:
    from ..plan.vrrp import Plan

log = logging.getLogger("lvs-agent")

_OURS = ("macvlan", "ipvlan")


class StaticObjects:
    """`read_links` gives the links after the latest changes."""

    def __init__(self, netlink: Netlink, read_links: Callable[[], link.Links]) -> None:
        self._writer, self._read_links = KernelWriter(netlink), read_links
        self._things: tuple[link.KernelObject, ...] = ()
        self._routes: tuple[link.KernelObject, ...] = ()  # the routes and rules that are restored
        self._seen: frozenset[tuple[str, int, bool, bytes, int]] = frozenset()
        self._lasting: frozenset[link.Address] = frozenset()
        self._held: frozenset[link.Address] = frozenset()  # those of _lasting that existed at the last check

    def configure(self, plan: Plan, links: link.Links) -> None:
        """Set this plan's objects and remove those that only the previous plan had."""
        wanted = set(plan.static_objects)
        self._remove([each for each in self._things if each not in wanted], links)
        self._things, self._lasting, self._routes = plan.static_objects, plan.restored_addresses, plan.restored_routes
        self._writer.retain(wanted)
        self.update(self._read_links(), everything=True)

    def update(self, links: link.Links, *, everything: bool = False) -> None:
        """Set again what is missing after an interface appeared or changed, or without that if `everything`."""
        if not self._things:
            return
        seen = frozenset((each.name, each.index, each.up, each.mac, each.master) for each in links.values())
        if everything or seen != self._seen:
            self._seen = seen
            for step in (self._create_devices, self._join_vrfs, self._set_others):
                if step(links):
                    links = self._read_links()
        gone = removed_addresses(self._held & self._lasting, links)
        if gone:
            log.warning("static addresses were removed (%d); setting them again", len(gone))
            self._writer.add(batch(gone, link.places(links)))
            links = self._read_links()
        self._held = present_addresses(self._lasting, links)

    def restore_routes(self, links: link.Links) -> None:
        """Set the routes and rules that are missing."""
        if self._routes:
            self._writer.restore_routes(batch(self._routes, link.places(links)))

    def retry(self, links: link.Links) -> None:
        """Try again what the kernel refused."""
        if self._writer.removal_errors:
            self._remove(list(self._writer.removal_errors), links)
        if any(not isinstance(each, (link.Route, link.Rule)) for each in self._writer.refused):
            self.update(links, everything=True)

    def release(self, links: link.Links) -> None:
        """Remove all objects."""
        self._remove(self._things, links)
        self._things = self._routes = ()

    def problems(self, links: link.Links) -> list[str]:
        """One sentence for each object that the kernel lacks."""
        names = link.places(links)
        places: list[tuple[link.KernelObject, str]] = [
            (each, each.interface) for each in _addresses(self._things) if each in self._lasting
        ]
        places += [(each, hop.interface) for each in self._routes if isinstance(each, link.Route) for hop in each.hops]
        return self._writer.problems() + [
            f"the static {describe(thing)} is not set: there is no interface {name}"
            for thing, name in places
            if name and name not in names
        ]

    def list_warnings(self) -> list[str]:
        """One sentence for each macvlan that the host's own IPv6 traffic may use, until the next failover breaks it."""
        return [
            f"{each.name} learns routes from IPv6 router advertisements, because /proc/sys is read-only here; on the"
            f" host, set net/ipv6/conf/{each.name}/accept_ra=0 in /etc/sysctl.d and restart the container"
            for each in self._devices
            if each.mac and settings_io.learns_routes(each.name)
        ]

    @property
    def _devices(self) -> Iterator[link.Device]:
        return (each for each in self._things if isinstance(each, link.Device))

    def _create_devices(self, links: link.Links) -> bool:
        """Create those of our interfaces that are missing or wrong; return whether there were any."""
        devices = [
            each
            for each in self._devices
            if not link.is_device_present(links, each)
            and link.named(links, each.base) is not None
            and getattr(link.named(links, each.name), "kind", "macvlan") in _OURS
        ]
        indexes = link.places(links)
        self._writer.remove(batch([each for each in devices if each.name in indexes], indexes, remove=True))
        self._writer.add(batch(devices, indexes))
        macvlans = [each for each in devices if each.mac and each not in self._writer.refused]
        self._writer.add(adjust_batch(macvlans))
        for each in macvlans:
            path = f"ipv6/conf/{each.name}/accept_ra"  # so that it learns no default route from router advertisements
            if settings_io.read(path) and (problem := settings_io.write(path, 0)):
                log.warning("%s", problem)
        return bool(devices)

    def _join_vrfs(self, links: link.Links) -> bool:
        vrfs = misplaced_devices(self._devices, links)
        self._writer.add(join_vrfs_batch(vrfs))
        return bool(vrfs)

    def _set_others(self, links: link.Links) -> bool:
        others = [each for each in self._things if not isinstance(each, link.Device)]
        self._writer.add(batch(others, link.places(links)))
        return bool(others)

    def _remove(self, things: Sequence[link.KernelObject], links: link.Links) -> None:
        self._writer.remove(batch(things, link.places(links, _addresses(things)), remove=True))


def misplaced_devices(devices: Iterable[link.Device], links: link.Links) -> dict[link.Device, int]:
    """Those of our interfaces that are not in the VRF of the interface below, each with that VRF's index or 0."""
    by_name = {each.name: each for each in links.values()}
    vrfs = {name: link.vrf_of(links, each) for name, each in by_name.items()}
    return {
        each: vrfs[each.base]
        for each in devices
        if vrfs.get(each.name) != vrfs.get(each.base) and link.is_device_present(links, each)
    }


def present_addresses(addresses: Iterable[link.Address], links: link.Links) -> frozenset[link.Address]:
    """Those of the addresses that the kernel has."""
    held = {(each.name, one.address, one.prefixlen) for each in links.values() for one in each.addresses}
    return frozenset(each for each in addresses if (each.interface, each.address, each.prefixlen) in held)


def removed_addresses(before: frozenset[link.Address], links: link.Links) -> list[link.Address]:
    """Those of the addresses in `before` that are gone from an interface that is up."""
    up = {each.name for each in links.values() if each.flags & link.IFF_UP}
    return [each for each in before - present_addresses(before, links) if each.interface in up]


def _addresses(things: Iterable[link.KernelObject]) -> Iterator[link.Address]:
    return (each for each in things if isinstance(each, link.Address))
