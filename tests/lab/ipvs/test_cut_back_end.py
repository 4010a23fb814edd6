# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A NAT master loses its back end while the carrier stays up: the agent hands over, and keepalived beside it does not."""

from __future__ import annotations

import os
import sys
import time
from pathlib import Path

import pytest
from netns import SLOWER, Host, Poller, becomes, bridge, get, plug, seen_during, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix

pytestmark = pytest.mark.uml(limit=400, mem="768M")
DETECTION_TIME = 4.0
"""delay_loop, connect_timeout, delay_before_retry, connect_timeout."""
FRONT, BACK = {4: "10.9.0.{}", 6: "fd00:9::{}"}, {4: "10.8.0.{}", 6: "fd00:8::{}"}
FORWARDING = {4: "net/ipv4/ip_forward", 6: "net/ipv6/conf/all/forwarding"}
PREFIX = {4: "/24", 6: "/64 nodad"}
ROUTES = "/proc/thread-self/net/fib_trie"
INSTANCE = """
vrrp_instance {name} {{
    version 3
    interface {interface}
    virtual_router_id {vrid}
    priority {priority}
    virtual_ipaddress {{
        {address}
    }}
}}
"""
SERVER = "real_server {} 80 {{\n TCP_CHECK {{\n connect_timeout 1\n }}\n}}\n"


class Site:
    """A client, two directors with a VIP and a gateway in one sync group, and two real servers."""

    def __init__(self, name: str, engine: str, family: int) -> None:
        self.name, self.engine, self.family = name, engine, family
        self.vip, self.gateway = FRONT[family].format(100), BACK[family].format(100)
        bridge(f"{name}front")
        bridge(f"{name}back")
        self.client, self.servers = Host(f"{name}c"), [Host(f"{name}r1"), Host(f"{name}r2")]
        self._plug(self.client, "eth0", "front", 10)
        for number, server in enumerate(self.servers, 11):
            self._plug(server, "eth0", "back", number)
            server.batch(f"route add default via {self.gateway}")
            self.start_web(server)
        self.first, self.second = self.directors = [Host(f"{name}d1"), Host(f"{name}d2")]
        for number, director in enumerate(self.directors, 1):
            self._plug(director, "eth0", "front", number)
            self._plug(director, "eth1", "back", number)
            director.sysctl(**{FORWARDING[family]: 1})
            Path("/run", director.name).mkdir()
            Path("/run", director.name, "conf").write_text(self._configure(number))
            self.start(director)

    def _plug(self, host: Host, device: str, side: str, number: int) -> None:
        address = (FRONT if side == "front" else BACK)[self.family].format(number) + PREFIX[self.family]
        local = [f"fe80::{number}/64 nodad"] if self.family == 6 else []
        plug(host, device, self.name + side, address, *local)

    def _configure(self, number: int) -> str:
        text = f"global_defs {{\n@lvs_agent peer {FRONT[self.family].format(3 - number)}\n"
        text += f"@lvs_agent peer_key {'k' * 32}\n}}\nvrrp_sync_group G {{\ngroup {{\nOUT\nIN\n}}\n}}\n"
        priority = 200 - 50 * number
        text += INSTANCE.format(name="OUT", interface="eth0", vrid=51, priority=priority, address=self.vip)
        text += INSTANCE.format(name="IN", interface="eth1", vrid=52, priority=priority, address=self.gateway)
        text += f"virtual_server {self.vip} 80 {{\nlvs_sched rr\nlvs_method NAT\nprotocol TCP\ndelay_loop 1\n"
        text += "@lvs_agent floor 1\n" if self.family == 6 else ""
        return text + "".join(SERVER.format(BACK[self.family].format(host)) for host in (11, 12)) + "}\n"

    def start_web(self, server: Host) -> None:
        server.web("::" if self.family == 6 else "0.0.0.0")

    def start(self, director: Host) -> None:
        run = f"/run/{director.name}"
        command = ("keepalived", "-p", f"{run}/pid", "-r", f"{run}/vrrp", "-c", f"{run}/checker")
        if self.engine == "agent":
            command = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", "run", "--socket", f"{run}/socket")
        director.start(*command, "-n", "-l", "-f", f"{run}/conf", log=f"{run}/log")

    def set_back_end(self, *, connected: bool) -> None:
        """Take the first director's port out of its VLAN, or put it back."""
        port = f"master {self.name}back" if connected else "nomaster"
        assert os.system(f"ip link set {self.first.name}-eth1 {port}") == 0

    def ask(self, director: Host, command: str, **words: object) -> dict:
        return unix.ask({"command": command, **words}, f"/run/{director.name}/socket", 60)

    def list_problems(self, director: Host) -> dict[str, str]:
        try:
            return {row["code"]: row["text"] for row in self.ask(director, "status")["status"]["problems"]}
        except OSError:
            return {"no-agent": ""}

    def read_log(self, director: Host) -> str:
        return Path("/run", director.name, "log").read_text()

    def count_transitions(self, director: Host) -> int:
        return self.ask(director, "status")["status"]["vrrp"]["instances"]["OUT"]["counters"]["transitions"]

    def is_served(self) -> bool:
        with self.client:
            return get(self.vip) is not None

    def await_normal(self) -> None:
        for director in self.directors if self.engine == "agent" else ():
            becomes(lambda director=director: self.list_problems(director), {}, 60)
        becomes(lambda: (self.first.has(self.vip), self.second.has(self.vip), self.is_served()), (True, False, True))

    def close(self) -> None:
        for director in self.directors:
            print(f"--- {director.name}\n{self.read_log(director)[-5000:]}")
        for host in (*self.directors, *self.servers, self.client):
            host.close()


