# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a short form whose file would be too large, before the expansion spends minutes on it; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.syntax.expand import MAX_TEXT_SIZE
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import count_servers
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import list_with_paths

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

MAX_PORTS = 10_000
"""In one `port`. Each becomes a block, for which a check of the cluster needs a millisecond."""
_SERVICE_SIZE, _SERVER_SIZE = 150, 90
"""Bytes in the file, fewer than any type writes."""
_REMEDIES = {
    "services": "write `ports` in place of `port`, as in `ports: [1-65535]`, which makes one service for all of them",
    "track": "track one port of each program, because each port gets a check of its own",
}


def find_error(description: Block, path: str, inventory: Inventory) -> Finding | None:
    """Return an error if an item lists too many ports or keepalived.conf would be too large, or else None."""
    for key, remedy in _REMEDIES.items():
        for item, item_path in list_with_paths(description.get(key), f"{path}.{key}"):
            if isinstance(item, dict) and len(habits.as_list(item.get("port"))) > MAX_PORTS:
                message = f"`port` lists more than {MAX_PORTS:,} ports"
                return Finding(ERROR, "too-large", message, remedy, path=item_path)
    size_by_path = {
        item_path: _estimate_size(service, description, inventory)
        for service, item_path in list_with_paths(description.get("services"), f"{path}.services")
        if isinstance(service, dict)
    }
    if sum(size_by_path.values()) <= MAX_TEXT_SIZE:
        return None
    path_of_largest = max(size_by_path, key=size_by_path.__getitem__)
    message = f"each port gets a virtual server, so keepalived.conf would pass its limit of {MAX_TEXT_SIZE >> 20} MiB"
    return Finding(ERROR, "too-large", message, _REMEDIES["services"], path=path_of_largest)


def _estimate_size(service: Block, description: Block, inventory: Inventory) -> int:
    """Return the fewest bytes that an item of `services` needs in the file."""
    vips = habits.as_list(service.get("address") or service.get("vip") or description.get("vip"))
    port_count = max(1, len(habits.as_list(service.get("port"))))
    return len(vips) * port_count * (_SERVICE_SIZE + _SERVER_SIZE * count_servers(service, inventory))
