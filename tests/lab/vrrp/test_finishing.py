# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`finish_timeout`: a floating IP moves from a living host, which finishes its connections. Clients are the judges."""

from __future__ import annotations

import itertools
import os
import signal
import socket
import subprocess

import pytest
from finishing_site import (
    FIREWALL,
    PORT,
    VIP6,
    Load,
    Site,
    ask,
    await_clean,
    await_end,
    count_left,
    count_lingering,
    describe_kernel,
    is_ready_for_move,
    read_moves,
    stand_by,
)
from health_page import HEALTH_PORT, HealthPage
from netns import SLOWER, becomes, wait
from vrrp_segment import VIP, cable, segment

pytestmark = pytest.mark.netns(limit=400)


@pytest.fixture
def site():
    with segment() as hosts, Site(hosts) as site:
        yield site


@pytest.mark.parametrize("moves", [3, 10])
def test_moves_among_three_hosts_behind_firewalls_break_nothing(site, moves):
    site.add_director()
    for director in site.directors:
        director.run("nft", FIREWALL)
    site.start()
    load, held = Load(site), []
    for director, successor in itertools.islice(itertools.pairwise(itertools.cycle(site.directors)), moves):
        held += [(client, director.name[1:]) for client in site.connect_both()]
        (third,) = set(site.directors) - {director, successor}
        stand_by(third)
        stand_by(director)
        assert site.list_masters() == [successor.name]
        assert [ask(client) for client, _number in held] == [number for _client, number in held]
        stand_by(third, "--end")
        stand_by(director, "--end")
        site.await_link()
    load.stop()
    assert load.errors == []
    assert load.responses == {"1", "2", "3"}
    for client, _number in held:
        client.close()
    await_clean(*site.directors)


def test_standby_waits_for_the_last_connection_and_status_counts_them(site):
    d1, d2 = site.start()
    first, second = site.connect_both()
    waiting = d1.start(*d1.agent("standby", "--wait"), log=f"{d1.folder}/standby")
    assert wait(lambda: count_left(d1) == 2 and read_moves(d2)["passing"] == {"10.0.0.1": 2}, 20) is not None
    assert f"it finishes 1 connection of {VIP}, for at most" in d1.run(*d1.agent("status"))
    for family in ("-4", "-6"):  # systemd-networkd leaves only such rules alone when it starts
        assert "lookup 112112 proto kernel" in d1.run("ip", "-details", family, "rule")
    first.close()
    assert wait(lambda: count_left(d1) == 1, 5) is not None
    assert waiting.poll() is None
    second.close()
    assert waiting.wait(5 * SLOWER) == 0
    await_clean(d1, d2)


def test_the_former_master_is_not_found_by_arp_and_its_own_programs_reach_the_new_one(site):
    d1, d2 = site.start()
    client, own = site.connect(), site.connect(host=d1)
    stand_by(d1)
    assert await_end(own, 5) == "ConnectionResetError"
    for host in (d1, site.hosts.client):  # the response makes d1 ask for the client's MAC, with some source address
        host.run("ip", "neigh", "flush", "all")
    assert ask(client) == "1"
    assert site.hosts.neighbour() == d2.mac()
    assert [ask(site.connect(address, host)) for address in (VIP, VIP6) for host in (d1, d2)] == ["2"] * 4
    d2.run("nft", "add table arp deaf { chain input { type filter hook input priority 0; policy drop; }; }")
    site.hosts.client.run("ip", "neigh", "flush", "all")
    with site.hosts.client, socket.socket() as newcomer:
        newcomer.settimeout(0.5)
        newcomer.connect_ex((VIP, PORT))
    assert site.hosts.neighbour() in ("", d2.mac())  # the new master may have announced it again


def test_a_client_that_uses_its_port_again_reaches_the_new_master(site):
    d1, d2 = site.start()
    staying, client = site.connect(), site.connect(source_port=4000)
    stand_by(d1)
    assert ask(client) == "1"
    peers = d1.ask()["processes"]["peers"]["pid"]
    os.kill(peers, signal.SIGSTOP)  # so that no shorter list arrives first
    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, b"\1\0\0\0\0\0\0\0")
    client.close()
    assert ask(site.connect(source_port=4000)) == "2"
    assert read_moves(d2)["passing"] == {"10.0.0.1": 2}
    os.kill(peers, signal.SIGCONT)
    assert ask(staying) == "1"


