# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `doctor` and linked directors measure on a real ip_vs, with NAT, DR and TUN in both families."""

from __future__ import annotations

import contextlib
import json
import socket
import threading

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import director_io
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations, host_io
from netns import wait
from routed_site import ROUTES, SERVICES, Site
from sabotage import CASES, DR, NAT, TUN, Sabotage, ip, rule

from lvs_agent.control import unix
from lvs_agent.plan.probe_targets import plan_targets

pytestmark = pytest.mark.uml(limit=500, mem="600M")


@pytest.fixture(scope="module")
def site():
    site = Site("m")
    site.start_pair()
    assert wait(lambda: site.is_served("d2"), 40, 2) is not None, site.read_status("d1")["peers"]
    yield site
    site.close()


@contextlib.contextmanager
def broken(site, *cases):
    for case in cases:
        site.hosts[case.host].run("sh", "-ec", case.command)
    try:
        yield
    finally:
        for case in cases:
            site.hosts[case.host].run("sh", "-ec", case.repair)


@contextlib.contextmanager
def clients(site, vip):
    done = threading.Event()

    def send():
        while not done.wait(0.15):
            site.request(f"TCP {vip}:80", 0.3)

    thread = threading.Thread(target=send)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def list_subjects(site, director, code):
    rows = json.loads(site.run(director, "doctor", "--json").stdout)
    return sorted(row["subject"] for row in rows if row["code"] == code and row["level"] == "error")


def await_round(site, director):
    def count():
        return site.read_status(director)["peers"]["probes"]["total"]

    wanted = count() + len(SERVICES)
    assert wait(lambda: count() >= wanted and site.is_served(director), 40, 2) is not None


def test_a_drain_does_not_wait_for_the_entries_of_probes(site):
    await_round(site, "d1")
    path = str(site.locate("d1", "control.sock"))
    try:
        (drain,) = unix.ask({"command": "drain", "server": "10.9.1.11"}, path, 30)["drains"]
        assert " 0A09010B " in site.hosts["d1"].read("/proc/thread-self/net/ip_vs_conn")
        assert drain["connections"] == 0
    finally:
        unix.ask({"command": "undrain", "server": "10.9.1.11"}, path, 30)


def test_doctor_says_what_it_has_measured_and_changes_nothing(site):
    look = ("sh", "-c", "ipvsadm -Sn; cat /proc/sys/net/ipv4/conf/*/accept_local")
    before = site.hosts["d1"].run(*look)
    master, backup = site.run("d1", "doctor").stdout, site.run("d2", "doctor").stdout
    print(master, backup)
    assert "error[" not in master + backup
    assert "measured from here to the server: " in master
    assert "and 8 more (handshakes completed" in master
    assert "measured through the master: " in backup
    assert "and 2 more (handshakes completed" in backup
    assert site.hosts["d1"].run(*look) == before


def test_a_drain_a_reload_and_a_failover_give_no_alarm(site):
    logs = {name: len(site.locate(name, "log").read_text()) for name in ("d1", "d2")}
    with clients(site, DR):
        assert site.run("d1", "drain", "10.9.1.11").returncode == 0
        await_round(site, "d1")
        assert site.run("d1", "undrain", "10.9.1.11").returncode == 0
        for name in logs:
            file = site.locate(name, "conf")
            file.write_text(file.read_text().replace("delay_loop 5", "delay_loop 6"))
            assert site.run(name, "reload").returncode == 0
        await_round(site, "d1")
        assert site.run("d1", "standby").returncode == 0
        await_round(site, "d2")
        site.hosts["d2"].batch("link set eth0 down")
        assert wait(lambda: site.hosts["d1"].has(DR), 10, 1) is not None
        site.hosts["d2"].batch("link set eth0 up", "addr add fd00:9::2/64 dev eth0", *ROUTES)
        assert site.run("d1", "takeover").returncode == 0
        await_round(site, "d1")
    for name, start in logs.items():
        assert "is not served" not in site.locate(name, "log").read_text()[start:]


