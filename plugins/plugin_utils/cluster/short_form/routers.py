# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the defaults of each VIP, and adds its instance, its trackers and its sync group; pure.

A VIP's defaults follow from its own keywords, its `track`, and whether anything is balanced on it. Only VIPs that move
together affect one another, because they have one election and one set of checks.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import (
    host_tracks,
    keys,
    tracking,
    vips,
    weights,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    get_options,
    is_on,
    respell,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.tracks import Track, read_tracks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.vips import Vip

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


class _Group(NamedTuple):
    """The addresses that follow one `track`. suffix: for the names of their blocks."""

    suffix: str
    tracks: list[Track]
    members: list[Vip]

    def list_moving_with(self, vip: Vip) -> list[Vip]:
        """Return the members that always have the same master as this one, including itself."""
        return [vip] if vip.moves_alone else [other for other in self.members if not other.moves_alone]


def add_routers(reading: Reading, config: Block, description: Block, addresses: Sequence[Vip]) -> None:
    """Add the blocks of all VIPs and gateways."""
    groups = _group_by_track(reading, description, addresses)
    has_own_instances = bool(list_blocks(description, "vrrp_instance"))
    has_one_master = len(groups) == 1 and not has_own_instances and not any(vip.moves_alone for vip in addresses)
    syncs = is_on(config["peer_link"]) and any(vip.is_balanced for vip in addresses)
    delayed: list[str] = []
    for group in groups:
        tracked = _add_trackers(reading, config, group)
        host_tracks.check_fit(reading, description, group.tracks, group.members)
        together: list[Block] = []
        instances = vips.group_by_instance(group.members)
        # A reload of keepalived may delete a route that one instance loses, although another still has it.
        for members in instances if reading.has_keepalived else vips.share_routes(instances):
            vip = members[0]._replace(is_balanced=any(member.is_balanced for member in members))
            defaults = {
                **_choose_election(reading, config, group, vip),
                **_choose_for_clients(reading, config, group, vip),
            }
            if _sits_out_link_flaps(reading, vip, defaults):
                delayed.append(format_name(vip.keywords.get("interface", keys.AUTO)))
            instance = vips.add_instance(reading, config, members, {**defaults, **tracked})
            _restore_trackers(instance, tracked)
            if not vip.moves_alone:
                together.append(instance)
        if len(together) > 1:
            _join_instances(reading, config, group, together)
            if syncs and has_one_master and "directors" not in description:
                _add_sync_daemon(config, together[0])
    if delayed and not has_own_instances:
        delays = [{"interface": name, **_LINK_DELAYS} for name in dict.fromkeys(delayed)]
        config.setdefault("interface_up_down_delays", delays)


def _group_by_track(reading: Reading, description: Block, addresses: Sequence[Vip]) -> list[_Group]:
    """Return the addresses by their checks. With active_active, the same check expands differently."""
    groups: dict[tuple[str, bool, str], _Group] = {}
    for vip in addresses:
        if vip.track is not None and description.get("gateway"):
            remedy = "write `track` beside `vip`"
            reading.refuse("bad-value", f"{vip.path}.track", "with a gateway, all addresses must move together", remedy)
        is_usual = vip.track is None and vip.is_active_active == is_on(description.get("active_active"))
        is_apart = vip.track is not None or (vip.is_active_active and not is_usual)
        key = repr(vip.track), vip.is_active_active, _find_bond(vip) if is_apart else ""
        if key not in groups:
            track, place = (description.get("track"), reading.root) if vip.track is None else (vip.track, vip.path)
            groups[key] = _Group("" if is_usual else f"_{vip.label}", read_tracks(reading, track, f"{place}.track"), [])
        groups[key].members.append(vip)
    return list(groups.values())


def _find_bond(vip: Vip) -> str:
    """Return what a VIP with its own `track` must have in common with another to move with it.

    A unit of `run` has one host, and a VRID that the user has chosen may stand for one virtual router.
    """
    if vip.units:
        return "run"
    return f"VRID {vip.keywords['virtual_router_id']}" if "virtual_router_id" in vip.keywords else vip.path


def _add_trackers(reading: Reading, config: Block, group: _Group) -> Block:
    """Add the blocks of a group's `track`, and return the keywords that its instances get for them."""
    units = [unit for vip in group.members for unit in vip.units]
    return tracking.add_trackers(
        reading,
        config,
        [tracking.adapt_to_units(reading, track, units) for track in group.tracks],
        f"service{group.suffix}",
        may_yield=not group.members[0].is_active_active,
        is_service_address=not all(vip.is_balanced for vip in group.members),
    )


def _restore_trackers(instance: Block, tracked: Block) -> None:
    """Add the blocks of `track` to each list of the user's that has replaced them."""
    for word in tracked.keys() & {*_OTHER_CHECKS, "track_interface"}:
        if instance[word] != tracked[word]:
            instance[word] = [*habits.as_list(instance[word]), *tracked[word]]


def _choose_election(reading: Reading, config: Block, group: _Group, vip: Vip) -> Block:
    """Return the timers and the failback, which are the same for VIPs that move together."""
    moving = group.list_moving_with(vip)
    has_checks = any(track.host_key != "ping" for track in group.tracks)
    can_hand_over = is_on(config["peer_link"]) and not has_checks and not reading.has_keepalived
    is_move_harmless = all(other.keeps_connections for other in moving)
    is_fast = can_hand_over and is_move_harmless
    defaults: Block = {"version": 3, "advert_int": _FAST_ADVERTS if is_fast else _USUAL_ADVERTS}
    settings = respell(get_options(config, "global_defs"), model.GlobalDefs)
    if reading.has_keepalived and "vrrp_garp_master_refresh" not in settings:
        defaults["garp_master_refresh"] = _KEEPALIVED_REFRESH
    # A failback is one more move. But weights and preferences work only by preemption.
    if not is_move_harmless and not vip.has_preference and not _has_weights(reading, config, group.tracks, moving):
        defaults["nopreempt"] = True
    return defaults


def _has_weights(reading: Reading, config: Block, tracks: Sequence[Track], members: Sequence[Vip]) -> bool:
    is_in_track = any(tracking.has_weight(reading, track) for track in tracks)
    return is_in_track or any(weights.tracks_weight(config, vip) for vip in members)


def _choose_for_clients(reading: Reading, config: Block, group: _Group, vip: Vip) -> Block:
    """Return what a floating IP does for the clients of the host's own programs."""
    if vip.is_balanced or vip.is_active_active or reading.has_keepalived:
        return {}
    # A router's connections go on at the next master, so the old one must neither finish nor reset them.
    is_router = is_on(get_options(config, "global_defs").get("conntrack_sync"))
    on_move = {} if is_router else _choose_on_move(group, vip, has_link=is_on(config["peer_link"]))
    return {**on_move, "redispatch": True, "reply_from_vip": True}


def _choose_on_move(group: _Group, vip: Vip, *, has_link: bool) -> Block:
    """Return the keyword that says what becomes of a floating IP's open connections when it moves."""
    moving = group.list_moving_with(vip)
    if any(other.units for other in moving):
        return {}  # the stop of the units ends them
    has_other_checks = any(not other.keywords.keys().isdisjoint(_OTHER_CHECKS) for other in moving)
    if has_other_checks or not tracking.may_finish(group.tracks):
        return {} if is_on(vip.keywords.get("finish_timeout")) else {"reset_connections": True}
    return {"finish_timeout": _FINISH_TIMEOUT} if has_link else {}


def _sits_out_link_flaps(reading: Reading, vip: Vip, defaults: Block) -> bool:
    """Return whether a master keeps this VIP while its link is down for less time than the backups wait for adverts.

    A link that stays down delays no failover by this, because the master could not have told the backups anyway.
    """
    has_own_timers = not vip.keywords.keys().isdisjoint(("advert_int", "down_timer_adverts"))
    has_usual_timers = defaults["advert_int"] == _USUAL_ADVERTS and not has_own_timers
    return has_usual_timers and not vip.is_balanced and not reading.has_keepalived


def _join_instances(reading: Reading, config: Block, group: _Group, instances: Sequence[Block]) -> None:
    """Make the instances of a group move together."""
    members = [vip for vip in group.members if not vip.moves_alone]
    has_weights = _has_weights(reading, config, group.tracks, members)
    _add_sync_group(reading, config, f"{_GROUP}{group.suffix}", members, instances, has_weights=has_weights)
    if not any(vip.is_balanced for vip in members):  # otherwise the directors compare their services
        host_tracks.warn_of_silent_network(reading, config, group.tracks, members)


def _add_sync_group(
    reading: Reading, config: Block, name: str, members: Sequence[Vip], instances: Sequence[Block], *, has_weights: bool
) -> None:
    block: Block = {"name": name, "group": [instance["name"] for instance in instances]}
    if has_weights:
        block["sync_group_tracking_weight"] = True
    path = reading.append_block(config, "vrrp_sync_group", block, f"{reading.root}.vip")
    for word in _NOTIFY_KEYS:  # a script beside `vip` runs once for a move, unless a VIP has one of its own
        sharing = [instance for instance in instances if word in instance]
        if len(sharing) > 1 and not any(word in vip.own for vip in members):
            block[word] = sharing[0][word]
            reading.places[f"{path}.{word}"] = f"{reading.root}.{word}"
            for instance in sharing:
                del instance[word]
    own_lists = ([vip.own[word] for word in _TRACKED_LISTS if word in vip.own] for vip in members)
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
