# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the answers of the load agents on real servers (agent_check) to the pools."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ..control import events
from ..plan.checks import has_agent
from ..pool import state as pool_state
from ..pool import weights

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Load

    from ..checks.outcome import AgentAnswer
    from ..plan.checks import Service

log = logging.getLogger("checker")


def _is_dry_run(service: Service) -> bool:
    return service.pool.load_settings is not None and service.pool.load_settings.dry_run


class Loads:
    """The load of each real server that has an agent, by virtual server and server."""

    def __init__(self) -> None:
        self._loads: dict[tuple[str, str], weights.Load] = {}

    def resume(
        self, service: Service, state: pool_state.State, shares: Mapping[str, int], now: float
    ) -> pool_state.State:
        """Start with the shares in the kernel's table, so that a restart changes no weight. 0: it is drained."""
        for server, share in shares.items():
            if not state.server_states[server].up or service.pool.by_key[server].backup is not state.backup_in:
                continue  # then 0 is the weight of a failed or idle server
            load = weights.Load(share, share, answered_at=now) if share else weights.Load(drain=True, answered_at=now)
            self._loads[service.name, server] = load
            state = pool_state.with_load(state, server, weights.LoadEffect(load.applied, load.drain))
        return state

    def configure(self, services: Mapping[str, Service], before: Mapping[str, Service]) -> None:
        """Drop servers that no longer have an agent, and all of a virtual server whose dry run begins or ends."""
        self._loads = {
            key: load
            for key, load in self._loads.items()
            if key[0] in services
            and has_agent(services[key[0]], key[1])
            and _is_dry_run(services[key[0]]) is _is_dry_run(before[key[0]])
        }

    def restore(self, service: Service, state: pool_state.State, now: float) -> None:
        """Continue from the loads of a pool that the previous process recorded."""
        for server, (share, drain, max_connections) in state.loads.items():
            self._loads[service.name, str(server)] = weights.Load(share, share, drain, max_connections, now)

    def apply_answer(
        self, service: Service, state: pool_state.State, server: str, answer: AgentAnswer | tuple[()], now: float
    ) -> pool_state.State | None:
        """The pool after an agent's answer, () if it timed out; None if the answer changes no weight."""
        settings = service.pool.load_settings
        if settings is None:
            return None
        configured = service.pool.by_key[server].weight
        before = self._loads.get((service.name, server), weights.Load(answered_at=now))
        if not answer or answer.out:  # out: the check's verdict handles it, and the share is kept for later
            after = weights.after_timeout(settings, before, now) if not answer else before._replace(answered_at=now)
        else:
            share = weights.FULL_SHARE if answer.share is None else float(answer.share)
            if answer.weight is not None and configured:
                share = 100 * answer.weight / configured
            drain = answer.drain or answer.weight == 0
            after = weights.after_answer(
                settings, before, share, now, drain=drain, max_connections=answer.max_connections
            )
        self._loads[service.name, server] = after
        effect = weights.LoadEffect(after.applied, after.drain, after.max_connections)
        if effect == weights.LoadEffect(before.applied, before.drain, before.max_connections):
            return None
        weight = effect.weight(service.pool.by_key[server].full_weight)
        if settings.dry_run:
            log.info("%s of %s would have weight %d according to its load agent", server, service.name, weight)
            return None
        log.info(events.SERVER_WEIGHT, server, service.name, weight)
        return pool_state.with_load(state, server, effect)

    def status(self, service: Service, server: str) -> Load | None:
        """The weight that a server has by its agent, its share in percent of the configured one, and the target of that
        share; None without an agent. In a dry run it is the weight that the server would have.
        """
        load = self._loads.get((service.name, server))
        if load is None:
            return None
        full_weight = service.pool.by_key[server].full_weight
        return {
            "weight": weights.LoadEffect(load.applied, load.drain).weight(full_weight),
            "share": load.applied,
            "moving_to": round(load.share),
            "drained": load.drain,
            "most_connections": load.max_connections,
            "dry_run": _is_dry_run(service),
        }
