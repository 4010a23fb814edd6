# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the kernel's IPVS table in line with the pools.

It does not cache the table: every change is the difference between a new dump and the wanted table. Services that no
virtual_server names are not changed.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipvs.diff import diff
from ..plan import checks as plan_checks
from ..pool.decision import Circumstances, Decisions, decide

if TYPE_CHECKING:
    from ..ipvs.table import Entry, ServiceKey, Table
    from ..loop import Loop
    from .dns_pools import DnsPools
    from .drains import Drains
    from .kernel_table_io import KernelTable
    from .local_node import LocalNode
    from .observations import Observations
    from .pools import Pools
    from .removed_servers import RemovedServers

UPDATE_BACKOFF_FACTOR = 4.0
"""After a table update that took t seconds the next waits this factor times t; verdicts are collected meanwhile."""
MAX_UPDATE_BACKOFF = 2.0
"""Seconds. An update also takes long if the host is paused during it, and the next failed server must still leave."""


class TableWriter:
    """Collects the circumstances of each pool for pool/decision.py, and makes its entries from the decisions."""

    def __init__(
        self,
        loop: Loop,
        table: KernelTable,
        pools: Pools,
        *,
        drains: Drains,
        dns: DnsPools,
        removed: RemovedServers,
        observed: Observations,
        local_node: LocalNode,
    ) -> None:
        self._loop, self._table, self._pools = loop, table, pools
        self._drains, self._dns, self._observed, self._local_node = drains, dns, observed, local_node
        self._removed = removed
        self.next_update = 0.0
        """The time until which verdicts are collected."""
        self.weights_time = 0.0
        """The time for which slow-start weights were last computed."""
        self._foreign: set[ServiceKey] = set()
        """Services of ours that another program had set before the agent started: a stop leaves them."""

    def adopt_services(self, present: set[ServiceKey], inherited: frozenset[ServiceKey]) -> None:
        """Decide at the start which of the kernel's services are ours, and which have to go."""
        planned = list_keys(self._pools.plan)
        if effective.global_defs(self._pools.document).lvs_flush:
            self._table.to_remove |= present
        self._table.to_remove |= (present & inherited) - planned
        self._foreign = (present & planned) - inherited - self._table.to_remove
        self._local_node.has_foreign_services = bool(present - planned - self._table.to_remove)

    def drop_services(self, before: plan_checks.Plan) -> None:
        """Let the next `write_all` remove the services that only an earlier plan has."""
        self._table.to_remove |= list_keys(before) - list_keys(self._pools.plan)
        self._foreign -= self._table.to_remove

    def list_owned(self) -> frozenset[ServiceKey]:
        """Return the services that a stop removes."""
        return frozenset((list_keys(self._pools.plan) | self._table.to_remove) - self._foreign)

    def remove_services(self, current: Table) -> None:
        """Remove our services from the kernel, or all if the document says so."""
        if effective.global_defs(self._pools.document).lvs_flush_on_stop != "ALL":
            owned = self.list_owned()
            current = {key: entry for key, entry in current.items() if key in owned}
        self._table.apply(diff(current, {}))

    def write_first(self, current: Table | None) -> None:
        """Write the table for pools that have just begun."""
        self.weights_time = self._loop.now()
        self.write_all(current)

    def write_all(self, current: Table | None = None) -> int:
        """Bring the kernel's table in line with the pools; return the number of changes."""
        started = self._loop.now()
        current = self._table.dump() if current is None else current
        change_count = 0
        if current is not None:
            desired = {
                e.service.key: e for name in self._pools.states for e in self._entries(self._pools.plan.services[name])
            }
            owned = {key: entry for key, entry in current.items() if key in desired or key in self._table.to_remove}
            self._local_node.has_foreign_services = len(owned) < len(current)
            change_count = self._table.update(owned, desired, is_whole=True)
        self._postpone_next_update(started)
        return change_count

    def write_services(self, names: list[str]) -> None:
        """Like `write_all`, for these virtual servers only."""
        started = self._loop.now()
        services = [self._pools.plan.services[name] for name in names]
        current = self._table.dump([key for service in services for key in service.keys])
        if current is not None:
            entries = [entry for service in services for entry in self._entries(service)]
            self._table.update(current, {entry.service.key: entry for entry in entries})
        self._postpone_next_update(started)

    def _postpone_next_update(self, started: float) -> None:
        now = self._loop.now()
        self.next_update = now + min(UPDATE_BACKOFF_FACTOR * (now - started), MAX_UPDATE_BACKOFF)

    def update_weights(self, changed: Sequence[str] = ()) -> None:
        """Update the table for `changed` virtual servers and for slow starts, and schedule the next slow-start step."""
        now = self.weights_time = self._loop.now()
        names = [name for name in self._pools.slow_starting if name in self._pools.states and name not in changed]
        self.write_services([*changed, *names])
        self._loop.wake("slow start", self._pools.advance_slow_starts(names, now), lambda _now: self.update_weights())

    def resume_slow_starts(self) -> None:
        """Continue the slow starts of pools that have begun or were reloaded."""
        self._pools.slow_starting = {name for name, state in self._pools.states.items() if state.slow_starts}
        self.update_weights()

    def restore_order(self) -> None:
        """Keep the order of the servers from DNS, on which sh and mh depend."""
        pools = (self._pools.plan.services[name] for name in self._dns.pools)
        hashed = [service for service in pools if service.block.lvs_sched in plan_checks.FALLBACK_SCHEDULERS]
        if hashed:
            self._table.restore_order(entry for service in hashed for entry in self._entries(service))

    def decide_servers(self, service: plan_checks.Service, *, as_master: bool = False) -> Decisions:
        """Return what the servers get. For a group, a drain counts if it holds in all kernel services, and a
        broken path if it does in any.

        as_master: leave out that this director is a backup which pins the service.
        """
        service, circumstances = self._read_circumstances(service)
        pin = None if as_master or not service.services else self._local_node.find_pin(service, service.services[0])
        broken = {name for place in service.services for name in self._observed.broken_paths.get(place.key, ())}
        drains = self._drains.find_drained(service)
        circumstances = circumstances._replace(drains=drains, broken_paths=broken, pin=pin)
        return self._decide(service, circumstances)

    def _decide(self, service: plan_checks.Service, circumstances: Circumstances) -> Decisions:
        return decide(service.pool, self._pools.states[service.name], self.weights_time, circumstances)

    def add_leaving(self, service: plan_checks.Service) -> plan_checks.Service:
        """Return the service with the destinations of the servers that have left DNS or the file."""
        return self._read_circumstances(service)[0]

    def _read_circumstances(self, service: plan_checks.Service) -> tuple[plan_checks.Service, Circumstances]:
        """Return the service with the servers that have left DNS or the file, and what holds for all its ports."""
        idle = self._dns.pools[service.name].list_idle() if service.name in self._dns.pools else {}
        removed = self._removed.list_idle(service.name)
        if idle or removed:
            service = replace(service, destinations={**idle, **removed, **service.destinations})
        is_sticky_drain = bool(effective.global_defs(self._pools.document).sticky_drain)
        return service, self._observed.make_circumstances(service)._replace(
            left_dns=idle,
            removed=removed,
            keeps_sessions=is_sticky_drain and any(place.timeout for place in service.services),
            moves_flows=effective.has_udp_flows(service.block) and self._table.expires_connections(),
        )

    def _entries(self, service: plan_checks.Service) -> Iterator[Entry]:
        service, shared = self._read_circumstances(service)
        decided: tuple[Circumstances, Decisions] | None = None
        for place in service.services:
            drains, pin = self._drains.find_states(service, place.key), self._local_node.find_pin(service, place)
            broken = self._observed.broken_paths.get(place.key, ())
            circumstances = shared._replace(drains=drains, broken_paths=broken, pin=pin)
            if decided is None or decided[0] != circumstances:  # a group may have thousands of equal members
                decided = circumstances, self._decide(service, circumstances)
            entry = plan_checks.make_entry(service, place, decided[1])
            yield _sort_servers(entry) if service.name in self._dns.pools else entry
        yield from service.paths  # a drained server is still checked


def list_keys(plan: plan_checks.Plan) -> set[ServiceKey]:
    """Return the kernel's services of a plan."""
    return {key for service in plan.services.values() for key in service.keys}


def _sort_servers(entry: Entry) -> Entry:
    """Order the servers of a DNS pool by their addresses, so that no history decides what sh and mh choose."""
    servers = {server.key: server for server in reversed(entry.destinations)}
    order = sorted(servers, key=lambda key: (ip_address(key[0]).packed, key[1]))
    return entry._replace(destinations=tuple(servers[key] for key in order))
