# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A UDP sender with a fixed port follows the present rules of NAT when the VIP has returned to a host."""

from __future__ import annotations

import contextlib
import select
import socket

import pytest
from netns import becomes, wait
from plain_directors import VIP, Segment, instance

pytestmark = pytest.mark.netns(limit=120)

VIP6, OWN = "fd00::100", "10.9.0.1"
TABLE = """add table inet ports
add chain inet ports pre { type nat hook prerouting priority -100; }
add rule inet ports pre udp dport 9 redirect to 10"""


@pytest.fixture
def segment():
    segment = Segment()
    yield segment
    segment.close()


@pytest.fixture
def open_socket():
    def bind(host, port=0):
        with host:
            sock = stack.enter_context(socket.socket(socket.AF_INET6, socket.SOCK_DGRAM))
        sock.bind(("::", port))
        return sock

    with contextlib.ExitStack() as stack:
        yield bind


def test_only_the_flows_of_the_vip_begin_anew(segment, open_socket):
    director, client = segment.add(), segment.add()
    director.batch("addr add fd00::1/64 dev eth0 nodad")
    client.batch("addr add fd00::2/64 dev eth0 nodad")
    director.run("nft", TABLE)
    director.sysctl(**{"net/netfilter/nf_conntrack_udp_timeout": 600})
    director.up(instance(150, f"virtual_ipaddress_excluded {{\n{VIP6}/64\n}}"))
    director.expect(lambda: director.has(VIP6))
    sender, receivers = open_socket(client), {open_socket(director, port): port for port in (514, 1514, 2514)}

    def find_port(address):
        while ready := select.select(receivers, [], [], 0)[0]:
            ready[0].recv(1)
        sender.sendto(b".", (address if ":" in address else f"::ffff:{address}", 514))
        return next((receivers[sock] for sock in select.select(receivers, [], [], 0.5)[0]), None)

    def publish(port):
        director.run("nft", "flush chain inet ports pre")
        for family, own in (("ip", OWN), ("ip6", "[fd00::1]")):
            director.run("nft", f"add rule inet ports pre udp dport 514 dnat {family} to {own}:{port}")

    def leave_and_return():
        director.run("ip", "link", "set", "eth0", "down")
        director.expect(lambda: not director.has(VIP))
        director.batch("link set eth0 up", "addr replace fd00::1/64 dev eth0 nodad")
        director.expect(lambda: director.has(VIP))

    def list_ports():
        return [find_port(address) for address in (VIP, VIP6, OWN)]

    becomes(list_ports, [514, 514, 514])
    for port in (1514, 2514):
        publish(port)
        leave_and_return()
        assert wait(lambda port=port: list_ports() == [port, port, 514], 5) is not None, list_ports()
