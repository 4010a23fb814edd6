# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the long pause of a check (max_delay_loop) unless its server is busy with clients as the others are.

wlc sends all clients to a server that has begun to give errors at once, so that cannot wait for the next check.
A server without clients has workers to spare. It may also be drained for a restart, which outdates its last result.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from ..pool.piles import list_attracting, list_unfinishing
from .records import list_checks

if TYPE_CHECKING:
    from ..checks.task import Task
    from .counted import Counted


def end_odd_pauses(tasks: Mapping[Any, Task[Any]], services: Iterable[Counted]) -> bool:
    """End the long pauses of odd and of spare servers; return whether any check was in such a pause.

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
