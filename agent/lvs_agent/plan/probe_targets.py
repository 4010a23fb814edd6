# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the client probe: which requests go to which VIP and port, and how many; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    CALL_ID,
    EXCHANGE,
    HALF_OPEN,
    HTTP,
    PAGE,
    make_request,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import list_floating_ports
from ansible_collections.lvs.cluster.plugins.module_utils.network import SSH_PORTS, format_host
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..checks.endpoint import Endpoint
from ..checks.protocols import dns, sip, udp

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Request, Target
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
        ClientCheck,
        Description,
        Page,
        Service,
    )

MIN_REQUESTS, MAX_REQUESTS, MAX_PARALLEL = 2, 16, 8
"""For one port of a VIP, in one round."""
REQUESTS_PER_SERVER = 3
"""The share of the heaviest server. The master's own requests reach those that the scheduler leaves out."""
MAX_PORTS = 4
"""For each address of a service with a firewall mark."""
_PADDING = f"X-Padding: {'x' * 1500}\r\n"
"""Fills a whole packet, because a wrong MTU on the way to a server, as in a tunnel, lets small ones pass."""
_HTTPS_PORT = 443
MYSQL_PORT = 3306
_FTP_DATA_PORT = 20
"""FTP servers connect from it, and nothing listens on it."""
Mark = tuple[int, tuple[str, ...], str, tuple[str, ...]]
"""A firewall mark with its addresses, protocol and ports."""


def plan_targets(cluster: str, description: Description, ports: Sequence[int], marks: Sequence[Mark]) -> list[Target]:
    """Return the targets of a cluster. ports: lvs_verify_ports. marks: lvs_fwmarks."""
    interfaces: dict[str, str] = {}
    services: dict[str, Service] = {}
    for expected in description["directors"].values():
        if expected["namespace"]:
            return []
        services.update({service["name"]: service for service in expected["services"]})
        for router in expected["routers"]:
            interfaces.update({item["address"]: item["interface"] for item in router["addresses"]})
    targets = []
    balanced = {service["address"] for service in services.values()}
    for service in services.values():
        for protocol, address, port in _list_endpoints(service, marks):
            balanced.add(address)
            request = _plan_request(protocol, address, port, service["client_check"])
            page = service.get("page")
            if page and protocol == "TCP" and page["port"] in (0, port):
                request = _plan_page_request(address, port, page)
            if request is not None:
                targets.append(
                    _make_target(cluster, ServiceKey.for_endpoint(protocol, address, port), request, service)
                )
    floating = {
        ServiceKey.for_endpoint(own["protocol"], vip, own["port"]): own["check"]
        for expected in description["directors"].values()
        for vip, own in list_floating_ports(expected, ports)
        if vip not in balanced
    }
    for key, check in floating.items():
        if request := _plan_request(key.kind, key.address, key.port, check):
            targets.append(_make_target(cluster, key, request, None))
    for target in targets:
        target["interface"] = interfaces.get(target["address"], "")
    return [target for target in targets if is_reachable(target["address"])]


def explain_absence(service: Service) -> str:
    """Say why `plan_targets` has no target for a service."""
    if service["protocol"] == "UDP":
        return "no check without a secret expects a reply on this UDP port"
    if service["protocol"] == "SCTP":
        return "the probe does not speak SCTP"
    if service["port"] == _FTP_DATA_PORT:
        return "clients do not connect to FTP's data port"
    if not service["address"]:
        return "lvs_fwmarks names no address and TCP port"
    return "no request was sent" if service["port"] else "no single port is known"


def reaches_every_server(service: Service) -> bool:
    """Return whether one round of requests through the master should reach all servers."""
    return len(set(service["weights"])) == 1 and len(service["weights"]) <= MAX_REQUESTS


def is_reachable(address: str) -> bool:
    """Return whether clients on other hosts can connect to an address."""
    parsed = ipaddress.ip_address(address)
    return not (parsed.is_link_local or parsed.is_loopback or parsed.is_unspecified or parsed.is_multicast)


def _list_endpoints(service: Service, marks: Sequence[Mark]) -> list[tuple[str, str, int]]:
    """Return (protocol, address, port). Ranges are left out, because their ports are opened on demand."""
    named = service["page"]["port"] if "page" in service and not service["port"] else 0
    if service["address"]:
        ports = [service["port"]] if service["port"] else [first for first, last in service["ports"] if first == last]
        return [(service["protocol"], service["address"], port) for port in _select_ports(ports, named)]
    endpoints = []
    for fwmark, addresses, protocol, marked_ports in marks:
        ports = [int(port) for port in marked_ports if port.isdigit()]
        for address in addresses:
            if fwmark == service["fwmark"] and ipaddress.ip_address(address).version == service["family"]:
                endpoints += [(protocol.upper(), address, port) for port in _select_ports(ports, named)]
    return endpoints


