# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans `finish_timeout`: the VIPs whose open connections a former master finishes."""

from __future__ import annotations

from ipaddress import ip_interface
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..finishing.commands import FloatingIp
from ..system.nftables import PLAIN_INTERFACE
from . import devices as plan_devices

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


def plan(document: model.Document) -> dict[bytes, FloatingIp]:
    """Return them by their packed address. No client uses a link-local VIP, which VRRP demands for IPv6."""
    floating, owned = {}, plan_devices.own(document)
    for block in document.vrrp_instances:
        if not block.finish_timeout or block.reset_connections or block.active_active:
            continue
        for item in block.all_addresses:
            address, interface = ip_interface(item.address).ip, item.dev or block.interface or ""
            device = plan_devices.place(owned[block.name], item, interface)
            is_link_local = address.version == 6 and address.is_link_local
            if not is_link_local and PLAIN_INTERFACE.match(interface) and PLAIN_INTERFACE.match(device):
                floating[address.packed] = FloatingIp(
                    address.packed,
                    block.name,
                    interface,
                    device,
                    block.finish_timeout,
                    effective.advert_int(document, block),
                )
    return floating
