# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Load agents that lie, stall, drip, flood, answer from another address or restart, before real ip_vs: the health checks
alone decide who is in the table, and no weight ever leaves its limits.

Tests follow one another.
"""

from __future__ import annotations

import os
import threading
import time
from pathlib import Path

import pytest
from agent_cluster import Director
from load_agents import Port, drips, floods, says, stalls
from netns import Host, bridge, plug, wait

pytestmark = pytest.mark.uml(limit=300)

FLOOR = 20
INTERVAL = 2.0
AGENTS = {
    "10.9.0.11": (says(b"50%\n"), 50),
    "10.9.0.12": (says(b"up ready 99999999999999999999%\n"), 100),
    "10.9.0.13": (says(b"up 999999999%\n"), 100),
    "10.9.0.14": (says(b"0%\n"), FLOOR),
    "10.9.0.15": (says(b"-50% weight:-1 maxconn:-1\n"), 100),
    "10.9.0.16": (stalls, 100),
    "10.9.0.17": (drips, 100),
    "10.9.0.18": (floods, 100),
    "10.9.0.19": (says(b"down\n"), 100),  # its answers leave from another address
}
"""By server: what its agent does, and the weight that its server comes to, of 100."""
ELSEWHERE, OTHER = "10.9.0.19", "10.9.0.99"
CONF = f"""virtual_server 10.9.0.100 80 {{
 protocol TCP
 lvs_sched wlc
 lvs_method NAT
 delay_loop 0.5
 retry 1
 delay_before_retry 0.5
 warmup 0
 @lvs_agent agent_check 3333
 @lvs_agent agent_interval {INTERVAL}
 @lvs_agent agent_damping 0
 @lvs_agent agent_step 100
 @lvs_agent agent_floor {FLOOR}
 @lvs_agent agent_threshold 1
"""


class Table(threading.Thread):
    """The weights in the kernel's table, looked at all the time."""

    def __init__(self, director: Director) -> None:
        super().__init__(daemon=True)
        self.director = director
        self.seen: list[tuple[float, dict[str, int]]] = []
        self.stopping = threading.Event()
        self.start()

    def now(self) -> dict[str, int]:
        table = self.director.ipvs().get("TCP 10.9.0.100:80 wlc", {})
        return {server.partition(":")[0]: weight for server, weight in table.items()}

    def run(self) -> None:
        while not self.stopping.wait(0.05):
            self.seen.append((time.monotonic(), self.now()))

    def weights(self, server: str, since: float) -> set:
        """All that a server had since then; None: it was not in the table."""
        return {weights.get(server) for at, weights in self.seen if at >= since}


class Lab:
    def __init__(self) -> None:
        os.system("modprobe -aq ip_vs ip_vs_wlc act_nat cls_u32 sch_ingress")
        bridge("br0")
        self.servers = Host("rs")
        plug(self.servers, "eth0", "br0", *(f"{address}/24" for address in (*AGENTS, OTHER)))
        self.webs = {address: Port(self.servers, address, 80) for address in AGENTS}
        self.agents = {address: Port(self.servers, address, 3333, does) for address, (does, _to) in AGENTS.items()}
        self.servers.run("tc", "qdisc", "add", "dev", "eth0", "clsact")
        which = (
            "protocol",
            "ip",
            "u32",
            "match",
            "ip",
            "src",
            f"{ELSEWHERE}/32",
            "match",
            "ip",
            "sport",
            "3333",
            "0xffff",
        )
        nat = ("action", "nat", "egress", f"{ELSEWHERE}/32", OTHER)
        self.servers.run("tc", "filter", "add", "dev", "eth0", "egress", *which, *nat)
        self.director = Director("d1", "10.9.0.1/24", "MASTER", 101)
        text = CONF
        for address in AGENTS:
            text += f" real_server {address} 80 {{\n  weight 100\n  TCP_CHECK {{\n   connect_timeout 1\n  }}\n }}\n"
        Path(self.director.conf).write_text(text + "}\n")
        self.director.up()
        self.table = Table(self.director)

    def comes_to(self, wanted: dict[str, int], limit: float = 60) -> None:
        """Wait until the table has these weights."""
        assert wait(lambda: self.table.now() == wanted, limit, 0.1) is not None, (
            f"{self.table.now()}\nwanted {wanted}\n{self.director.log()[-3000:]}"
        )


@pytest.fixture(scope="module")
def lab():
    lab = Lab()
    yield lab
    lab.table.stopping.set()
    lab.table.join()
    lab.director.close()
    lab.servers.close()


def test_no_weight_leaves_its_limits(lab):
    wanted = {address: weight for address, (_does, weight) in AGENTS.items()}
    lab.comes_to(wanted)
    begun = time.monotonic()
    time.sleep(6 * INTERVAL)  # longer than the last answer of a silent agent counts
    for address, weight in wanted.items():
        assert lab.table.weights(address, begun) == {weight}, address
    counted = lab.servers.run("tc", "-s", "filter", "show", "dev", "eth0", "egress")
    assert "Sent 0 bytes" not in counted, "no answer left from another address"


def test_the_last_answer_of_a_restarted_agent_counts_until_the_next(lab):
    begun = time.monotonic()
    agent = lab.agents["10.9.0.11"]
    for _restart in range(5):
        agent.close()
        time.sleep(INTERVAL / 2)
        agent.open()
        answered = agent.answered
        assert wait(lambda answered=answered: agent.answered > answered, 20) is not None
    assert lab.table.weights("10.9.0.11", begun) == {50}


def test_an_agent_that_falls_silent_leaves_the_weight_of_the_file(lab):
    lab.agents["10.9.0.11"].behaviour = stalls
    assert wait(lambda: lab.table.now()["10.9.0.11"] == 100, 60, 0.1) is not None
    lab.agents["10.9.0.11"].behaviour = says(b"50%\n")
    assert wait(lambda: lab.table.now()["10.9.0.11"] == 50, 30, 0.1) is not None


def test_the_health_checks_decide(lab):
    for address in AGENTS:
        lab.agents[address].behaviour = says(b"up ready 100% weight:256\n")
        lab.webs[address].close()
    lab.comes_to({})
    begun = time.monotonic()
    time.sleep(2 * INTERVAL)
    assert [weights for at, weights in lab.table.seen if at >= begun and weights] == []
    lab.agents["10.9.0.14"].behaviour = says(b"0%\n")
    for address in AGENTS:
        lab.webs[address].open()
    lab.comes_to({address: FLOOR if address == "10.9.0.14" else 100 for address in AGENTS})


def test_no_weight_was_ever_outside_its_limits(lab):
    weights = {weight for _at, table in lab.table.seen for weight in table.values()}
    assert min(weights) == FLOOR
    assert max(weights) == 100
