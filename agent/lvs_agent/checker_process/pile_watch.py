# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warns of servers on which connections pile up (pool/piles.py)."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..measure import clients
from ..pool.piles import LOOKS, Turnover, count_looks, list_outliers

if TYPE_CHECKING:
    from ..ipvs.table import ServiceKey
    from .counted import Counted

INTERVAL = 10.0
"""The fewest seconds between two looks."""


class PileWatch:
    """Finds suspects by the counters. Those include old connections, so two samples of the list have to confirm."""

    def __init__(self) -> None:
        self._looked_at = -math.inf
        self._counted: dict[ServiceKey, Counted] = {}
        self._sample: clients.Sample | None = None
        self._looks: dict[tuple[str, ServiceKey], dict[str, int]] = {}
        """By virtual server and kernel service: for how many looks in a row each server has been an outlier."""

    def list_problems(self) -> Iterator[Finding]:
        """List the servers with a pile."""
        for (name, _key), looks in self._looks.items():
            if servers := ", ".join(sorted(server for server, count in looks.items() if count >= LOOKS)):
                text = f"{name}: new connections stay open far longer on {servers} than on the other servers"
                yield make_finding("connections-pile-up", name, f"{text}, so its application may hang")

    def list_suspects(self, services: Sequence[Counted], now: float) -> list[tuple[Counted, set[str]]] | None:
        """Begin a look, and return each service whose counters show outliers, with their names; None if none is due."""
        if now < self._looked_at + INTERVAL:
            return None
        # With persistence, the lasting connections of one client's pool all go to one server, and look like a pile.
        spread = [counted for counted in services if not counted.service.block.persistence_timeout]
        self._looked_at = now
        self._counted = {counted.key: counted.count_since(self._counted.get(counted.key)) for counted in spread}
        outliers = [(counted, list_outliers(counted.servers)) for counted in self._counted.values()]
        return [(counted, names) for counted, names in outliers if names]

    def examine(self, suspects: Sequence[tuple[Counted, set[str]]], sample: clients.Sample) -> None:
        """Count another look for each suspect on which the connections since the last sample are still open."""
        new_connections = clients.list_new(self._sample, sample) if self._sample and suspects else []
        self._sample = sample if suspects else None
        looks = {}
        for counted, outliers in suspects:
            turnovers = {}
            for name, connections in counted.group_clients(new_connections).items():
                still_open = sum(connection.state == "ESTABLISHED" for connection in connections)
                turnovers[name] = Turnover(new=len(connections), open=still_open)
            place = counted.service.name, counted.key
            counts = count_looks(self._looks.get(place, {}), turnovers)
            looks[place] = {name: count for name, count in counts.items() if name in outliers}
        self._looks = looks
