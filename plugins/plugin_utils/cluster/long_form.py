# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the blocks and the servers of a configuration before it is validated, in any of their spellings; pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import SERVER_LISTS

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block


def list_blocks(config: Block, keyword: str) -> list[Block]:
    """Return the blocks under a keyword or its plural."""
    blocks = [*habits.as_list(config.get(keyword)), *habits.as_list(config.get(f"{keyword}s"))]
    return [block for block in blocks if isinstance(block, dict)]


def list_members(sync_group: Block) -> list[str]:
    """Return the names of a sync group's instances."""
    return [name for item in habits.as_list(sync_group.get("group")) for name in str(item).split()]


def list_named_hosts(service: Block, known: Inventory) -> list[str]:
    """Return the hosts of the inventory that a service names."""
    return [host for hosts in _resolve_servers(service, known) for host in hosts or ()]


def count_servers(service: Block, known: Inventory) -> int:
    """Return the number of real servers that a service gets."""
    return sum(1 if hosts is None else len(hosts) for hosts in _resolve_servers(service, known))


def _resolve_servers(service: Block, known: Inventory) -> Iterator[list[str] | None]:
    """Yield the hosts of each item, which may have a port; None for an address."""
    for key in SERVER_LISTS:
        for item in habits.as_list(service.get(key)):
            name = str(item.get("host") or item.get("group") if isinstance(item, dict) else item)
            hosts = known.hosts(name)
            yield known.hosts(habits.split_endpoint(name)[0]) if hosts is None else hosts
