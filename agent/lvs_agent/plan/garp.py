# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which announcements a master repeats beside those of garp_master_refresh. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..link.state import Address, Device, KernelObject

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from .devices import Own


def select_extra(
    block: model.VrrpInstance, kernel_objects: tuple[KernelObject, ...], own: Own, extra: model.GarpExtraIf
) -> tuple[KernelObject, ...]:
    """The addresses for garp_extra_if: on macvlans, or with `all` on any interface, except the one whose MAC the
    adverts already keep in the switches' tables.
    """
    macvlans = [each.name for each in own.holds if isinstance(each, Device) and each.mac]
    advert_interface = next(iter(macvlans)) if own.vmac else block.interface
    addresses = (each for each in kernel_objects if isinstance(each, Address) and each.interface != advert_interface)
    return tuple(each for each in addresses if extra.all or each.interface in macvlans)


def refreshes(document: model.Document, block: model.VrrpInstance) -> bool:
    """Whether the file leaves it to the agent to repeat announcements: it neither sets a period nor asks for few."""
    glob = effective.global_defs(document)
    pauses = (glob.vrrp_garp_interval, glob.vrrp_gna_interval, document.garp_groups)
    unset = block.garp_master_refresh is None and glob.vrrp_garp_master_refresh is None
    return unset and effective.garp(document, block).master_delay > 0 and not (glob.vrrp_min_garp or any(pauses))
