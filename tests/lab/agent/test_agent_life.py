# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole agent on two directors before two real servers (DR), on a real kernel: start, reload, stop, death."""

from __future__ import annotations

import os
import signal
import time
from pathlib import Path

import pytest
from agent_cluster import SERVERS, VIP, Cluster
from netns import Poller, wait
from switching import holds

pytestmark = pytest.mark.uml(limit=300)

INTERVAL = 4
"""Seconds between adverts: long enough to tell the skew time from the down timer in a busy guest."""


@pytest.fixture(scope="module")
def cluster():
    cluster = Cluster()
    try:
        for director in (cluster.d1, cluster.d2):
            director.facts["interval"] = INTERVAL
            director.write()
            director.up()
        yield cluster
    finally:
        for director in (cluster.d1, cluster.d2):
            print(f"--- {director.name}\n{director.log()[-4000:]}")
        cluster.close()


@pytest.fixture(autouse=True)
def settled(cluster):
    """Every test begins with d1 as master and full tables on both."""
    for director in (cluster.d1, cluster.d2):
        if director.program not in director.programs:
            director.write()
            director.up()
    # `holds` comes first because it starts no program
    took = wait(lambda: holds(cluster.d1) and cluster.settled(), 60, 0.1)
    assert took is not None, cluster.d1.log()[-3000:] + cluster.d2.log()[-3000:]


def test_the_vip_is_served_by_both_servers(cluster) -> None:
    answers = cluster.answers(10)
    assert sorted(answers) == ["rs1"] * 5 + ["rs2"] * 5
    status = cluster.d1.status()
    assert status["vrrp"]["instances"]["VI_1"]["state"] == "MASTER"
    assert cluster.d2.status()["vrrp"]["instances"]["VI_1"]["state"] == "BACKUP"


def test_a_hup_with_a_mistake_keeps_serving(cluster) -> None:
    d1 = cluster.d1
    poller = Poller(cluster.client, VIP, timeout=5)
    before = d1.ipvs()
    d1.write(weight=7, after="virtual_servr 10.0.0.1 80 { }\n")
    d1.program.send_signal(signal.SIGHUP)
    assert wait(lambda: "is refused" in d1.log(), 10, 0.1) is not None
    time.sleep(1.5)
    poller.stop()
    assert d1.ipvs() == before
    assert cluster.settled()
    assert poller.failed(0) == 0
    status = d1.status()["config"]
    assert status["reloads"]["refused"] == 1
    line = Path(d1.conf).read_text().splitlines().index("virtual_servr 10.0.0.1 80 { }") + 1
    assert f"{d1.conf}:{line}:1: error[" in status["last_refusal"][0]
    assert "virtual_server" in status["last_refusal"][0]


def test_a_hup_changes_only_what_changed(cluster) -> None:
    d1 = cluster.d1
    poller = Poller(cluster.client, VIP, timeout=5)
    vrrp = d1.status()["vrrp"]["instances"]["VI_1"]
    d1.write(weight=5)
    d1.program.send_signal(signal.SIGHUP)
    assert wait(lambda: d1.ipvs()[f"TCP {VIP}:80 wrr"]["192.168.140.137:80"] == 5, 10, 0.05) is not None
    poller.stop()
    after = d1.status()["vrrp"]["instances"]["VI_1"]
    assert after["state"] == "MASTER"
    assert after["since"] == vrrp["since"]
    assert poller.failed(0) == 0
    d1.write(weight=1)
    assert wait(lambda: "not-reloaded" in str(d1.status()["problems"]), 10) is not None
    d1.program.send_signal(signal.SIGHUP)
    assert wait(lambda: d1.ipvs()[f"TCP {VIP}:80 wrr"]["192.168.140.137:80"] == 1, 10, 0.05) is not None
    assert wait(lambda: "not-reloaded" not in str(d1.status()["problems"]), 10) is not None


def test_diff_shows_what_a_file_would_change(cluster) -> None:
    d1 = cluster.d1
    d1.write(weight=9)
    output = d1.run(*d1.agent("diff", d1.conf))
    d1.write()
    assert output.splitlines() == [line for line in output.splitlines() if "192.168.140.137:80" in line]
    assert "9" in output
    assert "nothing would change" in d1.run(*d1.agent("diff", d1.conf))


def test_a_dead_server_leaves_and_comes_back(cluster) -> None:
    d1, server = cluster.d1, cluster.servers[0]
    server.kill()
    gone = wait(lambda: d1.real_servers() == ["192.168.140.139:80"], 15)
    assert gone is not None, d1.ipvs()
    assert set(cluster.answers(6)) == {"rs2"}
    server.web()
    assert wait(lambda: len(d1.real_servers()) == 2, 15) is not None


def test_a_stop_hands_over_within_the_skew_time(cluster) -> None:
    d1, d2 = cluster.d1, cluster.d2
    poller, start = Poller(cluster.client, VIP), time.monotonic()
    assert d1.stop(d1.program) == 0
    assert not holds(d1)
    took = wait(lambda: holds(d2), 5)
    assert took is not None
    assert took < 2 * INTERVAL, "the down timer ran out"
    assert wait(lambda: poller.log and poller.log[-1][2] in SERVERS, 5) is not None
    poller.stop()
    print(f"blackout of a stop: {poller.blackout(start):.3f} s")
    assert d1.ipvs() == {}


def test_a_killed_parent_without_a_successor_leaves_nothing_behind(cluster) -> None:
    d1, d2 = cluster.d1, cluster.d2
    os.kill(d1.program.pid, signal.SIGKILL)
    d1.program.wait()
    time.sleep(2)
    assert (holds(d1), holds(d2)) == (True, False)
    assert wait(lambda: not holds(d1), 12) is not None
    assert wait(lambda: d1.ipvs() == {}, 3) is not None, "another process, which comes after the one with priority"
    assert wait(lambda: holds(d2), 6) is not None
    assert wait(lambda: d1.child("vrrp") is None, 5) is not None
    d1.programs.remove(d1.program)