def _select_ports(ports: list[int], named: int) -> list[int]:
    """named: the port of the service's `probe`, or 0."""
    first = ports[:MAX_PORTS]
    return [*first, named] if named and named not in first else first


def _make_target(cluster: str, key: ServiceKey, request: Request, service: Service | None) -> Target:
    servers = list(service["servers"]) if service else []
    pool = service.get("dns_pool") if service else None
    if pool:  # only the directors know its servers
        servers.append(pool["server"])
    return {
        "cluster": cluster,
        "service": service["name"] if service else str(key),
        "protocol": key.kind,
        "address": key.address,
        "port": key.port,
        "interface": "",
        "servers": [server["address"] for server in servers],
        "count": 2 * REQUESTS_PER_SERVER if pool else _count_requests(service["weights"] if service else []),
        "parallel": 1 if service and service["limits_connections"] else MAX_PARALLEL,
        "request": request,
    }


def _count_requests(weights: Sequence[int]) -> int:
    if len(weights) < 2:
        return MIN_REQUESTS
    return min(MAX_REQUESTS, REQUESTS_PER_SERVER * sum(weights) // max(weights))


def _plan_request(protocol: str, address: str, port: int, check: ClientCheck | None) -> Request | None:
    if protocol == "TCP":
        return None if port == _FTP_DATA_PORT else _plan_tcp_request(address, port, check or {})
    if protocol != "UDP" or check is None:
        return None
    if check["protocol"] == "dns":
        try:
            payload = dns.encode_query(port, check["verb"], check["name"])
        except ValueError:  # keepalived accepts any name
            return None
    elif check["protocol"] == "sip":
        payload = sip.encode_options(Endpoint(address, port), check["name"], "UDP", CALL_ID.decode())
    elif check["protocol"] == "udp":
        payload = bytes.fromhex(check["name"]) or udp.PAYLOAD
    else:
        return None
    request = _make_checked_request(EXCHANGE, payload, check)
    if "is_named" in check:  # of a floating IP, whose checks come from 127.0.0.1
        request["is_dns"] = True
    return request


def _plan_tcp_request(address: str, port: int, check: ClientCheck) -> Request:
    protocol = check.get("protocol")
    if protocol == "http":
        host = check["host"] or format_host(address)
        kind = PAGE if check.get("is_named") else HTTP
        request = _make_checked_request(kind, _format_head(check["verb"], check["name"], host), check)
        if check.get("is_named") is False:
            request["is_guess"] = True
        return request
    if protocol == "greeting":
        return _make_checked_request(EXCHANGE, b"", check)
    if protocol == "mysql" or port == MYSQL_PORT:
        return make_request(HALF_OPEN)  # MySQL blocks a host after max_connect_errors connections without a login
    if port in SSH_PORTS:
        return make_request(HALF_OPEN)  # so does OpenSSH since 9.8, by PerSourcePenalties
    return make_request()


def _plan_page_request(address: str, port: int, page: Page) -> Request:
    is_tls = port == _HTTPS_PORT if page["tls"] is None else page["tls"]
    name = "" if page["host"].startswith("[") else page["host"].partition(":")[0]
    return {
        "kind": PAGE,
        "payload": _format_head("GET", page["path"], page["host"] or format_host(address), _PADDING).hex(),
        "tls_name": name if is_tls else None,
        "statuses": page["statuses"],
        "timeout": page["timeout"],
        "is_checked": page["is_checked"],
        "accepts_expired": page.get("accepts_expired", False),
    }


def _format_head(method: str, path: str, host: str, more: str = "") -> bytes:
    fields = f"Host: {host}\r\nUser-Agent: lvs-cluster-probe\r\nConnection: close\r\n{more}"
    return octets(f"{method} {path} HTTP/1.1\r\n{fields}\r\n")


def _make_checked_request(kind: str, payload: bytes, check: ClientCheck) -> Request:
    return {
        "kind": kind,
        "payload": payload.hex(),
        "tls_name": check.get("tls_name"),
        "statuses": check.get("statuses", []),
        "timeout": check["timeout"],
        "is_checked": True,
        "may_be_slow": check.get("fails_open", False),
        "accepts_expired": check.get("accepts_expired", False),
    }
