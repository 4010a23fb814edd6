# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A firewall lets only one of two directors connect to the other."""

import pytest

from lvs_agent.peers_process.streams import Streams

from .directors.cluster import Cluster
from .directors.files import VIP
from .test_directors import write_pair

BOTH_WAYS = pytest.mark.parametrize("order", [1, -1], ids=["to the backup", "to the master"])


@pytest.fixture
def cluster():
    with Cluster(*write_pair()) as cluster:
        cluster.run(15)
        yield cluster
        print("\n".join(cluster.log))


def block_calls(cluster, caller, called):
    cluster.blocked_calls.add((caller, called))
    caller.restart()
    cluster.run(10)


@BOTH_WAYS
def test_both_directors_name_the_firewall_until_it_is_open(cluster, order):
    caller, called = cluster.directors[::order]
    block_calls(cluster, caller, called)
    for director, place in ((caller, "there"), (called, "here")):
        (problem,) = director.read_status()["problems"]
        assert problem["code"] == "link-one-way"
        assert problem["text"].endswith(f"open TCP port 9651 in the firewall {place}")
    cluster.blocked_calls.clear()
    cluster.run(3)
    for _second in range(8):
        assert caller.list_problems() + called.list_problems() == []
        cluster.run(1)


@BOTH_WAYS
def test_a_failback_keeps_the_connections(cluster, order):
    d1, d2 = cluster.directors
    block_calls(cluster, *cluster.directors[::order])
    for _round in range(5):
        d1.cut_power()
        cluster.run_until(lambda: d2.holds(VIP))
        connections = cluster.open_connections(5)
        cluster.run(3)
        d1.start()
        cluster.run_until(lambda: d1.holds(VIP), 8)
        assert connections <= d1.kernel.connections
        cluster.run(3)


def test_a_failback_does_not_wait_for_an_agent_that_never_calls_back(cluster, monkeypatch):
    monkeypatch.setattr(Streams, "_call_back", lambda _self, _peer: None)
    d1, d2 = cluster.directors
    block_calls(cluster, d1, d2)
    assert "a failback breaks connections" in d1.read_status()["problems"][0]["text"]
    d1.cut_power()
    cluster.run(6)
    d1.start()
    cluster.run_until(lambda: d1.holds(VIP), 10)


def test_restarts_and_interruptions_raise_no_alarm(cluster):
    d1, d2 = cluster.directors
    steps = [d2.restart, lambda: d2.kill("peers"), d2.cut_power, d2.start]
    steps += [lambda: cluster.cut_link(d1, d2), cluster.restore_links]
    for step in steps:
        step()
        for _poll in range(16):
            cluster.run(0.5)
            for director in cluster.directors:
                assert not director.is_running or "link-one-way" not in director.list_problems()
