# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`drain_timeout`: a server that has left the file stays in the table with weight 0 until its clients have finished.

This is no drain in the ledger, so nothing has to end it: a server that returns to the file simply has its weight again.
Nothing is stored either. A new process finds these servers in the kernel's table, and begins their time anew.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from socket import IPPROTO_UDP
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..control import events
from ..ipvs.table import Forward
from ..plan.checks import destination_in, server_name, service_name, service_numbers
from ..plan.dns_pools import add_leaving
from .dns_members import shows_death
from .records import list_checks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import RemovedServer

    from ..checks.runner_io import Runner
    from ..ipvs.stats import ServiceStats
    from ..ipvs.table import Destination, Table
    from ..loop import Loop
    from ..plan.checks import Plan, Service
    from .kernel_table_io import KernelTable
    from .pools import Pools

log = logging.getLogger("checker")

REVIEW_INTERVAL = 0.5
QUIET_TIME = 3.0
"""Seconds without a packet. IPVS does not count a handshake, a half-closed connection or a UDP flow as active."""


class _Usage(NamedTuple):
    """The kernel's counters for one server. sessions: its sticky clients, if they stay with it."""

    established: int = 0
    flows: int = 0
    sessions: int = 0
    packets: int = 0


@dataclass
class _LeavingServer:
    """block: for its checks. None if only the kernel's table knows the server."""

    destination: Destination
    block: model.RealServer | None
    removed_at: float
    used_at: float
    usage: _Usage | None = None


