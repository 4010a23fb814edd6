# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warns of servers on which connections pile up (pool/piles.py), in TCP services with redispatch.

The kernel's counters are cheap, and say which servers are worth a closer look. Only then is its list of connections
read, which tells new connections from old ones.
"""

from __future__ import annotations

import contextlib
import itertools
from collections import Counter
from collections.abc import Iterator
from socket import IPPROTO_TCP
from typing import TYPE_CHECKING

from .. import slices
from ..ipvs.connections import MAX_QUICK_LINES
from ..measure import clients
from ..plan.checks import destination_in
from ..pool.piles import LOOKS, Turnover, count_looks, list_outliers
from ..problem import Finding, make_finding

if TYPE_CHECKING:
    from ..ipvs.connections import Connection
    from ..ipvs.stats import ServiceStats
    from ..ipvs.table import ServiceKey
    from ..plan.checks import Service
    from .checker import Checker

INTERVAL = 10.0
"""The fewest seconds between two looks."""
REST_FACTOR = 50
"""After a look, the next waits so many times its duration."""


class PileWatch:
    """Looks at the servers from now on. A backup schedules no connections, so it finds nothing."""

    def __init__(self, checker: Checker) -> None:
        self._checker, self._loop = checker, checker.loop
        self._totals: dict[tuple[ServiceKey, str], int] = {}
        """The connections that each server had ever had at the last look."""
        self._sample: clients.Sample | None = None
        self._looks: dict[tuple[str, ServiceKey], dict[str, int]] = {}
        """By virtual server and kernel service."""
        self._plan_look(self._loop.now())

    def list_problems(self) -> Iterator[Finding]:
        """List the servers with a pile."""
        for (name, _key), looks in self._looks.items():
            if servers := ", ".join(sorted(server for server, count in looks.items() if count >= LOOKS)):
                text = f"{name}: new connections stay open far longer on {servers} than on the other servers"
                yield make_finding("connections-pile-up", name, f"{text}, so its application may hang")

    def _plan_look(self, last_began: float) -> None:
        now = self._loop.now()
        self._loop.wake(self, now + max(INTERVAL, REST_FACTOR * (now - last_began)), self._begin_look)

    def _begin_look(self, now: float) -> None:
        slices.work(self._loop, self, self._look(), lambda: self._plan_look(now))

    def _look(self) -> Iterator[bool]:
        suspects = self._find_suspects()
        table: list[Connection] = []
        with contextlib.suppress(OSError, ValueError):  # a part of the list is a sample too
            for connection in itertools.islice(
                self._checker.table.list_connections(), MAX_QUICK_LINES if suspects else 0
            ):
                table.append(connection)
                yield False
        before, self._sample = self._sample, clients.take_sample(table) if suspects else None
        new = clients.list_new(before, self._sample) if before and self._sample else []
        looks = {}
        for service, key, names in suspects:
            counted = count_looks(self._looks.get((service.name, key), {}), _count_new(service, key, new))
            looks[service.name, key] = {name: count for name, count in counted.items() if name in names}
        self._looks = looks

    def _find_suspects(self) -> list[tuple[Service, ServiceKey, set[str]]]:
        """Return the servers that look like a pile by their counters, which include old connections."""
        watched = {}
        for service in self._checker.plan.services.values():
            if service.block.redispatch and len(service.real_servers) > 1:
                watched.update({place.key: service for place in service.services if place.key.protocol == IPPROTO_TCP})
        before, self._totals, suspects = self._totals, {}, []
        for stats in (self._checker.table.read_stats(watched) or ()) if watched else ():
            service = watched[stats.service.key]
            if names := list_outliers(self._read_turnover(service, stats, before)):
                suspects.append((service, stats.service.key, names))
        return suspects

    def _read_turnover(
        self, service: Service, stats: ServiceStats, totals: dict[tuple[ServiceKey, str], int]
    ) -> dict[str, Turnover]:
        key, servers = stats.service.key, {}
        rows = {row.destination.key: row for row in stats.destinations if row.destination.weight}
        for name in service.real_servers:
            if row := rows.get(destination_in(service, key, name).key):
                total = self._totals[key, name] = row.counters.conns
                servers[name] = Turnover(max(0, total - totals.get((key, name), total)), row.active)
        return servers


def _count_new(service: Service, key: ServiceKey, new: list[Connection]) -> dict[str, Turnover]:
    names = {destination_in(service, key, name).key: name for name in service.real_servers}
    begun: Counter[str] = Counter()
    still_open: Counter[str] = Counter()
    for connection in clients.select_clients(new, key.address or "", key.port):
        if name := names.get((connection.destination, connection.destination_port)):
            begun[name] += 1
            still_open[name] += connection.state == "ESTABLISHED"
    return {name: Turnover(count, still_open[name]) for name, count in begun.items()}
