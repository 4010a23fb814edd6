# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the settings with which open TCP connections survive a failover and a long pause; pure.

With a hash and sloppy_tcp, any director can work out the server of any connection. With a scheduler that follows the
load, only the connection's entry knows it. So a backup must get each entry at once, and IPVS must keep it long enough.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.failover import PROMPT_MAXLEN
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks, list_members
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    get_global_defs,
    is_false,
    is_on,
    set_global_defs,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import ServiceType

IDLE_TIMEOUT = 7800
"""Seconds. Linux sends its first TCP keepalive after 7,200, and so long a timer can be over five minutes late."""


def needs_hash(config: Block) -> bool:
    """Return whether connections survive a move only with a hash, because the next director cannot learn them."""
    global_defs = get_global_defs(config)
    instances = list_blocks(config, "vrrp_instance")
    is_announced = "announce" in config or "announce_table" in global_defs  # routers spread the clients
    if is_announced:
        return True
    if not instances:
        return False
    is_sync_off = is_false(global_defs.get("lvs_sync_daemon"))
    if is_sync_off or not is_on(config.get("peer_link")):
        return True
    # Without multicast the peer link brings the connections, but only to a director that has no clients of its own.
    lacks_multicast = any(is_on(instance.get("unicast_peer")) for instance in instances)
    return lacks_multicast and _may_serve_at_once(config, instances)


def _may_serve_at_once(config: Block, instances: Sequence[Block]) -> bool:
    """Return whether several directors can have clients at the same time."""
    names = {str(instance.get("name")) for instance in instances}
    is_one_group = any(names.issubset(list_members(group)) for group in list_blocks(config, "vrrp_sync_group"))
    can_move_apart = len(instances) > 1 and not is_one_group
    return can_move_apart or any(is_on(instance.get("active_active")) for instance in instances)


def add_global_defaults(config: Block, service_types: Sequence[ServiceType]) -> None:
    """Add defaults to global_defs that sync IPVS's connection entries at once, and keep idle entries for longer.

    Each is added only if a TCP service needs its entries. service_types: those of the items of `services`.
    """
    if not service_types:
        return
    virtual_servers = list_blocks(config, "virtual_server")
    tcp_servers = [server for server in virtual_servers if str(server.get("protocol", "TCP")).upper() == "TCP"]
    needs_entries_to_forward = not all(is_on(server.get("sloppy_tcp")) for server in tcp_servers)
    needs_entries_to_reset = any(is_on(server.get("one_primary")) for server in tcp_servers)
    if needs_entries_to_forward and _has_sync_daemon(config):
        _add_options(config, "lvs_sync_daemon", {"maxlen": PROMPT_MAXLEN})
    # The timeout holds for all services, and keeps the entries of vanished clients too. Web sites have many of those.
    has_idle_clients = any(service_type.has_idle_clients for service_type in service_types)
    if has_idle_clients and (needs_entries_to_forward or needs_entries_to_reset):
        _add_options(config, "lvs_timeouts", {"tcp": IDLE_TIMEOUT})


def _add_options(config: Block, keyword: str, options: Block) -> None:
    """Add the options that the user has left out to a keyword of global_defs, which may be a mapping or a line of text.

    Any other value, such as false, stays as it is.
    """
    global_defs = get_global_defs(config)
    written = global_defs.get(keyword, {})
    is_line_of_options = isinstance(written, str) and bool(written.strip()) and habits.truth(written) is None
    if isinstance(written, dict):
        set_global_defs(config, {**global_defs, keyword: {**options, **written}})
    elif is_line_of_options:
        missing = [f"{keyword} {value}" for keyword, value in options.items() if keyword not in written.split()]
        set_global_defs(config, {**global_defs, keyword: " ".join([written, *missing])})


def _has_sync_daemon(config: Block) -> bool:
    """Return whether global_defs has lvs_sync_daemon, or will get it from peer_link.py."""
    instances = list_blocks(config, "vrrp_instance")
    is_set_in_instance = any("lvs_sync_daemon_interface" in instance for instance in instances)
    is_derived = is_on(config.get("peer_link")) and bool(instances) and not is_set_in_instance
    return is_derived or "lvs_sync_daemon" in get_global_defs(config)
