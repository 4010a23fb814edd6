# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the master concludes from the connections of real clients. The other servers are quick, and R1 is in question."""

import contextlib
from dataclasses import replace
from operator import methodcaller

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
        self.are_totals_late, self.copies = False, {}

        def read_counted(kernel, keys):
            services = read_stats(kernel, keys)
            return [replace(each, destinations=tuple(map(self._count, each.destinations))) for each in services]

        monkeypatch.setattr(KernelTable, "read_stats", read_counted)
        monkeypatch.setattr(KernelTable, "list_connections", lambda _kernel: iter(self.table))

    def _count(self, row):
        states = [each.state for each in self.table if each.destination == row.destination.address]
        done, total = states.count(DONE), 0 if self.are_totals_late else len(states)
        active = len(states) - done + self.copies.get(row.destination.address, 0)
        return replace(row, active=active, inactive=done, counters=Counters(conns=total))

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
def start(keyword="redispatch", scheduler="wrr"):
    rest = files.service(80, [R1, R2], files.own(keyword)).replace("wrr", scheduler)
    with linked_site.start(rest=rest, priorities=(200,), link=None) as site:
        yield site


def read_weights(site):
    (servers,) = site.directors[0].kernel.destinations.values()
    return {server.address: server.weight for server in servers.values()}


def list_serving(site):
    return sorted(address for address, weight in read_weights(site).items() if weight)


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


@pytest.mark.parametrize("stuck", [1, 9], ids=["one packet", "a lasting scan"])
def test_a_scan_of_a_quiet_site_takes_out_no_server_that_refuses_the_directors(traffic, stuck):
    with start() as site:
        site.broken_paths.add(R1)
        for second in range(12):
            traffic.connect(R1, *[STUCK] * (1 < second <= 1 + stuck))
            traffic.connect(R2, *[STUCK] * (1 < second <= stuck))
            site.run(1)
            assert list_serving(site) == [R1, R2]


@pytest.mark.parametrize(
    ("keyword", "serving"),
    [("redispatch", [R2]), ("redispatch\npersistence_timeout 600", [R1, R2])],
    ids=["it attracts all clients", "one sticky scanner"],
)
def test_clients_that_are_stuck_on_one_server_alone_need_no_others(traffic, keyword, serving):
    with start(keyword) as site:
        site.broken_paths.add(R1)
        for _second in range(6):
            traffic.connect(R1, STUCK, STUCK)
            site.run(1)
        assert list_serving(site) == serving


def test_clients_count_that_the_kernel_adds_to_its_totals_late(traffic):
    with start() as site:
        site.broken_paths.add(R1)
        traffic.are_totals_late = True
        traffic.connect(R1, STUCK, STUCK, STUCK)
        site.run(2)
        traffic.are_totals_late = False
        site.run(6)
        assert list_serving(site) == [R2]


def test_clients_count_that_came_before_the_first_look(traffic):
    with start() as site:
        traffic.run(site, 3, *[DONE] * 10)
        site.run(2)
        site.broken_paths.add(R1)
        traffic.connect(R1, STUCK, STUCK, STUCK)
        site.directors[0].kill("checker")
        site.run(8)
        assert list_serving(site) == [R2]


def test_clients_count_that_come_as_their_server_returns(traffic):
    """Open connections that are not new, as a backup has copies of them, must not keep the server out of sight."""
    with start() as site:
        director = site.directors[0]
        traffic.run(site, 3, *[DONE] * 10)
        assert director.request("drain", server=R1)["ok"]
        site.run(2)
        traffic.copies = {R2: 5}
        site.run(2)
        site.broken_paths.add(R1)
        assert director.request("undrain", server=R1)["ok"]
        traffic.connect(R1, STUCK, STUCK, STUCK)
        site.run(8)
        assert list_serving(site) == [R2]


def watch_weights(site, disturb):
    """Return all weights that the kernel has during a disturbance and the next seconds."""
    director, seen = site.directors[0], [read_weights(site)]
    director.on_kernel_changed = lambda: seen.append(read_weights(site))
    disturb(director)
    site.run(5)
    return seen


each_disturbance = pytest.mark.parametrize(
    "disturb",
    [methodcaller("kill", "checker"), methodcaller("restart"), methodcaller("reload")],
    ids=["a new checker", "a restart", "a reload"],
)


@each_disturbance
def test_a_broken_path_is_remembered(traffic, disturb):
    with start() as site:
        site.broken_paths.add(R1)
        traffic.run(site, 6, STUCK)
        traffic.table.clear()
        assert {weights[R1] for weights in watch_weights(site, disturb)} == {0}
        site.broken_paths.clear()
        site.run_until(lambda: list_serving(site) == [R1, R2])


def test_idle_connections_change_no_weight(traffic):
    """A higher weight would make up for them, but would also send a burst of clients to the fullest server."""
    traffic.connect(R1, *[OPEN] * 20)
    with start(scheduler="wlc") as site:
        configured = read_weights(site)
        traffic.run(site, 6)
        assert read_weights(site) == configured
