# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""IPVS counters for the file's virtual and real servers; one of them may be several in the kernel. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ..ipvs.stats import Counters
from ..plan.checks import destination_in
from ..plan.dns_pools import find_server, plan_idle_destination
from ..pool.decision import SORRY_SERVER
from .status_parts import read_services

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

    from ..ipvs.stats import DestinationStats, ServiceStats
    from ..ipvs.table import ServiceKey
    from ..plan.checks import Service


class TableCounters(NamedTuple):
    """The counters of the services and of their destinations."""

    services: Mapping[ServiceKey, Counters]
    destinations: Mapping[tuple[ServiceKey, tuple[str, int]], DestinationStats]


def index_counters(table: Iterable[ServiceStats]) -> TableCounters:
    """Index the kernel's counters by service and destination."""
    services, destinations = {}, {}
    for each in table:
        key = each.service.key
        services[key] = each.counters
        destinations.update({(key, one.destination.key): one for one in each.destinations})
    return TableCounters(services, destinations)


def sum_counters(counters: Iterable[Counters]) -> Counters:
    """The sum of several counters, for kernel services or servers that are one in the file."""
    return Counters(*(sum(column) for column in zip(*counters, Counters())))


def of_service(table: TableCounters, service: Service) -> Counters:
    """The counters of a virtual server."""
    counters = (table.services.get(place.key) for place in service.services)
    return sum_counters(each for each in counters if each is not None)


def of_server(table: TableCounters, service: Service, server: str) -> tuple[Counters, int, int, int]:
    """The counters of a real server, and its active, inactive and persistent connections."""
    if server not in service.destinations:
        from_dns = None if server == SORRY_SERVER else find_server(service, server)
        if from_dns is None:
            return Counters(), 0, 0, 0
        service = replace(service, destinations={server: plan_idle_destination(service.block, from_dns)})
    rows = (
        table.destinations.get((place.key, destination_in(service, place.key, server).key))
        for place in service.services
    )
    counters = [each for each in rows if each is not None]
    return (
        sum_counters(each.counters for each in counters),
        sum(each.active for each in counters),
        sum(each.inactive for each in counters),
        sum(each.persistent for each in counters),
    )


def add(status: Status, services: Mapping[str, Service], table: TableCounters) -> None:
    """Add `traffic` to each virtual and real server in a status: ipvs.stats' counters, and a server's connections."""
    for reported in read_services(status):
        service = services.get(reported["name"])
        if service is None:
            continue
        reported["traffic"] = of_service(table, service)._asdict()
        for server in reported["servers"]:
            counters, active, inactive, _persistent = of_server(table, service, server["name"])
            server["traffic"] = {**counters._asdict(), "active": active, "inactive": inactive}
