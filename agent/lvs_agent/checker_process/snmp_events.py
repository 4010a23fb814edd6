# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes of pools as SNMP reports them, each with the number of servers up at that moment. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..ipc.events import Happened, QuorumMoved, ServerMoved
from ..pool import events
from ..pool import state as pool_state

if TYPE_CHECKING:
    from ..plan.checks import Service

_SERVERS = (events.ServerUp, events.ServerDown)


def changes(service: Service, state: pool_state.State | None, effects: tuple[events.Effect, ...]) -> list[Happened]:
    """The changes of one step. state: the pool's after the step, None if the pool was removed."""
    up, whole = sum(each.up for each in state.standings.values()) if state else 0, len(service.pool.servers)
    found: list[Happened] = []
    for effect in reversed(effects):
        if isinstance(effect, _SERVERS):
            rose = isinstance(effect, events.ServerUp)
            found.append(ServerMoved(service.name, str(effect.server), rose, up, whole))
            up += -1 if rose else 1
        elif isinstance(effect, (events.QuorumUp, events.QuorumDown)):
            found.append(QuorumMoved(service.name, isinstance(effect, events.QuorumUp), up, whole))
    return found[::-1]


def stop(service: Service, state: pool_state.State) -> list[Happened]:
    """The changes reported when the daemon stops, as in keepalived: each server that was up, and the quorum.

    These do not depend on what scripts are told.
    """
    whole = len(service.pool.servers)
    up = [str(key) for key, standing in state.standings.items() if standing.up]
    gone: list[Happened] = [
        ServerMoved(service.name, key, up=False, servers_up=left, servers=whole)
        for key, left in zip(up, range(len(up) - 1, -1, -1))
    ]
    return [*gone, QuorumMoved(service.name, up=False, servers_up=0, servers=whole, stopping=True)]
