# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands `process`, `interface` and `ping` in `track`, which have keywords of their own in the long form; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import assume_network
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    get_settings,
    has_any,
    has_key,
    is_on,
    list_items,
    replace_settings,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.tracks import Track
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.vips import Vip

FAIL_OPEN_WEIGHT = -100
"""Keeps a VIP on a failing host where nothing else can. This weight reverses the order of up to ten directors."""
_PING = ("/bin/ping", "-n", "-q", "-c", "1", "-W", "1")
_PING_TIMERS = {"interval": 2, "fall": 3, "rise": 2}


def has_weight(reading: Reading, track: Track) -> bool:
    """Return whether a failure of a track with a `host_key` moves the VIP by preemption."""
    if track.host_key == "ping":
        return reading.has_keepalived and track.has_pings
    return "weight" in track.written or bool(track.fails_open)


def add_tracker(reading: Reading, config: Block, track: Track, name: str) -> Block:
    """Add the blocks for a track with a `host_key`. Returns the keywords that the instances get for it."""
    items = list_items(track.written[track.host_key], f"{track.path}.{track.host_key}")
    if track.host_key == "ping":
        return _add_pings(reading, config, items, name) if track.has_pings else {}
    weight = {"weight": track.written.get("weight", FAIL_OPEN_WEIGHT)} if has_weight(reading, track) else {}
    if track.host_key == "interface":
        return {"track_interface": [{"name": item, **weight} for item, _path in items]}
    names = _number_names(f"{name}_process", len(items))
    for block_name, (item, path) in zip(names, items):
        reading.append_block(config, "vrrp_track_process", {"name": block_name, "process": [item], **weight}, path)
    return {"track_process": names}


def _number_names(first: str, count: int) -> list[str]:
    """Return so many names: `first`, `first_2`, and so on."""
    return [f"{first}_{number + 1}" if number else first for number in range(count)]


def _add_pings(reading: Reading, config: Block, items: Sequence[tuple[object, str]], name: str) -> Block:
    """Add what pings these addresses, and return the keywords that the instances get for it.

    The host that reaches more of them gets the VIPs, so one that is dead for all moves nothing.
    """
    addresses = _read_addresses(reading, items)
    paths = [path for _item, path in items]
    if not addresses:
        return {}
    if not reading.has_keepalived:
        _add_ping_nodes(reading, config, addresses, paths[0])
        return {}
    names = _number_names(f"{name}_ping", len(addresses))
    options = {"user": "root", **_PING_TIMERS, "weight": FAIL_OPEN_WEIGHT // len(addresses)}
    for script_name, address, path in zip(names, addresses, paths):
        script = {"name": script_name, "script": [*_PING, address], **options}
        reading.append_block(config, "vrrp_script", script, path)
    return {"track_script": names}


def _read_addresses(reading: Reading, items: Sequence[tuple[object, str]]) -> list[str]:
    """Return the items that are IP addresses, and refuse the others."""
    addresses = []
    for item, path in items:
        try:
            addresses.append(str(ipaddress.ip_address(str(item))))
        except ValueError:
            remedy = "write the address of a host that is always on, such as a gateway, and several as a list"
            reading.refuse("bad-value", path, f"{quote_value(item)} is not a valid IP address", remedy)
    return addresses


def _add_ping_nodes(reading: Reading, config: Block, addresses: Sequence[str], path: str) -> None:
    """Add the addresses to the user's ping nodes in global_defs."""
    settings = get_settings(config)
    key = "ping_node" if "ping_node" in settings else "ping_nodes"
    known = habits.as_list(settings.get(key) or [])
    new = [address for address in addresses if address not in known]
    replace_settings(config, {**settings, key: [*known, *new]})
    reading.places.setdefault(f"{reading.root}.global_defs.{key}", path)


def check_fit(reading: Reading, description: Block, tracks: Sequence[Track], vips: Sequence[Vip]) -> None:
    """Refuse or warn of a track that cannot work for the VIPs that follow it."""
    has_units = any(vip.units for vip in vips)
    is_track_of_one_vip = vips[0].track is not None
    has_peer_link = is_on(description.get("peer_link", True)) or has_key(description, "peer_key")
    for track in tracks:
        path = f"{track.path}.{track.host_key}"
        agent_pings = track.has_pings and not reading.has_keepalived
        if agent_pings and is_track_of_one_vip:
            remedy = "write it in the `track` beside `vip`, or write `global_defs: {ping_nodes: [ADDRESS]}`"
            reading.refuse("bad-value", path, "the agent compares pings for all VIPs together", remedy)
        elif agent_pings and not has_peer_link:
            message = "the hosts compare their pings over the peer link"
            reading.refuse("bad-value", path, message, "remove `peer_link: false`")
        elif has_units and track.host_key == "interface" and track.fails_open is None:
            message = "every host needs this interface to get the VIP, but only the holder runs the units"
            remedy = "remove it if it comes with those units, which are watched anyway; or add `fail_open: false`"
            reading.warn("track-fails-closed", path, message, remedy)


def warn_of_silent_network(reading: Reading, config: Block, tracks: Sequence[Track], vips: Sequence[Vip]) -> None:
    """Warn if VIPs that move together are in several networks, and the user has said nothing about pings.

    If one network loses all packets, the adverts on the other keep the master.
    """
    has_ping_nodes = has_any(get_settings(config), "ping_node", "ping_nodes")
    mentions_pings = any(track.host_key == "ping" or "PING_CHECK" in track.written for track in tracks)
    if has_ping_nodes or mentions_pings:
        return
    networks_by_family = ({_guess_network(vip) for vip in vips if vip.address.version == family} for family in (4, 6))
    if any(len(networks) > 1 for networks in networks_by_family):
        message = "if the master is cut off from one of these networks but keeps its carrier, it keeps all VIPs"
        remedy = (
            "name a host in each network that is always on: `track: {ping: [ADDRESS, ADDRESS]}`."
            " `track: {ping: false}` ends this warning"
        )
        reading.warn("silent-network", f"{reading.root}.vip", message, remedy)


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
