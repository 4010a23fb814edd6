# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands `track` into a vrrp_track_check, or for keepalived into scripts; pure.

A check that fails closed puts the host into FAULT, so no host has the VIP while all fail. A check that fails open only
yields the VIP to a host that passes. The conditions of a vrrp_track_check are its unit and its checks such as HTTP_GET.
A track with a `host_key` (`process`, `interface` or `ping`) has keywords of its own in the long form, `config`.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import CHECKS
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import assume_network
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import checks, fail_open, keys, primaries
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Context,
    get_global_defs,
    has_any,
    has_nested_key,
    is_on,
    list_with_paths,
    set_global_defs,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import ServiceType, read_type
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.tracks import SCRIPT_KEYS, Track

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.vips import Vip

_TIMERS = {"interval": 0.2, "timeout": 2, "fall": 2, "rise": 5}
_DATABASE_TIMERS = {"interval": 0.25, "timeout": 3, "fall": 2}
"""A new primary gets the VIP at its first success, because no other host serves meanwhile."""
_SCRIPT_TIMERS = {"interval": 1, "fall": 3, "rise": 2}
_YIELDING = {"yield_on_failure": True, "yield_after": 3}
"""keepalived's usual script sits out a failure of 2 to 4 s. An application that hangs needs two timeouts anyway."""
_FAIL_OPEN_WEIGHT = -100
"""Keeps a VIP on a failing host where nothing else can. This weight reverses the order of up to ten directors."""
_PING = ("/bin/ping", "-n", "-q", "-c", "1", "-W", "1")
_PING_TIMERS = {"interval": 2, "fall": 3, "rise": 2}
_CURL = ("/usr/bin/curl", "-fskg", "--noproxy", "127.0.0.1", "-o", "/dev/null")
_BACKSLASH = "%backslash%"
_RESTORE_BACKSLASHES = ("/bin/bash", "-c", 'printf -v b %q " "; exec "${@//"$0"/"${b% }"}"', _BACKSLASH)
"""Runs its arguments with a backslash for each _BACKSLASH. It gets one from the way in which bash quotes a blank."""


def add_trackers(
    context: Context, config: Block, tracks: Sequence[Track], name: str, *, may_yield: bool, has_floating_ip: bool
) -> Block:
    """Add the blocks for all parts of a `track`, and return the keywords with which the instances track them.

    name: that of the first block. may_yield: the instances can give up their clients without a FAULT.
    has_floating_ip: clients reach the tracked application itself on some of the VIPs.
    """
    keywords: Block = {}
    for track, block_name in zip(tracks, _number_names(name, len(tracks))):
        if track.host_key:
            added = _add_host_tracker(context, config, track, block_name)
        else:
            completed = _complete_keys(context, track, may_yield=may_yield, has_floating_ip=has_floating_ip)
            added = _add_application_tracker(context, config, track, completed, block_name)
        for keyword, value in added.items():  # lists such as track_check grow
            keywords[keyword] = [*keywords.get(keyword, ()), *value] if isinstance(value, list) else value
    return keywords


def _complete_keys(context: Context, track: Track, *, may_yield: bool, has_floating_ip: bool) -> Block:
    """Return the user's keys of a track, followed by the defaults for failing open, client_port and one_primary."""
    written = track.written
    defaults = dict(_choose_on_failure(context, track, may_yield=may_yield))
    may_guess_port = has_floating_ip and not context.has_keepalived and "client_port" not in written
    client_port = _find_client_port(track) if may_guess_port else None
    if client_port:
        defaults.update(client_port=client_port, client_port_guessed=True)
    may_elect = may_yield and "weight" not in written and not track.fails_open
    if may_elect and primaries.has_one_primary(track.type, written, has_keepalived=context.has_keepalived):
        defaults["one_primary"] = True
    return {**written, **{key: value for key, value in defaults.items() if key not in written}}


def adapt_to_units(context: Context, track: Track, units: Sequence[str]) -> Track:
    """Return the track, set to fail open if it checks what `run` starts: a port, or one of these systemd units.

    Such a check can pass only after the host has got the VIP. If it failed closed, no host would ever get the VIP.
    """
    written, service_type = track.written, track.type
    has_user_decided = track.fails_open is not None or has_any(written, "yield_on_failure", "weight")
    if not units or has_user_decided:
        return track
    if "script" in written:
        message = "every host must pass this script before it gets the VIP, although only the holder runs the units"
        remedy = "add `fail_open: true` to `track` if the script asks those units, or else `fail_open: false`"
        context.warn("track-fails-closed", f"{track.path}.script", message, remedy)
        return track
    if _asks_for_primary(service_type, written):
        return track
    asks_port = service_type is not None
    asks_unit_of_run = track_check.unit_name(str(written.get("unit"))) in map(track_check.unit_name, units)
    return track._replace(fails_open=True) if asks_port or asks_unit_of_run else track