def test_a_stopped_agent_finishes_its_connections_and_leaves_nothing(site):
    d1, d2 = site.start()
    clients = site.connect_both()
    assert d1.stop(d1.program, limit=20) == 0
    assert wait(lambda: "Connection refused" in d2.ask()["peers"]["directors"]["10.0.0.1"]["trouble"], 10) is not None
    assert wait(lambda: not read_moves(d2)["passing"], 7 / SLOWER) is None, "d2 has taken d1 for dead"
    assert [ask(client) for client in clients] == ["1", "1"]
    assert count_lingering() == 1
    for client in clients:
        client.close()
    await_clean(d1)
    becomes(count_lingering, 0)


def test_connections_outlast_restarts_of_both_agents(site):
    d1, d2 = site.start()
    clients = site.connect_both()
    d1.stop(d1.program, limit=20)
    site.serve(d1)
    site.await_link()
    for director in (d1, d2):
        director.run(*director.agent("restart"))
        assert [ask(client) for client in clients] == ["1", "1"]
    assert wait(lambda: count_left(d1) == 2, 5) is not None
    becomes(count_lingering, 0)
    for client in clients:
        client.close()
    await_clean(d1, d2)


@pytest.mark.parametrize("lines", ["", "use_vmac"])
def test_a_failed_check_and_the_failback_break_nothing(site, lines):
    d1, _d2 = site.start(lines=lines, yields=True)
    load, held = Load(site), site.connect_both()
    for health, master in (("1", "d2"), ("0", "d1")):
        (d1.folder / "health").write_text(health)
        becomes(site.list_masters, [master], 15)
        assert [ask(client) for client in held[:2]] == ["1", "1"]
        held += site.connect_both()
    assert [ask(client) for client in held] == ["1", "1", "2", "2", "1", "1"]
    load.stop()
    assert load.errors == []


def test_clients_leave_a_host_that_gives_errors_but_only_for_one_that_works(site):
    def own(text):
        return "".join(f"@lvs_agent {line}\n" for line in text.split(", "))

    first, second = (site.enter_context(HealthPage(director)) for director in site.directors)
    page = f"HTTP_GET {{, connect_port {HEALTH_PORT}, url {{, path /, }}, }}"
    site_port = f"probe {{, port {HEALTH_PORT}, }}"
    check = own(f"vrrp_track_check web {{, interval 0.2, yield_on_failure, {site_port}, {page}, }}")
    d1, d2 = site.start(blocks=check, lines="nopreempt\n" + own("track_check {, web, }"))
    busy, idle = site.connect_both()
    stand_by(d1)
    for director, failing in ((d2, second), (d1, first)):
        failing.status = 503
        becomes(lambda director=director: "check web is down" in director.log(), True, 10)
    assert wait(lambda: ask(busy) != "1", 3 / SLOWER) is None
    second.status = 200
    becomes(lambda: ask(busy), "ConnectionResetError", 10)
    assert ask(idle) == "1"


def test_an_operator_moves_all_clients_now(site):
    d1, d2 = site.start()
    clients = site.connect_both()
    stand_by(d1, "--now")
    assert read_moves(d1)["reset"][VIP] == {"connections": 1, "reason": "an operator has asked for that"}
    assert [await_end(client, 5) for client in clients] == ["ConnectionResetError"] * 2
    await_clean(d1, d2)
    stand_by(d1, "--end")
    site.await_link()
    stand_by(d2)
    stand_by(d2, "--end")
    site.await_link()
    client = site.connect()
    stand_by(d1)  # an ordinary one, after which the operator loses patience
    assert ask(client) == "1"
    stand_by(d1, "--now")
    assert await_end(client, 5) == "ConnectionResetError"


def test_clients_are_reset_at_the_deadline(site):
    d1, d2 = site.start(timeout=3)
    clients = site.connect_both()
    stand_by(d1)
    assert [await_end(client, 5) for client in clients] == ["ConnectionResetError"] * 2
    assert read_moves(d1)["reset"][VIP] == {"connections": 1, "reason": "finish_timeout is over"}
    await_clean(d1, d2)


