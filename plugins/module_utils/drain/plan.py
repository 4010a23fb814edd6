# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the weights in the kernel's table that drain a real server or return it to service; pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, NamedTuple, Optional

from ..network import format_endpoint
from ..service_key import ServerKey, ServiceKey, format_destination
from .last_server import advise_floor

if TYPE_CHECKING:
    from ..host.ipvs_table import Row

Record = Mapping[str, int]
"""The weights from before a drain, by `service -> destination`."""


class Plan(NamedTuple):
    """changes: table entries with their new weights. record: the weights to save. refused: the reasons if it is
    refused."""

    changes: tuple[tuple[Row, int], ...] = ()
    record: Record = MappingProxyType({})
    refused: tuple[str, ...] = ()


def place(row: Row) -> str:
    """The name of a table entry in a record."""
    return format_destination(row.service, row.destination)


def format_server(server: str, port: int | None) -> str:
    """The name of a server in the agent's drain command."""
    if port is None:
        return server
    return format_endpoint(server, port)


class Target(NamedTuple):
    """The real server to drain or restore: its addresses, and optionally only one port or one service."""

    servers: tuple[str, ...]
    port: int | None = None
    service: ServiceKey | None = None

    def matches(self, destination: str, service: ServiceKey | None) -> bool:
        """Whether this destination is the server. service: None matches any service."""
        address, _colon, port = destination.rpartition(":")
        if address.strip("[]") not in self.servers or (self.port is not None and int(port) != self.port):
            return False
        return None in (self.service, service) or self.service == service


Place = tuple[Optional[ServiceKey], str]
"""The service of a real server, or None for any service, and its `ADDRESS:PORT`."""


def unknown(places: Sequence[Place], target: Target) -> str:
    """An error message if the server is in none of these places, otherwise ''."""
    if any(target.matches(destination, service) for service, destination in places):
        return ""
    names = " and ".join(format_server(server, target.port) for server in target.servers)
    destinations = list(dict.fromkeys(destination for _service, destination in places))
    more = f" and {len(destinations) - MAX_LISTED} more" if len(destinations) > MAX_LISTED else ""
    where = f"not in {target.service}" if target.service else "in no service"
    return f"{names} is {where} here; real servers here: {', '.join(destinations[:MAX_LISTED]) or 'none'}{more}"


def places_of_agent(status: Mapping[str, Any]) -> list[Place]:
    """All real servers of a running agent, from its status, where they have names such as `[192.0.2.11]:tcp:80`."""
    services = (status.get("checker") or {}).get("services", ())
    return [(None, ServerKey.parse(server["name"]).endpoint) for service in services for server in service["servers"]]


def matching_rows(rows: Iterable[Row], target: Target) -> list[Row]:
    """The table entries of this server."""
    return [row for row in rows if target.matches(row.destination, row.service)]


def drain(rows: list[Row], matching: list[Row], record: Record, floor: int) -> Plan:
    """Set the weight of each entry in `matching` to 0. Refused if a service would have fewer than `floor` active
    servers left."""
    refused = []
    lowest = floor
    drained = {place(row) for row in matching}
    for service in dict.fromkeys(row.service for row in matching if row.weight):
        left = [row for row in rows if row.service == service and row.weight and place(row) not in drained]
        if len(left) < floor:
            lowest = min(lowest, len(left))
            refused.append(f"{service} would have {len(left)} of its servers left, but the floor is {floor}")
    if refused:
        return Plan(refused=(*refused, advise_floor(lowest)))
    saved: dict[str, int] = {**record, **{place(row): row.weight for row in matching if row.weight}}
    return Plan(tuple((row, 0) for row in matching if row.weight), saved)


def restore(matching: list[Row], record: Record, target: Target) -> Plan:
    """Restore the saved weights of drained entries. Entries that were not drained, or no longer are, stay unchanged."""
    changes = tuple((row, record[place(row)]) for row in matching if not row.weight and record.get(place(row)))
    saved = {}
    for name, weight in record.items():
        service, destination = split(name)
        if not target.matches(destination, service):
            saved[name] = weight
    return Plan(changes, saved)


def split(name: str) -> tuple[ServiceKey, str]:
    """The service and destination from the name of an entry in a record."""
    service, _arrow, destination = name.partition(" -> ")
    return ServiceKey.parse(service), destination


def command(row: Row, weight: int) -> list[str]:
    """The arguments of ipvsadm that set the weight of an entry and keep its forwarding method."""
    key = row.service
    option = {"TCP": "-t", "UDP": "-u", "SCTP": "--sctp-service", "FWM": "-f"}[key.kind]
    service = [option, str(key.fwmark or format_endpoint(key.address, key.port))]
    if key.fwmark and key.ip_version == 6:
        service.append("-6")
    return ["-e", *service, "-r", row.destination, METHODS[row.method], "-w", str(weight)]


MAX_LISTED = 20
"""The largest number of real servers in a message."""

METHODS = {"NAT": "-m", "DR": "-g", "TUN": "-i", "BYPASS": "-g"}
"""The option of ipvsadm for each forwarding method."""
