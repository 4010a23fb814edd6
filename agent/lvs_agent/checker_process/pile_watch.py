# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warns of servers on which connections pile up (pool/piles.py)."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ..measure import clients
from ..pool.piles import LOOKS, Turnover, count_looks, list_outliers
from ..problem import Finding, make_finding
from .client_watch import ClientWatch

if TYPE_CHECKING:
    from ..ipvs.table import ServiceKey
    from .checker import Checker


class PileWatch(ClientWatch):
    """The counters include old connections, so two samples of the list have to confirm them."""

    interval = 10.0

    def __init__(self, checker: Checker) -> None:
        super().__init__(checker)
        self._sample: clients.Sample | None = None
        self._looks: dict[tuple[str, ServiceKey], dict[str, int]] = {}
        """By virtual server and kernel service."""

    def list_problems(self) -> Iterator[Finding]:
        """List the servers with a pile."""
        for (name, _key), looks in self._looks.items():
            if servers := ", ".join(sorted(server for server, count in looks.items() if count >= LOOKS)):
                text = f"{name}: new connections stay open far longer on {servers} than on the other servers"
                yield make_finding("connections-pile-up", name, f"{text}, so its application may hang")

    def examine_servers(self) -> Iterator[bool]:
        """Count another look for each server whose new connections are still open."""
        # With persistence, the lasting connections of one client's pool all go to one server, and look like a pile.
        spread = [counted for counted in self.count_clients() if not counted.service.block.persistence_timeout]
        suspects = [(counted, names) for counted in spread if (names := list_outliers(counted.servers))]
        before, self._sample = self._sample, (yield from self.take_sample()) if suspects else None
        new = clients.list_new(before, self._sample) if before and self._sample else []
        looks = {}
        for counted, names in suspects:
            place, servers = (counted.service.name, counted.key), {}
            for name, own in counted.group_clients(new).items():
                servers[name] = Turnover(len(own), sum(connection.state == "ESTABLISHED" for connection in own))
            counts = count_looks(self._looks.get(place, {}), servers)
            looks[place] = {name: count for name, count in counts.items() if name in names}
        self._looks = looks
