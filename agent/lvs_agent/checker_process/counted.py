# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the kernel's counters say of the servers of a service, and which checks may pause by that."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from ..ipvs.stats import Counters
from ..measure import clients
from ..plan.checks import destination_in
from ..pool.piles import Turnover, list_attracting, list_unfinishing
from .records import list_checks

if TYPE_CHECKING:
    from ..checks.task import Task
    from ..ipvs.connections import Connection
    from ..ipvs.stats import DestinationStats, ServiceStats
    from ..ipvs.table import ServiceKey
    from ..plan.checks import Service


class Counted(NamedTuple):
    """One kernel service, and by name its servers that get clients."""

    service: Service
    key: ServiceKey
    servers: dict[str, Turnover]
    rows: dict[str, DestinationStats]

    def count_since(self, earlier: Counted | None) -> Counted:
        """Return it with the turnover since an earlier look. A server that had no weight then has none yet."""
        servers = {}
        for name, row in self.rows.items():
            old = earlier.rows.get(name, row) if earlier else row
            servers[name] = Turnover(
                max(0, row.counters.conns - old.counters.conns), row.active, row.active - old.active
            )
        return self._replace(servers=servers)

    def complete(self, earlier: Counted | None) -> Counted:
        """Return an earlier look with the present servers. If it lacks one, all its open connections are new."""
        known = earlier.rows if earlier else {}
        return self._replace(rows={name: known.get(name) or _omit_open(row) for name, row in self.rows.items()})

    def awaits_totals(self) -> bool:
        """Return whether connections have opened that are not yet new. The kernel adds up its totals only every 2 s."""
        servers = self.servers.values()
        return any(each.growth > 0 for each in servers) and not any(each.new for each in servers)

    def group_clients(self, connections: Sequence[Connection]) -> dict[str, list[Connection]]:
        """Return the connections of the service's clients by server."""
        names = {destination_in(self.service, self.key, name).key: name for name in self.servers}
        groups: dict[str, list[Connection]] = {name: [] for name in self.servers}
        for connection in clients.select_clients(connections, self.key.address or "", self.key.port):
            if name := names.get((connection.destination, connection.destination_port)):
                groups[name].append(connection)
        return groups


def _omit_open(row: DestinationStats) -> DestinationStats:
    return replace(row, active=0, counters=Counters(conns=row.counters.conns - row.active))


def count_clients(service: Service, stats: ServiceStats, earlier: Counted | None) -> Counted:
    """Return what the counters show since an earlier look."""
    key = stats.service.key
    rows = {row.destination.key: row for row in stats.destinations if row.destination.weight}
    named = {name: row for name in service.real_servers if (row := rows.get(destination_in(service, key, name).key))}
    return Counted(service, key, {}, named).count_since(earlier)


def end_odd_pauses(tasks: Mapping[Any, Task[Any]], services: Iterable[Counted]) -> bool:
    """End the long pauses of odd and of spare servers; return whether any check was in such a pause.

    A pause (max_delay_loop) lasts only while the server is busy as the others are. wlc sends all clients to a server
    that gives errors at once. One without clients has workers to spare, and may be drained for a restart.
    One task may stand for several services. It keeps its pause if its server is busy in one, and odd in none.
    """
    spare: set[Task[Any]] = set()
    busy, odd = set(spare), set(spare)
    for service, _key, servers, rows in services:
        keys = (key for server in service.pool.servers for key in list_checks(server))
        paused = [key for key in keys if tasks[key].is_in_long_pause()] if service.block.max_delay_loop else []
        if not paused:
            continue
        weights = {name: row.destination.weight for name, row in rows.items()}
        odd_servers = list_attracting(servers, weights) | list_unfinishing(servers)
        for key in paused:
            if key.server in odd_servers:
                odd.add(tasks[key])
            elif key.server in rows and rows[key.server].active:
                busy.add(tasks[key])
            else:
                spare.add(tasks[key])
    for task in odd | (spare - busy):
        task.hasten(task.schedule.delay_loop)
    return bool(odd or busy or spare)
