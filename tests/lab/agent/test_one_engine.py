# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One engine a host: a second one is refused and harms nobody, what is meant to run beside may, and a stop takes away
only what its own process made. On a kernel with IPVS, beside Debian's keepalived.
"""

from __future__ import annotations

import json
import os
import socket
import sys
from pathlib import Path

import pytest
from netns import Host, plug, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix

pytestmark = pytest.mark.uml(limit=300)

VIP = "192.168.140.140"
CONF = """vrrp_instance VI_1 {{
    interface eth0
    virtual_router_id {vrid}
    priority 255
    virtual_ipaddress {{
        {vip}
    }}
}}
virtual_server {vip} 80 {{
    protocol TCP
    lvs_sched rr
    lvs_method DR
    real_server 192.168.140.137 80 {{
    }}
}}
"""
REFUSED = 2


class Director(Host):
    """A host whose engines have the usual places of their files."""

    def __init__(self, name: str, last: int) -> None:
        super().__init__(name)
        plug(self, "eth0", "br0", f"192.168.140.{last}/24")
        self.conf = f"/run/{name}.conf"
        Path(self.conf).write_text(CONF.format(vip=VIP, vrid=51))
        Path(f"/run/{name}.log").touch()

    def agent(self, *words: str) -> tuple:
        return ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words)

    def up(self, *words: str, conf: str = ""):
        return self.start(*self.agent("run", "-n", "-l", "-f", conf or self.conf, *words), log=f"/run/{self.name}.log")

    def log(self) -> str:
        return Path(f"/run/{self.name}.log").read_text()

    def serves(self, vip: str = VIP) -> bool:
        return self.has(vip) and self.ipvs().get(f"TCP {vip}:80 rr") == {"192.168.140.137:80": 1}


@pytest.fixture(scope="module")
def hosts():
    os.system("modprobe -a ip_vs ip_vs_rr; ip link add br0 type bridge forward_delay 0; ip link set br0 up")
    directors = Director("d1", 141), Director("d2", 142)
    yield directors
    for each in directors:
        print(f"--- {each.name}\n{each.log()[-4000:]}")
        each.close()


@pytest.fixture
def d1(hosts):
    yield hosts[0]
    hosts[0].kill()
    hosts[0].run("ipvsadm", "-C")
    hosts[0].run("ip", "addr", "flush", "dev", "eth0", "to", "192.168.140.140/32")
    os.system("rm -rf /run/lvs-agent /run/keepalived.pid /run/vrrp.pid /run/checkers.pid")


def ping() -> dict:
    return unix.ask({"command": "ping"})


def is_listening() -> bool:
    with socket.socket(socket.AF_UNIX) as sock:
        return sock.connect_ex(unix.PATH) == 0


def test_a_second_agent_is_refused_and_harms_nobody(d1) -> None:
    first = d1.up()
    assert wait(d1.serves, 40) is not None, d1.log()
    second = d1.up()
    assert second.wait(40) == REFUSED
    d1.programs.remove(second)
    assert f"lvs-agent serves here already (process {first.pid}: " in d1.log()
    assert "nothing is removed" in d1.run(*d1.agent("release", d1.conf))  # the hook of a unit that was refused
    assert d1.serves()
    assert ping()["pid"] == first.pid
    os.unlink(os.path.realpath(unix.PATH))  # by a careless hand
    assert wait(is_listening, 20) is not None
    assert ping()["pid"] == first.pid
    d1.stop(first)
    assert (d1.has(VIP), d1.ipvs()) == (False, {})


def test_an_agent_beside_a_keepalived_is_refused(d1) -> None:
    d1.start("keepalived", "-n", "-l", "-f", d1.conf, log=f"/run/{d1.name}.log")
    assert wait(d1.serves, 40) is not None, d1.log()
    ours = d1.up()
    assert ours.wait(40) == REFUSED
    d1.programs.remove(ours)
    assert "keepalived serves here already" in d1.log()
    assert "nothing is removed" in d1.run(*d1.agent("release", d1.conf))
    assert d1.serves()


def test_what_is_meant_to_run_beside_does_and_its_stop_leaves_the_others_alone(hosts, d1) -> None:
    first = d1.up()
    assert wait(d1.serves, 40) is not None, d1.log()
    other = "192.168.140.150"
    Path("/run/other.conf").write_text(
        CONF.format(vip=other, vrid=52) + CONF.format(vip=VIP, vrid=53).partition("}\n}\n")[2]
    )
    second = d1.up("-p", "/run/other.pid", conf="/run/other.conf")
    elsewhere = hosts[1].up()  # a network namespace of its own
    assert wait(lambda: d1.serves(other) and hosts[1].serves(), 40) is not None, d1.log()
    for host, words, program in (
        (d1, ("--agent", "/run/other.pid"), second),
        (d1, (), first),
        (hosts[1], (), elsewhere),
    ):
        assert json.loads(host.run(*host.agent("status", "--json", *words)))["pid"] == program.pid
    d1.stop(second)
    hosts[1].stop(elsewhere)
    assert d1.serves()
    assert not d1.has(other)
    assert list(d1.ipvs()) == [f"TCP {VIP}:80 rr"]


def test_a_table_that_was_there_before_stays(d1) -> None:
    for vip in (VIP, "192.168.140.77"):
        d1.run("ipvsadm", "-A", "-t", f"{vip}:80", "-s", "rr")
        d1.run("ipvsadm", "-a", "-t", f"{vip}:80", "-r", "192.168.140.137:80", "-g")
    before = d1.ipvs()
    ours = d1.up()
    assert wait(d1.serves, 40) is not None, d1.log()
    d1.stop(ours)
    assert d1.ipvs() == before


def test_what_a_stop_was_told_to_keep_is_not_foreign_to_the_next(d1) -> None:
    ours = d1.up("-I")
    assert wait(d1.serves, 40) is not None, d1.log()
    d1.stop(ours)
    assert len(d1.ipvs()) == 1
    ours = d1.up()
    assert wait(d1.serves, 40) is not None, d1.log()
    d1.stop(ours)
    assert d1.ipvs() == {}


def test_what_one_agent_keeps_is_foreign_to_another(d1) -> None:
    first = d1.up("-I", "-p", "/run/first.pid")
    assert wait(d1.serves, 40) is not None, d1.log()
    d1.stop(first)
    other = "192.168.140.150"
    Path("/run/other.conf").write_text(CONF.format(vip=other, vrid=52))
    second = d1.up("-p", "/run/other.pid", conf="/run/other.conf")
    assert wait(lambda: d1.serves(other), 40) is not None, d1.log()
    d1.stop(second)
    assert list(d1.ipvs()) == [f"TCP {VIP}:80 rr"]
