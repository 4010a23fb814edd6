# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodes all kernel and network messages of a plan once, with made-up interfaces, to find errors early. Pure.

A value that cannot be encoded would otherwise end the VRRP process at its start.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..link.netlink_io import batch, list_interfaces
from ..link.state import Device, Interface, KernelAddress
from .instance import VirtualRouter

if TYPE_CHECKING:
    from ..plan.vrrp import Plan

_HELD = (KernelAddress(bytes([10, 0, 0, 1]), 24, 0, 0), KernelAddress(bytes([0xFE, 0x80, *bytes(13), 1]), 64, 253, 0))


class _NoPacer:
    """Stands in for the pacer and its announcer; opens and sends nothing."""

    def __init__(self) -> None:
        self.announcer = self

    def open(self, _name: str, _index: int) -> None:
        """The same signature as vrrp.socket_io.Announcer.open."""


def rehearse(plan: Plan) -> None:
    """Raise the exception that this plan would cause in the VRRP process."""
    things = [*plan.static_objects, *(thing for each in plan.instances.values() for thing in each.master_objects)]
    names = {name for thing in things for name in list_interfaces(thing)}
    names |= {thing.name for thing in things if isinstance(thing, Device)}
    names |= {name for each in plan.instances.values() for name in (each.interface, *each.own.advert_interfaces)}
    links = {at: Interface(at, name, 0x41, bytes(6), 1500, _HELD) for at, name in enumerate(sorted(names), 1)}
    for remove in (False, True):
        batch(things, {each.name: each.index for each in links.values()}, remove=remove)
    for each in plan.instances.values():
        router = VirtualRouter(each, None, _NoPacer(), float)  # type: ignore[arg-type]
        router.place = router.read_place(links)
        router.prepare(links, lambda _interface: True)
        router.expect()
