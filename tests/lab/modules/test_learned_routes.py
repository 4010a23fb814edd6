# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director that begins to forward IPv6 keeps the default route that it has learned from its router."""

from __future__ import annotations

import socket
import struct

import pytest
from netns import Host, becomes, bridge, plug
from one_module import own_files, play

pytestmark = pytest.mark.netns

ROUTER_ADVERTISEMENT = struct.pack("!BBHBBHII", 134, 0, 0, 64, 0, 1800, 0, 0)
SYSCTLS = {"net.ipv6.conf.all.forwarding": 1}


def advertise(router):
    with router, socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as sender:
        sender.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
        sender.sendto(ROUTER_ADVERTISEMENT, ("ff02::1", 0, 0, socket.if_nametoindex("eth0")))


def test_the_learned_default_route_stays(tmp_path):
    def list_uplinks():
        return sorted(line.split()[4] for line in director.run("ip", "-6", "route", "show", "default").splitlines())

    def learn():
        advertise(router)
        return list_uplinks()

    def read_accept_ra():
        return [director.read(f"/proc/sys/net/ipv6/conf/{name}/accept_ra").strip() for name in (*uplinks, "back")]

    own_files(tmp_path)
    bridge("lan")
    bridge("servers")
    router, director, uplinks = Host("router"), Host("director"), ["eth0", "eth1.5"]
    plug(router, "eth0", "lan", "10.1.0.1/24")
    for number, name in enumerate(uplinks):
        plug(director, name, "lan", f"10.1.{number}.2/24")
    plug(director, "back", "servers", "10.2.0.2/24")
    router.run("ip", "address", "add", "fe80::1/64", "dev", "eth0", "nodad")
    becomes(learn, uplinks)

    assert play(director, "director_kernel", sysctls=SYSCTLS)[0]["changed"]
    assert (list_uplinks(), read_accept_ra()) == (uplinks, ["2", "2", "1"])
    director.run("ip", "-6", "route", "flush", "default")
    assert not play(director, "director_kernel", sysctls=SYSCTLS)[0]["changed"], "although the router is silent"
    becomes(learn, uplinks)
    assert play(director, "director_kernel", state="absent")[0]["changed"]
    assert (list_uplinks(), read_accept_ra()) == (uplinks, ["1", "1", "1"])
