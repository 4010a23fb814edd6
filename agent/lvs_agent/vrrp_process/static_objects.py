# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kernel objects that exist as long as the agent runs, in every VRRP state: our own interfaces, static addresses,
routes and rules, and sysctls.

They are set at start, and again when an interface appears or changes or another program removes an address. They are
removed when the file no longer has them, and at the end. An existing interface of the same name that is no macvlan or
ipvlan belongs to another program and is not changed.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Callable, Dict, FrozenSet, Iterable, Iterator, List, Mapping, Tuple

from ..link import settings_io as settings
from ..link import state as link
from ..link.netlink_io import Batch, Netlink, adjusting, batch

if TYPE_CHECKING:
    from ..plan.vrrp import Plan

log = logging.getLogger("lvs-agent")

_OURS = ("macvlan", "ipvlan")
_MARK = "/proc/sys/net/"  # no vrrp_instance has such a name
_PASSES = 2  # the interfaces first, then what is on them


class StaticObjects:
    """originals: the sysctls that the previous process changed, with their values. changed: called when that list
    (`told`) changes, so that the next process gets it. hear: gives the links after the latest changes.
    """

    def __init__(
        self,
        netlink: Netlink,
        originals: Mapping[str, Tuple[int, int]],
        changed: Callable[[], None],
        hear: Callable[[], link.Links],
    ) -> None:
        self._netlink, self._changed, self._hear = netlink, changed, hear
        self._settings = settings.Settings({path[len(_MARK) :]: each for path, each in originals.items()})
        self._things: Tuple[link.Thing, ...] = ()
        self._wanted: Mapping[str, int] = {}
        self._seen: FrozenSet[Tuple[str, int, bool]] = frozenset()
        self._lasting: FrozenSet[link.Address] = frozenset()
        self._held: FrozenSet[link.Address] = frozenset()  # those of _lasting that existed at the last check

    def configure(self, plan: Plan, links: link.Links) -> None:
        """Set this plan's objects and remove those that only the previous plan had."""
        gone = tuple(each for each in self._things if each not in plan.stands)
        self._apply(batch(gone, link.places(links, _addresses(gone)), remove=True), "keeps")
        self._things, self._wanted, self._seen = plan.stands, plan.settings, frozenset()
        self._lasting = plan.lasting
        self.look(links)

    def look(self, links: link.Links) -> None:
        """Set again what is missing after an interface appeared or changed."""
        for _pass in range(_PASSES):
            seen = frozenset((each.name, each.index, each.up) for each in links.values())
            devices = self._to_create(links) if seen != self._seen else ()
            if devices:
                self._make(devices, links)
            elif seen != self._seen:
                others = [each for each in self._things if not isinstance(each, link.Device)]
                self._apply(batch(others, link.places(links)), "refused")
            else:
                break
            self._seen = seen
            links = self._hear()
        gone = removed_addresses(self._held & self._lasting, links)
        if gone:
            log.warning("%d static addresses were taken away; they are set again", len(gone))
            self._apply(batch(gone, link.places(links)), "refused")
            links = self._hear()
        self._held = present_addresses(self._lasting, links)
        if self._settings.configure(self._wanted):
            self._changed()

    def lost(self) -> None:
        """Routes or rules were removed: the next `look` sets everything again."""
        self._seen = frozenset()

    @property
    def told(self) -> Mapping[str, str]:
        """The changed sysctls as text for the next process, which `settings_of` reads."""
        return {f"{_MARK}{path}": f"{was} {now}" for path, (was, now) in self._settings.originals.items()}

    def _to_create(self, links: link.Links) -> Tuple[link.Device, ...]:
        """Those of our interfaces that are missing or wrong and can be created."""
        wanted = (each for each in self._things if isinstance(each, link.Device))
        return tuple(
            each
            for each in wanted
            if not link.is_device_present(links, each)
            and link.named(links, each.base) is not None
            and getattr(link.named(links, each.name), "kind", "macvlan") in _OURS
        )

    def _make(self, devices: Tuple[link.Device, ...], links: link.Links) -> None:
        have = link.places(links)
        self._apply(batch([each for each in devices if each.name in have], have, remove=True), "keeps")
        self._apply(batch(devices, have), "refused")
        macvlans = [each for each in devices if each.mac]
        self._apply(adjusting(macvlans), "refused to set up")
        for each in macvlans:
            path = f"ipv6/conf/{each.name}/accept_ra"
            if settings.read(path):
                settings.write(path, 0)  # so that it learns no default route from router advertisements

    def _apply(self, wanted: Batch, what: str) -> None:
        for failure in self._netlink.apply(wanted):
            log.error("the kernel %s %s", what, failure)

    def release(self, links: link.Links) -> None:
        """Remove all objects and restore the sysctls."""
        self._apply(batch(self._things, link.places(links, _addresses(self._things)), remove=True), "keeps")
        self._settings.configure({})
        self._things, self._wanted = (), {}


def present_addresses(addresses: Iterable[link.Address], links: link.Links) -> FrozenSet[link.Address]:
    """Those of the addresses that the kernel has."""
    held = {(each.name, one.address, one.prefixlen) for each in links.values() for one in each.addresses}
    return frozenset(each for each in addresses if (each.interface, each.address, each.prefixlen) in held)


def removed_addresses(before: FrozenSet[link.Address], links: link.Links) -> List[link.Address]:
    """Those of the addresses in `before` that are gone from an interface that is up."""
    up = {each.name for each in links.values() if each.flags & link.IFF_UP}
    return [each for each in before - present_addresses(before, links) if each.interface in up]


def _addresses(things: Iterable[link.Thing]) -> Iterator[link.Address]:
    return (each for each in things if isinstance(each, link.Address))


def settings_of(told: Mapping[str, str]) -> Mapping[str, Tuple[int, int]]:
    """The sysctls in the previous process's report: (original, changed) value by path, which starts with _MARK."""
    found: Dict[str, Tuple[int, int]] = {}
    for path, words in told.items():
        if path.startswith(_MARK):
            was, _space, now = words.partition(" ")
            found[path] = (int(was), int(now))
    return found


def restore(told: Mapping[str, str]) -> None:
    """Restore the sysctls that a process which has ended had changed."""
    settings.Settings({path[len(_MARK) :]: each for path, each in settings_of(told).items()}).configure({})
