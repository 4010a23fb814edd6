# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the effect of a table change on clients: who gets another server, who gets none, and the load per server.

The same clients connect in the same order to the old and to the new table, so that all differences are caused by the
change. Open connections always stay on their servers.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Callable, NamedTuple, Optional

from . import maglev, schedulers
from .servers import Client, Server, Service

Scheduler = Callable[[Sequence[Server], Sequence[Client], Service], list[Optional[str]]]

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

    servers: Sequence[Server]
    service: Service = Service()


def outcome(scheduler: str, before: Table, after: Table, clients: Sequence[Client]) -> Outcome:
    """The effect of the change from one table to the other with this scheduler."""
    choose = SCHEDULERS[scheduler]
    old_choices = choose(before.servers, clients, before.service)
    new_choices = choose(after.servers, clients, after.service) if after != before else old_choices
    serving = {server.name for server in after.servers if server.weight > 0}
    moved = [old for old, new in zip(old_choices, new_choices) if old is not None and new is not None and old != new]
    refused = sum(old is not None and new is None for old, new in zip(old_choices, new_choices))
    loads = [Counter(name for name in names if name is not None) for names in (old_choices, new_choices)]
    return Outcome(len(moved), sum(name in serving for name in moved), refused, *loads)