def _asks_for_primary(service_type: ServiceType | None, written: Block) -> bool:
    """Return whether a check has the type of a database, or `one_primary`."""
    return is_on(written.get("one_primary")) or (service_type is not None and service_type.has_primary)


def may_finish(tracks: Sequence[Track]) -> bool:
    """Return whether the old host may go on serving its connections while the new one serves others.

    Two databases that are both healthy must still not take writes at the same time.
    """
    applications = [track for track in tracks if track.host_key in ("", "process")]
    is_database = any(fail_open.names_database(track.written) for track in applications)
    return bool(applications) and all(track.is_health_check for track in applications) and not is_database


def _choose_on_failure(context: Context, track: Track, *, may_yield: bool) -> Block:
    """Return the keywords that make a check fail open, or {} if it fails closed.

    The user's `fail_open` or `yield_on_failure` decides. Without these, a check fails open if it seems to test health
    and its instance may yield; a doubtful guess gets a warning.
    """
    if context.has_keepalived:  # a weight also makes the VIP fail back, which breaks connections, so it is no default
        return {"weight": _FAIL_OPEN_WEIGHT} if track.fails_open else {}
    is_guessed = track.fails_open is None and "yield_on_failure" not in track.written
    if is_guessed and (not may_yield or "weight" in track.written):
        return {}
    doubtful_key = track.guess.doubtful_key
    if is_guessed and doubtful_key:
        message = (
            f"this {doubtful_key} may stand for a role such as the primary, so no host has the VIP while it fails on"
            " all, and a move ends its connections"
        )
        remedy = "add `fail_open: true` to `track` if all hosts may serve at once, or else `fail_open: false`"
        context.warn("track-fails-closed", f"{track.path}.{doubtful_key}", message, remedy)
    return _YIELDING if track.is_health_check else {}


def _find_client_port(track: Track) -> object:
    """Return the tracked port, which clients probably use too, or None."""
    if track.type is None or has_nested_key(track.written, "connect_ip"):
        return None
    return track.written.get("port", track.type.port)


def _add_application_tracker(context: Context, config: Block, track: Track, completed: Block, name: str) -> Block:
    """Add a vrrp_track_check for a track's conditions, and a vrrp_script for its `script`, as far as it has them.

    completed: the keys of the track with its defaults.
    """
    without_script = {key: value for key, value in completed.items() if key != "script"}
    has_conditions = not SCRIPT_KEYS.issuperset(without_script)
    keywords = _add_conditions(context, config, without_script, track.path, name) if has_conditions else {}
    if "script" not in completed:
        return keywords
    if is_on(completed.get("one_primary")):
        keywords["reset_connections"] = True
    # A default one_primary is meant for the database's check. The script gets it only if the user has written it.
    script_keys = SCRIPT_KEYS if "one_primary" in track.written else SCRIPT_KEYS - {"one_primary", "same_data"}
    options = {key: value for key, value in completed.items() if key in script_keys}
    script = {"user": "root", **_SCRIPT_TIMERS, **options, "name": f"{completed.get('name', name)}_script"}
    context.append_block(config, "vrrp_script", script, track.path)
    keywords.setdefault("track_script", []).append(script["name"])
    return keywords


def _add_conditions(context: Context, config: Block, written: Block, path: str, name: str) -> Block:
    """Add a vrrp_track_check, or for keepalived the scripts that do the same. Return the instances' keywords."""
    service_type = read_type(context, written, path) if has_any(written, *keys.OF_TRACK) else None
    is_database = service_type is not None and _asks_for_primary(service_type, written)
    defaults: Block = {"name": name, **(_DATABASE_TIMERS if is_database else _TIMERS)}
    if is_database and is_on(written.get("one_primary")):
        defaults.update(primaries.choose_reply_timeout(written, "timeout"))
    if service_type is not None:
        defaults.update(_make_conditions(context, service_type, written, path))
    long_keywords = {key: value for key, value in written.items() if key not in keys.OF_TRACK}
    block = checks.merge_keywords(defaults, long_keywords, model.VrrpTrackCheck)
    if "port" in written:
        block = checks.set_port(block, written["port"])
    if context.has_keepalived and _fits_scripts(block, written):
        return {"track_script": _add_scripts(context, config, block, long_keywords, path)}

    long_path = context.append_block(config, "vrrp_track_check", block, path)
    checks.note_short_paths(context, written, path, long_path)
    for keyword in defaults.keys() - long_keywords.keys():  # a finding about a default check's port names `port`
        context.short_paths.setdefault(f"{long_path}.{keyword}.connect_port", f"{path}.port")
    on_move = {"reset_connections": True} if is_database else {}
    return {**on_move, "track_check": [block["name"]]}


