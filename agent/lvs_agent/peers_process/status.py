# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peers process's status, ready for JSON."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Dict

from ..peers import returning, two_masters

if TYPE_CHECKING:
    from .directors import Directors


def report(here: Directors) -> Dict[str, Any]:
    """The status. `missing_share` is from 0 to 1, None on a serving director."""
    return {
        "directors": {name: _director(here, name) for name in here.peers},
        "waits_for": list(here.waits),
        "missing_share": None if here.here.master else here.missing.share,
        "ping_nodes": len(here.plan.nodes) if here.plan is not None else 0,
        "reached": here.here.reached,
        "gives_way": here.reach.gives_way,
        "handed_over_again": here.exchange.taker.again if here.exchange.taker is not None else 0,
        "shown_out": here.listener.refused if here.listener is not None else 0,
        "port": here.trouble or "ok",
        "shares": here.sharing.status(),
    }


def _director(here: Directors, name: str) -> Dict[str, Any]:
    peer, caller, taken = here.peers[name], here.callers.get(name), here.exchange.taken.get(name)
    answers = returning.is_alive(peer, here.loop.now())
    why = (caller.trouble if caller is not None else "") or "no answer yet"
    return {
        "answers": answers,
        "trouble": "" if answers else why,
        **peer.said.told(),
        "both_master": two_masters.lasting(here.both_master.get(name, {}), here.loop.now()) if answers else [],
        "same_services": peer.said.services == here.here.services,
        "connections_taken": taken.connections if taken is not None else 0,
    }
