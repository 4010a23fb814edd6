# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Corrects the weights of wlc pools whose numbers of connections are not their load (pool/levels.py)."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from typing import TYPE_CHECKING

from ..pool.levels import Correction, Look, Reading, add_look, correct_weights
from .client_watch import ClientWatch, Counted

if TYPE_CHECKING:
    from ..ipvs.table import ServiceKey
    from .checker import Checker

log = logging.getLogger("checker")


class LevelWatch(ClientWatch):
    """Keeps `Checker.writer.corrections` up to date."""

    interval = 1.0
    has_even_cost = True

    def __init__(self, checker: Checker) -> None:
        super().__init__(checker)
        self._looks: dict[ServiceKey, tuple[Look, ...]] = {}

    def is_urgent(self) -> bool:
        """Return whether some weights are corrected."""
        return any(correction.factors for correction in self._checker.writer.corrections.values())

    def examine_servers(self) -> Iterator[bool]:
        """Add a look at each pool, and follow it with the weights."""
        plan = self._checker.plan
        pools = [counted for counted in self.count_clients() if counted.service.goes_by_connections]
        keys = {counted.key for counted in pools}
        self._looks = {key: looks for key, looks in self._looks.items() if key in keys}
        for key in self._checker.writer.corrections.keys() - keys:
            self._apply(key, Correction())
            del self._checker.writer.corrections[key]
        for counted in pools:
            if self._checker.plan is not plan:  # reloaded between two steps
                return
            before = self._checker.writer.corrections.get(counted.key, Correction())
            looks = add_look(self._looks.get(counted.key, ()), self._read_servers(counted, before))
            self._looks[counted.key] = looks
            self._apply(counted.key, correct_weights(before, looks))
            yield False

    def _read_servers(self, counted: Counted, correction: Correction) -> Look:
        weights = {name: row.destination.weight for name, row in counted.rows.items()}
        if correction.factors:
            decisions = self._checker.writer.decide_servers(counted.service, corrected=False)
            weights = {name: decisions[name].weight or 1 for name in weights}
        return {
            name: Reading(weights[name], row.active, row.inactive, row.counters.conns)
            for name, row in counted.rows.items()
        }

    def _apply(self, key: ServiceKey, correction: Correction) -> None:
        writer = self._checker.writer
        before, writer.corrections[key] = writer.corrections.get(key, Correction()), correction
        if bool(correction.factors) != bool(before.factors):
            log.info("%s: %s", key, _describe(correction))
            self._checker.send_inheritance()
        if correction.factors != before.factors:
            self.write_service(key)


def _describe(correction: Correction) -> str:
    if correction.factors:
        return "the weights are corrected, because some servers have more idle connections than others"
    return "the weights are no longer corrected"
