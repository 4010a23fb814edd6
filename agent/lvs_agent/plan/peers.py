# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the link with other directors: their addresses, the key, and a digest of the services to compare."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import astuple, dataclass, field
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.network import PEER_PORT, SYNC_GROUP, SYNC_PORT

from ..ipvs.sync_partners import SyncPath
from ..ipvs.table import Forward
from ..peers.takeover_filter import TakeoverFilter
from ..system.nftables import PLAIN_INTERFACE
from . import checks as plan_checks
from .monitoring import http_settings
from .units import Units, identify_router, plan_units

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from . import shares as plan_shares
    from .checks import Plan as Services

PORT = PEER_PORT
SHORT_TIMERS = 3.0
"""Seconds. A failover after a shorter silence can be over before the link has noticed anything."""


@dataclass(frozen=True)
class Plan:
    """`peers`: the address and port of each; `port`: ours; `services`: a digest of the virtual services."""

    peers: tuple[tuple[str, int], ...]
    port: int
    key: bytes
    services: str
    checked: bool
    """Whether the document has health checks."""
    quiet: TakeoverFilter
    """The packets to drop during a switch."""
    syncs: bool = False
    """Whether lvs_sync_daemon is configured, and there are virtual servers: it does not run without any."""
    nodes: tuple[tuple[str, ...], ...] = ()
    """The addresses to ping; those of one line count as one target."""
    namespace: str | None = None
    """The network namespace of the IPVS table."""
    shared: tuple[plan_shares.SharedRouter, ...] = ()
    """The virtual routers whose addresses all directors serve."""
    routers: tuple[tuple[str, str], ...] = ()
    """The other virtual routers: the name in this file, and what identifies the router on every director."""
    key_error: str = ""
    """Why the key is unusable; `key` is empty then, and there is no link."""
    extends_wait: bool = False
    """Whether peer_wait is the default, which a transfer that makes progress extends."""
    compared: Units = field(default_factory=Units)
    """The services that are compared with those of the others."""
    has_short_timers: bool = False
    floating: frozenset[str] = frozenset()
    """The VIPs without a virtual service. No link brings their connections, so their resets are not delayed."""
    is_unicast: bool = False
    """Whether adverts go by unicast. The network may then drop the multicast of the sync daemon."""
    relayed: Mapping[str, str] = field(default_factory=dict)
    """Those of `routers` whose adverts may take the link."""
    page: tuple[str, int] = ("", 0)
    """As HttpSettings.find_page."""
    sync_path: SyncPath | None = None
    """None if the sync daemon's packets stay multicast."""
    conntrack_partner: str = ""
    """With conntrack_sync, the address of the other director."""
    vips: tuple[str, ...] = ()


def is_configured(document: model.Document) -> bool:
    """Whether the file configures the link."""
    glob = effective.global_defs(document)
    return bool(glob.peers and glob.peer_key and document.vrrp_instances)


def has_key_file(document: model.Document) -> bool:
    """Whether the key is in a file of its own."""
    return (effective.global_defs(document).peer_key or "").startswith("file:")


def read_key(document: model.Document) -> tuple[bytes, str]:
    """The key and '', or b'' and why it is unusable."""
    from .hmac_keys import key_bytes  # noqa: PLC0415 - the parent asks `is_configured` at each start

    try:
        return key_bytes("peer_key", effective.global_defs(document).peer_key or ""), ""
    except ValueError as error:
        return b"", str(error)


