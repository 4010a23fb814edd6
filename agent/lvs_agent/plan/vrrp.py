# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates the document to the VRRP child's plan: instances, sync groups, their addresses and scripts. Pure.

vrrp_limits.unsupported reports settings that are not supported. Long because an instance has many settings.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, floating_units

from ..link.no_accept import NoAcceptFilter
from ..link.state import Address, Device, KernelObject, Raised, Route, Rule
from ..vrrp import ah, packet, trailer
from ..vrrp.router import OWNER, Settings
from ..vrrp.track import Tracked, in_group
from . import devices as plan_devices
from . import garp as plan_garp
from . import host as plan_host
from . import mail as plan_mail
from . import process as plan_process
from . import routes as plan_routes
from . import tracking as plan_tracking
from .acquisition import Commands, plan_commands
from .hmac_keys import hmac_keys
from .vrrp_limits import unsupported
from .vrrp_scripts import Scripts, plan_scripts

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..link.debounce import Delay
    from ..vrrp.pacing import Pace

__all__ = ["Group", "Instance", "Plan", "Scripts", "plan", "unsupported"]

_MTU = 1500
_AUTH = {"PASS": packet.AUTH_PASS, "AH": packet.AUTH_AH}
_OLD_CHECKSUM = {None: None, "always": True, "never": False}


@dataclass(frozen=True)
class Instance:
    """One vrrp_instance, complete except for the interface's source address (`settings.source` is empty).

    `interface` may be a VRF, or "" for unicast on any interface.

    `advertised` are the packed addresses in the adverts, `settings.addresses` those, the excluded ones, routes and
    rules, as link.state values. `group` is the multicast destination, `peers` replace it in unicast mode. `source` is
    the configured one, None for the interface's primary address. `auth_type` and `secret` are version 2's
    authentication, `keys` auth_hmac's. `ttls` are the smallest and largest accepted TTL of unicast peers.
    `old_checksum`: the checksum of very old keepalived versions in unicast: True to send and accept it, None only to
    accept it. `track_source`, `needs_peer`: the instance is in FAULT without the configured source address, or without
    a peer. `untracked` objects that are missing are set again only by a reload. `receive_buffer` in bytes, 0 for the
    default. Without `accepts` packets to its addresses are dropped. `refreshes`: see vrrp_process/refresh.py.
    `commands`: acquire and verify. `units`: those of `run`, also of the other members of its sync group. `watched` is
    tracked only while this host runs them, and is not part of `tracked`.
    """

    name: str
    interface: str
    family: int
    settings: Settings
    advertised: tuple[bytes, ...]
    group: bytes
    peers: tuple[bytes, ...]
    source: bytes | None
    auth_type: int
    secret: bytes
    keys: trailer.Keys | None
    checksum_as_v2: bool
    ttl: int
    scripts: Scripts
    tracked: tuple[Tracked, ...]
    track_primary: bool
    notify_priority: bool
    own: plan_devices.Own
    ttls: Mapping[bytes, tuple[int, int]] = field(default_factory=dict)
    owner_ignores: bool = False
    old_checksum: bool | None = None
    track_source: bool = False
    needs_peer: bool = False
    untracked: frozenset[KernelObject] = frozenset()
    receive_buffer: int = 0
    notify_deleted: bool = False
    accepts: bool = True
    refreshes: bool = False
    commands: Commands | None = None
    resets_connections: bool = False
    units: tuple[str, ...] = ()
    watched: tuple[Tracked, ...] = ()
    sends_from_vip: bool = False
    finishes_connections: bool = False
    partners: frozenset[bytes] = frozenset()
    """The packed addresses of the linked directors."""

    @property
    def ends_connections(self) -> bool:
        """Whether the helper has work when it is no longer master."""
        return self.resets_connections or self.sends_from_vip

    @property
    def identity(self) -> tuple[object, ...]:
        """Settings that a reload cannot change in a running instance: with others it is another virtual router."""
        return self.interface, self.family, self.settings.vrid, self.own.advert_interfaces, self.own.vmac

    @property
    def master_objects(self) -> tuple[KernelObject, ...]:
        """The addresses, routes and rules that are set while it is MASTER, and its own interfaces that are up then."""
        return tuple(each for each in self.settings.addresses if isinstance(each, (Address, Route, Rule, Raised)))

    @cached_property
    def addresses(self) -> tuple[Address, ...]:
        """All virtual addresses, excluded ones too."""
        return tuple(each for each in self.settings.addresses if isinstance(each, Address))

    @cached_property
    def routes(self) -> tuple[KernelObject, ...]:
        """The routes and rules that are restored when another program removes them."""
        return tuple(route for route in self.all_routes if route not in self.untracked)

    @property
    def all_routes(self) -> tuple[KernelObject, ...]:
        """The routes and rules, also those with no_track."""
        return tuple(route for route in self.settings.addresses if isinstance(route, (Route, Rule)))

    @cached_property
    def devices(self) -> tuple[Device, ...]:
        """Its own macvlans or ipvlan."""
        return tuple(each for each in self.own.holds if isinstance(each, Device))

    @property
    def protocol(self) -> int:
        """The IP protocol of its adverts."""
        return ah.AH if self.auth_type == packet.AUTH_AH else packet.PROTOCOL


