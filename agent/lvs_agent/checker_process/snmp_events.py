# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes of pools as SNMP reports them, each with the number of servers up at that moment. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..ipc.events import QuorumMoved, ServerMoved, StateEvent
from ..pool import events
from ..pool import state as pool_state

if TYPE_CHECKING:
    from ..plan.checks import Service

_SERVERS = (events.ServerUp, events.ServerDown)


def changes(service: Service, state: pool_state.State | None, effects: tuple[events.Effect, ...]) -> list[StateEvent]:
    """The changes of one step. state: the pool's after the step, None if the pool was removed."""
    up, total = sum(each.up for each in state.server_states.values()) if state else 0, len(service.pool.servers)
    result: list[StateEvent] = []
    for effect in reversed(effects):
        if isinstance(effect, _SERVERS):
            is_up = isinstance(effect, events.ServerUp)
            result.append(ServerMoved(service.name, str(effect.server), is_up, up, total))
            up += -1 if is_up else 1
        elif isinstance(effect, (events.QuorumUp, events.QuorumDown)):
            result.append(QuorumMoved(service.name, isinstance(effect, events.QuorumUp), up, total))
    return result[::-1]


def stop(service: Service, state: pool_state.State) -> list[StateEvent]:
    """The changes reported when the daemon stops, as in keepalived: each server that was up, and the quorum.

    These do not depend on the notifications for scripts.
    """
    total = len(service.pool.servers)
    up = [str(key) for key, server_state in state.server_states.items() if server_state.up]
    server_events: list[StateEvent] = [
        ServerMoved(service.name, key, up=False, servers_up=remaining, servers=total)
        for key, remaining in zip(up, range(len(up) - 1, -1, -1))
    ]
    return [*server_events, QuorumMoved(service.name, up=False, servers_up=0, servers=total, stopping=True)]
