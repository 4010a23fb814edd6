# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director may send to the VIPs of its file without disturbing clients or servers. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import (
    RequestFacts,
    describe_floating_request,
    describe_request,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import HALF_OPEN, HANDSHAKE, make_request
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import identify_service
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

from ..plan import checks as plan_checks
from ..plan import probe_targets

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Target
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Description, Router, Service

    from ..ipvs.table import Destination, Entry


class Probe(NamedTuple):
    """A port of a VIP, or a VIP without one. Its name is the `service` of its target."""

    target: Target
    router: Router | None = None
    """The one that has the VIP."""
    key: ServiceKey | None = None
    """The service in the kernel's table."""
    sorry_servers: tuple[tuple[str, int], ...] = ()
    has_snat: bool = False
    has_uthreshold: bool = False
    is_in_cloud: bool = False
    is_sticky: bool = False
    """Whether all requests of one sender may reach the same server."""
    request: RequestFacts = RequestFacts()
    pool_name: str = ""
    """The checker's name for the service."""
    is_port_guessed: bool = False


class Plan(NamedTuple):
    """The probes of a file."""

    probes: dict[str, Probe]
    vips: frozenset[str]
    keys: frozenset[ServiceKey]
    """Of all services."""
    omitted: dict[str, str]
    """Why a service has no probe, by its name."""


class Pool(NamedTuple):
    """What the kernel's table has for a probe."""

    servers: tuple[Destination, ...] = ()
    """Those that get new clients."""
    obstacle: str = ""
    """Why no request may pass the table now."""


def plan_probes(document: model.Document) -> Plan:
    """Make the plan."""
    expected = expectations.derive(document)
    expected["namespace"] = document.net_namespace_ipvs or ""  # the caller is inside net_namespace
    services = {service["name"]: service for service in expected["services"]}
    routers = {item["address"]: router for router in expected["routers"] for item in router["addresses"]}
    is_in_cloud = any(instance.acquire for instance in document.vrrp_instances)
    description: Description = {"directors": {"": expected}, "addresses": {}, "digests": {}}
    omitted = {name: probe_targets.explain_absence(service) for name, service in services.items()}
    pool_names = _name_pools(document)
    probes = {}
    for target in probe_targets.plan_targets("", description, (), ()):
        if target["service"] not in services:  # the client_port of a floating IP
            probes[target["service"]] = _plan_floating_port(target, routers[target["address"]], is_in_cloud=is_in_cloud)
            continue
        service = services[target["service"]]
        omitted.pop(service["name"], None)
        target["service"] = str(ServiceKey.for_endpoint(target["protocol"], target["address"], target["port"]))
        if target["request"]["kind"] == HANDSHAKE and not _tolerates_handshakes(service, target["port"]):
            target["request"] = make_request(HALF_OPEN)
        key = identify_service(service)
        probes[target["service"]] = Probe(
            target,
            routers.get(target["address"]),
            key,
            sorry_servers=tuple((one["address"], one["port"]) for one in service["servers"] if one["sorry"]),
            has_snat=bool(service["snat"]),
            has_uthreshold=service["limits_connections"],
            is_in_cloud=is_in_cloud,
            is_sticky=not service["weights"],
            request=describe_request(service, target["port"]),
            pool_name=pool_names.get(key, ""),
        )
    probed = {probe.target["address"] for probe in probes.values() if probe.key}
    probes.update(_plan_bare_vips(expected["routers"], probed))
    return Plan(probes, frozenset(routers), frozenset(map(identify_service, services.values())), omitted)


def _plan_floating_port(target: Target, router: Router, *, is_in_cloud: bool) -> Probe:
    if target["request"]["kind"] == HANDSHAKE:  # the application would log each empty connection
        target["request"] = make_request(HALF_OPEN)
    same = [own for own in router["client_ports"] if own["port"] == target["port"]]
    request, is_guessed = describe_floating_request(same[-1]["check"]), all(own.get("is_guessed") for own in same)
    return Probe(target, router, is_in_cloud=is_in_cloud, request=request, is_port_guessed=is_guessed)


def _name_pools(document: model.Document) -> dict[ServiceKey, str]:
    names = {}
    for name, pool in plan_checks.plan(document, with_checks=False).services.items():
        for service in pool.services:
            names[service.key] = name
    return names


def _plan_bare_vips(routers: list[Router], probed: set[str]) -> dict[str, Probe]:
    """Plan ARP or neighbour discovery for the VIPs that get no request."""
    probes = {}
    for router in routers:
        for item in router["addresses"]:
            vip = item["address"]
            if vip not in probed and item["interface"] == router["interface"] and probe_targets.is_reachable(vip):
                probes[vip] = Probe(_make_address_target(vip, router["interface"]), router)
    return probes


def describe_pool(probe: Probe, entry: Entry | None) -> Pool:
    """Return the pool of a probe. entry: its service in the kernel's table."""
    if probe.key is None:
        return Pool()
    if entry is None:
        return Pool(obstacle="the kernel's table lacks the service")
    servers = tuple(server for server in entry.destinations if server.weight)
    if all(server.key in probe.sorry_servers for server in servers):
        return Pool(obstacle="no real server gets clients")
    limits = {server.upper for server in servers}
    is_only_stalled = limits == {0, 1} and not probe.has_uthreshold  # see checker_process/observations.py
    if any(limits) and not is_only_stalled:
        return Pool(servers, "requests would count towards a server's limit of connections")
    idle = [server for server in entry.destinations if not server.weight and server.key not in probe.sorry_servers]
    if entry.service.timeout and idle:  # requests would keep a drain from ending
        return Pool(servers, "persistence could lead requests to a server with weight 0")
    return Pool(servers)


def _tolerates_handshakes(service: Service, port: int) -> bool:
    """Return whether checks connect to the clients' port without a login anyway.

    Any other server may count empty connections and block their source, which with snat is that of all clients.
    """
    servers = [server for server in service["servers"] if not server["sorry"]]
    if "dns_pool" in service:
        servers.append(service["dns_pool"]["server"])
    return all(server["check_port"] == (server["port"] or port) != probe_targets.MYSQL_PORT for server in servers)


def _make_address_target(vip: str, interface: str) -> Target:
    return {
        "cluster": "",
        "service": vip,
        "protocol": "",
        "address": vip,
        "port": 0,
        "interface": interface,
        "servers": [],
        "count": 1,
        "parallel": 1,
        "request": make_request(HALF_OPEN),
    }
