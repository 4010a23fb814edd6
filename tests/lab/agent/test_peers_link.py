# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The link between two agents, over IPv4 and IPv6: who has the key answers, strangers and forgers change and delay
nothing, the director that reaches the gateway serves, and two masters are told and ended.
"""

from __future__ import annotations

import contextlib
import os
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import pytest
from netns import Host, bridge, plug, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix
from lvs_agent.peers.session import NAME, NUMBER, Session, opening
from lvs_agent.plan.peers import PORT

pytestmark = pytest.mark.netns(limit=400)

VIP = "10.0.0.100"
KEY = "0123456789abcdef" * 2
CONF = """global_defs {{
    @lvs_agent peer {peer}
    @lvs_agent peer_key {key}
    @lvs_agent peer_wait 20
{more}}}
vrrp_instance VI_1 {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    version 3
    advert_int 0.2
    garp_master_delay 0
    virtual_ipaddress {{
        10.0.0.100/24
    }}
}}
"""


def list_texts(status):
    return [row["text"] for row in status["problems"]]


class Director(Host):
    def __init__(self, name: str, last: int) -> None:
        super().__init__(name)
        plug(self, "eth0", "br0", f"10.0.0.{last}/24", f"fd00::{last}/64 nodad")
        self.conf, self.socket = f"/run/{name}.conf", f"/run/{name}/control.sock"

    def up(self, **facts: object) -> None:
        Path(f"/run/{self.name}.log").write_text("")
        Path(self.conf).write_text(CONF.format(**{"key": KEY, "more": "", **facts}))
        words = ("run", "-n", "-l", "-D", "-f", self.conf, "--socket", self.socket)
        self.program = self.start(
            "env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words, log=f"/run/{self.name}.log"
        )

    def status(self) -> dict:
        try:
            return unix.ask({"command": "status"}, self.socket)["status"]
        except OSError:
            return {}

    def vrrp(self) -> str:
        try:
            return self.status()["vrrp"]["instances"]["VI_1"]["state"]
        except (KeyError, TypeError):
            return ""

    def other(self) -> dict:
        return next(iter(((self.status().get("peers") or {}).get("directors") or {"": {}}).values()))

    def log(self) -> str:
        return Path(f"/run/{self.name}.log").read_text()


@pytest.fixture
def pair():
    bridge("br0")
    directors = Director("d1", 1), Director("d2", 2)
    yield directors
    for each in directors:
        print(f"--- {each.name}\n{each.log()[-3000:]}")
        each.close()
    subprocess.run(["ip", "link", "del", "br0"], check=True)


@pytest.mark.parametrize("addresses", [("10.0.0.1", "10.0.0.2"), ("fd00::1", "fd00::2")])
def test_both_answer(pair, addresses):
    d1, d2 = pair
    d2.up(peer=addresses[0], priority=100)
    assert wait(lambda: d2.vrrp() == "MASTER", 20) is not None
    d1.up(peer=addresses[1], priority=150)
    assert wait(lambda: d1.other().get("answers") and d2.other().get("answers"), 10) is not None
    assert wait(lambda: d1.other()["same_services"], 10) is not None


def test_another_key_is_nobody(pair):
    d1, d2 = pair
    d2.up(peer="10.0.0.1", priority=100)
    d1.up(peer="10.0.0.2", priority=150, key="f" * 32)
    assert wait(lambda: "key" in d1.other().get("trouble", ""), 10) is not None
    assert not d2.other()["answers"]


def test_forgers_change_and_delay_nothing(pair):
    """From the other director's own address, as strangers are not even read: ten messages on each connection."""
    d1, d2 = pair
    d2.up(peer="10.0.0.1", priority=100)
    d1.up(peer="10.0.0.2", priority=150)
    assert wait(lambda: d1.vrrp() == "MASTER" and d2.other().get("answers"), 30) is not None
    ours = opening(os.urandom(NAME), os.urandom(NUMBER))
    earlier = Session(KEY.encode(), ours, caller=True)
    earlier.receive(opening(os.urandom(NAME), os.urandom(NUMBER)))
    replayed = b"".join(earlier.seal(b'{"said":{"services":"forged"}}') for _turn in range(10))
    kinds = (replayed, replayed[:-7], replayed[:4] + os.urandom(len(replayed) - 4))
    assert wait(lambda: d2.vrrp() == "BACKUP", 30) is not None
    before = d2.status()["vrrp"]["instances"]["VI_1"]["counters"]
    forged, start = 0, time.monotonic()
    with d1:
        for _turn in range(2000):
            with contextlib.suppress(OSError), socket.create_connection(("10.0.0.2", PORT), 10) as one:
                one.sendall(ours + kinds[forged % 3])
                forged += 1
    print(f"{forged / (time.monotonic() - start):.0f} forged connections a second")
    status = d2.status()
    after = status["vrrp"]["instances"]["VI_1"]
    print(f"the latest timer of VRRP: {status['vrrp']['lateness_seconds']} s")
    assert forged > 100
    assert status["peers"]["directors"]["10.0.0.1"]["same_services"]
    assert (after["state"], after["counters"].get("transitions")) == ("BACKUP", before.get("transitions"))
    assert status["vrrp"]["lateness_seconds"] < 0.2
    assert wait(lambda: d2.other().get("answers") and d1.other().get("answers"), 10) is not None


