# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent restarted, reloaded, and killed, each of its processes, under 100 requests a second through the VIP of a
pair on a real kernel: no request fails, the table is never empty, the VIP never moves.
"""

from __future__ import annotations

import json
import os
import signal
import threading
import time

import pytest
from agent_cluster import VIP, Cluster, Load
from netns import becomes, wait

from lvs_agent.control import unix
from lvs_agent.ipc import handover_file

pytestmark = pytest.mark.uml(limit=400)

LOADED = """virtual_server 192.168.140.140 8080 {
    delay_loop 1
    lvs_sched rr
    lvs_method DR
    protocol TCP
    real_server 192.168.140.137 8080 {
        TCP_CHECK {
            connect_timeout 1
        }
    }
    real_server 192.168.140.139 8080 {
        TCP_CHECK {
            connect_timeout 1
        }
    }
}
"""
INTERVAL = 10
"""Seconds between adverts. A VRRP process that is killed just before an advert has two intervals to come back, and a
busy guest needs seven seconds. test_restart_adverts.py checks planned restarts with short intervals.
"""
FULL = {
    f"TCP {VIP}:80 wrr": {"192.168.140.137:80": 1, "192.168.140.139:80": 1},
    f"TCP {VIP}:8080 rr": {"192.168.140.137:8080": 1, "192.168.140.139:8080": 1},
}


@pytest.fixture(scope="module")
def cluster():
    cluster = Cluster()
    try:
        for director in (cluster.d1, cluster.d2):
            director.facts["interval"] = INTERVAL
            director.write(after=LOADED)
            director.up()
        assert wait(lambda: settled(cluster), 90, 0.1) is not None
        yield cluster
    finally:
        for director in (cluster.d1, cluster.d2):
            print(f"--- {director.name}\n{director.log()[-4000:]}")
        cluster.close()


def holds(director) -> bool:
    """The VIP is local; without starting a program."""
    return f"-- {VIP}\n" in director.read("/proc/thread-self/net/fib_trie")


def is_master(director) -> bool:
    """Its present VRRP process says so."""
    vrrp = unix.ask({"command": "status"}, director.socket, 30)["status"].get("vrrp")
    if not vrrp or vrrp["process"]["pid"] != director.child("vrrp"):
        return False
    return vrrp["instances"]["VI_1"]["state"] == "MASTER"


def settled(cluster: Cluster) -> bool:
    """The master has the VIP, both have full tables."""
    directors = (cluster.d1, cluster.d2)
    return [holds(d) for d in directors] == [True, False] and all(d.ipvs() == FULL for d in directors)


class Watch(threading.Thread):
    """Looks 20 times a second whether the table of d1 is as it should be and who has the VIP; keeps what was odd."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(daemon=True)
        self.cluster, self.seen, self.over = cluster, [], threading.Event()
        self.start()

    def run(self) -> None:
        while not self.over.wait(0.05):
            table, places = self.cluster.d1.ipvs(), [holds(d) for d in (self.cluster.d1, self.cluster.d2)]
            if table != FULL or places != [True, False]:
                self.seen.append((table, places))

    def stop(self) -> list:
        self.over.set()
        self.join()
        return self.seen


def kill_child(name: str):
    def kill(cluster: Cluster) -> None:
        os.kill(cluster.d1.child(name), signal.SIGKILL)

    return kill


def restart(cluster: Cluster) -> None:
    d1 = cluster.d1
    assert "restarting" in d1.run(*d1.agent("restart", "--socket", d1.socket))


def reload(cluster: Cluster) -> None:
    for _ in range(3):
        cluster.d1.program.send_signal(signal.SIGHUP)
        time.sleep(0.3)


WAYS = {
    "reloaded": reload,
    "checker killed": kill_child("checker"),
    "vrrp killed": kill_child("vrrp"),
    "restarted": restart,
    "parent killed": lambda cluster: cluster.d1.killed(),
}


@pytest.mark.parametrize("way", WAYS)
def test_no_request_fails(cluster, way: str) -> None:
    d1 = cluster.d1
    parent, children = d1.program.pid, (d1.child("checker"), d1.child("vrrp"))
    load, watch = Load(cluster.client, rate=100, port=8080), Watch(cluster)
    time.sleep(1)
    WAYS[way](cluster)
    new = (way not in ("reloaded", "vrrp killed"), way not in ("reloaded", "checker killed"))

    def replaced() -> tuple:
        return tuple(d1.child(name) not in (None, pid) for name, pid in zip(("checker", "vrrp"), children))

    becomes(replaced, new, 5 if way in ("checker killed", "vrrp killed") else 60)
    assert wait(d1.serves, 60, 0.1) is not None
    assert wait(lambda: is_master(d1), 60, 0.1) is not None
    time.sleep(1.5)  # a round of checks, in which the table must not change and no request may fail
    if way in ("checker killed", "vrrp killed"):
        cluster.d2.await_adverts(4)  # three whole intervals and more, in which the backup must not take over
    elif way != "reloaded":
        cluster.d2.await_adverts(1)  # a new master's first advert is past, so this one shows that its timer runs
    figures, odd = load.stop(), watch.stop()
    print(f"{way}: {figures}")
    assert (figures["failed"], odd) == ({}, []), f"{d1.log()[-1500:]}\n--- d2\n{cluster.d2.log()[-700:]}"
    assert figures["rate"] > 95, figures
    status = d1.status()
    assert status["vrrp"]["instances"]["VI_1"]["state"] == "MASTER"
    assert (d1.program.pid == parent) is (way != "parent killed")
    assert replaced() == new
    if way in ("checker killed", "vrrp killed"):
        name = way.removesuffix(" killed")
        assert f"{name} child died (killed by SIGKILL); starting it again at once" in d1.log()
        assert status["processes"][name]["deaths"] >= 1


def test_what_the_old_file_had_goes_with_a_restart_under_a_new_file(cluster) -> None:
    """The parent is killed, the file changes, the successor takes the checker's place."""
    d1 = cluster.d1
    extra = (
        "virtual_server 192.168.140.140 81 {\n protocol TCP\n lvs_method DR\n real_server 192.168.140.137 81 {\n }\n}\n"
    )
    d1.write(after=LOADED + extra)
    d1.program.send_signal(signal.SIGHUP)
    assert wait(lambda: len(d1.ipvs()) == 3, 60) is not None
    # The parent records a service after the kernel has it. One that is not recorded counts as somebody else's.
    record = handover_file.path_of(d1.socket)
    assert wait(lambda: len(json.loads(handover_file.last_report("checker", record)["services"])) == 3, 15) is not None
    d1.write(after=LOADED)
    watch = Watch(cluster)
    d1.killed()
    assert wait(lambda: d1.ipvs() == FULL, 60) is not None
    assert all({**table, **FULL} == table for table, _places in watch.stop())
    assert wait(lambda: settled(cluster), 90, 0.1) is not None
