# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the kernel's counters say of the servers of one service. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ..ipvs.stats import Counters
from ..measure import clients
from ..plan.checks import destination_in
from ..pool.piles import Turnover

if TYPE_CHECKING:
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
