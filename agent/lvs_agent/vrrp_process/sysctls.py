# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the sysctls that virtual routers need at their values, whoever changes them, and restores them at the end.

udev applies the host's sysctl.d to every new interface, a moment after we have configured it.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from collections.abc import Set as AbstractSet
from typing import TYPE_CHECKING, Callable

from ..link import device, settings_io
from ..link import state as link

if TYPE_CHECKING:
    from ..plan.vrrp import Plan

PER_AUDIT = 32
"""Sysctls read in one audit: the kernel does not report a change of most of them."""
_MARK = "/proc/sys/net/"  # no vrrp_instance has such a name


class Sysctls:
    """`report` is the previous process's; `changed` is called when ours changes, so that the next process gets it."""

    def __init__(self, report: Mapping[str, str], changed: Callable[[], None]) -> None:
        self._changed = changed
        self._host = settings_io.Settings(_originals(report))
        self._macvlans = settings_io.Settings({})  # they end with the agent, so nothing is restored
        self._planned: Mapping[str, int] = {}
        self._virtual: AbstractSet[tuple[str, bytes]] = frozenset()
        self._unaudited: list[str] = []

    def configure(self, plan: Plan, links: link.Links) -> None:
        """Follow this plan. The previous plan's addresses count until the next `update`: they are still set."""
        self._planned, self._unaudited = plan.settings, []
        macvlans = (each.name for each in plan.static_objects if isinstance(each, link.Device) and each.mac)
        self._macvlans.originals.clear()
        self._macvlans.configure({_path(name, word): least for name in macvlans for word, least in device.INET.items()})
        before = self._virtual
        self._virtual = {(each.interface, each.address) for one in plan.instances.values() for each in one.addresses}
        self._set({**self._planned, **promotions(links, before | self._virtual)})

    def update(self, links: link.Links, indexes: Collection[int]) -> None:
        """Follow a change of the addresses, and of sysctls of the interfaces with these indexes."""
        wanted = {**self._planned, **promotions(links, self._virtual)}
        if wanted != self._host.minimums:
            self._set(wanted)
        self._repair([_path(links[index].name, word) for index in indexes if index in links for word in device.DEVCONF])

    def audit(self) -> None:
        """Check the next few."""
        paths = self._unaudited or [*self._host.minimums, *self._macvlans.minimums]
        self._unaudited = paths[PER_AUDIT:]
        self._repair(paths[:PER_AUDIT])

    def release(self) -> None:
        """Restore the original values."""
        self._host.configure({})

    def problems(self) -> list[str]:
        """One sentence for each sysctl that is wrong."""
        return [*self._host.problems.values(), *self._macvlans.problems.values()]

    @property
    def report(self) -> Mapping[str, str]:
        """The changed sysctls as text for the next process."""
        return {f"{_MARK}{path}": f"{was} {now}" for path, (was, now) in self._host.originals.items()}

    def _set(self, wanted: Mapping[str, int]) -> None:
        if self._host.configure(wanted):
            self._changed()

    def _repair(self, paths: list[str]) -> None:
        self._macvlans.repair(path for path in paths if path in self._macvlans.minimums)
        if self._host.repair(path for path in paths if path in self._host.minimums):
            self._changed()


def promotions(links: link.Links, virtual: AbstractSet[tuple[str, bytes]]) -> dict[str, int]:
    """promote_secondaries for each interface where a virtual address is the primary one of other addresses.

    Without it the kernel removes those with the virtual address, even the host's own. virtual: (interface, address).
    """
    wanted = {}
    for interface in links.values():
        ipv4 = [held for held in interface.addresses if len(held.address) == 4 and held.prefixlen < 32]
        shared = {_network(held) for held in ipv4 if held.flags & link.IFA_F_SECONDARY}
        primaries = (held for held in ipv4 if not held.flags & link.IFA_F_SECONDARY and _network(held) in shared)
        if any((interface.name, held.address) in virtual for held in primaries):
            wanted[_path(interface.name, "promote_secondaries")] = 1
    return wanted


def _network(held: link.KernelAddress) -> tuple[int, int]:
    return int.from_bytes(held.address, "big") >> (32 - held.prefixlen), held.prefixlen


def _path(interface: str, word: str) -> str:
    return f"ipv4/conf/{interface}/{word}"


def states_of(report: Mapping[str, str]) -> dict[str, str]:
    """The previous process's report without its sysctls: the states by instance."""
    return {name: state for name, state in report.items() if not name.startswith(_MARK)}


def _originals(report: Mapping[str, str]) -> settings_io.Originals:
    originals = {}
    for path, words in report.items():
        if path.startswith(_MARK):
            was, _space, now = words.partition(" ")
            originals[path[len(_MARK) :]] = (int(was), int(now))
    return originals


def restore(report: Mapping[str, str]) -> None:
    """Restore the sysctls that a process which has ended had changed."""
    settings_io.Settings(_originals(report)).configure({})
