# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two directors that are also the DR servers, with the agent alone: every request is served, also after a failover."""

from __future__ import annotations

import json
import subprocess
from collections import Counter

import pytest
from netns import Host, KeepOpen, becomes, get, plug
from plain_directors import VIP, Segment, instance

pytestmark = pytest.mark.uml(limit=400, mem="700M")
SECOND_VIP = "10.9.0.101"
LINK = "@lvs_agent peer 10.9.0.{other}\n @lvs_agent peer_key " + "k" * 40
GLOBALS = {
    "plain": "",
    "both daemons": "lvs_sync_daemon eth0",
    "link without daemon": LINK,
}
OWN_STATE = ("unshare", "--mount", "sh", "-c", 'mount -t tmpfs tmpfs /var/lib && exec "$@"', "sh")
ON_LO = f"ip addr replace {VIP}/32 dev lo"
REDIRECT = f"PREROUTING -t nat -d {VIP} -p tcp -j REDIRECT"
SCRIPTS = {
    "VIP on lo": (ON_LO, f"ip addr del {VIP}/32 dev lo"),
    "cleared table": (f"{ON_LO}; ipvsadm -C", "true"),
    "redirect": (f"iptables-legacy -w -A {REDIRECT}", f"iptables-legacy -w -D {REDIRECT}"),
    "own daemon": (f"{ON_LO}; ipvsadm --start-daemon backup --mcast-interface eth0", "ipvsadm --stop-daemon backup"),
}
"""notify_backup and notify_master."""


def service(vip: str = VIP) -> str:
    servers = "".join(f" real_server 10.9.0.{number} 80 {{\n }}\n" for number in (1, 2))
    return f"virtual_server {vip} 80 {{\n lvs_sched rr\n lvs_method DR\n protocol TCP\n{servers}}}\n"


def router(priority: int, lines: str = "", **more) -> str:
    return instance(priority, lines, **more).replace("advert_int 0.3", "advert_int 1")


def is_bypassed(director) -> bool:
    return director.read("/proc/sys/net/ipv4/vs/backup_only") == "1\n"


def list_errors(director) -> list[str]:
    report = director.run("sh", "-c", '"$@" 2>/dev/null', "sh", *director.command("doctor", "--json"), check=False)
    return [row["code"] for row in json.loads(report) if row["level"] == "error"]


class Pair(Segment):
    def __init__(self) -> None:
        super().__init__()
        self.client = Host("client")
        plug(self.client, "eth0", "br0", "10.9.0.10/24")
        for director in (self.add(), self.add()):
            director.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
            director.web()

    def launch(self, settings: str = "", lines: str = "", *, has_vip: bool = True) -> None:
        for director, priority, other in zip(self.directors, (150, 100), (2, 1)):
            if has_vip:
                director.run(*ON_LO.split())
            head = f"global_defs {{\n script_user root\n {settings.format(other=other)}\n}}\n"
            director.up(head + router(priority, lines) + service(), OWN_STATE)

    def await_master(self, master, name: str = "A") -> None:
        def list_states() -> list[str]:
            return [each.status()["vrrp"]["instances"][name]["state"] for each in self.directors]

        becomes(list_states, ["MASTER" if each is master else "BACKUP" for each in self.directors])

    def assert_both_serve(self, vip: str = VIP) -> None:
        with self.client:
            assert Counter(get(vip, timeout=4) for _request in range(8)) == {"d1": 4, "d2": 4}


@pytest.fixture
def pair():
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=True)
    pair = Pair()
    yield pair
    pair.client.close()
    pair.close()


@pytest.mark.parametrize("name", GLOBALS)
def test_both_serve_before_and_after_a_failover(pair, name):
    d1, d2 = pair.directors
    pair.launch(GLOBALS[name])
    pair.await_master(d1)
    pair.assert_both_serve()
    becomes(lambda: d1.problems() | d2.problems(), set())
    assert d1.ask("standby", names=[], seconds=600)["ok"]
    pair.await_master(d2)
    pair.assert_both_serve()
    d1.expect(lambda: is_bypassed(d1))
    pair.assert_both_serve()
    assert d1.stop(d1.program) == 0
    assert not is_bypassed(d1)
    assert d1.run("ipvsadm", "-l", "--daemon") == ""
    pair.assert_both_serve()


