# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a host's interface on the network segment of the virtual addresses, from the inventory; pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, derive, networks, routers

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


class Place(NamedTuple):
    """interface: for a director, the interface in its file; otherwise ''.

    near: for other hosts, the known addresses of the directors and the virtual addresses. The host's interface in the
    network of these addresses is the right one.
    """

    interface: str
    near: list[str]


def place(host: str, addresses: Collection[str], inventory: Inventory) -> Place:
    """Where `host` finds these addresses. Raises ValueError if no description has them on one interface, or has
    errors."""
    for directors in inventory.clusters().values():
        document = check.document([host] if host in directors else directors, inventory)
        interfaces = _interfaces(document, addresses) if document else set()
        if len(interfaces) == 1 and host in directors:
            if networks.has_auto_interface(
                derive.expand(inventory.description(host), host, inventory).config, addresses
            ):
                return Place("", list(addresses))
            return Place(interfaces.pop(), [])
        if len(interfaces) == 1:
            return Place("", [*(address for one in directors for address in inventory.addresses(one)), *addresses])
    near = routers.near(host, list(addresses), inventory)  # an announced address is on no interface
    if near:
        return Place("", near)
    raise ValueError(
        f"interface is not set, and no cluster configuration has {' and '.join(addresses)} on one interface:"
        " nothing was probed"
    )


def complete_options(args: Mapping[str, object], host: str, inventory: Inventory) -> dict[str, object]:
    """The options of a module with `interface` and `near` for its option `address`. Raises ValueError."""
    requested = args.get("address") or []
    interface = place(
        host, [str(one) for one in (requested if isinstance(requested, (list, tuple)) else [requested])], inventory
    )
    return {**args, "interface": interface.interface, "near": interface.near}


def _interfaces(document: model.Document, addresses: Collection[str]) -> set[str]:
    """The interfaces of the virtual routers that have these addresses. Empty if no router has one of the addresses."""
    interfaces: dict[str, str] = {}
    for instance in document.vrrp_instances:
        for item in instance.all_addresses:
            interfaces[item.address] = getattr(item, "dev", None) or instance.interface or ""
    return {interfaces[one] for one in addresses} if all(one in interfaces for one in addresses) else set()
