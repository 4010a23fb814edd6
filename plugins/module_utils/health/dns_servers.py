# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the servers of DNS pools to what a file expects, so that they are judged like its own; pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from ..network import is_within
from ..service_key import ServerKey

if TYPE_CHECKING:
    from ..status_types import Service as ReportedService
    from ..status_types import Status
    from .records import DnsPool, ExpectedServer, Requirements, Service


def read_servers(expected: Requirements, status: Status | None) -> dict[str, list[ExpectedServer]]:
    """Return by service the servers that the agent has from DNS. Draining ones get no clients, and are left out."""
    checker = status.get("checker") if status else None
    reported = [row for row in checker.get("services", ()) if "dns_pool" in row] if checker else []
    by_key = {row.get("key"): row for row in reported}
    by_name = {row["dns_pool"]["name"]: row for row in reported}
    servers = {}
    for service in expected["services"]:
        pool = service.get("dns_pool")
        if pool is not None and (row := by_key.get(pool["key"]) or by_name.get(pool["name"])):
            servers[service["name"]] = _convert_servers(pool, row)
    return servers


def _convert_servers(pool: DnsPool, reported: ReportedService) -> list[ExpectedServer]:
    names = {*reported["dns_pool"]["servers"], *reported["dns_pool"]["kept"]}
    servers = []
    for row in reported["servers"]:
        if row["name"] in names:
            key = ServerKey.parse(row["name"])
            server = pool["server"].copy()
            server["address"], server["backup"] = key.address, row.get("backup", False)
            server["label"] = row.get("label", "")
            if server["method"] == "NAT" and key.port:
                server["port"] = key.port
                if pool["checks_own_port"]:
                    server["check_port"] = key.port
            servers.append(server)
    return servers


def summarize_pools(expected: Requirements) -> set[tuple[object, ...]]:
    """Return all that decides which hosts can get clients through DNS, and which settings they need for that."""
    vips = frozenset(item["address"] for router in expected["routers"] for item in router["addresses"])
    pools: set[tuple[object, ...]] = set()
    for service in expected["services"]:
        if pool := service.get("dns_pool"):
            server = pool["server"]
            forwarding = (server["method"], server["port"], server["tunnel_type"], server["tunnel_port"])
            may_need_any_vip = service["fwmark"] or (server["method"] == "NAT" and not service["snat"])
            needed = vips if may_need_any_vip else None
            pools.update((service["name"], pool["name"], network, forwarding, needed) for network in pool["networks"])
    return pools


def guess_servers(expected: Requirements, addresses: Iterable[str]) -> dict[str, list[ExpectedServer]]:
    """Return by service the servers that a host with these addresses would be if DNS listed it."""
    servers: dict[str, list[ExpectedServer]] = {}
    for address in addresses:
        for service in expected["services"]:
            pool = service.get("dns_pool")
            if pool is not None and is_within(address, pool["networks"]):
                servers.setdefault(service["name"], []).append({**pool["server"], "address": address})
    return servers


def add_servers(expected: Requirements, servers: Mapping[str, Sequence[ExpectedServer]]) -> Requirements:
    """Return the requirements with these servers, which are by service. Of two equal ones the first counts."""
    if not servers:
        return expected
    return {
        **expected,
        "services": [_add(service, servers.get(service["name"], ())) for service in expected["services"]],
    }


def _add(service: Service, servers: Sequence[ExpectedServer]) -> Service:
    known = {(server["address"], server["port"]) for server in service["servers"] if not server["sorry"]}
    added = []
    for server in servers:
        if (server["address"], server["port"]) not in known:
            known.add((server["address"], server["port"]))
            added.append(server)
    return {**service, "servers": [*service["servers"], *added]}
