# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the defaults of each VIP, and adds its instance, its trackers and its sync group; pure.

A VIP's defaults follow from its own keywords, its `track`, and whether anything is balanced on it. Only VIPs that move
together affect one another, because they have one election and one set of checks.

`description` is the user's short form, and `config` the long form that is being built. A floating IP is a VIP without a
virtual server: its clients talk to the master's own programs. `trackers` are keywords such as track_script.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks, list_members
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import keys, tracking, vips
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Context,
    get_global_defs,
    has_any,
    is_on,
    normalize_keys,
    set_global_defs,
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


class _TrackGroup(NamedTuple):
    """The VIPs that follow one `track`. suffix: ends the names of their tracker blocks and their sync group."""

    suffix: str
    tracks: list[Track]
    vips: list[Vip]

    def list_moving_with(self, vip: Vip) -> list[Vip]:
        """Return the VIPs that always have the same master as `vip`, including itself."""
        return [vip] if vip.moves_alone else [other for other in self.vips if not other.moves_alone]


def add_routers(context: Context, config: Block, description: Block, all_vips: Sequence[Vip]) -> None:
    """Add the trackers, instances and sync groups of all VIPs and gateways to the long form."""
    groups = _group_by_track(context, description, all_vips)
    has_long_form_instances = bool(list_blocks(description, "vrrp_instance"))
    can_move_apart = len(groups) > 1 or has_long_form_instances or any(vip.moves_alone for vip in all_vips)
    syncs_connections = is_on(config["peer_link"]) and any(vip.is_balanced for vip in all_vips)
    needs_one_sync_daemon = syncs_connections and not can_move_apart and "directors" not in description
    vips_with_link_delay: list[Vip] = []
    for group in groups:
        trackers = _add_trackers(context, config, group)
        tracking.check_against_vips(context, description, group.tracks, group.vips)
        instances = _add_instances(context, config, group, trackers)
        vips_with_link_delay += [vip for vip, _instance in instances if _needs_link_delay(context, vip)]
        moving_together = [instance for vip, instance in instances if not vip.moves_alone]
        if len(moving_together) > 1:
            _add_sync_group(context, config, group, moving_together)
            if needs_one_sync_daemon:
                _add_sync_daemon(config, moving_together[0])
    if vips_with_link_delay and not has_long_form_instances:
        _add_link_delays(config, vips_with_link_delay)


def _add_instances(context: Context, config: Block, group: _TrackGroup, trackers: Block) -> list[tuple[Vip, Block]]:
    """Add the instances of a group's VIPs. Return each instance after its first VIP, which decides its defaults."""
    vips_by_instance = vips.group_by_instance(group.vips)
    if not context.has_keepalived:  # its reload may delete a route that one instance loses, although another has it
        vips_by_instance = vips.distribute_routes(vips_by_instance)
    added = []
    for instance_vips in vips_by_instance:
        first_vip = instance_vips[0]._replace(is_balanced=any(vip.is_balanced for vip in instance_vips))
        election = _choose_election_defaults(context, config, group, first_vip)
        floating_ip = _choose_floating_ip_defaults(context, config, group, first_vip)
        instance = vips.add_instance(context, config, instance_vips, {**election, **floating_ip, **trackers})
        for keyword in trackers.keys() & {*_OTHER_CHECKS, "track_interface"}:
            is_replaced_by_user = instance[keyword] != trackers[keyword]
            if is_replaced_by_user:  # the user's list and `track` both count
                instance[keyword] = [*habits.as_list(instance[keyword]), *trackers[keyword]]
        added.append((first_vip, instance))
    return added


def _group_by_track(context: Context, description: Block, all_vips: Sequence[Vip]) -> list[_TrackGroup]:
    """Return the VIPs grouped by the `track` that they follow: the cluster's, or one in their own item.

    VIPs with and without active_active are in different groups, because the same `track` expands differently for them.
    """
    groups: dict[tuple[str, bool, str], _TrackGroup] = {}
    for vip in all_vips:
        has_own_track = vip.track is not None
        if has_own_track and description.get("gateway"):
            remedy = "write `track` beside `vip`"
            context.refuse("bad-value", f"{vip.path}.track", "with a gateway, all addresses must move together", remedy)
        overrides_active_active = vip.is_active_active != is_on(description.get("active_active"))
        is_independent = has_own_track or (overrides_active_active and vip.is_active_active)
        key = repr(vip.track), vip.is_active_active, _make_independent_key(vip) if is_independent else ""
        if key not in groups:
            track = vip.track if has_own_track else description.get("track")
            parent_path = vip.path if has_own_track else context.root
            suffix = f"_{vip.label}" if has_own_track or overrides_active_active else ""
            groups[key] = _TrackGroup(suffix, read_tracks(context, track, f"{parent_path}.track"), vips=[])
        groups[key].vips.append(vip)
    return list(groups.values())


