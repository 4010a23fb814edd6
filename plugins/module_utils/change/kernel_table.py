# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real servers of each virtual service by name, from the text of /proc/net/ip_vs; pure.

The file does not contain the whole table (thresholds, tunnels and timeouts are missing), but it exists with every
ip_vs.
"""

from __future__ import annotations

from typing import Any, Container, Dict, FrozenSet, Iterator, NamedTuple, Set

from ..host import ipvs_table


class Row(NamedTuple):
    """One real server of a service, with names such as `10.0.0.1:80` and `TCP 192.0.2.1:80`.
    method: NAT, DR, TUN or BYPASS.
    """

    service: str
    destination: str
    weight: int
    active: int
    inactive: int
    method: str = "NAT"


def rows(text: str) -> Iterator[Row]:
    """All real servers, in the kernel's order."""
    for service in ipvs_table.services(text):
        for server in service["real_servers"]:
            numbers = server["weight"], server["active_connections"], server["inactive_connections"]
            yield Row(_name(service), _endpoint(server), *numbers, server["lvs_method"])


def services(text: str) -> FrozenSet[str]:
    """All virtual services, including those without real servers."""
    return frozenset(map(_name, ipvs_table.services(text)))


def _name(service: ipvs_table.Service) -> str:
    return (
        f"FWM {service['fwmark']}" if service["fwmark"] is not None else f"{service['protocol']} {_endpoint(service)}"
    )


def _endpoint(place: Dict[str, Any]) -> str:
    address = place["address"]
    return f"[{address}]:{place['port']}" if ":" in address else f"{address}:{place['port']}"


def local(text: str, own: Container[str]) -> FrozenSet[str]:
    """The services for which the host with these addresses is a real server."""
    return frozenset(row.service for row in rows(text) if row.destination.rpartition(":")[0].strip("[]") in own)


def up(text: str) -> Dict[str, FrozenSet[str]]:
    """The real servers that accept connections, by service."""
    found: Dict[str, Set[str]] = {}
    for row in rows(text):
        if row.weight > 0:
            found.setdefault(row.service, set()).add(row.destination)
    return {service: frozenset(each) for service, each in found.items()}
