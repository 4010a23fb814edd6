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
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks, list_members
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import (
    host_tracks,
    keys,
    tracking,
    vips,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    get_settings,
    has_any,
    is_on,
    replace_settings,
    respell,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.tracks import Track, read_tracks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.vips import Vip

_TRACKED_LISTS = ("track_check", "track_script")
_OTHER_CHECKS = (*_TRACKED_LISTS, "track_process", "track_file")
"""Nothing says whether these ask for a role."""
_TRACKER_BLOCKS = {
    "track_interface": (),
    "track_script": ("vrrp_script", "vrrp_scripts"),
    "track_check": ("vrrp_track_check", "vrrp_track_checks"),
    "track_process": ("vrrp_track_process", "vrrp_track_processes"),
    "track_bfd": ("bfd_instance", "bfd_instances"),
}
"""For each list of an instance, the keys of the blocks that it names."""
_NOTIFY_KEYS = ("notify_master", "notify_backup", "notify_fault", "notify_stop")
"""They get no arguments. `notify` is told the instance, and may act on each VIP."""
_SYNC_GROUP_NAME = "VIPS"
_FAST_ADVERTS, _USUAL_ADVERTS = 0.2, 1
"""Seconds. Fast adverts cause needless failovers, which are harmless only while the agents hand connections over."""
_LINK_DELAYS = {"down": 1.8 * _USUAL_ADVERTS, "up": 0}
"""Seconds. No more than two adverts are lost in that time, and a backup waits for three."""
_FINISH_TIMEOUT = 300
"""Seconds. Most downloads are shorter. Connections that never end make each host's maintenance wait this long."""
_KEEPALIVED_REFRESH = 10
"""Seconds between two announcements. After a pause of its host, keepalived does not notice that a backup has drawn the
clients to itself meanwhile."""


class _Followers(NamedTuple):
    """The addresses that follow one `track`. suffix: for the names of their blocks."""

    suffix: str
    tracks: list[Track]
    members: list[Vip]

    def list_moving_with(self, vip: Vip) -> list[Vip]:
        """Return the members that always have the same master as this one, including itself."""
        return [vip] if vip.moves_alone else [other for other in self.members if not other.moves_alone]


def add_routers(reading: Reading, config: Block, description: Block, addresses: Sequence[Vip]) -> None:
    """Add the blocks of all VIPs and gateways."""
    all_followers = _group_by_track(reading, description, addresses)
    has_own_instances = bool(list_blocks(description, "vrrp_instance"))
    move_apart = len(all_followers) > 1 or has_own_instances or any(vip.moves_alone for vip in addresses)
    syncs_connections = is_on(config["peer_link"]) and any(vip.is_balanced for vip in addresses)
    needs_one_sync_daemon = syncs_connections and not move_apart and "directors" not in description
    patient_vips: list[Vip] = []
    for followers in all_followers:
        tracked = _add_trackers(reading, config, followers)
        host_tracks.check_fit(reading, description, followers.tracks, followers.members)
        added = _add_instances(reading, config, followers, tracked)
        patient_vips += [vip for vip, _instance in added if _sits_out_link_flaps(reading, vip)]
        together = [instance for vip, instance in added if not vip.moves_alone]
        if len(together) > 1:
            _join_instances(reading, config, followers, together)
            if needs_one_sync_daemon:
                _add_sync_daemon(config, together[0])
    if patient_vips and not has_own_instances:
        _add_link_delays(config, patient_vips)


def _add_instances(reading: Reading, config: Block, followers: _Followers, tracked: Block) -> list[tuple[Vip, Block]]:
    """Add the instances that follow one `track`, and return each with its first VIP. tracked: their trackers."""
    vips_by_instance = vips.group_by_instance(followers.members)
    if not reading.has_keepalived:  # its reload may delete a route that one instance loses, although another has it
        vips_by_instance = vips.share_routes(vips_by_instance)
    added = []
    for members in vips_by_instance:
        vip = members[0]._replace(is_balanced=any(member.is_balanced for member in members))
        election = _choose_election(reading, config, followers, vip)
        for_clients = _choose_for_clients(reading, config, followers, vip)
        instance = vips.add_instance(reading, config, members, {**election, **for_clients, **tracked})
        _restore_trackers(instance, tracked)
        added.append((vip, instance))
    return added


def _group_by_track(reading: Reading, description: Block, addresses: Sequence[Vip]) -> list[_Followers]:
    """Return the addresses by their checks. With active_active, the same check expands differently."""
    by_key: dict[tuple[str, bool, str], _Followers] = {}
    for vip in addresses:
        has_own_track = vip.track is not None
        if has_own_track and description.get("gateway"):
            remedy = "write `track` beside `vip`"
            reading.refuse("bad-value", f"{vip.path}.track", "with a gateway, all addresses must move together", remedy)
        has_own_mode = vip.is_active_active != is_on(description.get("active_active"))
        needs_bond = has_own_track or (has_own_mode and vip.is_active_active)
        key = repr(vip.track), vip.is_active_active, _find_bond(vip) if needs_bond else ""
        if key not in by_key:
            track, path = (vip.track, vip.path) if has_own_track else (description.get("track"), reading.root)
            suffix = f"_{vip.label}" if has_own_track or has_own_mode else ""
            by_key[key] = _Followers(suffix, read_tracks(reading, track, f"{path}.track"), [])
        by_key[key].members.append(vip)
    return list(by_key.values())


def _find_bond(vip: Vip) -> str:
    """Return what a VIP with its own `track` must have in common with another to move with it.

    A unit of `run` has one host, and a VRID that the user has chosen may stand for one virtual router.
    """
    if vip.units:
        return "run"
    return f"VRID {vip.keywords['virtual_router_id']}" if "virtual_router_id" in vip.keywords else vip.path


def _add_trackers(reading: Reading, config: Block, followers: _Followers) -> Block:
    """Add the blocks of one `track`, and return the keywords that the instances get for them."""
    units = [unit for vip in followers.members for unit in vip.units]
    return tracking.add_trackers(
        reading,
        config,
        [tracking.adapt_to_units(reading, track, units) for track in followers.tracks],
        f"service{followers.suffix}",
        may_yield=not followers.members[0].is_active_active,
        is_service_address=not all(vip.is_balanced for vip in followers.members),
    )


def _restore_trackers(instance: Block, tracked: Block) -> None:
    """Add the blocks of `track` to each list of the user's that has replaced them."""
    for word in tracked.keys() & {*_OTHER_CHECKS, "track_interface"}:
        if instance[word] != tracked[word]:
            instance[word] = [*habits.as_list(instance[word]), *tracked[word]]


def _choose_election(reading: Reading, config: Block, followers: _Followers, vip: Vip) -> Block:
    """Return the timers and the failback, which are the same for VIPs that move together."""
    moving = followers.list_moving_with(vip)
    has_checks = any(track.host_key != "ping" for track in followers.tracks)
    can_hand_over = is_on(config["peer_link"]) and not has_checks and not reading.has_keepalived
    is_move_harmless = all(other.keeps_connections for other in moving)
    is_fast = can_hand_over and is_move_harmless
    defaults: Block = {"version": 3, "advert_int": _FAST_ADVERTS if is_fast else _USUAL_ADVERTS}
    settings = respell(get_settings(config), model.GlobalDefs)
    if reading.has_keepalived and "vrrp_garp_master_refresh" not in settings:
        defaults["garp_master_refresh"] = _KEEPALIVED_REFRESH
    # A failback is one more move. But weights and preferences work only by preemption.
    needs_preemption = vip.has_preference or _has_weights(reading, config, followers.tracks, moving)
    if not is_move_harmless and not needs_preemption:
        defaults["nopreempt"] = True
    return defaults


def _has_weights(reading: Reading, config: Block, tracks: Sequence[Track], members: Sequence[Vip]) -> bool:
    """Return whether something changes the priority of these VIPs: their `track`, or a tracker of the long form."""
    if any(tracking.has_weight(reading, track) for track in tracks):
        return True
    names = {vip.name for vip in members}
    sync_groups = [block for block in list_blocks(config, "vrrp_sync_group") if names.intersection(list_members(block))]
    owners = [*(vip.keywords for vip in members), *sync_groups]
    return any(_lists_weighted_tracker(config, owner) for owner in owners)


def _lists_weighted_tracker(config: Block, owner: Block) -> bool:
    """Return whether a list such as track_script, of an instance or a sync group, has something with a weight."""
    if owner.get("track_file"):  # it has a weight by default
        return True
    for word, block_keys in _TRACKER_BLOCKS.items():
        blocks = [block for key in block_keys for block in habits.as_list(config.get(key))]
        weighted = [str(block.get("name")) for block in blocks if isinstance(block, dict) and "weight" in block]
        if any(_is_weighted(line, weighted) for line in habits.as_list(owner.get(word))):
            return True
    return False


def _is_weighted(line: object, weighted: Sequence[str]) -> bool:
    """Return whether a line such as `eth1 weight -20`, or its mapping, has a weight or names one of these blocks."""
    if isinstance(line, dict):
        return "weight" in line or str(line.get("name")) in weighted
    name, *options = str(line).split() or [""]
    return "weight" in options or name in weighted


def _choose_for_clients(reading: Reading, config: Block, followers: _Followers, vip: Vip) -> Block:
    """Return what a floating IP does for the clients of the host's own programs."""
    if vip.is_balanced or vip.is_active_active or reading.has_keepalived:
        return {}
    # A router's connections go on at the next master, so the old one must neither finish nor reset them.
    is_router = is_on(get_settings(config).get("conntrack_sync"))
    on_move = {} if is_router else _choose_on_move(followers, vip, has_link=is_on(config["peer_link"]))
    return {**on_move, "redispatch": True, "reply_from_vip": True}


def _choose_on_move(followers: _Followers, vip: Vip, *, has_link: bool) -> Block:
    """Return the keyword that says what becomes of a floating IP's open connections when it moves."""
    moving = followers.list_moving_with(vip)
    if any(other.units for other in moving):
        return {}  # the stop of the units ends them
    has_other_checks = any(has_any(other.keywords, *_OTHER_CHECKS) for other in moving)
    may_have_role = has_other_checks or not tracking.may_finish(followers.tracks)
    if may_have_role:
        return {} if is_on(vip.keywords.get("finish_timeout")) else {"reset_connections": True}
    return {"finish_timeout": _FINISH_TIMEOUT} if has_link else {}


def _sits_out_link_flaps(reading: Reading, vip: Vip) -> bool:
    """Return whether a master keeps this VIP while its link is down for less time than the backups wait for adverts.

    A link that stays down delays no failover by this, because the master could not have told the backups anyway.
    """
    has_usual_timers = not vip.is_balanced and not has_any(vip.keywords, "advert_int", "down_timer_adverts")
    return has_usual_timers and not reading.has_keepalived


def _add_link_delays(config: Block, addresses: Sequence[Vip]) -> None:
    """Delay the loss of the links of these VIPs, unless the user has written delays."""
    interfaces = dict.fromkeys(format_name(vip.keywords.get("interface", keys.AUTO)) for vip in addresses)
    config.setdefault("interface_up_down_delays", [{"interface": name, **_LINK_DELAYS} for name in interfaces])


def _join_instances(reading: Reading, config: Block, followers: _Followers, instances: Sequence[Block]) -> None:
    """Add the sync group that makes these instances move together."""
    members = [vip for vip in followers.members if not vip.moves_alone]
    name = f"{_SYNC_GROUP_NAME}{followers.suffix}"
    sync_group: Block = {"name": name, "group": [instance["name"] for instance in instances]}
    if _has_weights(reading, config, followers.tracks, members):
        sync_group["sync_group_tracking_weight"] = True
    path = reading.append_block(config, "vrrp_sync_group", sync_group, f"{reading.root}.vip")
    for word in _NOTIFY_KEYS:  # a script beside `vip` runs once for a move, unless a VIP has one of its own
        sharing = [instance for instance in instances if word in instance]
        if len(sharing) > 1 and not any(word in vip.own for vip in members):
            sync_group[word] = sharing[0][word]
            reading.places[f"{path}.{word}"] = f"{reading.root}.{word}"
            for instance in sharing:
                del instance[word]
    _warn_of_different_trackers(reading, members)
    if not any(vip.is_balanced for vip in members):  # otherwise the directors compare their services
        host_tracks.warn_of_silent_network(reading, config, followers.tracks, members)


def _warn_of_different_trackers(reading: Reading, members: Sequence[Vip]) -> None:
    """Warn if VIPs that move together have different lists of checks or scripts."""
    lists_by_vip = ([vip.own[word] for word in _TRACKED_LISTS if word in vip.own] for vip in members)
    variants = {repr(lists) for lists in lists_by_vip if lists}
    if len(variants) > 1:
        message = "these VIPs move together, so only a host that passes the checks of all of them gets any"
        remedy = "to let each VIP follow its own check, give it a `track`, or `directors`"
        reading.warn("tracks-differ", f"{reading.root}.vip", message, remedy)


def _add_sync_daemon(config: Block, instance: Block) -> None:
    """Let the sync daemon follow this instance of a sync group, unless the user has placed the daemon.

    For several instances, peer_link would make each director send and receive.
    """
    settings = get_settings(config)
    written = settings.get("lvs_sync_daemon", {})
    has_only_options = isinstance(written, dict) and "interface" not in written
    if has_only_options:
        daemon = {"interface": instance["interface"], "instance": instance["name"], "id": instance["virtual_router_id"]}
        replace_settings(config, {**settings, "lvs_sync_daemon": {**daemon, **written}})