def _make_independent_key(vip: Vip) -> str:
    """Return a key that gives a VIP a group of its own, except beside VIPs that must have the same master.

    Those are VIPs with `run`, whose units run on one host, and VIPs for which the user has chosen the same VRID.
    """
    if vip.units:
        return "run"
    return f"VRID {vip.keywords['virtual_router_id']}" if "virtual_router_id" in vip.keywords else vip.path


def _add_trackers(context: Context, config: Block, group: _TrackGroup) -> Block:
    """Add the checks and scripts of a group's `track`, and return the keywords with which its instances track them."""
    units = [unit for vip in group.vips for unit in vip.units]
    return tracking.add_trackers(
        context,
        config,
        [tracking.adapt_to_units(context, track, units) for track in group.tracks],
        f"service{group.suffix}",
        may_yield=not group.vips[0].is_active_active,
        has_floating_ip=not all(vip.is_balanced for vip in group.vips),
    )


def _choose_election_defaults(context: Context, config: Block, group: _TrackGroup, vip: Vip) -> Block:
    """Return the VRRP version, the timers and nopreempt, which are the same for VIPs that move together.

    Adverts are fast only if a needless failover would break no connection. If a move breaks some, there is no failback.
    """
    moving_vips = group.list_moving_with(vip)
    has_checks = any(track.host_key != "ping" for track in group.tracks)
    can_hand_over = is_on(config["peer_link"]) and not has_checks and not context.has_keepalived
    is_move_harmless = all(other.keeps_connections for other in moving_vips)
    advert_int = _FAST_ADVERTS if can_hand_over and is_move_harmless else _USUAL_ADVERTS
    defaults: Block = {"version": 3, "advert_int": advert_int}
    global_defs = normalize_keys(get_global_defs(config), model.GlobalDefs)
    if context.has_keepalived and "vrrp_garp_master_refresh" not in global_defs:
        defaults["garp_master_refresh"] = _KEEPALIVED_REFRESH
    # Weights and a preferred director work only by preemption.
    needs_preemption = vip.has_preference or _has_weights(context, config, group.tracks, moving_vips)
    if not is_move_harmless and not needs_preemption:
        defaults["nopreempt"] = True
    return defaults


def _has_weights(context: Context, config: Block, tracks: Sequence[Track], moving_vips: Sequence[Vip]) -> bool:
    """Return whether something changes the priority of these VIPs: their `track`, or a tracker of the long form."""
    if any(track.has_weight(has_keepalived=context.has_keepalived) for track in tracks):
        return True
    names = {vip.name for vip in moving_vips}
    sync_groups = [block for block in list_blocks(config, "vrrp_sync_group") if names.intersection(list_members(block))]
    instances_and_groups = [*(vip.keywords for vip in moving_vips), *sync_groups]
    return any(_lists_weighted_tracker(config, block) for block in instances_and_groups)


def _lists_weighted_tracker(config: Block, instance_or_group: Block) -> bool:
    """Return whether a list such as track_script, of an instance or a sync group, has something with a weight."""
    if instance_or_group.get("track_file"):  # a tracked file has a weight by default
        return True
    for keyword, block_keys in _TRACKER_BLOCKS.items():
        blocks = [block for key in block_keys for block in habits.as_list(config.get(key)) if isinstance(block, dict)]
        weighted_names = [str(block.get("name")) for block in blocks if "weight" in block]
        if any(_is_weighted(line, weighted_names) for line in habits.as_list(instance_or_group.get(keyword))):
            return True
    return False


def _is_weighted(line: object, weighted_names: Sequence[str]) -> bool:
    """Return whether a line such as `eth1 weight -20`, or its mapping, has a weight or names a block with a weight."""
    if isinstance(line, dict):
        return "weight" in line or str(line.get("name")) in weighted_names
    name, *options = str(line).split() or [""]
    return "weight" in options or name in weighted_names


def _choose_floating_ip_defaults(context: Context, config: Block, group: _TrackGroup, vip: Vip) -> Block:
    """Return the agent's keywords for the clients of a floating IP, or {} for any other VIP and for keepalived."""
    if vip.is_balanced or vip.is_active_active or context.has_keepalived:
        return {}
    # A router's connections go on at the next master, so the old one must neither finish nor reset them.
    is_router = is_on(get_global_defs(config).get("conntrack_sync"))
    on_move = {} if is_router else _choose_on_move(group, vip, has_peer_link=is_on(config["peer_link"]))
    return {**on_move, "redispatch": True, "reply_from_vip": True}