def test_the_link_keeps_the_connections_of_both_servers(pair):
    d1, d2 = pair.directors
    pair.launch(f"lvs_sync_daemon eth0 A\n {LINK}")
    pair.await_master(d1)
    becomes(lambda: d1.problems() | d2.problems(), set())
    held = [KeepOpen(pair.client, VIP) for _connection in range(4)]
    d1.expect(lambda: all(each.count for each in held))
    assert d1.ask("standby", names=[], seconds=600)["ok"]
    pair.await_master(d2)
    d1.expect(lambda: is_bypassed(d1))
    counts = [each.count for each in held]
    d1.expect(lambda: all(each.dead or each.count > count for each, count in zip(held, counts)))
    assert [each.stop().dead for each in held] == [None] * 4
    pair.assert_both_serve()
    for director in pair.directors:
        assert list_errors(director) == []


@pytest.mark.parametrize("name", SCRIPTS)
def test_the_notify_scripts_of_keepalived_s_users(pair, name):
    d1, d2 = pair.directors
    subprocess.run(["modprobe", "-a", "iptable_nat", "xt_REDIRECT"], check=True)
    lines = ""
    for state, commands in zip(("backup", "master"), SCRIPTS[name]):
        script = d1.folder / state
        script.write_text(f"#!/bin/sh -e\n{commands}\nip link set lo alias {state}\n")
        script.chmod(0o755)
        lines += f"notify_{state} {script}\n"

    def await_scripts(master, backup) -> None:
        pair.await_master(master)
        master.expect(lambda: "alias master" in master.run("ip", "link", "show", "lo"))
        backup.expect(lambda: "alias backup" in backup.run("ip", "link", "show", "lo"))

    pair.launch(lines=lines, has_vip=False)
    await_scripts(d1, d2)
    pair.assert_both_serve()
    assert d1.ask("standby", names=[], seconds=600)["ok"]
    await_scripts(d2, d1)
    pair.assert_both_serve()
    d1.expect(lambda: name == "redirect" or (is_bypassed(d1) and len(d1.real_servers()) == 2))
    pair.assert_both_serve()


def test_each_is_master_of_one_vip(pair):
    for director, priority in zip(pair.directors, (150, 100)):
        director.batch(f"addr add {VIP}/32 dev lo", f"addr add {SECOND_VIP}/32 dev lo")
        second = router(250 - priority, name="B", vrid=52, address=SECOND_VIP)
        director.up(router(priority) + second + service() + service(SECOND_VIP), OWN_STATE)
    for director, name in zip(pair.directors, "AB"):
        pair.await_master(director, name)
    pair.assert_both_serve()
    pair.assert_both_serve(SECOND_VIP)


def test_a_restarted_backup_takes_over_from_a_dead_master(pair):
    d1, d2 = pair.directors
    pair.launch()
    pair.await_master(d1)
    d2.run(*d2.command("restart"))
    pair.assert_both_serve()
    d1.kill()
    d1.batch("link set eth0 down")
    d2.expect(lambda: not is_bypassed(d2))
    with pair.client:
        assert {get(VIP, timeout=2) for _request in range(2)} == {"d2", None}  # the file has no checks


@pytest.mark.parametrize(
    ("engine", "more"),
    [("keepalived", ""), ("keepalived", service("10.9.0.2")), ("agent", "")],
    ids=["bypassed", "pinned", "agent"],
)
def test_any_engine_can_follow_a_stop_that_keeps_the_table(pair, engine, more):
    d1, d2 = pair.directors
    for director in pair.directors:
        director.run(*ON_LO.split())
    d1.up(router(150) + service(), OWN_STATE)
    d1.expect(lambda: not is_bypassed(d1))
    d2.up(router(100) + service() + more, (*OWN_STATE, "sh", "-c", 'exec "$@" -I', "sh"))
    pair.await_master(d1)
    assert d2.stop(d2.program) == 0
    assert not is_bypassed(d2)
    assert d2.ipvs()[f"TCP {VIP}:80 rr"] == {"10.9.0.2:80": 1}
    pair.assert_both_serve()
    assert d1.stop(d1.program) == 0
    if engine == "agent":
        d2.up(d2.conf.read_text(), OWN_STATE)
    else:
        d2.start("keepalived", "-n", "-l", "-f", str(d2.conf), log=str(d2.folder / "log"))
    d2.expect(lambda: VIP in d2.run("ip", "address", "show", "eth0") and not is_bypassed(d2))
    becomes(lambda: d2.ipvs()[f"TCP {VIP}:80 rr"], {"10.9.0.1:80": 1, "10.9.0.2:80": 1})
    pair.client.run("ip", "neighbour", "flush", "all")
    pair.assert_both_serve()


def test_a_backup_without_the_vip_says_so(pair):
    backup = pair.directors[1]
    pair.launch(has_vip=False)
    becomes(backup.problems, {"address-missing"})
    assert "address-missing" in list_errors(backup)
