# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors behind two routers, under load: a director is drained, dies or comes, then a real server; what that costs.

The tests follow each other on the same connections. Only those of a real server that dies may break.
"""

from __future__ import annotations

import pytest
from routed import DIRECTORS, DOWNLOADS, EVERY, RATE, SERVERS, Routed, Traffic

pytestmark = pytest.mark.uml(limit=1500, mem="1500M")

ALL = range(1, DIRECTORS + 1)
KEPT = (0, 0)
"""Broken connections and failed requests."""


@pytest.fixture(scope="module")
def net():
    network = Routed(DIRECTORS, SERVERS, every=EVERY)
    try:
        yield network
    finally:
        print(network.logs())
        network.close()


@pytest.fixture(scope="module")
def traffic(net):
    net.spread_over(ALL, 120)
    return Traffic(net, DOWNLOADS, RATE)


def test_a_director_is_drained(net, traffic) -> None:
    def change() -> None:
        net.ask(net.directors[0], "withdraw", "--wait", "20")
        net.spread_over(ALL[1:])

    assert traffic.during("director drained", change, 2)[:2] == KEPT
    assert "withdrawn" in net.ask(net.directors[0], "status")


def test_a_drained_director_returns(net, traffic) -> None:
    def change() -> None:
        net.ask(net.directors[0], "announce")
        net.spread_over(ALL)

    assert traffic.during("director announced again", change, 2)[:2] == KEPT


def test_an_agent_is_stopped(net, traffic) -> None:
    def change() -> None:
        net.stop_agent(net.directors[0])
        net.spread_over(ALL[1:])

    assert traffic.during("agent stopped", change, 2)[:2] == KEPT


def test_an_agent_is_started(net, traffic) -> None:
    def change() -> None:
        net.start_agent(net.directors[0])
        net.spread_over(ALL)

    assert traffic.during("agent started", change, 2)[:2] == KEPT


def test_a_director_is_added(net, traffic) -> None:
    def change() -> None:
        net.add_director(DIRECTORS + 1)
        net.spread_over((*ALL, DIRECTORS + 1))

    assert traffic.during("director added", change, 2)[:2] == KEPT


def test_a_director_dies(net, traffic) -> None:
    def change() -> None:
        net.cut(net.directors[0])
        net.spread_over((*ALL[1:], DIRECTORS + 1))

    assert traffic.during("director killed", change, 8)[:2] == KEPT


def test_a_real_server_is_drained(net, traffic) -> None:
    def change() -> None:
        for host in net.directors[1:]:
            for address in ("10.7.0.21", "fd07::21"):
                net.ask(host, "drain", address)

    assert traffic.during("real server drained", change, 2)[:2] == KEPT
    for host in net.directors[1:]:
        for address in ("10.7.0.21", "fd07::21"):
            net.ask(host, "undrain", address)


def test_a_real_server_dies(net, traffic) -> None:
    own = net.downloads(net.servers[0])
    assert 0 < own < traffic.held
    broken, _failed, _asked = traffic.during("real server killed", net.servers[0].kill, 5)
    assert broken == own  # and no other server's


def test_a_real_server_is_added(net, traffic) -> None:
    def change() -> None:
        net.add_server(SERVERS + 1)
        net.listed.append(SERVERS + 1)
        net.reload()

    net.wait_until_down(1)
    assert traffic.during("real server added", change, 3)[:2] == KEPT