@pytest.fixture
def gateway(pair):
    host = Host("gateway")
    plug(host, "eth0", "br0", "10.0.0.254/24")
    yield host
    host.close()


def drop(host: Host, packets: str) -> None:
    """Drop these packets when they arrive, and no others."""
    chain = "add table ip lab; add chain ip lab in { type filter hook input priority 0; }; flush chain ip lab in"
    host.run("nft", chain + (f"; add rule ip lab in {packets} drop" if packets else ""))


def test_the_director_that_reaches_the_gateway_serves(pair, gateway):
    d1, d2 = pair
    node = "@lvs_agent ping_node 10.0.0.254\n"
    drop(gateway, "ip saddr 10.0.0.1")
    d2.up(peer="10.0.0.1", priority=100, more=node)
    assert wait(lambda: d2.has(VIP), 30) is not None
    d1.up(peer="10.0.0.2", priority=150, more=node)
    assert wait(lambda: "nodes: yields" in d1.log() and not d1.status()["vrrp"]["returning"], 40, 0.2) is not None
    assert "-> MASTER" not in d1.log()
    assert any("reaches 0 of 1 ping nodes" in line for line in list_texts(d1.status()))
    drop(gateway, "")
    assert wait(lambda: d1.has(VIP) and not d2.has(VIP), 40, 0.2) is not None
    drop(gateway, "ip saddr 10.0.0.1")
    assert wait(lambda: d2.has(VIP) and not d1.has(VIP), 40, 0.2) is not None


def test_clients_return_to_a_master_that_never_heard_the_second_one(pair, gateway):
    d1, d2 = pair

    def reaches(director: Director) -> bool:
        return director.run("ip", "-br", "link", "show", "eth0").split()[2] in gateway.run("ip", "neigh", "show", VIP)

    # The link is routed. In the VIP's subnet, it would carry the adverts and prevent the second master.
    for director, own, other in ((d1, "10.7.0.1", "10.7.0.2"), (d2, "10.7.0.2", "10.7.0.1")):
        director.batch(f"address add {own}/32 dev lo", f"route add {other} via 10.0.0.{other[-1]} src {own}")
    d1.up(peer="10.7.0.2", priority=150)
    assert wait(lambda: d1.has(VIP), 30) is not None
    d2.up(peer="10.7.0.1", priority=100)
    assert wait(lambda: d2.vrrp() == "BACKUP" and d1.other().get("answers"), 30, 0.2) is not None
    gateway.run("ping", "-c1", "-w10", VIP)
    for each in pair:
        drop(each, "ip protocol vrrp")
    assert wait(lambda: reaches(d2), 30, 0.2) is not None
    problem = "the director 10.7.0.2 is MASTER of VI_1 too"
    assert wait(lambda: problem in " ".join(list_texts(d1.status())), 20, 0.2) is not None
    drop(d2, "")
    assert wait(lambda: reaches(d1) and not d2.has(VIP), 20, 0.2) is not None


def test_a_master_that_stops_serves_until_the_other_has_taken_over(pair):
    d1, d2 = pair
    d1.up(peer="10.0.0.2", priority=150)
    assert wait(lambda: d1.has(VIP), 30) is not None
    d2.up(peer="10.0.0.1", priority=100)
    assert wait(lambda: d2.vrrp() == "BACKUP" and d1.other().get("answers"), 30, 0.2) is not None
    d1.stop(d1.program, signal.SIGTERM)
    assert "MASTER -> BACKUP" in d1.log()
    assert (d1.has(VIP), d2.has(VIP)) == (False, True)
    d2.stop(d2.program, signal.SIGTERM)  # with nobody to take over
    assert not d2.has(VIP)