@dataclass(frozen=True)
class Group:
    """One vrrp_sync_group: its members that exist, and its scripts."""

    name: str
    members: tuple[str, ...]
    scripts: Scripts


@dataclass(frozen=True)
class Plan:
    """The VRRP child's plan. `groups` are disjoint; an instance may be in none of them.

    `static_objects`: objects that are in the kernel in every VRRP state; `restored_addresses`, `restored_routes`: those
    of them that are restored when another program removes them. `settings`: minimum values of sysctls below
    /proc/sys/net. `delays` (of state changes) and `paces` (of announcements) are by interface.
    """

    instances: Mapping[str, Instance] = field(default_factory=dict)
    groups: tuple[Group, ...] = ()
    tracking: plan_tracking.Tracks = field(default_factory=plan_tracking.Tracks)
    process: plan_process.Process = field(default_factory=plan_process.Process)
    static_objects: tuple[KernelObject, ...] = ()
    restored_addresses: frozenset[Address] = frozenset()
    restored_routes: tuple[KernelObject, ...] = ()
    settings: Mapping[str, int] = field(default_factory=dict)
    no_accept: NoAcceptFilter = field(default_factory=NoAcceptFilter)
    delays: Mapping[str, Delay] = field(default_factory=dict)
    paces: Mapping[str, Pace] = field(default_factory=dict)

    @property
    def members(self) -> dict[str, tuple[str, ...]]:
        """By instance: the members of its sync group, or only itself."""
        by_name: dict[str, tuple[str, ...]] = {name: (name,) for name in self.instances}
        for each in self.groups:
            together = tuple(name for name in each.members if name in self.instances)
            by_name.update((name, together) for name in together)
        return by_name

    @cached_property
    def vips(self) -> frozenset[bytes]:
        """The packed addresses that move with an instance. Those of an address owner are the host's own."""
        moving: set[bytes] = set()
        owned: set[bytes] = set()
        for instance in self.instances.values():
            addresses = owned if instance.settings.priority == OWNER else moving
            addresses.update(address.address for address in instance.addresses)
        return frozenset(moving - owned)

    @property
    def has_routes(self) -> bool:
        """Whether the plan has routes or rules, so that their removal has to be noticed."""
        return bool(self.restored_routes) or any(instance.routes for instance in self.instances.values())


def plan(document: model.Document) -> Plan:
    """Translate a validated document, whose unsupported settings have been reported or refused."""
    document = plan_routes.with_preferences(document)
    groups = _groups(document)
    blocks = {block.name: block for block in document.vrrp_sync_groups}
    sync = {name: blocks[group.name] for group in groups for name in group.members}
    own = plan_devices.own(document)
    own_interfaces = frozenset(item.name for each in own.values() for item in each.holds if isinstance(item, Device))
    instances = {
        block.name: _instance(document, block, sync.get(block.name), own[block.name], own_interfaces)
        for block in document.vrrp_instances
        if block.virtual_router_id
    }
    used = frozenset((each.kind, each.name) for one in instances.values() for each in (*one.tracked, *one.watched))
    owns = [instance.own for instance in instances.values()]
    static = dict.fromkeys((*(item for each in owns for item in each.holds), *plan_host.static(document)))
    interfaces = {address.interface for instance in instances.values() for address in instance.addresses}
    return Plan(
        instances=instances,
        groups=groups,
        tracking=plan_tracking.plan(document, used),
        process=plan_process.plan(effective.global_defs(document), plan_mail.plan_vrrp_mail(document)),
        static_objects=tuple(static),
        restored_addresses=plan_host.restored_addresses(document),
        restored_routes=plan_host.restored_routes(document),
        settings=plan_host.settings(document, owns),
        no_accept=plan_host.plan_no_accept(
            document, (a for one in instances.values() if not one.accepts for a in one.addresses)
        ),
        delays=plan_host.delays(document),
        paces=plan_host.paces(document, interfaces | {instance.interface for instance in instances.values()}),
    )


