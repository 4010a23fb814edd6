# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the effect of a table change on clients: who gets another server, who gets none, and the load per server.

The same clients connect in the same order to the old and to the new table, so that all differences are caused by the
change. Open connections always stay on their servers.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from functools import lru_cache
from typing import Callable, NamedTuple, Optional

from . import maglev, schedulers
from .servers import Client, ScheduledServer, Service

Scheduler = Callable[[Sequence[ScheduledServer], Sequence[Client], Service], list[Optional[str]]]

SCHEDULERS: dict[str, Scheduler] = {
    "mh": maglev.choose,
    "sh": schedulers.source,
    "dh": schedulers.destination,
    "rr": schedulers.round_robin,
    "wrr": schedulers.weighted_round_robin,
    "lc": schedulers.connections,
    "wlc": schedulers.weighted_connections,
    "sed": schedulers.delay,
    "nq": schedulers.idle,
}


class Outcome(NamedTuple):
    """Numbers of clients. moved: get another server. avoidable: those of them whose old server still serves. refused:
    had a server and get none. before, after: by server.
    """

    moved: int
    avoidable: int
    refused: int
    before: Mapping[str, int]
    after: Mapping[str, int]


class Table(NamedTuple):
    """One virtual service at one time."""

    servers: Sequence[ScheduledServer]
    service: Service = Service()


def outcome(scheduler: str, before: Table, after: Table, clients: Sequence[Client]) -> Outcome:
    """The effect of the change from one table to the other with this scheduler."""
    names = list(dict.fromkeys(server.name for server in (*before.servers, *after.servers)))
    labels = {name: str(number) for number, name in enumerate(names)}
    tables = [_anonymize(table, labels, scheduler) for table in (before, after)]
    serving = {server.name for server in after.servers if server.weight > 0}
    moved = avoidable = refused = 0
    loads: tuple[Counter[str], Counter[str]] = Counter(), Counter()
    for pair, count in _count_choices(scheduler, *tables, tuple(clients)).items():
        old, new = (None if label is None else names[int(label)] for label in pair)
        for load, name in zip(loads, (old, new)):
            load.update({} if name is None else {name: count})
        if old is not None and new is None:
            refused += count
        elif old is not None and old != new:
            moved += count
            avoidable += count * (old in serving)
    return Outcome(moved, avoidable, refused, *loads)


def _anonymize(table: Table, labels: Mapping[str, str], scheduler: str) -> Table:
    """Leave out what the scheduler does not read, so that services with the same weights share one computation."""
    servers = [server._replace(name=labels[server.name]) for server in table.servers]
    if scheduler != "mh":
        servers = [server._replace(address=0, port=0) for server in servers]
    return Table(tuple(servers), table.service if scheduler == "dh" else table.service._replace(address=None))


@lru_cache(maxsize=1024)
def _count_choices(
    scheduler: str, before: Table, after: Table, clients: tuple[Client, ...]
) -> Counter[tuple[str | None, str | None]]:
    """Count the clients by their old and their new server."""
    choose = SCHEDULERS[scheduler]
    old_choices = choose(before.servers, clients, before.service)
    new_choices = choose(after.servers, clients, after.service) if after != before else old_choices
    return Counter(zip(old_choices, new_choices))
