# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the long pause of a check (max_delay_loop) unless its server is busy with clients as the others are.

wlc sends all clients to a server that has begun to give errors at once, so that cannot wait for the next check.
A server without clients has workers to spare. It may also be drained for a restart, which outdates its last result.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from ..pool.piles import list_attracting, list_unfinishing
from .client_watch import ClientWatch
from .records import list_checks

if TYPE_CHECKING:
    from ..checks.task import Task
    from ..plan.checks import Service
    from .checker import Checker


class PauseWatch(ClientWatch):
    """One task may stand for several services. It keeps its pause if its server is busy in one, and odd in none."""

    interval = 1.0
    has_even_cost = True

    def __init__(self, checker: Checker) -> None:
        self._has_pauses = False
        super().__init__(checker)

    def is_urgent(self) -> bool:
        """Return whether any check pauses."""
        return self._has_pauses

    def examine_servers(self) -> Iterator[bool]:
        """Compare the counters of the servers in each service in which a check pauses."""
        services = self._checker.plan.services
        paused = {name: tasks for name, service in services.items() if (tasks := self._list_paused(service))}
        self._has_pauses = bool(paused)
        spare: set[Task[Any]] = set()
        busy, odd = set(spare), set(spare)
        for service, _key, servers, rows in self.count_clients(services[name] for name in paused):
            weights = {name: row.destination.weight for name, row in rows.items()}
            odd_servers = list_attracting(servers, weights) | list_unfinishing(servers)
            for name, task in paused[service.name]:
                if name in odd_servers:
                    odd.add(task)
                else:
                    (busy if name in rows and rows[name].active else spare).add(task)
        for task in odd | (spare - busy):
            task.hasten(task.schedule.delay_loop)
        yield False

    def _list_paused(self, service: Service) -> list[tuple[str, Task[Any]]]:
        if not service.block.max_delay_loop:
            return []
        tasks = self._checker.runner.context.tasks
        checks = ((key.server, tasks[key]) for server in service.pool.servers for key in list_checks(server))
        return [(name, task) for name, task in checks if task.is_in_long_pause()]
