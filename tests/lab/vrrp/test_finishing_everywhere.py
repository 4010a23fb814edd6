# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`finish_timeout` behind NAT and a small MTU, with many VIPs, and through faults that say nothing of the application."""

from __future__ import annotations

import os
import socket
from unittest.mock import Mock

import pytest
from finishing_site import LARGE, PORT, VIP6, Site, ask, await_clean, await_end, count_left, read_moves, stand_by
from netns import SLOWER, becomes, wait
from vrrp_segment import VIP, segment

from lvs_agent.finishing import commands, messages
from lvs_agent.link import connections, connections_io, conntrack

pytestmark = pytest.mark.netns(limit=400)

PUBLISHED, REDIRECTED = 443, 80
NAT = f"""add table inet nat
add chain inet nat pre {{ type nat hook prerouting priority -100; }}
add rule inet nat pre fib daddr type local tcp dport {PUBLISHED} dnat ip to 172.17.0.2:{PORT}
add rule inet nat pre fib daddr type local tcp dport {PUBLISHED} dnat ip6 to [fd17::2]:{PORT}
add rule inet nat pre tcp dport {REDIRECTED} redirect to :{PORT}"""
"""As Docker publishes a port, and as a program without privileges gets one."""


@pytest.fixture
def site():
    with segment() as hosts, Site(hosts) as site:
        yield site


def test_connections_behind_nat_finish_and_are_counted(site):
    for number, director in enumerate(site.directors, 1):
        site.listen(site.attach(director, f"box{number}", 17), number)
        director.run("nft", NAT)
    d1, d2 = site.start()
    ends = [(address, port) for address in (VIP, VIP6) for port in (PUBLISHED, REDIRECTED)]
    clients = [site.connect(address, port=port) for address, port in ends]
    waiting = d1.start(*d1.agent("standby", "--wait"), log=f"{d1.folder}/standby")
    assert wait(lambda: {ask(client) for client in clients} != {"1"} or read_moves(d2)["passing"], 20) is not None
    assert wait(lambda: read_moves(d1)["reset"], 10 / SLOWER) is None, "idle clients were taken for lost"
    assert ([ask(client) for client in clients], count_left(d1), waiting.poll()) == (["1"] * 4, 4, None)
    assert [ask(site.connect(address, port=port)) for address, port in ends] == ["2"] * 4
    for client in clients[2:]:
        client.close()
    becomes(lambda: count_left(d1), 2)
    stand_by(d1, "--now")
    assert [await_end(client, 5) for client in clients[:2]] == ["ConnectionResetError"] * 2
    await_clean(d1, d2)


def test_the_other_flows_of_a_busy_firewall_are_not_read(site, monkeypatch):
    host = site.directors[0]
    site.listen(host, 1)
    host.run("nft", f"{NAT}\nadd rule inet nat pre udp dport 53 redirect to :5353")
    site.connect("10.0.0.1")
    site.connect("10.0.0.1", port=REDIRECTED)
    with site.hosts.client, socket.socket(type=socket.SOCK_DGRAM) as client:
        for port in range(53, 153):
            client.sendto(b"?", ("10.0.0.1", port))
    parse = Mock(wraps=conntrack.parse_translation)
    monkeypatch.setattr(conntrack, "parse_translation", parse)
    with host:
        for only_open, ports in ((True, [REDIRECTED]), (False, [53, REDIRECTED])):
            parse.reset_mock()
            flows = connections_io.list_translations([socket.inet_aton(VIP)], only_open=only_open)
            assert (sorted(flow.original.destination_port for flow in flows), parse.call_count) == (ports, len(ports))


@pytest.mark.parametrize(
    "move", [stand_by, lambda director: director.stop(director.program, limit=20)], ids=["standby", "stop"]
)
def test_connections_that_the_master_has_opened_from_the_vip_finish(site, move):
    d1, d2 = site.start(lines="nopreempt\n@lvs_agent send_from_vip")
    site.listen(site.hosts.client, 9)
    outgoing = [site.connect(address, d1) for address in ("10.0.0.9", "fd00::9")]
    move(d1)
    becomes(lambda: read_moves(d2)["passing"], {"10.0.0.1": 2})
    assert [ask(client) for client in outgoing] == ["9", "9"]
    for client in outgoing:
        client.close()
    await_clean(d1)
    becomes(lambda: "lvs_agent_finishing" in d1.run("nft", "list tables"), False)


def test_a_large_response_arrives_behind_a_small_mtu(site):
    router = site.hosts.client
    far = site.attach(router, "far", 18)
    router.batch("link set inner mtu 1400")
    for director in site.directors:
        director.batch("route add 172.18.0.0/24 via 10.0.0.9", "route add fd18::/64 via fd00::9 dev eth0 onlink")
    d1, _d2 = site.start()
    clients = [site.connect(address, far) for address in (VIP, VIP6)]
    stand_by(d1)
    for client in clients:
        client.send(b"L")
        with client.makefile("rb") as response:
            assert response.read(LARGE) == b"1" * LARGE


