# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies to the checker's plan what operators have asked for at run time. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Callable, Optional

if TYPE_CHECKING:
    from .checks import Plan, Service

Overrides = Mapping[tuple[str, Optional[int]], int]
"""Run-time weights by address and port, or None for every port. They do not count for the quorum."""


def find_weight(overrides: Overrides, address: str, port: int) -> int | None:
    """Return the weight that is set for this server; None if that of the file applies."""
    return overrides.get((address, port), overrides.get((address, None)))


def with_weights(planned: Plan, overrides: Overrides) -> Plan:
    """The plan with exactly these weights in place of the file's. Unaffected services stay the same objects."""
    return replace(planned, services={name: _with_weights(each, overrides) for name, each in planned.services.items()})


def with_drains(planned: Plan, is_drained: Callable[[str, int], bool]) -> Plan:
    """The plan in which pools with a fallback or check_first know their drained servers, by address and port."""
    services = {name: mark_drained(each, is_drained) for name, each in planned.services.items()}
    return replace(planned, services=services)


def mark_drained(service: Service, is_drained: Callable[[str, int], bool]) -> Service:
    """As `with_drains`, for one service; the same object if nothing changes."""
    if not service.pool.has_fallback and not service.block.check_first:
        return service
    servers = tuple(
        replace(server, drained=is_drained(*service.destinations[str(server.key)].key))
        for server in service.pool.servers
    )
    return service if servers == service.pool.servers else replace(service, pool=replace(service.pool, servers=servers))


def _with_weights(service: Service, overrides: Overrides) -> Service:
    if not overrides and all(server.override is None for server in service.pool.servers):
        return service
    wanted = (
        (server, find_weight(overrides, *service.destinations[str(server.key)].key)) for server in service.pool.servers
    )
    changed = {server.key: replace(server, override=weight) for server, weight in wanted if weight != server.override}
    if not changed:
        return service
    destinations = dict(service.destinations)
    for key, server in changed.items():
        before = destinations[str(key)]
        hash_weight = server.full_weight if before.hash_weight else 0
        destinations[str(key)] = replace(before, weight=server.full_weight, hash_weight=hash_weight)
    servers = tuple(changed.get(server.key, server) for server in service.pool.servers)
    return replace(service, pool=replace(service.pool, servers=servers), destinations=destinations)