def _make_conditions(context: Context, service_type: ServiceType, written: Block, path: str) -> Block:
    """Return the checks that a type has for a port on this host."""
    port = written.get("port", service_type.port)
    if port is None:
        context.refuse("missing-keyword", f"{path}.port", "this type has no default port", "add the port")
    conditions = service_type.make_checks(written)
    conditions.pop("PING_CHECK", None)  # this host is up
    if service_type.check_keyword in written:
        conditions.setdefault(service_type.check_keyword, {})
    if "DNS_CHECK" in conditions and not context.has_keepalived:
        conditions = checks.slow_down_query(conditions, written)
    # All hosts can lose their upstream together, so only a check that fails open may ask for it.
    if service_type.is_resolver and is_on(written.get("yield_on_failure")):
        conditions.update(checks.make_upstream_check(conditions, written, checks.TRACKED_UPSTREAM_TIMERS))
    # Patroni gives 503 for a standby and for a database that is down. The port tells them apart.
    if not service_type.check_keyword or is_on(written.get("patroni")):
        conditions["TCP_CHECK"] = checks.choose_tcp_options(port)
    return checks.set_port(conditions, port)


def _fits_scripts(block: Block, written: Block) -> bool:
    """Return whether scripts can do all that a vrrp_track_check does.

    Otherwise cluster/agent_only.py refuses the tracked check, and names the nearest script.
    """
    scriptable_keys = {"type", "unit", "port", "path", "patroni", *SCRIPT_KEYS}
    used_checks = block.keys() & set(CHECKS)
    return scriptable_keys.issuperset(written) and used_checks <= {"TCP_CHECK", "HTTP_GET", "SSL_GET"}


def _add_scripts(context: Context, config: Block, block: Block, keywords: Block, path: str) -> list[str]:
    """Add a vrrp_script for each condition of a vrrp_track_check, and return their names. keywords: the user's."""
    options = {key: value for key, value in keywords.items() if key not in ("name", "unit")}
    names = []
    for condition, command in _make_commands(block).items():
        name = f"{block['name']}_{condition}"
        script = {"name": name, "script": _protect_backslashes(command), "user": "root", **_SCRIPT_TIMERS, **options}
        context.append_block(config, "vrrp_script", script, path)
        names.append(name)
    return names


def _make_commands(block: Block) -> dict[str, list[str]]:
    """Return the commands that test the `unit`, the `port` and the `page` of a vrrp_track_check."""
    commands = {}
    if "unit" in block:
        commands["unit"] = ["/bin/systemctl", "is-active", "--quiet", "--", block["unit"]]
    if "TCP_CHECK" in block:
        commands["port"] = ["/bin/bash", "-c", f": </dev/tcp/127.0.0.1/{block['TCP_CHECK']['connect_port']}"]
    for keyword, scheme in (("HTTP_GET", "http"), ("SSL_GET", "https")):
        if keyword in block:
            page = str(block[keyword]["url"][0]["path"]).removeprefix("/")
            commands["page"] = [*_CURL, f"{scheme}://127.0.0.1:{block[keyword]['connect_port']}/{page}"]
    return commands


def _protect_backslashes(command: list[str]) -> list[str]:
    """Return a command that does the same, and has no backslash for keepalived to replace.

    keepalived up to 2.3.1 replaces escapes twice, and later versions once, so no spelling of a backslash suits both.
    systemd has them in the names of units, such as mnt-shop\\x2ddata.mount.
    """
    if not any("\\" in str(argument) for argument in command):
        return command
    return [*_RESTORE_BACKSLASHES, *(str(argument).replace("\\", _BACKSLASH) for argument in command)]


def _add_host_tracker(context: Context, config: Block, track: Track, name: str) -> Block:
    """Add the blocks for a tracked process, interface or ping, and return the keywords that the instances need.

    name: the prefix of the blocks' names.
    """
    items = list_with_paths(track.written[track.host_key], f"{track.path}.{track.host_key}")
    if track.host_key == "ping":
        return _add_pings(context, config, items, name) if track.has_pings else {}
    has_weight = track.has_weight(has_keepalived=context.has_keepalived)
    weight = {"weight": track.written.get("weight", _FAIL_OPEN_WEIGHT)} if has_weight else {}
    if track.host_key == "interface":
        return {"track_interface": [{"name": interface, **weight} for interface, _path in items]}
    names = _number_names(f"{name}_process", len(items))
    for block_name, (process, path) in zip(names, items):
        context.append_block(config, "vrrp_track_process", {"name": block_name, "process": [process], **weight}, path)
    return {"track_process": names}


def _number_names(name: str, count: int) -> list[str]:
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
    names = _number_names(f"{name}_ping", len(addresses))
    options = {"user": "root", **_PING_TIMERS, "weight": _FAIL_OPEN_WEIGHT // len(addresses)}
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