def plan(document: model.Document) -> Plan:
    """Make the plan; it reads the key file."""
    from . import shares as plan_shares  # noqa: PLC0415 - the parent asks `is_configured` at each start

    glob = effective.global_defs(document)
    peers = tuple((str(ip_address(one.address)), one.port or PORT) for one in glob.peers)
    ports = {port for _address, port in peers}
    services = plan_checks.plan(document)
    key, key_error = read_key(document)
    quiet = plan_filter(document, services)
    return Plan(
        peers,
        min(ports, default=PORT),
        key,
        _digest(services),
        bool(services.checks) or any(block.dns_pool for block in document.virtual_servers),
        quiet,
        effective.sync_daemon(document) is not None and bool(document.virtual_servers),
        tuple(tuple(str(ip_address(each)) for each in node) for node in glob.ping_nodes),
        document.net_namespace_ipvs,
        plan_shares.plan(document),
        tuple((one.name, identify_router(one)) for one in document.vrrp_instances if not one.active_active),
        key_error,
        glob.peer_wait is None,
        compared=plan_units(document, services.services),
        has_short_timers=any(_has_short_timers(document, one) for one in document.vrrp_instances),
        floating=_find_floating(document, services),
        is_unicast=any(one.unicast_peer for one in document.vrrp_instances),
        relayed=_plan_relayed(document, has_nat=bool(quiet.servers)),
        page=http_settings(document).find_page(),
        sync_path=plan_sync_path(document) if key else None,
        conntrack_partner=peers[0][0] if glob.conntrack_sync and peers and key else "",
        vips=tuple(_list_vips(document)),
    )


def plan_sync_path(document: model.Document) -> SyncPath | None:
    """Return the settings for sending the sync daemon's packets only to the partners, or None to leave them multicast.

    They stay multicast if a TTL above 1 shows that they are routed, or if nft could not quote the interface's name.
    """
    partners = tuple(str(ip_address(one.address)) for one in effective.global_defs(document).peers)
    daemon = effective.sync_daemon(document)
    if daemon is None or not document.virtual_servers or not partners:
        return None
    if (daemon.ttl or 1) > 1 or not PLAIN_INTERFACE.match(daemon.interface):
        return None
    group, port = daemon.group or SYNC_GROUP, daemon.port or SYNC_PORT
    return SyncPath(daemon.interface, group, port, document.net_namespace_ipvs, partners)


def _plan_relayed(document: model.Document, *, has_nat: bool) -> dict[str, str]:
    """With NAT, the gateway is on another network than the link, so it may move while copies keep the VIP in place.

    Two masters of both would serve better than that. So the VIP gets copies only if a sync group joins the networks.
    """
    interfaces = {one.name: one.interface for one in document.vrrp_instances}
    spanned = {name: frozenset((interface,)) for name, interface in interfaces.items()}
    for group in document.vrrp_sync_groups:
        members = [name for name in group.group or () if name in interfaces]
        spanned.update(dict.fromkeys(members, frozenset(interfaces[name] for name in members)))
    needed = min(2, len(set(interfaces.values()))) if has_nat else 1
    return {
        one.name: identify_router(one)
        for one in document.vrrp_instances
        if not one.active_active and len(spanned[one.name]) >= needed
    }


def _find_floating(document: model.Document, services: Services) -> frozenset[str]:
    keys = [place.key for service in services.services.values() for place in service.services]
    if any(key.fwmark for key in keys):  # a mark may stand for any VIP
        return frozenset()
    return frozenset(_list_vips(document)) - {key.address for key in keys}


def _list_vips(document: model.Document) -> list[str]:
    return [item.address.partition("/")[0] for one in document.vrrp_instances for item in one.all_addresses]


def _has_short_timers(document: model.Document, block: model.VrrpInstance) -> bool:
    silence = effective.down_timer_adverts(document, block) * effective.advert_int(document, block)
    return silence < SHORT_TIMERS and not block.active_active


def plan_filter(document: model.Document, services: Services) -> TakeoverFilter:
    """Return the packets to drop during a switch."""
    addresses = _list_vips(document)
    addresses += [
        place.key.address for one in services.services.values() for place in one.services if place.key.address
    ]
    behind = [one for service in services.services.values() for one in service.destinations.values()]
    servers = {one.key for one in behind if one.forward is Forward.MASQ and one.port}
    return TakeoverFilter(tuple(sorted(set(addresses))), tuple(sorted(servers)))


def _digest(services: Services) -> str:
    """A digest of the services and their servers, which must be equal on both directors to transfer connections."""
    rows = [
        [*astuple(place.key), sorted([*one.key, int(one.forward)] for one in service.destinations.values())]
        for service in services.services.values()
        for place in service.services
    ]
    return hashlib.sha256(json.dumps(sorted(rows, key=str)).encode()).hexdigest()[:16]
