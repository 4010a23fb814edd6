# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two directors before the same load agents, with real ip_vs: they come to the same weights, keep them over a restart, and
show the weight of the file, the load and the result; a dry run changes nothing.

Tests follow one another.
"""

from __future__ import annotations

import os
import re
import signal
import time
from pathlib import Path

import pytest
from agent_cluster import Director
from load_agents import Port
from netns import Host, bridge, plug, wait

pytestmark = pytest.mark.uml(limit=300)

REPLIES = {"10.9.0.11": b"50%\n", "10.9.0.12": b"drain\n", "10.9.0.13": b"maxconn:30 5%\n", "10.9.0.14": b"up\n"}
WEIGHTS = {"10.9.0.11": 50, "10.9.0.12": 0, "10.9.0.13": 20, "10.9.0.14": 100}
THRESHOLD = 2
HEAD = """global_defs {{
 router_id {name}
 @lvs_agent metrics 127.0.0.1 9650
}}
vrrp_instance VI_1 {{
 state {state}
 interface eth0
 virtual_router_id 51
 priority {priority}
 advert_int 1
 virtual_ipaddress {{
  10.9.0.100
 }}
}}
"""


def virtual(port: int, *lines: str) -> str:
    """A virtual server whose weights follow the agents."""
    text = f"virtual_server 10.9.0.100 {port} {{\n protocol TCP\n lvs_sched wlc\n lvs_method NAT\n delay_loop 1\n warmup 0\n"
    text += "".join(
        f" @lvs_agent {line}\n" for line in ("agent_check 3333", "agent_damping 50", "agent_step 40", *lines)
    )
    for address in REPLIES:
        text += f" real_server {address} 80 {{\n  weight 100\n  TCP_CHECK {{\n   connect_timeout 1\n  }}\n }}\n"
    return text + "}\n"


class Lab:
    def __init__(self) -> None:
        os.system("modprobe -aq ip_vs ip_vs_wlc")
        bridge("br0")
        self.servers = Host("rs")
        plug(self.servers, "eth0", "br0", *(f"{address}/24" for address in REPLIES))
        for address in REPLIES:
            Port(self.servers, address, 80)
        self.agents = {address: Port(self.servers, address, 3333, line) for address, line in REPLIES.items()}
        self.directors = [Director("d1", "10.9.0.1/24", "MASTER", 101), Director("d2", "10.9.0.2/24", "BACKUP", 100)]
        for director in self.directors:
            text = HEAD.format(**director.facts) + virtual(80) + virtual(81, "agent_dry_run")
            Path(director.conf).write_text(text)
            director.up()


@pytest.fixture(scope="module")
def lab():
    lab = Lab()
    yield lab
    for host in (*lab.directors, lab.servers):
        host.close()


def weights(director, port=80):
    """What the kernel has."""
    table = director.ipvs().get(f"TCP 10.9.0.100:{port} wlc", {})
    return {server.partition(":")[0]: weight for server, weight in table.items()}


def right(table, wanted=WEIGHTS):
    """Whether each weight is the wanted one, or nearer to it than a change that is made."""
    return table.keys() == wanted.keys() and all(abs(table[one] - wanted[one]) < THRESHOLD for one in wanted)


def test_both_directors_come_to_the_same_weights(lab):
    for director in lab.directors:
        assert wait(lambda director=director: right(weights(director)), 150, 0.2) is not None, (
            f"{weights(director)}\n{director.log()[-3000:]}"
        )
        limit = director.run("ipvsadm", "-Ln", "--thresholds")
        assert re.search(r"10\.9\.0\.13:80 +30 ", limit), limit


def test_each_shows_the_weight_of_the_file_the_load_and_the_result(lab):
    for director in lab.directors:
        service = director.status()["checker"]["services"][0]
        for server in service["servers"]:
            address = server["name"].partition("]")[0][1:]
            load = server["load"]
            assert server["configured_weight"] == 100
            assert server["weight"] == load["weight"] == weights(director)[address]
            assert load["drained"] == (address == "10.9.0.12")
            assert load["drained"] or load["share"] == server["weight"]
        text = director.run(*director.agent("status", "--socket", director.socket))
        assert "weight 0 of 100" in text
        with director:
            metrics = director.run("curl", "-s", "http://127.0.0.1:9650/metrics")
        of = 'virtual_server="[10.9.0.100]:tcp:80",real_server="[10.9.0.13]:tcp:80"'
        for family, value in (("weight", "20"), ("configured_weight", "100"), ("agent_share_ratio", "0.2")):
            assert f"lvs_agent_real_server_{family}{{{of}}} {value}\n" in metrics


def test_a_dry_run_changes_nothing_and_says_what_it_would_do(lab):
    lab.agents["10.9.0.14"].behaviour = b"down # full\n"
    for director in lab.directors:
        assert wait(lambda director=director: "10.9.0.14" not in weights(director), 60, 0.2) is not None
        assert weights(director, 81) == dict.fromkeys(REPLIES, 100)
        assert (
            "[10.9.0.12]:tcp:80 of [10.9.0.100]:tcp:81 would have weight 0 according to its load agent"
            in director.log()
        )
        out = "would take the server out: down: full"
        assert wait(lambda director=director, out=out: out in director.log(), 30, 0.2) is not None
        dry = director.status()["checker"]["services"][1]["servers"]
        assert [server["weight"] for server in dry] == [100] * len(REPLIES)
        assert dry[1]["load"]["weight"] == 0
    lab.agents["10.9.0.14"].behaviour = REPLIES["10.9.0.14"]
    assert wait(lambda: all(right(weights(director)) for director in lab.directors), 60, 0.2) is not None


def test_a_restart_changes_no_weight(lab):
    director = lab.directors[1]
    for agent in lab.agents.values():
        agent.close()  # so that only what the kernel has is known
    os.kill(director.child("checker"), signal.SIGKILL)
    seen, end = [], time.monotonic() + 60
    begun = director.log().count("virtual servers,")
    while time.monotonic() < end and director.log().count("virtual servers,") == begun:
        seen.append(weights(director))
        time.sleep(0.02)
    seen.append(weights(director))
    for agent in lab.agents.values():
        agent.open()
    assert director.log().count("virtual servers,") > begun, director.log()[-3000:]
    assert [table for table in seen if not right(table)] == []