class RemovedServers:
    """The removed servers of all services that have drain_timeout."""

    def __init__(
        self,
        loop: Loop,
        table: KernelTable,
        pools: Pools,
        runner: Runner,
        *,
        is_serving: Callable[[], bool],
        on_ended: Callable[[list[str]], None],
    ) -> None:
        """is_serving: whether clients come to this director. on_ended: gets the services that lose such a server."""
        self._loop, self._table, self._pools, self._runner = loop, table, pools, runner
        self._is_serving, self._on_ended = is_serving, on_ended
        self._servers: dict[str, dict[str, _LeavingServer]] = {}
        """By virtual server and name."""
        self._cut: list[RemovedServer] = []
        """Those that have lost clients since the last reload. A play may ask only after their time is over."""

    def adopt(self, plan: Plan, before: Mapping[str, Service]) -> None:
        """Take the servers that the kernel's table has and this plan lacks. before: the services until now, if any."""
        services = [service for service in plan.services.values() if self._may_have_removed(service, before)]
        table = self._table.dump([key for service in services for key in service.keys]) if services else None
        found = {
            service.name: self._find_servers(service, before.get(service.name), table or {}) for service in services
        }
        self._servers = {name: servers for name, servers in found.items() if servers}
        self._cut = []
        self._schedule_review()

    def _may_have_removed(self, service: Service, before: Mapping[str, Service]) -> bool:
        old = before.get(service.name)
        if not effective.drain_timeout(service.block):
            return False
        if old is None or service.name in self._servers:
            return True
        return old is not service and not old.real_servers.keys() <= service.real_servers.keys()

    def _find_servers(self, service: Service, old: Service | None, table: Table) -> dict[str, _LeavingServer]:
        now, known, servers = self._loop.now(), self._servers.get(service.name, {}), {}
        for key in (place.key for place in service.services if place.key in table):
            planned = {destination_in(service, key, name).key for name in service.destinations}
            former = {destination_in(old, key, name).key: name for name in old.real_servers} if old else {}
            for destination in table[key].destinations:
                if destination.key in planned:
                    continue
                has_own_port = service.block.group is None or destination.forward is Forward.MASQ
                name = server_name(service.block, destination.address, destination.port if has_own_port else 0)
                if old is not None and destination.key in former:
                    own = former[destination.key]
                    servers[name] = _LeavingServer(old.destinations[own], old.real_servers[own], now, now)
                else:
                    servers[name] = known.get(name) or _LeavingServer(destination, None, now, now)
        return servers

    def add_checks(self, document: model.Document) -> model.Document:
        """Return the document in which these servers are still checked; the same object if there are none."""
        if not self._servers:
            return document
        blocks, waiting = [], dict(self._servers)
        for number, block in zip(service_numbers(document), document.virtual_servers):
            servers = waiting.pop(service_name(block, number), {}) if block.real_servers else {}
            checked = [server.block for server in servers.values() if server.block is not None]
            blocks.append(add_leaving(block, checked) if checked else block)
        return replace(document, virtual_servers=tuple(blocks))

    def list_idle(self, service: str) -> dict[str, Destination]:
        """Return by name the servers that stay in the table only for their clients."""
        return {name: server.destination for name, server in self._servers.get(service, {}).items()}

    def _schedule_review(self) -> None:
        self._loop.wake(self, self._loop.now() + REVIEW_INTERVAL if self._servers else None, self._review)

    def _review(self, now: float) -> None:
        """Let the servers go that have finished, have died, or have used up their time."""
        services = [self._pools.plan.services[name] for name in self._servers]
        stats = self._table.read_stats({place.key for service in services for place in service.services})
        changed = []
        for service in services:
            servers = self._servers[service.name]
            if stats is not None:
                self._count_clients(service, stats, now)
            if ended := [name for name in servers if self._has_ended(service, name, now)]:
                changed.append(service.name)
                self._servers[service.name] = {name: servers[name] for name in servers if name not in ended}
        self._servers = {name: servers for name, servers in self._servers.items() if servers}
        if changed:
            self._on_ended(changed)
        self._schedule_review()

    def _count_clients(self, service: Service, stats: tuple[ServiceStats, ...], now: float) -> None:
        keys = {place.key for place in service.services}
        keeps_sessions = effective.global_defs(self._pools.document).sticky_drain
        has_flows = any(key.protocol == IPPROTO_UDP for key in keys) or effective.has_udp_flows(service.block)
        with_removed = replace(service, destinations=self.list_idle(service.name))
        for name, server in self._servers[service.name].items():
            rows = []
            for place in (place for place in stats if place.service.key in keys):
                own = destination_in(with_removed, place.service.key, name).key
                rows += [row for row in place.destinations if row.destination.key == own]
            usage = _Usage(
                sum(row.active for row in rows),
                sum(row.inactive for row in rows) if has_flows else 0,
                sum(row.persistent for row in rows) if keeps_sessions else 0,
                sum(row.counters.inpkts + row.counters.outpkts for row in rows),
            )
            if server.usage is not None and usage.packets != server.usage.packets:
                server.used_at = now
            server.usage = usage

    def _has_ended(self, service: Service, name: str, now: float) -> bool:
        """Return whether a server has to leave the table now, and record the clients that this cuts off."""
        server = self._servers[service.name][name]
        usage = server.usage or _Usage()
        checks = list_checks(service.leaving[name]) if name in service.leaving else ()
        is_dead = any(shows_death(service, self._runner.context.tasks[key]) for key in checks)
        if not usage.established and not usage.sessions and now >= server.used_at + QUIET_TIME:
            return True
        if not is_dead and now < server.removed_at + effective.drain_timeout(service.block):
            return False
        row = self._describe(service, name)
        # A backup has only copies of the connections, and the master may still let them finish.
        if (row["connections"] or row["sessions"]) and self._is_serving():
            log.warning(events.SERVER_CUT_OFF, name, service.name, row["connections"], row["sessions"])
            self._cut.append({**row, "seconds_left": 0.0, "cut_by": "failure" if is_dead else "timeout"})
        return True

    def _describe(self, service: Service, name: str) -> RemovedServer:
        server = self._servers[service.name][name]
        usage = server.usage or _Usage()
        left = server.removed_at + effective.drain_timeout(service.block) - self._loop.now()
        return {
            "service": service.name,
            "name": name,
            "connections": usage.established + usage.flows,
            "sessions": usage.sessions,
            "seconds_left": round(max(0.0, left), 3),
            "cut_by": "",
        }

    def status(self) -> Iterator[RemovedServer]:
        """List the servers that are finishing, and those that were cut off."""
        for service, servers in self._servers.items():
            yield from (self._describe(self._pools.plan.services[service], name) for name in servers)
        yield from self._cut
