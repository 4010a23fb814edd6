# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands `process`, `interface` and `ping` in `track`, which have keywords of their own in the long form; pure.

A track's `host_key` says which of the three it has. `config` is the long form that is being built.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import assume_network
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Context,
    get_global_defs,
    has_any,
    has_nested_key,
    is_on,
    list_with_paths,
    set_global_defs,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.tracks import Track
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.vips import Vip

FAIL_OPEN_WEIGHT = -100
"""Keeps a VIP on a failing host where nothing else can. This weight reverses the order of up to ten directors."""
_PING = ("/bin/ping", "-n", "-q", "-c", "1", "-W", "1")
_PING_TIMERS = {"interval": 2, "fall": 3, "rise": 2}


def add_tracker(context: Context, config: Block, track: Track, name: str) -> Block:
    """Add the blocks for a tracked process, interface or ping, and return the keywords that the instances need.

    name: the prefix of the blocks' names.
    """
    items = list_with_paths(track.written[track.host_key], f"{track.path}.{track.host_key}")
    if track.host_key == "ping":
        return _add_pings(context, config, items, name) if track.has_pings else {}
    has_weight = track.has_weight(has_keepalived=context.has_keepalived)
    weight = {"weight": track.written.get("weight", FAIL_OPEN_WEIGHT)} if has_weight else {}
    if track.host_key == "interface":
        return {"track_interface": [{"name": interface, **weight} for interface, _path in items]}
    names = number_names(f"{name}_process", len(items))
    for block_name, (process, path) in zip(names, items):
        context.append_block(config, "vrrp_track_process", {"name": block_name, "process": [process], **weight}, path)
    return {"track_process": names}


def number_names(name: str, count: int) -> list[str]:
    """Return `count` names: NAME, NAME_2, NAME_3 and so on."""
    return [name if number == 1 else f"{name}_{number}" for number in range(1, count + 1)]


def _add_pings(context: Context, config: Block, items: Sequence[tuple[object, str]], name: str) -> Block:
    """Add ping nodes for the agent, or weighted scripts for keepalived. Return the keywords that the instances need.

    items: the addresses with their paths. The host that reaches more of them gets the VIPs, so an address that no host
    reaches moves nothing.
    """
    addresses = _read_addresses(context, items)
    paths = [path for _item, path in items]
    if not addresses:
        return {}
    if not context.has_keepalived:
        _add_ping_nodes(context, config, addresses, paths[0])
        return {}
    names = number_names(f"{name}_ping", len(addresses))
    options = {"user": "root", **_PING_TIMERS, "weight": FAIL_OPEN_WEIGHT // len(addresses)}
    for script_name, address, path in zip(names, addresses, paths):
        script = {"name": script_name, "script": [*_PING, address], **options}
        context.append_block(config, "vrrp_script", script, path)
    return {"track_script": names}


def _read_addresses(context: Context, items: Sequence[tuple[object, str]]) -> list[str]:
    """Return the items that are IP addresses, and refuse the others."""
    addresses = []
    for item, path in items:
        try:
            addresses.append(str(ipaddress.ip_address(str(item))))
        except ValueError:
            remedy = "write the address of a host that is always on, such as a gateway, and several as a list"
            context.refuse("bad-value", path, f"{quote_value(item)} is not a valid IP address", remedy)
    return addresses


def _add_ping_nodes(context: Context, config: Block, addresses: Sequence[str], path: str) -> None:
    """Add the addresses to the user's ping nodes in global_defs."""
    global_defs = get_global_defs(config)
    key = "ping_node" if "ping_node" in global_defs else "ping_nodes"
    nodes = habits.as_list(global_defs.get(key) or [])
    new_nodes = [address for address in addresses if address not in nodes]
    set_global_defs(config, {**global_defs, key: [*nodes, *new_nodes]})
    context.short_paths.setdefault(f"{context.root}.global_defs.{key}", path)


def check_against_vips(context: Context, description: Block, tracks: Sequence[Track], vips: Sequence[Vip]) -> None:
    """Refuse or warn of a ping or an interface in `track` that cannot work for the VIPs that follow this `track`."""
    has_units = any(vip.units for vip in vips)
    is_track_of_one_vip = vips[0].track is not None  # it stands in an item of `vip`, not beside `vip`
    has_peer_link = is_on(description.get("peer_link", True)) or has_nested_key(description, "peer_key")
    for track in tracks:
        path = f"{track.path}.{track.host_key}"
        agent_pings = track.has_pings and not context.has_keepalived
        if agent_pings and is_track_of_one_vip:
            remedy = "write it in the `track` beside `vip`, or write `global_defs: {ping_nodes: [ADDRESS]}`"
            context.refuse("bad-value", path, "the agent compares pings for all VIPs together", remedy)
        elif agent_pings and not has_peer_link:
            message = "the hosts compare their pings over the peer link"
            context.refuse("bad-value", path, message, "remove `peer_link: false`")
        elif has_units and track.host_key == "interface" and track.fails_open is None:
            message = "every host needs this interface to get the VIP, but only the holder runs the units"
            remedy = "remove it if it comes with those units, which are watched anyway; or add `fail_open: false`"
            context.warn("track-fails-closed", path, message, remedy)


def warn_of_silent_network(context: Context, config: Block, tracks: Sequence[Track], vips: Sequence[Vip]) -> None:
    """Warn if VIPs that move together are in several networks, and the user has said nothing about pings.

    If one network loses all packets, the adverts on the other keep the master.
    """
    has_ping_nodes = has_any(get_global_defs(config), "ping_node", "ping_nodes")
    mentions_pings = any(track.host_key == "ping" or "PING_CHECK" in track.written for track in tracks)
    if has_ping_nodes or mentions_pings:
        return
    ipv4_networks = {_guess_network(vip) for vip in vips if vip.address.version == 4}
    ipv6_networks = {_guess_network(vip) for vip in vips if vip.address.version == 6}
    if len(ipv4_networks) > 1 or len(ipv6_networks) > 1:
        message = "if the master is cut off from one of these networks but keeps its carrier, it keeps all VIPs"
        remedy = (
            "name a host in each network that is always on: `track: {ping: [ADDRESS, ADDRESS]}`."
            " `track: {ping: false}` ends this warning"
        )
        context.warn("silent-network", f"{context.root}.vip", message, remedy)


def _guess_network(vip: Vip) -> object:
    """Return a value that is equal for VIPs of one network: the interface, or else the network of the address.

    It is a guess, because only the director knows an interface or a prefix length that the user has not written.
    """
    interface = vip.dev or vip.keywords.get("interface", keys.AUTO)
    if interface != keys.AUTO:
        return str(interface)
    if vip.prefix == keys.AUTO:
        return assume_network(vip.address)
    return ipaddress.ip_network(f"{vip.address}/{vip.prefix}", strict=False)
