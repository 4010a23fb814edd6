# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that compare the virtual servers, the sync daemons and the NAT gateways of several directors."""

from __future__ import annotations

from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING

from ...network import SYNC_GROUP, SYNC_PORT
from ..model import effective

if TYPE_CHECKING:
    from ..model import DnsPool, LvsSyncDaemon, RealServer, VirtualServer, VrrpInstance
    from .context import Cluster, Director


def _title(server: VirtualServer) -> str:
    if server.fwmark is not None:
        return f"fwmark {server.fwmark}" + (f" {server.ip_family}" if server.ip_family else "")
    if server.group is not None:
        return f"group {server.group}"
    return f"{server.address} {server.port or 0} {effective.protocol(server)}"


def _shape(server: VirtualServer) -> dict[str, object]:
    """The values that must be the same on all directors, by attribute."""
    return {
        "lvs_sched": server.lvs_sched or "wlc",
        "lvs_method": effective.forwarding(server).method,
        "persistence_timeout": effective.persistence_timeout(server),
        "persistence_granularity": server.persistence_granularity,
        "ops": bool(server.ops),
        "redispatch": bool(server.redispatch),
        "reset_connections": bool(server.reset_connections),
        "sloppy_tcp": bool(server.sloppy_tcp),
        "bad_response_grace": server.bad_response_grace or 0.0,
        "bad_response_timeout": effective.bad_response_timeout(server),
        "fail_open": bool(server.fail_open),
        "quorum": server.quorum or 1,
        "hysteresis": server.hysteresis or 0,
        "sorry_server": server.sorry_server,
        "failover_threshold": server.failover_threshold or 100,
        "backup_real_servers": {
            (real.address, effective.real_server_port(server, real), effective.weight(server, real))
            for real in server.backup_real_servers
        },
        "dns_pool": _describe_pool(server.dns_pool) if server.dns_pool else None,
        "snat": bool(server.snat),
        "snat_address": server.snat_address,
        "ports": server.list_port_ranges(),
        "ports_address": server.ports_address,
        "ports_protocol": server.ports_protocol,
    }


def _describe_pool(pool: DnsPool) -> tuple[object, ...]:
    """What decides the servers of a dns_pool. Each director may ask its own DNS server."""
    return pool.name, pool.record_type, set(pool.networks), pool.port, pool.weight, pool.max_servers


def _reals(server: VirtualServer) -> dict[tuple[str, int], int]:
    """The position of each real server in the list, by address and port."""
    return {(real.address, real.port or server.port or 0): at for at, real in enumerate(server.real_servers)}


def services_agree(cluster: Cluster) -> None:
    """All directors must have the same virtual servers with the same real servers, so that a takeover changes
    nothing."""
    first, *others = cluster.directors
    reference_servers = {_title(server): (at, server) for at, server in enumerate(first.document.virtual_servers)}
    for director in others:
        own_servers = {_title(server): (at, server) for at, server in enumerate(director.document.virtual_servers)}
        for title, (at, server) in own_servers.items():
            if title in reference_servers:
                _compare(cluster, director, at, server, reference_servers[title][1])
            else:
                _missing(cluster, director, at, title, first)
        for title, (at, _server) in reference_servers.items():
            if title not in own_servers:
                _missing(cluster, first, at, title, director)


def _missing(cluster: Cluster, director: Director, at: int, title: str, other: Director) -> None:
    message = f"{other.name} has no virtual_server {title}: it is not served after a takeover"
    path = ("virtual_servers", at)
    cluster.error("service-missing", director, path, message, f"add it to {other.name} too")


def _compare(cluster: Cluster, director: Director, at: int, server: VirtualServer, other: VirtualServer) -> None:
    reference = cluster.directors[0].name
    help_text = f"use the same settings as on {reference}; otherwise connections would break or move at a takeover"
    title, reference_shape = f"virtual_server {_title(server)}", _shape(other)
    for attribute, value in _shape(server).items():
        if value != reference_shape[attribute]:
            path: tuple[str | int, ...] = ("virtual_servers", at)
            if getattr(server, attribute) not in (None, ()):
                path = (*path, attribute)
            message = f"{title}: {attribute} differs from that on {reference}"
            cluster.warning("service-differs", director, path, message, help_text)
    own_reals, others = _reals(server), _reals(other)
    for key in sorted(own_reals.keys() ^ others.keys()):
        address, port = key
        path = ("virtual_servers", at, "real_servers", own_reals[key]) if key in own_reals else ("virtual_servers", at)
        difference = f"{'has an extra' if key in own_reals else 'lacks'} real_server {address} {port}"
        cluster.warning("service-differs", director, path, f"{title}: {difference}", help_text)
    for key in sorted(own_reals.keys() & others.keys()):
        _compare_reals(cluster, director, (at, own_reals[key]), server, (other, other.real_servers[others[key]]))