def test_doctor_names_the_server_on_the_master_and_the_service_on_the_backup(site):
    with broken(site, CASES["server-lacks-the-VIP-DR"], CASES["tunnel-down-TUN"]):
        assert list_subjects(site, "d1", "path-failed") == [
            f"TCP {DR}:80 -> 10.9.1.12:80",
            f"TCP {TUN}:80 -> 10.9.1.11:80",
        ]
        assert list_subjects(site, "d2", "not-served") == [f"TCP {DR}:80", f"TCP {TUN}:80"]


def test_a_play_on_the_master_names_each_broken_server(site):
    expected = expectations.derive(conf.read(site.locate("d1", "conf").read_text(), "conf").document)
    targets = plan_targets("", {"directors": {"d1": expected}}, (), ())
    vips = {item["address"] for router in expected["routers"] for item in router["addresses"]}
    with broken(site, CASES["server-lacks-the-VIP-DR"], CASES["tunnel-down-TUN"]), site.hosts["d1"]:
        failing = director_io.find_failing_servers(targets, expected, host_io.read_links(), vips)
    assert {row["address"]: row["server"] for row in failing} == {DR: "10.9.1.12", TUN: "10.9.1.11"}


def test_doctor_notes_a_udp_server_that_never_replies(site):
    """The server has to listen, because IPVS counts an ICMP error as a reply."""
    file = site.locate("d1", "udp.conf")
    file.write_text(f"virtual_server {NAT} 53 {{\nprotocol UDP\nlvs_method NAT\nreal_server 10.9.1.11 53 {{\n}}\n}}\n")
    add = f"ipvsadm -A -u {NAT}:53 -s rr; ipvsadm -a -u {NAT}:53 -r 10.9.1.11 -m"

    def query_and_run_doctor():
        with site.hosts[""], socket.socket(type=socket.SOCK_DGRAM) as client:
            client.sendto(b"query", (NAT, 53))
        output = site.run("d1", "doctor", str(file)).stdout
        print(output)
        return output

    with site.hosts["r1"]:
        server = socket.socket(type=socket.SOCK_DGRAM)
    with server, broken(site, Sabotage("d1", add, f"ipvsadm -D -u {NAT}:53")):
        server.bind(("10.9.1.11", 53))
        assert wait(lambda: "note[no-way-back]" in query_and_run_doctor(), 20, 2) is not None, site.read_status("d1")


def test_doctor_finds_a_nat_server_that_responds_past_the_director(site):
    with broken(site, CASES["server-bypasses-gateway-NAT"]):
        assert not all([site.request(f"TCP {NAT}:80", 0.3) for _ in range(10)])  # noqa: C419 - all ten are sent
        with clients(site, NAT):
            assert list_subjects(site, "d1", "no-way-back") == [f"TCP {NAT}:80 -> 10.9.1.12:80"]


def test_servers_that_serve_only_clients_give_no_alarm_until_clients_fail(site):
    await_round(site, "d1")
    filters = [rule(name, f"INPUT -d {DR} ! -s 172.20.0.0/24 -j DROP") for name in ("r1", "r2")]
    with clients(site, DR), broken(site, *filters):
        assert wait(lambda: site.read_states("d2")[f"TCP {DR}:80"] in ("cannot-tell", "failed"), 60, 2) is not None
        assert site.list_critical("d2") == []
        assert list_subjects(site, "d1", "path-failed") == []
        assert list_subjects(site, "d2", "not-served") == []
        with broken(site, ip("r1", "rule", f"pref 1 from {DR} blackhole")):
            assert wait(lambda: site.list_critical("d2") == ["not-served"], 60, 2) is not None


def test_unanswered_probes_do_not_count_as_active_connections(site):
    """wlc would give their server no clients, and only those can show that it merely refuses the directors."""

    def list_states():
        rows = [line.split() for line in site.hosts["d1"].run("ipvsadm", "-Lnc").splitlines()[2:]]
        return {(row[4], row[2]) for row in rows if row[3].startswith("10.9.0.2:") and row[5] == "10.9.1.12:80"}

    ended = {(f"{vip}:80", "CLOSE") for vip in (NAT, DR, TUN)}
    with broken(site, rule("r2", "INPUT -s 10.9.0.2 -j DROP")):
        assert wait(lambda: (f"{DR}:80", "SYN_RECV") in list_states(), 90, 0.3) is not None
        assert wait(lambda: list_states() == ended, 60, 0.3) is not None, list_states()
