# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What drills need to know of the routers in `announce` of a description; pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce, check

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


def routers(directors: Iterable[str], inventory: Inventory) -> list[announce.Router]:
    """The routers to which these directors announce their addresses."""
    result: list[announce.Router] = []
    for description in map(inventory.description, directors):
        read = announce.read(description.get("announce"), "announce")[0] if isinstance(description, dict) else None
        result += read.routers if read else ()
    return result


def near(host: str, addresses: Collection[str], inventory: Inventory) -> list[str]:
    """Addresses on the segment that `host` has to observe: the routers of a director, the directors of another host.

    Empty if no cluster announces all of `addresses`. Raises ValueError if a description has errors.
    """
    for directors in inventory.clusters().values():
        own = [host] if host in directors else directors
        router_addresses = [router.address for router in routers(own, inventory)]
        if router_addresses and set(addresses) <= {
            each.address for each in check.document(own, inventory).virtual_servers
        }:
            return (
                router_addresses
                if host in directors
                else [*(a for one in directors for a in inventory.addresses(one)), *router_addresses]
            )
    return []
