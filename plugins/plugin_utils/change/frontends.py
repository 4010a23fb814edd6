# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The frontends of a configuration: its VIPs, and the ports of its services; pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import REFUSED
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Member, format_endpoint, name_service
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_ports
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
        DirectorReport,
        ExpectedServer,
        Requirements,
        Service,
    )

_ALL_PORTS = (1, 65535)


class Frontend(NamedTuple):
    """A VIP, or a range of a service's ports.

    name: the VIP, or the service's name in the kernel's table. lvs_accept_regressions takes it.
    protocol: '' for a VIP, and for a firewall mark whose rules are the operator's.
    """

    name: str
    address: str
    protocol: str = ""
    ports: tuple[int, int] = _ALL_PORTS

    @property
    def is_vip(self) -> bool:
        return self.name == self.address

    @property
    def exact_name(self) -> str:
        """The name that accepts its loss. That of a firewall mark would accept the loss of all its ports."""
        if self.protocol and self.ports[0] == self.ports[1]:
            return name_service(ServiceKey.for_endpoint(self.protocol, self.address, self.ports[0]))
        return self.name

    def __str__(self) -> str:
        if self.is_vip:
            return f"VIP {self.address}"
        if self.address in self.name:
            return self.name
        return f"{self.name} ({self.protocol} {self.address} ports {format_ports([self.ports])})"

    def is_among(self, frontends: Collection[Frontend]) -> bool:
        """Return whether these frontends take all of its clients, under whatever name."""
        if self in frontends:
            return True
        if not self.protocol:
            return any(frontend.name == self.name for frontend in frontends)
        missing = self.ports[0]
        ranges = [
            frontend.ports
            for frontend in frontends
            if (frontend.address, frontend.protocol) == (self.address, self.protocol)
        ]
        for first, last in sorted(ranges):
            # A service for all ports is what a lost `port` gives, and no request can show that it works.
            if first <= missing <= last and (first, last) != _ALL_PORTS:
                missing = last + 1
        return missing > self.ports[1]


def list_frontends(expected: Requirements) -> frozenset[Frontend]:
    """Return the frontends of one director's file. A service without a real server offers nothing."""
    frontends = {
        Frontend(item["address"], item["address"]) for router in expected["routers"] for item in router["addresses"]
    }
    frontends.update(Frontend(address, address) for address in expected["static_addresses"])
    for service in expected["services"]:
        if "dns_pool" not in service and all(server["sorry"] for server in service["servers"]):
            continue
        ranges = [(service["port"], service["port"])] if service["port"] else service["ports"]
        for first, last in ranges or [_ALL_PORTS]:
            frontends.add(Frontend(service["name"], service["address"], service["protocol"], (first, last)))
    for protocol, address, port in expected["ranges"]:
        name = name_service(ServiceKey.for_endpoint(protocol, address, port))
        frontends.add(Frontend(name, address, protocol, (port, port) if port else _ALL_PORTS))
    return frozenset(frontends)


def select_working(
    running: Requirements, report: DirectorReport, measurements: Collection[Measurement]
) -> Mapping[Frontend, int]:
    """Return the frontends of a director that can have clients, each with its open connections.

    A request that times out does not show that a service is dead, because a firewall may admit only the clients.
    """
    if not report["engine"]:
        return {}
    refusing = {(one["service"], one["port"]) for one in measurements if one["result"] == REFUSED}
    refusing -= {(one["service"], one["port"]) for one in measurements if one["served"]}
    working = {}
    for frontend in sorted(list_frontends(running)):
        connections = report["connections"].get(frontend.name, 0)
        has_server = any(report["table"].get(frontend.name, {}).values())
        if frontend.is_vip or connections or (has_server and (frontend.name, frontend.ports[0]) not in refusing):
            working[frontend] = connections
    return working


def list_retired_vips(
    running: Collection[Frontend], working: Collection[Frontend], remaining: Collection[Frontend]
) -> set[Frontend]:
    """Return the VIPs that may go, because none of their services works and none remains.

    A VIP that has no services at all is a floating IP or a gateway, and is not among them.
    """
    with_services = {frontend.address for frontend in running if not frontend.is_vip}
    in_use = {frontend.address for frontend in (*working, *remaining) if not frontend.is_vip}
    if "" in in_use:  # the operator's own rules may send any address to this firewall mark
        return set()
    return {Frontend(address, address) for address in with_services - in_use}


def find_untested(
    running: Requirements,
    wanted: Requirements,
    probed: Collection[str],
    examined: Collection[tuple[str, str]] = (),
    report: DirectorReport | None = None,
) -> dict[str, list[str]]:
    """Return, by service, the new servers that take the place of others although nothing would show that they fail.

    That is what a mistyped server of a UDP service without a check looks like. A server that is down and loses its
    check is among them too.

    probed: the services whose requests are served.
    examined: service and server of each data path on which a real server has reported.
    report: the director's, from before the change.
    """
    earlier = {service["name"]: _index_servers(service) for service in running["services"]}
    untested: dict[str, list[str]] = {}
    for service in wanted["services"]:
        name = service["name"]
        old, new = earlier.get(name, {}), _index_servers(service)
        if name in probed:
            continue
        removes_any = bool(old.keys() - new.keys())
        for endpoint, server in new.items():
            if server["has_check"]:
                continue
            if endpoint in old:
                is_untested = server["starts_up"] and _fails_check(report, service, old[endpoint])
            else:
                is_untested = removes_any and (name, endpoint) not in examined
            if is_untested:
                untested.setdefault(name, []).append(endpoint)
    return untested


def _fails_check(report: DirectorReport | None, service: Service, server: ExpectedServer) -> bool:
    if report is None or not server["has_check"] or server["backup"] or service["suspended"]:
        return False
    return (
        not find_weight(report["table"], service, server) and str(Member.of(service, server)) not in report["drained"]
    )


def _index_servers(service: Service) -> dict[str, ExpectedServer]:
    servers = [server for server in service["servers"] if not server["sorry"]]
    return {format_endpoint(server["address"], server["port"]): server for server in servers}