@pytest.fixture
def make_site():
    os.system("modprobe -a ip_vs ip_vs_rr")
    sites = []

    def make(name: str, engine: str = "agent", family: int = 4) -> Site:
        sites.append(Site(name, engine, family))
        return sites[-1]

    yield make
    for site in sites:
        site.close()


def measure_outage(site: Site, poller: Poller, since: float) -> float:
    """Return the longest time without a response, once the second director serves."""
    becomes(lambda: any(body for _start, _end, body in poller.since(since + 0.5)), True, 15)
    return poller.stop().blackout(since)


def test_the_back_end_of_the_master_is_cut(make_site) -> None:
    site, rival = make_site("a"), make_site("k", "keepalived")
    site.await_normal()
    rival.await_normal()
    poller, rival_poller = (Poller(each.client, each.vip, every=0.1) for each in (site, rival))
    rival.set_back_end(connected=False)
    site.set_back_end(connected=False)
    cut_at = time.monotonic()
    detection = wait(lambda: not site.first.real_servers(), DETECTION_TIME)
    outage = measure_outage(site, poller, cut_at)
    assert outage < DETECTION_TIME + 2.0 * SLOWER
    becomes(lambda: (site.first.has(site.vip), site.second.has(site.gateway)), (False, True))
    assert "10.9.0.2 could serve [10.9.0.100]:tcp:80" in site.list_problems(site.first)["serves-less"]

    refusal = site.ask(site.second, "standby", names=[], seconds=60)
    assert "10.9.0.1 cannot serve [10.9.0.100]:tcp:80" in refusal["error"]

    before = site.count_transitions(site.second)
    site.first.stop(site.first.programs[0])
    site.start(site.first)
    becomes(lambda: {"serves-less", "return-waits"} & site.list_problems(site.first).keys(), {"serves-less"}, 30)
    assert seen_during(5.0, site.is_served) == {True}
    assert site.count_transitions(site.second) == before

    requests = rival_poller.stop().since(cut_at + 0.5)
    print(f"detected after {detection:.2f} s; the agent's outage: {outage:.2f} s")
    print(f"keepalived: {rival_poller.failed(cut_at + 0.5)} of {len(requests)} requests failed", end=" ")
    print(f"in {time.monotonic() - cut_at:.0f} s")
    assert not any(body for _start, _end, body in requests)

    site.set_back_end(connected=True)
    site.await_normal()


def test_dead_and_flapping_servers_move_nothing_and_lost_forwarding_does(make_site) -> None:
    site = make_site("b")
    site.await_normal()
    poller = Poller(site.client, site.vip, every=0.1)
    site.first.sysctl(**{FORWARDING[4]: 0})
    print(f"ip_forward=0: an outage of {measure_outage(site, poller, time.monotonic()):.2f} s")
    assert "IP forwarding is off" in site.list_problems(site.first)["serves-less"]
    site.first.sysctl(**{FORWARDING[4]: 1})
    site.await_normal()

    before = [site.count_transitions(director) for director in site.directors]
    site.servers[1].kill()
    flapping = site.servers[0]
    for seconds in (6.0, 2.5, 3.0, 2.2, 3.5):
        flapping.kill()
        assert seen_during(seconds, lambda: site.gateway in site.second.read(ROUTES)) == {False}
        site.start_web(flapping)
        becomes(site.is_served, True)
    assert [site.count_transitions(director) for director in site.directors] == before
    assert site.read_log(site.first).count(" yields: ") == 1
    assert " yields: " not in site.read_log(site.second)


def test_ipv6_with_a_floor(make_site) -> None:
    site = make_site("c", family=6)
    site.await_normal()
    poller = Poller(site.client, site.vip, every=0.1)
    site.set_back_end(connected=False)
    print(f"IPv6: an outage of {measure_outage(site, poller, time.monotonic()):.2f} s")
    assert "serves-less" in site.list_problems(site.first)
