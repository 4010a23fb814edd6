# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the master concludes from the connections of real clients. The other servers are quick, and R1 is in question."""

import contextlib
from dataclasses import replace

import pytest

from lvs_agent.checker_process.kernel_table_io import KernelTable
from lvs_agent.ipvs.connections import Connection
from lvs_agent.ipvs.stats import Counters

from . import linked_site
from .directors import files
from .directors.files import R1, R2, VIP

OPEN, STUCK, DONE = "ESTABLISHED", "SYN_RECV", "FIN_WAIT"


class Traffic:
    """The kernel's connections and their counters."""

    def __init__(self, monkeypatch):
        self.table, read_stats = [], KernelTable.read_stats

        def read_counted(kernel, keys):
            services = read_stats(kernel, keys)
            return [replace(each, destinations=tuple(map(self._count, each.destinations))) for each in services]

        monkeypatch.setattr(KernelTable, "read_stats", read_counted)
        monkeypatch.setattr(KernelTable, "list_connections", lambda _kernel: iter(self.table))

    def _count(self, row):
        states = [each.state for each in self.table if each.destination == row.destination.address]
        return replace(row, active=len(states) - states.count(DONE), counters=Counters(conns=len(states)))

    def connect(self, server, *states):
        for state in states:
            self.table.append(Connection("TCP", "198.51.100.1", 1024 + len(self.table), VIP, 80, server, 80, state, 60))

    def run(self, site, seconds, *states):
        """Each second, R2 serves four clients, and R1 gets some in these states while it has a weight."""
        for _second in range(seconds):
            self.connect(R1, *states * (R1 in list_serving(site)))
            self.connect(R2, *[DONE] * 4)
            site.run(1)


@pytest.fixture
def traffic(monkeypatch):
    return Traffic(monkeypatch)


@contextlib.contextmanager
def start(keyword="redispatch"):
    rest = files.service(80, [R1, R2], files.own(keyword))
    with linked_site.start(rest=rest, priorities=(200,), link=None) as site:
        yield site


def list_serving(site):
    (servers,) = site.directors[0].kernel.destinations.values()
    return sorted(server.address for server in servers.values() if server.weight)


@pytest.mark.parametrize(("states", "is_pile"), [([OPEN], True), ([DONE], False)], ids=["it hangs", "one old session"])
def test_only_new_connections_make_a_pile(traffic, states, is_pile):
    traffic.connect(R1, OPEN)
    with start() as site:
        traffic.run(site, 60, *states)
        assert ("connections-pile-up" in site.directors[0].list_problems()) is is_pile


def test_a_sticky_client_with_lasting_connections_is_no_pile(traffic):
    with start("redispatch\npersistence_timeout 600") as site:
        traffic.run(site, 60, OPEN)
        assert list(site.directors[0].list_problems()) == []


def test_a_server_without_the_vip_leaves_and_returns_after_its_repair(traffic):
    with start() as site:
        site.broken_paths.add(R1)
        traffic.run(site, 4, STUCK)
        assert list_serving(site) == [R2]
        traffic.run(site, 20, STUCK)
        assert list_serving(site) == [R2]
        assert list(site.directors[0].list_problems()) == ["path-broken"]
        assert not site.directors[0].request("drain", server=R2)["ok"]
        site.broken_paths.clear()
        traffic.run(site, 4, DONE)
        assert list_serving(site) == [R1, R2]


@pytest.mark.parametrize(
    ("unreachable", "states", "keyword"),
    [
        ([], [STUCK], "redispatch"),
        ([R1], [DONE], "redispatch"),
        ([R1], [STUCK, OPEN, OPEN], "redispatch"),
        ([R1, R2], [STUCK], "redispatch"),
        ([R1], [STUCK], "rise 1"),
    ],
    ids=["a SYN flood", "an allow-list", "an allow-list and a scanner", "no server does better", "keepalived's file"],
)
def test_one_sign_alone_takes_no_server_out(traffic, unreachable, states, keyword):
    with start(keyword) as site:
        site.broken_paths.update(unreachable)
        for _second in range(10):
            traffic.run(site, 1, *states)
            assert list_serving(site) == [R1, R2]
