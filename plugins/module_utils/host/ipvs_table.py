# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses /proc/net/ip_vs, the text form of the kernel's IPVS table; pure.

Reading it needs no program and no privileges. It does not contain thresholds, counters, scheduler flags, or the address
family of a firewall mark without real servers. It shows the persistence timeout in kernel ticks, without their length.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Container, Iterator
from typing import NamedTuple, TypedDict

from ..network import format_endpoint
from ..service_key import PROTOCOLS, ServiceKey

_METHODS = {"Masq": "NAT", "Local": "NAT", "Route": "DR", "Tunnel": "TUN", "Bypass": "BYPASS"}


class RealServer(TypedDict):
    """A real server, by the keywords of keepalived.conf."""

    address: str
    port: int
    lvs_method: str
    weight: int
    active_connections: int
    inactive_connections: int


class Service(TypedDict):
    """A virtual service. It has either a mark, or a protocol, an address and a port."""

    fwmark: int | None
    protocol: str | None
    address: str | None
    port: int | None
    ip_family: str | None
    lvs_sched: str
    ops: bool
    persistent: bool
    persistence_granularity: str | None
    real_servers: list[RealServer]


def services(text: str) -> list[Service]:
    """The virtual services in the kernel's order, each with its real servers."""
    result: list[Service] = []
    for line in text.splitlines():
        words = line.split()
        if len(words) < 3 or words[0] in ("IP", "Prot") or words[1] == "RemoteAddress:Port":
            continue
        if words[0] == "->":
            result[-1]["real_servers"].append(_real_server(words))
        else:
            result.append(_service(words))
    for service in result:
        if service["fwmark"] is not None:
            first = next(iter(service["real_servers"]), None)
            service["ip_family"] = None if first is None else _family(first["address"])
    return result


def _service(words: list[str]) -> Service:
    mark = words[0] == "FWM"
    address, port = (None, None) if mark else _place(words[1])
    persistent = words.index("persistent") if "persistent" in words[3:] else None
    return {
        "fwmark": int(words[1], 16) if mark else None,
        "protocol": None if mark else words[0],
        "address": address,
        "port": port,
        "ip_family": None if address is None else _family(address),
        "lvs_sched": words[2],
        "ops": "ops" in words[3:],
        "persistent": persistent is not None,
        "persistence_granularity": None if persistent is None else _granularity(words[persistent + 2], words[1]),
        "real_servers": [],
    }


def _real_server(words: list[str]) -> RealServer:
    address, port = _place(words[1])
    return {
        "address": address,
        "port": port,
        "lvs_method": _METHODS.get(words[2], words[2]),
        "weight": int(words[3]),
        "active_connections": int(words[4]),
        "inactive_connections": int(words[5]),
    }


def _place(text: str) -> tuple[str, int]:
    """The address and port in C0A88C8C:0050 or [2001:0db8:...]:0050."""
    address, port = text.rsplit(":", 1)
    if address.startswith("["):
        return str(ipaddress.ip_address(address[1:-1])), int(port, 16)
    return str(ipaddress.IPv4Address(int(address, 16))), int(port, 16)


def _granularity(text: str, place: str) -> str | None:
    """The IPv4 netmask or IPv6 prefix length for persistence. None if each client address counts separately.

    The kernel converts both values from network byte order. A prefix length is not stored in that order, so its bytes
    have to be swapped back.
    """
    number = int(text, 16)
    if place.startswith("["):
        length = number if number <= 128 else int.from_bytes(number.to_bytes(4, "big"), "little")
        return None if length == 128 else str(length)
    return None if number == 0xFFFFFFFF else str(ipaddress.IPv4Address(number))


def _family(address: str) -> str:
    return "inet6" if ":" in address else "inet"


def servers_by_service(text: str, configured: Container[ServiceKey] = ()) -> dict[ServiceKey, list[RealServer]]:
    """Return the real servers of every virtual service, also of those that have none.

    configured: the services of the configuration. They decide the family of a mark whose servers do not prove it.
    """
    table: dict[ServiceKey, list[RealServer]] = {}
    uncertain = []
    for service in services(text):
        mark, servers = service["fwmark"], service["real_servers"]
        # Only a tunnel can lead to a server of the other family.
        same_family = [server for server in servers if server["lvs_method"] != "TUN"]
        if mark and same_family:
            table[ServiceKey.for_mark(mark, 6 if ":" in same_family[0]["address"] else 4)] = servers
        elif mark:
            uncertain.append(service)
        elif service["protocol"] in PROTOCOLS:
            key = ServiceKey.for_endpoint(service["protocol"], service["address"] or "", service["port"] or 0)
            table[key] = servers
    for service in sorted(uncertain, key=lambda service: not service["real_servers"]):
        versions = (6, 4) if service["ip_family"] == "inet6" else (4, 6)
        keys = [ServiceKey.for_mark(service["fwmark"] or 0, version) for version in versions]
        table[min(keys, key=lambda key: (key in table, key not in configured))] = service["real_servers"]
    return table


class Row(NamedTuple):
    """One real server of a service. destination: `ADDRESS:PORT`. method: NAT, DR, TUN or BYPASS."""

    service: ServiceKey
    destination: str
    weight: int
    active: int
    inactive: int
    method: str = "NAT"


def rows(text: str, configured: Container[ServiceKey] = ()) -> Iterator[Row]:
    """List all real servers. configured: as for `servers_by_service`."""
    for key, servers in servers_by_service(text, configured).items():
        for server in servers:
            numbers = server["weight"], server["active_connections"], server["inactive_connections"]
            yield Row(key, format_endpoint(server["address"], server["port"]), *numbers, server["lvs_method"])


def local_servers(text: str, own: Container[str]) -> frozenset[ServiceKey]:
    """The services for which the host with these addresses is a real server."""
    table = servers_by_service(text)
    return frozenset(key for key, servers in table.items() if any(server["address"] in own for server in servers))


def servers_up(text: str, configured: Container[ServiceKey] = ()) -> dict[ServiceKey, frozenset[str]]:
    """The real servers that accept connections, by service. configured: as for `servers_by_service`."""
    by_service: dict[ServiceKey, set[str]] = {}
    for row in rows(text, configured):
        if row.weight > 0:
            by_service.setdefault(row.service, set()).add(row.destination)
    return {service: frozenset(servers) for service, servers in by_service.items()}
