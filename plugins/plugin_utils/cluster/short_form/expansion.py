# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands the short form of a cluster configuration into the long form; pure.

    vip: 192.0.2.80
    services:
      - {type: http, real_servers: web}

The result depends only on the configuration and the engine, never on a host. It has `auto` for what only a director
knows, which derive.py fills in together with the values from the inventory.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import (
    connections,
    hints,
    host_tracks,
    keys,
    services,
    tracking,
    vips,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    is_on,
    list_items,
    list_keywords,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.tracks import Track, read_tracks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

_LONG_FORM_KEYS = ("peer_link", "announce", *list_keywords(model.Document))
_TRACKERS = ("track_", "vrrp_script", "vrrp_track_", "bfd_instance")
_TRACKED_LISTS = ("track_check", "track_script")
_OTHER_CHECKS = (*_TRACKED_LISTS, "track_process", "track_file")
"""Nothing says whether these ask for a role."""
_NOTIFY_KEYS = ("notify_master", "notify_backup", "notify_fault", "notify_stop")
"""They get no arguments. `notify` is told the instance, and may act on each VIP."""
_GROUP = "VIPS"
_FAST_ADVERTS, _USUAL_ADVERTS = 0.2, 1
"""Seconds. Fast adverts cause needless failovers, which are harmless only while the agents hand connections over."""
_LINK_DELAYS = {"down": 1.8 * _USUAL_ADVERTS, "up": 0}
"""Seconds. No more than two adverts are lost in that time, and a backup waits for three."""
_FINISH_TIMEOUT = 300
"""Seconds. Most downloads are shorter. Connections that never end make each host's maintenance wait this long."""
_KEEPALIVED_REFRESH = 10
"""Seconds between two announcements. After a pause of its host, keepalived does not notice that a backup has drawn the
clients to itself meanwhile."""


class Expansion(NamedTuple):
    """The long form, which is incomplete if there are errors."""

    config: Block
    errors: list[Finding]
    places: dict[str, str]
    """The path in the short form, by the path in the long form."""
    derived_vrids: list[str]
    """The addresses for which the user has chosen no VRID."""
    warnings: Sequence[Finding] = ()


class _Group(NamedTuple):
    """The addresses that follow one `track`. suffix: for the names of their blocks."""

    suffix: str
    tracks: list[Track]
    members: list[vips.Vip]


def expand(description: Block, path: str, *, has_keepalived: bool) -> Expansion:
    """Return the long form. path: the variable's name. has_keepalived: that is the engine of some director."""
    if not keys.is_short(description):
        return Expansion(description, [], {}, [])
    reading = Reading(path, has_keepalived=has_keepalived)
    config, common = _split_keywords(reading, description)
    addresses = vips.read_vips(reading, description, "vip", common)
    gateways = vips.read_vips(reading, description, "gateway", common)
    if addresses or _has_blocks(config, "vrrp_instance"):
        config = {"peer_link": True, **config}
    if addresses:
        _add_routers(reading, config, description, [*addresses, *gateways])
    elif not reading.findings and not description.keys().isdisjoint(("vip", "gateway", "track")):
        reading.refuse("missing-keyword", f"{path}.vip", "the cluster has no VIP", "write `vip: ADDRESS`")
    served = [str(vip.address) for vip in addresses]
    for service, place in list_items(description.get("services"), f"{path}.services"):
        services.add_service(reading, config, service, place, served, "NAT" if gateways else "DR")
    connections.add_settings(config, description.get("services"))
    derived = [str(vip.address) for vip in (*addresses, *gateways) if "virtual_router_id" not in vip.keywords]
    warnings = list(dict.fromkeys(reading.warnings))
    return Expansion(config, list(dict.fromkeys(reading.findings)), reading.places, derived, warnings)


def _split_keywords(reading: Reading, description: Block) -> tuple[Block, Block]:
    """Return the keys of the long form, and the keywords for the instances of `vip`."""
    hints.check_keys(reading, description, reading.root, keys.OF_CLUSTER, [*_LONG_FORM_KEYS, *vips.INSTANCE_KEYS])
    config, common = {}, {}
    for key, value in description.items():
        if key in vips.INSTANCE_KEYS and "vip" in description:
            common[key] = value
        elif key not in keys.OF_CLUSTER:
            config[key] = value
    return config, common


def _has_blocks(config: Block, keyword: str) -> bool:
    return bool(config.get(keyword) or config.get(f"{keyword}s"))


def _add_routers(reading: Reading, config: Block, description: Block, addresses: Sequence[vips.Vip]) -> None:
    groups = _group_by_track(reading, description, addresses)
    balances = bool(description.get("services")) or _has_blocks(config, "virtual_server")
    syncs = balances and is_on(config["peer_link"])
    has_checks = any(track.host_key != "ping" for group in groups for track in group.tracks)
    hands_over = syncs and not has_checks and not reading.has_keepalived
    common: Block = {"version": 3, "advert_int": _FAST_ADVERTS if hands_over else _USUAL_ADVERTS}
    if reading.has_keepalived and "garp_master_refresh" not in str(config.get("global_defs")):
        common["garp_master_refresh"] = _KEEPALIVED_REFRESH
    if not reading.has_keepalived and not balances:
        _add_link_delays(config, addresses)
    for group in groups:
        members = group.members
        has_preferences = any("directors" in vip.own or "priority" in vip.own for vip in members)
        has_weights = _may_have_weights(description) or any(tracking.has_weight(reading, one) for one in group.tracks)
        is_shared = any(is_on(vip.keywords.get("active_active")) for vip in members)
        defaults = dict(common)
        # Each move breaks the connections of a floating IP. But weights and preferences work only by preemption.
        if not balances and not has_preferences and not has_weights:
            defaults["nopreempt"] = True
        # Of several VIPs in one family, some may be meant for other applications.
        is_one_service = not balances and len({vip.address.version for vip in members}) == len(members)
        name = f"service{group.suffix}"
        units = [str(unit) for vip in members for unit in habits.as_list(vip.keywords.get("run") or [])]
        tracks = [tracking.adapt_to_units(reading, track, units) for track in group.tracks]
        tracked = tracking.add_trackers(
            reading, config, tracks, name, may_yield=not is_shared, is_service_address=is_one_service
        )
        if not balances and not reading.has_keepalived and not is_shared:
            defaults.update(
                _choose_on_move(group, has_link=is_on(config["peer_link"])), redispatch=True, reply_from_vip=True
            )
        instances = vips.add_instances(reading, config, members, {**defaults, **tracked})
        host_tracks.check_fit(reading, description, group.tracks, members)
        for word in tracked.keys() & {*_OTHER_CHECKS, "track_interface"}:  # a list of the user's has replaced it
            for instance in instances:
                if instance[word] != tracked[word]:
                    instance[word] = [*habits.as_list(instance[word]), *tracked[word]]
        if len(instances) > 1 and not has_preferences and not is_shared:
            _add_sync_group(reading, config, group, instances, has_weights=has_weights)
            if not balances:  # otherwise the directors compare their services
                host_tracks.warn_of_silent_network(reading, config, group.tracks, members)
            is_alone = len(groups) == 1 and not _has_blocks(description, "vrrp_instance")
            if syncs and is_alone and "directors" not in description:
                _add_sync_daemon(config, instances[0])


def _choose_on_move(group: _Group, *, has_link: bool) -> Block:
    """Return the keyword that says what becomes of a floating IP's open connections when it moves."""
    if any(vip.keywords.get("run") for vip in group.members):
        return {}  # the stop of the units ends them
    has_other_checks = any(not vip.keywords.keys().isdisjoint(_OTHER_CHECKS) for vip in group.members)
    if has_other_checks or not tracking.may_finish(group.tracks):
        wants_to_finish = any(is_on(vip.keywords.get("finish_timeout")) for vip in group.members)
        return {} if wants_to_finish else {"reset_connections": True}
    return {"finish_timeout": _FINISH_TIMEOUT} if has_link else {}


def _group_by_track(reading: Reading, description: Block, addresses: Sequence[vips.Vip]) -> list[_Group]:
    """Addresses move together only if they follow the same checks."""
    groups: dict[str, _Group] = {}
    for vip in addresses:
        if vip.track is not None and description.get("gateway"):
            remedy = "write `track` beside `vip`"
            reading.refuse("bad-value", f"{vip.path}.track", "with a gateway, all addresses must move together", remedy)
        if repr(vip.track) not in groups:
            if vip.track is None:
                group = _Group("", read_tracks(reading, description.get("track"), f"{reading.root}.track"), [])
            else:
                group = _Group(f"_{vip.address}", read_tracks(reading, vip.track, f"{vip.path}.track"), [])
            groups[repr(vip.track)] = group
        groups[repr(vip.track)].members.append(vip)
    return list(groups.values())


def _add_link_delays(config: Block, addresses: Sequence[vips.Vip]) -> None:
    """Let a master keep its VIPs while its link is down for less time than the backups wait for its adverts.

    A link that stays down delays no failover by this, because the master could not have told the backups anyway.
    """
    has_own_timers = any(not vip.keywords.keys().isdisjoint(("advert_int", "down_timer_adverts")) for vip in addresses)
    if not has_own_timers and not _has_blocks(config, "vrrp_instance"):
        names = dict.fromkeys(format_name(vip.keywords.get("interface", keys.AUTO)) for vip in addresses)
        config.setdefault("interface_up_down_delays", [{"interface": name, **_LINK_DELAYS} for name in names])


def _may_have_weights(description: Block) -> bool:
    """A tracked file has a weight by default."""
    trackers = [value for key, value in description.items() if key.startswith(_TRACKERS)]
    return "track_file" in description or "weight" in str(trackers)


def _add_sync_group(
    reading: Reading, config: Block, group: _Group, instances: Sequence[Block], *, has_weights: bool
) -> None:
    block: Block = {"name": f"{_GROUP}{group.suffix}", "group": [instance["name"] for instance in instances]}
    if has_weights:
        block["sync_group_tracking_weight"] = True
    path = reading.append_block(config, "vrrp_sync_group", block, f"{reading.root}.vip")
    for word in _NOTIFY_KEYS:  # a script beside `vip` runs once for a move, unless a VIP has one of its own
        sharing = [instance for instance in instances if word in instance]
        if len(sharing) > 1 and not any(word in vip.own for vip in group.members):
            block[word] = sharing[0][word]
            reading.places[f"{path}.{word}"] = f"{reading.root}.{word}"
            for instance in sharing:
                del instance[word]
    own_lists = ([vip.own[word] for word in _TRACKED_LISTS if word in vip.own] for vip in group.members)
    if len({repr(lists) for lists in own_lists if lists}) > 1:
        message = "these VIPs move together, so only a host that passes the checks of all of them gets any"
        remedy = "to let each VIP follow its own check, give it a `track`, or `directors`"
        reading.warn("tracks-differ", f"{reading.root}.vip", message, remedy)


def _add_sync_daemon(config: Block, instance: Block) -> None:
    """Let the daemon follow the group. For several instances, peer_link would make each director send and receive."""
    settings = config.get("global_defs") or {}
    if isinstance(settings, dict):
        daemon = {"interface": instance["interface"], "instance": instance["name"], "id": instance["virtual_router_id"]}
        written = settings.get("lvs_sync_daemon", {})
        has_only_options = isinstance(written, dict) and "interface" not in written
        config["global_defs"] = {**settings, "lvs_sync_daemon": {**daemon, **written} if has_only_options else written}