def _choose_on_move(group: _TrackGroup, vip: Vip, *, has_peer_link: bool) -> Block:
    """Return the keyword that says what becomes of a floating IP's open connections when it moves.

    The old master finishes them, unless a check may stand for a role such as the primary. Then it resets them.
    """
    moving_vips = group.list_moving_with(vip)
    if any(other.units for other in moving_vips):
        return {}  # the stop of the units ends them
    has_other_checks = any(has_any(other.keywords, *_OTHER_CHECKS) for other in moving_vips)
    may_have_role = has_other_checks or not tracking.may_finish(group.tracks)
    if may_have_role:
        user_wants_finishing = is_on(vip.keywords.get("finish_timeout"))
        return {} if user_wants_finishing else {"reset_connections": True}
    return {"finish_timeout": _FINISH_TIMEOUT} if has_peer_link else {}


def _needs_link_delay(context: Context, vip: Vip) -> bool:
    """Return whether a master should keep this VIP while its link is down for less time than backups wait for adverts.

    A link that stays down delays no failover by this, because the master could not have told the backups anyway.
    """
    has_usual_timers = not vip.is_balanced and not has_any(vip.keywords, "advert_int", "down_timer_adverts")
    return has_usual_timers and not context.has_keepalived


def _add_link_delays(config: Block, delayed_vips: Sequence[Vip]) -> None:
    """Delay the loss of the links of these VIPs, unless the user has written delays."""
    interfaces = dict.fromkeys(format_name(vip.keywords.get("interface", keys.AUTO)) for vip in delayed_vips)
    config.setdefault("interface_up_down_delays", [{"interface": name, **_LINK_DELAYS} for name in interfaces])


def _add_sync_group(context: Context, config: Block, group: _TrackGroup, instances: Sequence[Block]) -> None:
    """Add the sync group that makes these instances move together, and warn of the pitfalls of that."""
    synced_vips = [vip for vip in group.vips if not vip.moves_alone]
    instance_names = [instance["name"] for instance in instances]
    sync_group: Block = {"name": f"{_SYNC_GROUP_NAME}{group.suffix}", "group": instance_names}
    if _has_weights(context, config, group.tracks, synced_vips):
        sync_group["sync_group_tracking_weight"] = True
    long_path = context.append_block(config, "vrrp_sync_group", sync_group, f"{context.root}.vip")
    # A notify script beside `vip` goes from the instances to the sync group, so that it runs once for a move.
    for keyword in _NOTIFY_KEYS:
        notifying = [instance for instance in instances if keyword in instance]
        is_overridden = any(keyword in vip.item_keywords for vip in synced_vips)
        if len(notifying) > 1 and not is_overridden:
            sync_group[keyword] = notifying[0][keyword]
            context.short_paths[f"{long_path}.{keyword}"] = f"{context.root}.{keyword}"
            for instance in notifying:
                del instance[keyword]
    _warn_of_different_trackers(context, synced_vips)
    if not any(vip.is_balanced for vip in synced_vips):  # otherwise the directors compare their services
        tracking.warn_of_silent_network(context, config, group.tracks, synced_vips)


def _warn_of_different_trackers(context: Context, synced_vips: Sequence[Vip]) -> None:
    """Warn if VIPs that move together have different lists of checks or scripts."""
    variants = set()
    for vip in synced_vips:
        if lists := [vip.item_keywords[keyword] for keyword in _TRACKED_LISTS if keyword in vip.item_keywords]:
            variants.add(repr(lists))
    if len(variants) > 1:
        message = "these VIPs move together, so only a host that passes the checks of all of them gets any"
        remedy = "to let each VIP follow its own check, give it a `track`, or `directors`"
        context.warn("tracks-differ", f"{context.root}.vip", message, remedy)


def _add_sync_daemon(config: Block, instance: Block) -> None:
    """Tie the IPVS sync daemon to this instance of a sync group, unless the user has given the daemon an interface.

    Otherwise, with several instances, peer_link would make each director both send and receive.
    """
    global_defs = get_global_defs(config)
    written = global_defs.get("lvs_sync_daemon", {})
    has_only_options = isinstance(written, dict) and "interface" not in written
    if has_only_options:
        daemon = {"interface": instance["interface"], "instance": instance["name"], "id": instance["virtual_router_id"]}
        set_global_defs(config, {**global_defs, "lvs_sync_daemon": {**daemon, **written}})
