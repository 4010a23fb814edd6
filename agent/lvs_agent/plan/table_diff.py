# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes what loading a file would change in the kernel's IPVS table, with the checker's own plan and diff."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import astuple, dataclass
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.network import parse_server

from ..ipvs.diff import Change, Verb, diff
from ..ipvs.table import ServiceKey
from ..pool import state
from . import checks as plan_checks
from . import dns_pools
from .requested import with_weights

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Weight

    from ..ipvs.table import Table


def kernel_table() -> Table:
    """The table of this network namespace. Raises OSError (NoIpvsError when ip_vs is not in the kernel)."""
    from ..ipvs.netlink_io import Ipvs  # noqa: PLC0415 - every play imports this file, and has no use for netlink

    with Ipvs() as ipvs:
        return ipvs.dump()


def places(document: model.Document) -> list[list[Any]]:
    """A document's services and servers, ready for JSON: [service key, None] and [service key, [address, port]]."""
    rows: list[list[Any]] = []
    for service in plan_checks.plan(document).services.values():
        for place in service.services:
            key = list(astuple(place.key))
            rows.append([key, None])
            rows += ([key, list(destination.key)] for destination in service.destinations.values())
    return rows


@dataclass(frozen=True)
class Running:
    """The services and servers of the running configuration."""

    services: frozenset[ServiceKey] = frozenset()
    servers: frozenset[tuple[ServiceKey, tuple[str, int]]] = frozenset()

    @classmethod
    def of(cls, rows: list[list[Any]]) -> Running:
        """From the result of `places`."""
        services = frozenset(ServiceKey(*key) for key, _server in rows)
        return cls(services, frozenset((ServiceKey(*key), tuple(server)) for key, server in rows if server))


def list_changes(
    document: model.Document,
    current: Table,
    running: Running,
    planned: plan_checks.Plan | None = None,
    weights: Iterable[Weight] = (),
) -> list[Change]:
    """List the changes. Servers of the running configuration keep their state in the kernel, new ones count as up
    (as at a reload), those the document no longer names are removed. Services of other programs stay. planned: the
    plan of the document, if the caller has one. weights: those that the running agent has from `lvs-agent weight`.
    """
    overrides = {parse_server(row["server"]): row["weight"] for row in weights}
    adopted_members = {
        name: dns_pools.adopt_members(document, block, pool, current, 0.0)
        for name, block, pool in dns_pools.list_pools(document)
    }
    if adopted_members:  # what DNS will say is unknown, so its servers stay as the kernel has them
        planned = plan_checks.plan(dns_pools.expand(document, adopted_members))
    planned = with_weights(planned or plan_checks.plan(document), overrides)
    states: dict[str, state.State] = {}
    for name, service in planned.services.items():
        adopted = plan_checks.known_up(service, current)
        failed = state.alpha_failed(service.pool.servers)
        if adopted is not None:
            up = {server: alive or _is_new(service, server, running) for server, alive in adopted.items()}
            failed = {**plan_checks.failed_checks(service, up)}
        had_quorum = adopted is not None and not plan_checks.is_sorry_active(service, current)
        states[name], _effects = state.initial_state(service.pool, failed, had_quorum=had_quorum)
    desired_table = plan_checks.build_table(planned, states)
    owned = {key: entry for key, entry in current.items() if key in desired_table or key in running.services}
    from_dns: set[tuple[ServiceKey, str]] = set()
    for name in adopted_members.keys() & planned.services.keys():
        addresses = {member.server.address for member in adopted_members[name]}
        from_dns |= {(key, address) for key in planned.services[name].keys for address in addresses}
    return [change for change in diff(owned, desired_table) if not _removes(change, from_dns)]


def _removes(change: Change, servers: Collection[tuple[ServiceKey, str]]) -> bool:
    """Whether a change removes one of these addresses from its service."""
    destination = change.destination
    return (
        change.verb is Verb.DEL_DEST
        and destination is not None
        and (change.service.key, destination.address) in servers
    )


def changes(
    document: model.Document,
    current: Table,
    running: Running,
    planned: plan_checks.Plan | None = None,
    weights: Iterable[Weight] = (),
) -> list[str]:
    """Describe each change of `list_changes` in one line."""
    return [change.describe() for change in list_changes(document, current, running, planned, weights)]


def _is_new(service: plan_checks.Service, server: str, running: Running) -> bool:
    place = service.destinations[server].key
    return not any((one.key, tuple(place)) in running.servers for one in service.services)
