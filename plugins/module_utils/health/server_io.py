# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Examines a real server: what it does with the packets of each service, and where its answers go."""

from __future__ import annotations

import ipaddress
import os
from collections.abc import Mapping
from typing import TYPE_CHECKING

from . import admission, dns_servers, host_io, server_checks
from .records import RP_FILTER, format_endpoint, list_addresses

if TYPE_CHECKING:
    from .records import Description, ExpectedServer, Link, Path, Report, Service

DISTANT_CLIENT = {4: "198.19.255.254", 6: "2001:2::ffff"}
"""Addresses for benchmarks (RFC 2544, RFC 5180), which stand for any client in a route lookup. Nothing is sent."""
_PROTOCOLS = {"TCP": "6", "UDP": "17", "SCTP": "132"}  # names would need /etc/protocols


def examine_server(clusters: Mapping[str, Description]) -> Report:
    """The report of a host that is no director, or that cannot be examined without root. Raises host_io.ProbeError."""
    if os.geteuid():
        user = (host_io.run("id", "-un") or f"user {os.geteuid()}").strip()
        return {"user": user, "root": False, "links": {}, "director": None, "paths": {}}
    links = host_io.read_links()
    clusters = {name: _join_dns_pools(description, links) for name, description in clusters.items()}
    return {"user": "root", "root": True, "links": links, "director": None, "paths": examine_paths(clusters, links)}


def _join_dns_pools(description: Description, links: dict[str, Link]) -> Description:
    """Add this host to the DNS pools that would accept it. The verdict uses its paths only if a director lists it."""
    directors = {
        host: dns_servers.add_servers(expected, dns_servers.guess_servers(expected, list_addresses(links)))
        for host, expected in description["directors"].items()
    }
    return {**description, "directors": directors}


def examine_paths(clusters: Mapping[str, Description], links: dict[str, Link]) -> dict[str, list[Path]]:
    """The services of each cluster in which one of this host's addresses is a server."""
    own = list_addresses(links)
    roles = [
        (cluster, service, server)
        for cluster, description in clusters.items()
        for service, server in list_roles(_list_services(description), own)
    ]
    if not roles:
        return {}
    host = read_host(links, [service for _cluster, service, _server in roles])
    gateways = [_find_gateway(service, server, own) for _cluster, service, server in roles]
    has_nat = any(server["method"] == "NAT" for _cluster, _service, server in roles)
    rows = host_io.read_routes() if has_nat or any(gateways) else []
    routes = sorted({row["gateway"] for row in rows if "gateway" in row and row["dst"] != "default"})
    paths: dict[str, list[Path]] = {}
    for (cluster, service, server), gateway in zip(roles, gateways):
        has_other_route = False
        if server["method"] == "NAT" and gateway and host.firewall:
            has_other_route = _find_route(server["address"]).get("dev") != own[server["address"]]
        paths.setdefault(cluster, []).append(
            {
                "service": service["name"],
                "address": format_endpoint(server["address"], server["port"]),
                "gateway": gateway,
                "routes": routes,
                "admission": admission.describe_server(host.firewall or (), service, server, own[server["address"]]),
                "findings": server_checks.check_server(host, service, server, has_other_route=has_other_route),
            }
        )
    return paths


def list_roles(services: list[Service], own: Mapping[str, str]) -> list[tuple[Service, ExpectedServer]]:
    """List the servers that have one of this host's addresses, each with its service."""
    return [
        (service, server)
        for service in services
        for server in service["servers"]
        if server["address"] in own and not ipaddress.ip_address(server["address"]).is_loopback
    ]


def read_host(links: dict[str, Link], services: list[Service]) -> server_checks.Host:
    """Read what the checks of a server of these services need. Raises host_io.ProbeError."""
    own = list_addresses(links)
    return server_checks.Host(
        links,
        [] if all(service["address"] in own for service in services) else host_io.read_local_networks(),
        {protocol: host_io.read_listeners(protocol) for protocol in ("tcp", "udp")},
        host_io.read_firewall(),
        {RP_FILTER.format(name): host_io.read_sysctl(RP_FILTER.format(name)) for name in ("all", *links)},
    )


def _list_services(description: Description) -> list[Service]:
    """The services of all directors. Usually they are the same on each."""
    lists = [expected["services"] for expected in description["directors"].values()]
    return [service for at, services in enumerate(lists) if services not in lists[:at] for service in services]


def _find_gateway(service: Service, server: ExpectedServer, own: Mapping[str, str]) -> str:
    """The next hop of the server's answers to a distant client. The role's rules select them by address and port."""
    source = server["address"] if server["method"] == "NAT" else service["address"]
    if source not in own:
        return ""
    has_port = service["protocol"] and server["port"]
    ports = ["ipproto", _PROTOCOLS[service["protocol"]], "sport", str(server["port"])] if has_port else []
    return str(_find_route(source, *ports).get("gateway", ""))


def _find_route(source: str, *selectors: str) -> Mapping[str, object]:
    """The route from one of this host's addresses to a distant client; empty if there is none."""
    client = DISTANT_CLIENT[6 if ":" in source else 4]
    return next(iter(host_io.run_ip("route", "get", client, "from", source, *selectors)), {})
