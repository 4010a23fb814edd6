# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the real servers of an inventory that has no group for them; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import derive, long_form
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import is_on

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


def list_named_servers(director: str, inventory: Inventory) -> list[str]:
    """Return the inventory's hosts that a director's services name as real servers. Raises ValueError.

    Services with `snat` are left out, because their servers need no settings.
    """
    if not inventory.is_on(director, "lvs_find_real_servers"):
        return []
    config = derive.expand(inventory.description(director), director, inventory).config
    hosts: list[str] = []
    for service in long_form.list_blocks(config, "virtual_server"):
        if not is_on(service.get("snat")):
            hosts += long_form.list_named_hosts(service, inventory)
    return list(dict.fromkeys(hosts))