def _groups(document: model.Document) -> tuple[Group, ...]:
    """The sync groups. As in keepalived an instance belongs to the first group that names it."""
    left = {block.name for block in document.vrrp_instances}
    groups = []
    for block in document.vrrp_sync_groups:
        members = tuple(name for name in block.group or () if name in left)
        left.difference_update(members)
        if members:
            groups.append(Group(block.name, members, plan_scripts(block)))
    return tuple(groups)


def _instance(
    document: model.Document,
    block: model.VrrpInstance,
    group: model.VrrpSyncGroup | None,
    own: plan_devices.Own,
    own_interfaces: frozenset[str],
) -> Instance:
    interface, family = block.interface or block.vrf or "", effective.family(block)
    lines = (block.virtual_ipaddress, block.virtual_ipaddress_excluded)
    addresses, excluded = (
        tuple(dict.fromkeys(plan_devices.place_address(own, item, interface) for item in items)) for items in lines
    )
    # addresses that do not fit in one packet are left out of the adverts, as in keepalived
    room = (_MTU - 20 - 16) // 4 if family == 4 else (_MTU - 40 - 8) // 16
    advertised = tuple(dict.fromkeys(address.address for address in addresses))[: min(255, room)]
    source = block.unicast_src_ip or block.mcast_src_ip
    # peers of another family than the adverts are ignored, as in keepalived
    peers = [ip_address(peer.address).packed for peer in block.unicast_peer or ()]
    group_address = ip_address(effective.multicast_group(document, block)).packed
    source_address = ip_address(source).packed if source else b""
    tracked = plan_tracking.list_tracked_objects(document, block)
    if group is not None:
        # objects tracked by the group itself may have weights, as in keepalived
        members = in_group(tracked, weights=bool(group.sync_group_tracking_weight))
        tracked = tuple(dict.fromkeys((*members, *plan_tracking.list_tracked_objects(document, group))))
    if any(each.yields for each in tracked) and _has_owner(document, block, group):  # it can only yield by a FAULT
        tracked = tuple(replace(each, yields=False) for each in tracked)
    units = floating_units.list_units(document, block) if block.run or group is not None else ()
    watched = _list_watched(document, units, tracked)
    tracked = tuple(each for each in tracked if each not in watched)
    of_groups = plan_host.track_group_interfaces(document, block.name)
    tracked = plan_tracking.with_carriers(tracked, block, own_interfaces, of_groups)
    if not effective.accept(document, block):
        tracked += (Tracked(plan_host.FILTER, "no_accept", 0),)  # it must not be MASTER before the rules are set
    return Instance(
        name=block.name,
        interface=interface,
        family=family,
        settings=_settings(
            document,
            block,
            # with active_active the peers process sets the addresses, on all directors
            own.raises + _virtual_objects(block, () if block.active_active else addresses + excluded),
            own,
            sync=group is not None,
        ),
        advertised=advertised,
        group=group_address,
        peers=tuple(peer for peer in peers if len(peer) == len(group_address)),
        source=source_address if source_address and len(source_address) == len(group_address) else own.source,
        auth_type=_AUTH[block.authentication.auth_type or "PASS"] if block.authentication else packet.AUTH_NONE,
        secret=packet.secret(block.authentication.auth_pass or "") if block.authentication else b"",
        keys=hmac_keys(document, block) if block.auth_hmac else None,
        checksum_as_v2=effective.v3_checksum_as_v2(document, block),
        ttl=packet.TTL if block.unicast_ttl is None or not block.unicast_peer else block.unicast_ttl,
        scripts=plan_scripts(block),
        tracked=tracked,
        track_primary=not block.dont_track_primary,
        notify_priority=_notifies_priority(document, block),
        own=own,
        ttls=_ttls(block),
        owner_ignores=effective.owner_ignore_adverts(document, block),
        old_checksum=_OLD_CHECKSUM[block.old_unicast_checksum] if block.unicast_peer else False,
        track_source=bool(block.track_src_ip),
        needs_peer=bool(block.unicast_fault_no_peer) and not block.unicast_peer,
        untracked=_untracked(block, own),
        receive_buffer=plan_host.size_receive_buffer(document, block),
        notify_deleted=block.notify_deleted is not None,
        refreshes=plan_garp.refreshes(document, block),
        accepts=effective.accept(document, block),
        commands=plan_commands(document, block),
        resets_connections=bool(block.reset_connections),
        units=units,
        watched=watched,
        sends_from_vip=bool(block.send_from_vip),
        finishes_connections=bool(block.finish_timeout) and not block.reset_connections,
        partners=frozenset(ip_address(peer.address).packed for peer in effective.global_defs(document).peers),
    )


