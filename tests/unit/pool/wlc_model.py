# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's wlc in front of servers with a few workers and a short queue, with the agent's corrections or without."""

from __future__ import annotations

import heapq
import random
from dataclasses import dataclass, field

from lvs_agent.pool.idle import ESTIMATOR_INTERVAL
from lvs_agent.pool.levels import INACTIVE_PER_ACTIVE, Correction, Reading, add_look, correct_weights

CLOSED_FOR = 120
"""Seconds for which IPVS keeps a connection after its FIN."""


@dataclass
class Server:
    """work: the mean seconds of a request. standing: its idle or stale connections. counted: `total` as published.

    keeps: the share of its connections that stay open and idle.
    """

    work: float = 0.15
    workers: int = 2
    queue: int = 6
    weight: int = 1
    standing: int = 0
    keeps: float = 0
    hangs_for: float = 0
    total: int = 0
    counted: int = 0
    ends: list = field(default_factory=list)
    expiries: list = field(default_factory=list)
    free_at: list = field(default_factory=list)

    def read(self, now):
        while self.ends and self.ends[0] <= now:
            heapq.heappush(self.expiries, heapq.heappop(self.ends) + CLOSED_FOR)
        while self.expiries and self.expiries[0] <= now:
            heapq.heappop(self.expiries)
        return Reading(self.weight, self.standing + len(self.ends), len(self.expiries), self.counted)

    def take(self, now, effort):
        """Return whether the client is served."""
        self.total += 1
        if self.hangs_for or len(self.ends) >= self.workers + self.queue:
            heapq.heappush(self.ends, now + (self.hangs_for or 0.002))
            return False
        if int(self.total * self.keeps) > int((self.total - 1) * self.keeps):
            self.standing += 1
            return True
        begin = max(now, heapq.heappop(self.free_at)) if len(self.free_at) >= self.workers else now
        heapq.heappush(self.free_at, begin + self.work * effort)
        heapq.heappush(self.ends, begin + self.work * effort)
        return True


class Site:
    """has_corrected: whether any look has changed weights."""

    def __init__(self, count=3, *, corrects=True, seed=1, **settings):
        self.servers = [Server(**settings) for _number in range(count)]
        self.correction, self.has_corrected = Correction(), False
        self._corrects, self._dice, self._looks, self._second = corrects, random.Random(seed), (), 0

    def run(self, seconds, rate):
        """Return the share of the clients that are not served."""
        results = []
        for _second in range(seconds):
            now, self._second = self._second, self._second + 1
            self._look(now)
            while (now := now + self._dice.expovariate(rate)) < self._second:
                results.append(self._choose(now).take(now, self._dice.uniform(0.5, 1.5)))
        return results.count(False) / max(1, len(results))

    def _list_serving(self):
        return {str(number): server for number, server in enumerate(self.servers) if server.weight}

    def _look(self, now):
        if now % ESTIMATOR_INTERVAL == 0:
            for server in self.servers:
                server.counted = server.total
        if self._corrects:
            readings = {name: server.read(now) for name, server in self._list_serving().items()}
            self._looks = add_look(self._looks, readings)
            self.correction = correct_weights(self.correction, self._looks)
            self.has_corrected |= bool(self.correction.factors)

    def _choose(self, now):
        def compute_overhead(name):
            reading = serving[name].read(now)
            weight = reading.weight * self.correction.factors.get(name, 1)
            return (reading.active * INACTIVE_PER_ACTIVE + reading.inactive) / weight

        serving = self._list_serving()
        return serving[min(serving, key=compute_overhead)]
