# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the answers of the load agents on real servers (agent_check) to the pools."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ..control import events
from ..plan.checks import has_agent
from ..pool import state as pool_state
from ..pool import weights

if TYPE_CHECKING:
    from ..plan.checks import Service
    from ..status_types import Load

log = logging.getLogger("checker")


def _dry(service: Service) -> bool:
    return service.pool.following is not None and service.pool.following.dry_run


class Loads:
    """The load of each real server that has an agent, by virtual server and server."""

    def __init__(self) -> None:
        self._known: dict[tuple[str, str], weights.Load] = {}

    def resume(
        self, service: Service, state: pool_state.State, shares: Mapping[str, int], now: float
    ) -> pool_state.State:
        """Start with the shares in the kernel's table, so that a restart changes no weight. 0: it is drained."""
        for server, share in shares.items():
            if not state.standings[server].up:
                continue  # then 0 is the weight of a failed server
            known = weights.Load(share, share, heard=now) if share else weights.Load(drain=True, heard=now)
            self._known[service.name, server] = known
            state = pool_state.with_load(state, server, weights.LoadEffect(known.applied, known.drain))
        return state

    def configure(self, services: Mapping[str, Service], before: Mapping[str, Service]) -> None:
        """Drop servers that no longer have an agent, and all of a virtual server whose dry run begins or ends."""
        self._known = {
            key: known
            for key, known in self._known.items()
            if key[0] in services
            and has_agent(services[key[0]], key[1])
            and _dry(services[key[0]]) is _dry(before[key[0]])
        }

    def without_gone(self, service: Service, state: pool_state.State) -> pool_state.State:
        """The pool without the effects of agents that `configure` dropped."""
        loads = {server: applied for server, applied in state.loads.items() if (service.name, server) in self._known}
        return state if len(loads) == len(state.loads) else replace(state, loads=loads)

    def hear(
        self, service: Service, state: pool_state.State, server: str, answer: Any, now: float
    ) -> pool_state.State | None:
        """The pool after an agent's answer, () if it timed out; None if the answer changes no weight."""
        following = service.pool.following
        if following is None:
            return None
        configured = service.pool.by_key[server].weight
        before = self._known.get((service.name, server), weights.Load(heard=now))
        if not answer or answer.out:  # out: the check's verdict handles it, and the share is kept for later
            after = weights.silent(following, before, now) if not answer else before._replace(heard=now)
        else:
            share = weights.WHOLE if answer.share is None else float(answer.share)
            if answer.weight is not None and configured:
                share = 100 * answer.weight / configured
            drain = answer.drain or answer.weight == 0
            after = weights.answered(following, before, share, now, drain=drain, most=answer.most)
        self._known[service.name, server] = after
        applied = weights.LoadEffect(after.applied, after.drain, after.most)
        if applied == weights.LoadEffect(before.applied, before.drain, before.most):
            return None
        weight = applied.weight(configured)
        if following.dry_run:
            log.info("%s of %s would have weight %d by its agent", server, service.name, weight)
            return None
        log.info(events.SERVER_WEIGHT, server, service.name, weight)
        return pool_state.with_load(state, server, applied)

    def status(self, service: Service, server: str) -> Load | None:
        """The weight that a server has by its agent, its share in percent of the configured one, and the target of that
        share; None without an agent. In a dry run it is the weight that the server would have.
        """
        known = self._known.get((service.name, server))
        if known is None:
            return None
        configured = service.pool.by_key[server].weight
        return {
            "weight": weights.LoadEffect(known.applied, known.drain).weight(configured),
            "share": known.applied,
            "moving_to": round(known.share),
            "drained": known.drain,
            "most_connections": known.most,
            "dry_run": _dry(service),
        }