def test_clients_of_a_host_that_has_lost_its_role_are_reset_at_once(site):
    d1, d2 = site.start()
    clients = site.connect_both()
    (d1.folder / "health").write_text("1")
    assert [await_end(client, 3) for client in clients] == ["ConnectionResetError"] * 2
    assert "finishes" not in d1.log()
    await_clean(d1, d2)


def test_a_connection_outlasts_a_fault_of_all_hosts(site):
    d1, d2 = site.start()
    clients = site.connect_both()
    for director, health, state in ((d2, "1", "FAULT"), (d1, "1", "FAULT"), (d1, "0", "MASTER")):
        (director.folder / "health").write_text(health)
        becomes(director.state, state, 15)
    assert [ask(client) for client in clients] == ["1", "1"]


def test_a_new_master_without_nft_says_so_and_clients_are_reset(site):
    d1, d2 = site.start(without_nft=[site.hosts.d2])
    clients = site.connect_both()
    stand_by(d1, "--wait")
    assert [await_end(client, 3) for client in clients] == ["ConnectionResetError"] * 2
    assert "a move breaks them: nft or the kernel cannot" in d2.run(*d2.agent("status"))
    assert d2.problems() == ""
    await_clean(d1, d2)


def test_clients_do_not_hang_behind_anti_spoofing(site):
    d1, d2 = site.start()
    client = site.connect()
    d1.run(
        "nft",
        f"add table netdev switch {{ chain port {{ type filter hook ingress device eth0 priority 0; ether saddr {d2.mac()} ip saddr 10.0.0.9 drop; }}; }}",
    )
    stand_by(d1)
    assert await_end(client, 10) == "ConnectionResetError"
    assert read_moves(d1)["reset"][VIP]["reason"] == "their packets do not arrive here"


def test_idle_connections_are_not_taken_for_lost(site):
    d1, _d2 = site.start()
    clients = site.connect_both()
    stand_by(d1)
    assert wait(lambda: read_moves(d1)["reset"], 10 / SLOWER) is None
    assert [ask(client) for client in clients] == ["1", "1"]


def test_clients_get_a_reset_if_the_former_master_dies(site):
    d1, d2 = site.start()
    client = site.connect()
    stand_by(d1)
    assert ask(client) == "1"
    cable(d1, "nomaster")
    await_clean(d2)
    assert ask(client) == "ConnectionResetError"


def test_resets_are_not_withheld_after_a_crash(site):
    d1, d2 = site.start()
    client = site.connect()
    cable(d1, "nomaster")
    assert wait(lambda: d2.state() == "MASTER" and not is_ready_for_move(d2), 5) is not None
    assert ask(client) == "ConnectionResetError"


def test_release_removes_what_killed_agents_have_left(site):
    d1, d2 = site.start()
    clients = site.connect_both()
    stand_by(d1)
    assert [ask(client) for client in clients] == ["1", "1"]
    for director in (d1, d2):
        pids = [director.program.pid, *(process["pid"] for process in director.ask()["processes"].values())]
        subprocess.run(["kill", f"-{signal.SIGKILL:d}", *map(str, pids)], check=True)
        director.program.wait()
        director.run("nft", "add table inet lvs_agent_return")  # it has this one only shortly after a takeover
        director.run(*director.agent("release", str(director.conf)))
        assert describe_kernel(director) == director.pristine
        assert director.run("nft", "list", "tables") == ""
        if director is d1:
            assert [await_end(client, 1) for client in clients] == ["ConnectionResetError"] * 2


def test_clients_do_not_hang_if_their_route_leaves_with_the_vip(site):
    site.hosts.client.batch("addr add 10.9.0.9/24 dev eth0", f"route add {VIP} dev eth0 src 10.9.0.9")
    d1, _d2 = site.start(lines="nopreempt\nvirtual_routes {\n10.9.0.0/24 dev eth0\n}")
    client = site.connect()
    stand_by(d1, "--wait")
    assert read_moves(d1)["obstacle"] == "the route to the clients has left with the VIP"
    assert ask(client) == "ConnectionResetError"
