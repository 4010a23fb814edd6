# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent restart` of a master with a backup beside it, at short adverts: the backup never takes over, no request
fails, no held connection breaks. RESTARTS=20 makes as many of each (3).
"""

from __future__ import annotations

import os
import sys
import threading
from pathlib import Path

import pytest
from agent_cluster import Load
from netns import Host, KeepOpen, bridge, plug, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix

pytestmark = [pytest.mark.netns(limit=500)] if os.environ.get("RESTARTS_IN") != "uml" else [pytest.mark.uml(limit=560)]

VIP = "10.0.0.100"
RESTARTS = int(os.environ.get("RESTARTS", "3"))
CONF = """vrrp_instance VI_1 {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    version 3
    advert_int {interval}
    virtual_ipaddress {{
        10.0.0.100/24
    }}
}}
"""


class Director(Host):
    def __init__(self, name: str, last: int) -> None:
        super().__init__(name)
        plug(self, "eth0", "br0", f"10.0.0.{last}/24")
        self.conf, self.socket = f"/run/{name}.conf", f"/run/{name}/control.sock"

    def up(self, **facts: object) -> None:
        Path(self.conf).write_text(CONF.format(**facts))
        words = ("run", "-n", "-l", "-D", "-f", self.conf, "--socket", self.socket)
        self.program = self.start(
            "env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words, log=f"/run/{self.name}.log"
        )

    def status(self) -> dict:
        try:
            return unix.ask({"command": "status"}, self.socket)["status"]["vrrp"]["instances"]["VI_1"]
        except (OSError, KeyError, TypeError):
            return {"state": ""}

    def pid(self) -> int:
        try:
            return unix.ask({"command": "status"}, self.socket)["status"]["processes"]["vrrp"]["pid"]
        except (OSError, KeyError, TypeError):
            return 0

    def log(self) -> str:
        return Path(f"/run/{self.name}.log").read_text()


@pytest.fixture
def pair():
    bridge("br0")
    hosts = Director("d1", 1), Director("d2", 2), Host("client")
    plug(hosts[2], "eth0", "br0", "10.0.0.9/24")
    yield hosts
    for each in hosts[:2]:
        print(f"--- {each.name}\n{each.log()[-3000:]}")
    for each in hosts:
        each.close()
    os.system("ip link del br0")


@pytest.mark.parametrize("interval", [0.1, 1])
def test_a_restart_is_seen_by_nobody(pair, interval: float) -> None:
    d1, d2, client = pair
    d1.web("0.0.0.0", 8080)
    load = Path(__file__).parents[1] / "hosts" / "load"
    d1.start(str(load), "serve", "d1", "0.0.0.0", "80", log="/run/d1-load.log")
    d1.up(priority=150, interval=interval)
    d2.up(priority=100, interval=interval)
    assert wait(lambda: (d1.status()["state"], d2.status()["state"]) == ("MASTER", "BACKUP"), 40, 0.1) is not None
    became = d2.status()["counters"].get("became_master", 0)
    held, asked = [KeepOpen(client, VIP, 8080) for _ in range(20)], Load(client, VIP)
    for _ in range(RESTARTS):
        before = d1.pid()
        assert unix.ask({"command": "restart"}, d1.socket)["ok"]
        assert wait(lambda before=before: d1.pid() not in (0, before), 60, 0.05) is not None
        assert wait(lambda: d1.status()["state"] == "MASTER", 20, 0.05) is not None
    threading.Event().wait(4 * interval)
    figures, broken = asked.stop(), [each.dead for each in held if each.stop().dead]
    print(f"advert_int {interval}, {RESTARTS} restarts: {figures}")
    assert d2.status()["counters"].get("became_master", 0) == became
    assert (figures["failed"], broken) == ({}, [])
    assert d2.status()["state"] == "BACKUP"
