# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a dns_pool to its lookup, and its members to real_server blocks. Pure.

The planner, the pools and the checks then treat these like the servers of the file. A server that the file has too is
the file's.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, replace
from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.network import normalise_address
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey

from ..dns_pool.members import MAX_WEIGHT, Member, Members, sort_members
from ..dns_pool.records import DNS_PORT, Listing, Query, Source
from ..ipvs.table import Destination
from .checks import server_name, service_name, service_numbers
from .real_servers import JoiningServer, LeavingServer, SharedSettings
from .services import kernel_services

if TYPE_CHECKING:
    from ..ipvs.table import Table
    from .checks import Service

JOIN_WARMUP = 1.0
"""Seconds within which a new server gets its first check, unless the dns_pool has a warmup."""
_SERVER_KEYWORDS = tuple(field.name for field in fields(model.RealServer))


def list_pools(document: model.Document) -> Iterator[tuple[str, model.VirtualServer, model.DnsPool]]:
    """List each virtual server that has a dns_pool, with its name."""
    for number, block in zip(service_numbers(document), document.virtual_servers):
        if block.dns_pool is not None:
            yield service_name(block, number), block, block.dns_pool


def plan_source(document: model.Document, block: model.VirtualServer, pool: model.DnsPool) -> Source:
    """Return what to look up, and what to accept."""
    is_nat = effective.forwarding(block, pool).method == "NAT"
    nameservers = tuple((server.address, server.port or DNS_PORT) for server in pool.nameservers)
    vips = [service.key.address for service in kernel_services(document, block) if service.key.address]
    for instance in document.vrrp_instances:
        vips += (item.address for item in instance.all_addresses)
    defaults = Source._field_defaults
    return Source(
        Query(pool.name, pool.record_type, ip_address(pool.address).version, nameservers),
        tuple(map(ip_network, pool.networks)),
        pool.port or block.port or 0,
        0 if is_nat else block.port or 0,
        is_nat,
        frozenset(normalise_address(address) for address in (*vips, block.find_address()) if address),
        pool.interval or defaults["interval"],
        pool.max_servers or defaults["max_servers"],
        defaults["drain_timeout"] if pool.drain_timeout is None else pool.drain_timeout,
        pool.hold_time,
    )


def make_server(pool: model.DnsPool, server: Listing) -> model.RealServer:
    """Return the real_server block of a member. A weight in the dns_pool overrides those of SRV records."""
    values = {name: getattr(pool, name) for name in _SERVER_KEYWORDS}
    values.update(address=server.address, port=server.port or None, snmp_name=server.name or None)
    if pool.weight is None:
        values["weight"] = server.weight
    return model.RealServer(**values)


def _hold_back(block: model.VirtualServer, server: model.RealServer) -> JoiningServer:
    """Return the block of a server that is down until its checks pass, whatever the file says about alpha."""
    values = {**vars(server), "alpha": True, "checks": tuple(map(_without_alpha, server.checks))}
    if server.warmup is None:
        values["warmup"] = JOIN_WARMUP if block.warmup is None else min(JOIN_WARMUP, block.warmup)
    return JoiningServer(**values)


def _without_alpha(check: Any) -> Any:
    if getattr(check, "hosts", ()):
        return replace(check, alpha=None, hosts=tuple(map(_without_alpha, check.hosts)))
    return check if check.alpha is None else replace(check, alpha=None)


def name_server(block: model.VirtualServer, server: model.RealServer) -> str:
    """Return the key of a server in its pool."""
    return server_name(block, server.address, effective.real_server_port(block, server))


def list_static_names(block: model.VirtualServer) -> frozenset[str]:
    """Return the keys of the servers that the file has."""
    return frozenset(name_server(block, server) for server in block.all_servers)


def add_members(block: model.VirtualServer, members: Members) -> model.VirtualServer:
    """Return the virtual server with a real_server or backup_real_server for each member of its pool."""
    if block.dns_pool is None:
        return block
    static = list_static_names(block)
    primaries, backups = list(block.real_servers), list(block.backup_real_servers)
    for member in members:
        server = make_server(block.dns_pool, member.server)
        if member.is_in_pool and name_server(block, server) not in static:
            servers = backups if member.server.backup else primaries
            servers.append(server if member.proven else _hold_back(block, server))
    return replace(block, real_servers=tuple(primaries), backup_real_servers=tuple(backups))


def add_leaving(block: model.VirtualServer, servers: Iterable[model.RealServer]) -> model.VirtualServer:
    """Return the virtual server with these draining servers, for their checks. They keep their retries under alpha."""
    leaving = []
    for server in servers:
        values = {**vars(server), "alpha": False, "checks": tuple(map(_without_alpha, server.checks))}
        leaving.append(LeavingServer(**values))
    return replace(block, real_servers=(*block.real_servers, *leaving))


def expand(document: model.Document, members: Mapping[str, Members]) -> model.Document:
    """Return the document with these members, which are by the name of the virtual server."""
    blocks = {id(block): add_members(block, members.get(name, ())) for name, block, _pool in list_pools(document)}
    if not blocks:
        return document
    return replace(document, virtual_servers=tuple(blocks.get(id(block), block) for block in document.virtual_servers))


def expand_with_samples(document: model.Document) -> model.Document:
    """Return the document with one server in each dns_pool, to compare the checks of two files."""
    samples = {}
    for name, block, pool in list_pools(document):
        samples[name] = (Member(Listing(str(ip_address(pool.address)), pool.port or block.port or 0), proven=True),)
    return expand(document, samples)


def plan_idle_destination(block: model.VirtualServer, server: model.RealServer) -> Destination:
    """Return the destination of a draining server."""
    shared = SharedSettings(block, block, server, backup=False)
    return Destination(server.address, shared.port, weight=0, **shared.destination)


def adopt_members(
    document: model.Document, block: model.VirtualServer, pool: model.DnsPool, table: Table, now: float
) -> Members:
    """Return as members the servers in the kernel's table that the pool would accept and the file does not have.

    So servers keep their clients when a dns_pool replaces their real_server blocks, or when the stored list is lost.
    """
    source = plan_source(document, block, pool)
    taken = set(list_static_names(block))
    if block.sorry_server is not None:
        taken.add(server_name(block, block.sorry_server.address, effective.sorry_server_port(block)))
    members = []
    for service in kernel_services(document, block):
        if service.key not in table:
            continue
        for destination in table[service.key].destinations:
            weight = min(destination.weight, MAX_WEIGHT) if pool.record_type == "SRV" and destination.weight else None
            server = Listing(destination.address, destination.port if source.is_nat else source.port, weight)
            name = name_server(block, make_server(pool, server))
            if name not in taken and not source.explain_refusal(server.address):
                taken.add(name)
                members.append(Member(server, proven=True) if destination.weight else Member(server, True, now, now))
    return sort_members(members)


def find_server(service: Service, name: str) -> model.RealServer | None:
    """Return the block of a server that the checker reports, in a process that has planned only the file."""
    server = service.real_servers.get(name)
    if server is not None or service.block.dns_pool is None:
        return server
    key = ServerKey.parse(name)
    return make_server(service.block.dns_pool, Listing(key.address, key.port))
