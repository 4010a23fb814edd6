# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Linked directors tell a broken server from a scanner, although wlc avoids a server for either."""

import itertools
import random

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import SOURCE_PORTS
from test_probes_of_directors import ALARM, QUIET, R1, R2, connect, pair  # noqa: F401

from lvs_agent.measure import host_io


class LeastConnections:
    """The connection table of wlc with short requests. Rates are per second, and a scanner completes no handshake."""

    def __init__(self, pair, clients, scanners=0.0):  # noqa: F811
        self.pair, self.clients, self.scanners, self.broken = pair, clients, scanners, ""
        self._random, self._entries, self._arrival = random.Random(1), [], pair.loop.now()
        self._ports = itertools.cycle(range(1024, SOURCE_PORTS[0]))

    def sample(self, _keys):
        rate = self.clients + self.scanners
        while self._arrival <= self.pair.loop.now():
            self.add("SYN_RECV" if self._random.random() < self.scanners / rate else "FIN_WAIT", self._arrival)
            self._arrival += self._random.expovariate(rate)
        return [entry for end, entry in self._entries if end > self.pair.loop.now()]

    def add(self, state, time):
        self._entries = [(end, entry) for end, entry in self._entries if end > time]
        server = min((R1, R2), key=self._weigh)
        entry = connect(next(self._ports), server, "SYN_RECV" if server == self.broken else state)
        self._entries.append((time + {"SYN_RECV": 60, "FIN_WAIT": 120, "ESTABLISHED": 7800}[entry.state], entry))

    def _weigh(self, server):
        return sum(1 if entry.state == "FIN_WAIT" else 256 for _, entry in self._entries if entry.destination == server)


@pytest.mark.parametrize("rate", [0.5, 2])
def test_a_server_that_wlc_avoids_is_found_by_its_rare_clients(pair, monkeypatch, rate):  # noqa: F811
    table = LeastConnections(pair, rate)
    monkeypatch.setattr(host_io, "sample_connections", table.sample)
    assert pair.start().after(120) == QUIET
    table.broken = R2
    assert pair.after(420) == ALARM
    assert all(pair.after(20) == ALARM for _look in range(90))
    table.broken = ""
    assert pair.after(100) == QUIET
    assert pair.stays(QUIET, 200)


@pytest.mark.parametrize(
    ("rate", "scanners", "pooled"),
    [(0.1, 0.015, 0), (0.3, 0.02, 0), (0.02, 0.02, 0), (0.2, 0.05, 0), (0, 0.07, 140), (0, 0.02, 141)],
)
def test_scanners_that_divert_the_clients_of_wlc_raise_no_alarm(pair, monkeypatch, rate, scanners, pooled):  # noqa: F811
    table = LeastConnections(pair, rate, scanners)
    monkeypatch.setattr(host_io, "sample_connections", table.sample)
    for _connection in range(pooled):
        table.add("ESTABLISHED", pair.loop.now())
    pair.start()
    assert all(pair.after(20) == QUIET for _look in range(360))


def test_a_burst_of_half_open_connections_raises_no_alarm(pair, monkeypatch):  # noqa: F811
    table = LeastConnections(pair, 5)
    monkeypatch.setattr(host_io, "sample_connections", table.sample)
    pair.start().after(120)
    rounds = len(pair.sent)
    assert any(pair.after(0.1) and len(pair.sent) > rounds for _step in range(400))  # a round has just ended
    for _connection in range(13):  # the server with one more gets no client for a minute
        table.add("SYN_RECV", pair.loop.now())
    assert pair.stays(QUIET, 120)