def _list_watched(
    document: model.Document, units: tuple[str, ...], tracked: tuple[Tracked, ...]
) -> tuple[Tracked, ...]:
    """The checks of the units themselves, and what the file tracks of them. A weight compares hosts, so all ask."""
    if not units:
        return ()
    watchers = floating_units.list_watchers(document, units)
    own = (each for each in tracked if (each.kind, each.name) in watchers and not (each.weight or each.reverse))
    return tuple(dict.fromkeys((*(Tracked("check", unit, 0) for unit in units), *own)))


def _ttls(block: model.VrrpInstance) -> Mapping[bytes, tuple[int, int]]:
    """The accepted TTLs by peer. As in keepalived the default is any: peers may be several hops away."""
    return {
        ip_address(peer.address).packed: (peer.min_ttl or 0, packet.TTL if peer.max_ttl is None else peer.max_ttl)
        for peer in block.unicast_peer or ()
    }


def _untracked(block: model.VrrpInstance, own: plan_devices.Own) -> frozenset[KernelObject]:
    lines = block.all_addresses
    addresses = (plan_devices.place_address(own, line, block.interface or "") for line in lines if line.no_track)
    routes = (plan_routes.route(line) for line in block.virtual_routes if line.no_track)
    rules = (plan_routes.rule(line) for line in block.virtual_rules if line.no_track)
    return frozenset((*addresses, *routes, *rules))


def _virtual_objects(block: model.VrrpInstance, addresses: tuple[Address, ...]) -> tuple[KernelObject, ...]:
    """The objects in the order in which to set them: addresses, then the routes and rules that may need them."""
    routes = tuple(plan_routes.route(line) for line in block.virtual_routes)
    rules = tuple(plan_routes.rule(line) for line in block.virtual_rules)
    return tuple(dict.fromkeys((*addresses, *routes, *rules)))


def _notifies_priority(document: model.Document, block: model.VrrpInstance) -> bool:
    if block.notify_priority_changes is not None:
        return block.notify_priority_changes
    return bool(effective.global_defs(document).vrrp_notify_priority_changes)


def _has_owner(document: model.Document, block: model.VrrpInstance, group: model.VrrpSyncGroup | None) -> bool:
    names = (block.name,) if group is None else group.group or ()
    return any(each.name in names and effective.priority(each) == OWNER for each in document.vrrp_instances)


def _settings(
    document: model.Document,
    block: model.VrrpInstance,
    addresses: tuple[KernelObject, ...],
    own: plan_devices.Own,
    *,
    sync: bool,
) -> Settings:
    garp, priority, strict = (
        effective.garp(document, block),
        effective.priority(block),
        effective.strict(document, block),
    )
    ah_used = block.authentication is not None and block.authentication.auth_type == "AH"
    glob = effective.global_defs(document)
    extra = block.garp_extra_if or glob.vrrp_garp_extra_if
    return Settings(
        name=block.name,
        version=effective.version(document, block),
        vrid=block.virtual_router_id or 0,
        priority=priority,
        advert_int=effective.advert_int(document, block),
        source=b"",
        addresses=addresses,
        preempt=not effective.nopreempt(block),
        preempt_delay=effective.preempt_delay(document, block),
        # with AH the peers' sequence number must be received before the first advert is sent
        start_master=effective.state(block) == "MASTER" and priority != OWNER and not (ah_used or strict),
        sync=sync,
        down_timer_adverts=effective.down_timer_adverts(document, block),
        lower_prio_no_advert=effective.lower_prio_no_advert(document, block),
        higher_prio_send_advert=effective.higher_prio_send_advert(document, block),
        garp_master_repeat=garp.master_repeat,
        garp_master_delay=float(garp.master_delay),
        garp_master_refresh=float(garp.master_refresh),
        garp_master_refresh_repeat=garp.master_refresh_repeat,
        garp_lower_prio_repeat=garp.lower_prio_repeat,
        garp_lower_prio_delay=float(garp.lower_prio_delay),
        garp_extra=float(extra.interval or 0) if extra is not None else 0.0,
        garp_extra_addresses=plan_garp.select_extra(block, addresses, own, extra) if extra is not None else (),
        steps_down_if_late=block.timer_expired_backup is not None and effective.nopreempt(block),
        other_skew=_other_skew(document, block),
        linked=bool(glob.peers and glob.peer_key),
        syncs_connections=effective.sync_daemon(document) is not None and bool(document.virtual_servers),
    )


def _other_skew(document: model.Document, block: model.VrrpInstance) -> float:
    """The skew time in seconds for the number of timer_expired_backup, the others' highest priority; 0 without one."""
    if not block.timer_expired_backup:
        return 0.0
    unit = 1.0 if effective.version(document, block) == 2 else effective.advert_int(document, block)
    return (256 - block.timer_expired_backup) / 256 * unit