def test_a_hundred_vips_need_no_more_programs_than_one(site):
    vips = [f"10.0.0.{number}" for number in range(101, 200)]
    d1, d2 = site.start(more=vips, counted=("ip", "nft"))
    clients = [site.connect(address) for address in (VIP, *vips)]
    for director in (d1, d2):
        (director.folder / "runs").write_text("")
    stand_by(d1)
    assert {ask(client) for client in clients} == {"1"}
    assert sum(len((director.folder / "runs").read_text().split()) for director in (d1, d2)) < 15
    for client in clients:
        client.close()
    await_clean(d1, d2)


def test_connections_outlast_a_moment_without_the_hosts_own_address(site):
    """As when systemd-networkd starts."""
    d1, _d2 = site.start()
    clients = site.connect_both()
    stand_by(d1)
    assert [ask(client) for client in clients] == ["1", "1"]
    d1.batch("addr del 10.0.0.1/24 dev eth0")
    becomes(d1.state, "FAULT")
    assert wait(lambda: read_moves(d1)["reset"], 1.2 / SLOWER) is None
    d1.batch("addr add 10.0.0.1/24 dev eth0")
    assert [ask(client) for client in clients] == ["1", "1"]
    (d1.folder / "health").write_text("1")
    assert [await_end(client, 3) for client in clients] == ["ConnectionResetError"] * 2


def test_connections_outlast_a_restart_whose_check_is_slow_to_begin(site, tmp_path):
    script = tmp_path / "check"
    script.write_text(f"#!/bin/sh\nwhile [ -e {tmp_path}/slow ]; do sleep 0.1; done\n")
    script.chmod(0o755)
    check = f"vrrp_script role {{\nscript {script}\nuser root\ntimeout 60\ninterval 1\n}}\n"
    d1, _d2 = site.start(blocks=check, lines="nopreempt\ntrack_script {\nrole\n}")
    clients = site.connect_both()
    d1.stop(d1.program, limit=20)
    (tmp_path / "slow").touch()
    site.serve(d1)
    becomes(d1.state, "FAULT")
    assert wait(lambda: read_moves(d1)["reset"], 2 / SLOWER) is None
    assert ([ask(client) for client in clients], count_left(d1)) == (["1", "1"], 2)
    for client in clients:
        client.close()
    (tmp_path / "slow").unlink()


def test_the_new_master_goes_on_passing_while_a_restarted_agent_is_slow_to_list(site):
    d1, d2 = site.start(counted=("ip",))
    clients = site.connect_both()
    d1.stop(d1.program, limit=20)
    becomes(lambda: read_moves(d2)["passing"], {"10.0.0.1": 2})
    (d1.folder / "runs").unlink()
    os.mkfifo(d1.folder / "runs")  # ip waits for a reader
    site.serve(d1)
    site.await_link()
    assert wait(lambda: not read_moves(d2)["passing"], 1 / SLOWER) is None
    site.callback(os.close, os.open(d1.folder / "runs", os.O_RDWR))
    assert [ask(client) for client in clients] == ["1", "1"]
    for client in clients:
        client.close()
    await_clean(d1, d2)


@pytest.mark.parametrize(("vip", "network"), [(VIP, "10.0.0."), (VIP6, "fd00::")])
def test_no_packet_circles_between_hosts_that_list_the_same_connection(site, vip, network):
    def pack(address):
        return socket.inet_pton(family, address)

    family = socket.AF_INET6 if ":" in vip else socket.AF_INET
    floating = {pack(vip): commands.FloatingIp(pack(vip), "", "eth0", "eth0", 60)}
    for director, own, other in zip(site.directors, "12", "21"):
        director.batch(f"addr add fd00::{own}/64 dev eth0 nodad")
        listing = messages.Listing(
            pack(vip), pack(network + other), 60, (messages.Flow(pack(f"{network}9"), 4000, 80),)
        )
        director.run("nft", commands.pass_packets(network + other, [listing], floating))
        director.run(
            "nft",
            "add table netdev seen { counter seen { }; chain seen { type filter hook ingress device eth0 priority -600;"
            " tcp dport 80 counter name seen; }; }",
        )

    def count():
        return [
            int(one.run("nft", "list counter netdev seen seen").split("packets")[1].split()[0])
            for one in site.directors
        ]

    site.hosts.client.batch(f"route add {vip} via {network}1")
    with site.hosts.client, connections_io.open_sender(pack(f"{network}9")) as sender:
        sender.sendto(
            connections.encode_tickle(connections.Connection(pack(f"{network}9"), 4000, pack(vip), 80)), (vip, 0)
        )
    assert wait(lambda: count()[1], 5) is not None
    assert count() == [1, 1]