def _compare_reals(
    cluster: Cluster,
    director: Director,
    at: tuple[int, int],
    server: VirtualServer,
    counterpart: tuple[VirtualServer, RealServer],
) -> None:
    """Compare a real server on two directors: its weight and its own forwarding method."""
    real, reference = server.real_servers[at[1]], cluster.directors[0].name
    pairs = {
        "weight": (effective.weight(server, real), effective.weight(*counterpart)),
        "lvs_method": (
            real.lvs_method and real.lvs_method.method,
            counterpart[1].lvs_method and counterpart[1].lvs_method.method,
        ),
    }
    for attribute, (own_value, other_value) in pairs.items():
        if own_value != other_value:
            path: tuple[str | int, ...] = ("virtual_servers", at[0], "real_servers", at[1])
            if getattr(real, attribute) is not None:
                path = (*path, attribute)
            own_text, other_text = ("not set" if one is None else one for one in (own_value, other_value))
            message = f"real_server {real.address}: {attribute} is {own_text} here, {other_text} on {reference}"
            cluster.warning("service-differs", director, path, message, f"use the same value as on {reference}")


def sync_daemons_agree(cluster: Cluster) -> None:
    """All directors must have a sync daemon with the same ID, group and port."""
    daemons = [(director, effective.sync_daemon(director.document)) for director in cluster.directors]
    having = [(director, daemon) for director, daemon in daemons if daemon is not None]
    if not having:
        return
    first, reference = having[0]
    for director, daemon in daemons:
        path: tuple[str | int, ...] = ("global_defs", "lvs_sync_daemon")
        if effective.global_defs(director.document).lvs_sync_daemon is None:
            path = ("global_defs",) if director.document.global_defs else ()
        if daemon is None:
            message = (
                f"{first.name} has lvs_sync_daemon, but this director does not, so it will not "
                "know the connections after a takeover"
            )
            cluster.warning("sync-daemon-missing", director, path, message, "write lvs_sync_daemon here too")
            continue
        for word in ("id", "group", "port"):
            value, expected = _sync(director, daemon, word), _sync(first, reference, word)
            if value != expected:
                message = (
                    f"the {word} of lvs_sync_daemon is {value} here and {expected} on {first.name}: the "
                    "sync daemons do not receive each other's messages"
                )
                cluster.error("sync-daemon-differs", director, path, message, f"write {word} {expected}")


def _sync(director: Director, daemon: LvsSyncDaemon, word: str) -> object:
    value = getattr(daemon, word)
    if value is not None:
        return value
    if word != "id":
        return {"group": SYNC_GROUP, "port": SYNC_PORT}[word]
    follows = [one for one in director.document.vrrp_instances if one.name == daemon.instance]
    return follows[0].virtual_router_id if follows else 0


def nat_has_a_gateway(cluster: Cluster) -> None:
    """Real servers with NAT answer through the director, so their gateway address must move with the service
    address."""
    if len(cluster.directors) > 1:
        check_gateways(cluster)


def check_gateways(cluster: Cluster) -> None:
    """Apply `nat_has_a_gateway` to each file, whatever their number."""
    for director in cluster.directors:
        services = {server.find_address() for server in director.document.virtual_servers}
        for at, server in enumerate(director.document.virtual_servers):
            address = server.find_address()
            holder = None if server.snat else _holder(director, address)
            real = next(
                (one for one in server.server_blocks if effective.forwarding(server, one).method == "NAT"), None
            )
            if holder is None or real is None or _gateway(director, holder, services, real.address):
                continue
            message = (
                f"virtual_server {_title(server)} is NAT, but no other address moves with {address}: after a "
                f"takeover {real.address} still answers through the old director"
            )
            help_text = (
                "add an instance with the gateway address of the real servers, and put "
                "both instances into one sync group; in the short form, write `gateway` beside `vip`"
            )
            cluster.warning("nat-without-gateway", director, ("virtual_servers", at), message, help_text)


def _holder(director: Director, address: str | None) -> VrrpInstance | None:
    for instance in director.document.vrrp_instances:
        if any(item.address == address for item in instance.all_addresses):
            return instance
    return None


def _gateway(director: Director, holder: VrrpInstance, services: set[str | None], real: str) -> bool:
    """Whether the real server can reach an address that moves together with the instance of the service."""
    together = {holder.name}
    for group in director.document.vrrp_sync_groups:
        if holder.name in (group.group or ()):
            together |= set(group.group or ())
    for instance in director.document.vrrp_instances:
        if instance.name not in together:
            continue
        for item in instance.all_addresses:
            if item.address not in services and _reaches(item.address, item.prefixlen, real):
                return True
    return False


def _reaches(address: str, length: int | None, real: str) -> bool:
    """Whether the address is in the same subnet as the real server. True if the prefix length is not known."""
    if (":" in address) != (":" in real):
        return False
    if length is None:
        return True
    try:
        return ip_address(real) in ip_network(f"{address}/{length}", strict=False)
    except ValueError:
        return False


RULES = (services_agree, sync_daemons_agree, nat_has_a_gateway)
