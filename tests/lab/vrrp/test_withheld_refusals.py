# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`redispatch`: a client that connects while its application restarts is not refused, and nobody hangs."""

from __future__ import annotations

import errno
import select
import socket
import time

import pytest
from netns import SLOWER, becomes, wait
from vrrp_segment import VIP, segment

pytestmark = pytest.mark.netns

VIP6, SERVER = "fd00::100", "10.1.0.2"
FILE = f"""global_defs {{
@lvs_agent ipvs_optional
}}
vrrp_instance VI_1 {{
interface eth0
virtual_router_id 51
version 3
advert_int 0.1
@lvs_agent redispatch
virtual_ipaddress {{\n{VIP}/24\n}}
virtual_ipaddress_excluded {{\n{VIP6}/64\n}}
}}
virtual_server 10.0.0.80 80 {{
protocol TCP
lvs_method NAT
@lvs_agent redispatch
real_server {SERVER} 8080 {{\n}}
}}
"""
PUBLISHED_PORT = f"""add table ip nat
add chain ip nat pre {{ type nat hook prerouting priority -100; }}
add rule ip nat pre fib daddr type local tcp dport 8081 dnat to {SERVER}:9090
add chain ip nat post {{ type nat hook postrouting priority 100; }}
add rule ip nat post ip saddr {SERVER} oifname != eth1 masquerade"""
"""As Docker publishes the port of a container."""
REJECTED_PORTS = range(2000, 2005)
SHEDDING = """add table inet shedding
add chain inet shedding input { type filter hook input priority 0; }
add rule inet shedding input tcp sport 2000-2004 reject with tcp reset"""
TABLES = {"lvs_agent_refusals", "lvs_agent_nat_refusals"}


def list_tables(host):
    return set(host.run("nft", "list tables").split()[2::3])


@pytest.fixture(scope="module")
def lan():
    """d2 is a real server. This kernel has no ip_vs, so d1 routes to it, and the answers take the same hooks."""
    with segment() as hosts:
        hosts.client.batch("addr add fd00::9/64 dev eth0 nodad", "route add 10.1.0.0/24 via 10.0.0.1")
        hosts.d1.batch("addr add fd00::1/64 dev eth0 nodad", "addr add 10.1.0.1/24 dev eth1")
        hosts.d1.sysctl(**{"net/ipv4/ip_forward": 1})
        hosts.d2.batch("addr flush dev eth0", f"addr add {SERVER}/24 dev eth1", "route add default via 10.1.0.1")
        hosts.d1.serve(FILE)
        becomes(lambda: (hosts.holders(), list_tables(hosts.d1)), (["d1"], TABLES))
        yield hosts


def listen(host, address, port):
    with host:
        return socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET)


def begin(host, address, port, source_port=0):
    with host:
        client = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
    client.bind(("", source_port))
    client.setblocking(False)
    client.connect_ex((address, port))
    return client


def finish(client):
    """Return the error of the connection, and whether its SYN was repeated."""
    with client:
        assert select.select([], [client], [], 10 * SLOWER)[1], "the client hangs"
        error = client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        return error, has_repeated(client)


def has_repeated(client):
    return any(client.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104)[100:])  # tcpi_total_retrans


def count_withheld(host):
    words = host.run("nft", "list ruleset").split()
    return sum(int(number) for word, number in zip(words, words[1:]) if word == "packets")


def count_refusing(host):
    sets = (("refusals", "ip"), ("refusals", "ip6"), ("nat_refusals", "ip"))
    return sum(host.run("nft", f"list set inet lvs_agent_{one} {ip}_refusing").count("expires") for one, ip in sets)


def test_a_restart_refuses_nobody_and_a_stop_refuses_everybody(lan):
    lan.d1.run("nft", PUBLISHED_PORT)
    places = [(lan.d1, VIP, 80), (lan.d1, VIP6, 80), (lan.d2, SERVER, 8080), (lan.d2, SERVER, 9090)]
    targets = [(VIP, 80), (VIP6, 80), (SERVER, 8080), (VIP, 8081)]
    for place, target in zip(places, targets):
        with listen(*place):
            assert finish(begin(lan.client, *target)) == (0, False)
    clients = [begin(lan.client, *target) for target in targets]
    assert wait(lambda: count_withheld(lan.d1) >= len(places), 2) is not None
    listeners = [listen(*place) for place in places]
    assert [finish(client) for client in clients] == [(0, True)] * 4
    for listener in listeners:
        listener.close()
    clients = [begin(lan.client, *target) for target in targets]
    assert [finish(client) for client in clients] == [(errno.ECONNREFUSED, True)] * 4
    assert [finish(begin(lan.client, *target)) for target in targets] == [(errno.ECONNREFUSED, False)] * 4


@pytest.mark.parametrize(("server", "address", "port"), [("d1", VIP, 81), ("d2", SERVER, 8080)])
def test_the_directors_check_is_refused_at_once(lan, server, address, port):
    with listen(getattr(lan, server), address, port):
        assert finish(begin(lan.client, address, port)) == (0, False)
    assert finish(begin(lan.d1, address, port)) == (errno.ECONNREFUSED, False)


@pytest.mark.parametrize(("server", "address", "port"), [("d1", VIP, 83), ("d1", VIP6, 83), ("d2", SERVER, 8080)])
def test_the_clients_that_a_firewall_rejects_do_not_hang_while_others_connect(lan, server, address, port):
    host = getattr(lan, server)
    becomes(lambda: count_refusing(lan.d1), 0)
    with listen(host, address, port) as listener:

        def is_rejected(client):
            assert finish(begin(lan.client, address, port)) == (0, False)
            listener.accept()[0].close()
            return select.select([], [client], [], 0)[1]

        assert finish(begin(lan.client, address, port)) == (0, False)
        host.run("nft", SHEDDING)
        first = begin(lan.client, address, port, REJECTED_PORTS[0])
        assert wait(lambda: is_rejected(first), 5) is not None
        assert finish(first)[0] == errno.ECONNREFUSED
        for source_port in REJECTED_PORTS[1:]:
            assert finish(begin(lan.client, address, port)) == (0, False)
            assert finish(begin(lan.client, address, port, source_port)) == (errno.ECONNREFUSED, False)
    host.run("nft", "delete table inet shedding")


def test_restarts_in_close_succession_refuse_nobody(lan):
    with listen(lan.d1, VIP, 85):
        assert finish(begin(lan.client, VIP, 85)) == (0, False)
    for _restart in range(3):
        waiting = begin(lan.client, VIP, 85)
        with listen(lan.d1, VIP, 85):
            assert finish(waiting) == (0, True)


def crash(lan, place, target):
    """The program accepts one client, and is gone again."""
    closing = f"list set inet lvs_agent_refusals {'ip6' if ':' in target[0] else 'ip'}_closing"
    becomes(lambda: "expires" in lan.d1.run("nft", closing), False)
    with listen(*place):
        assert finish(begin(lan.client, *target)) == (0, False)


@pytest.mark.parametrize(
    ("server", "address", "port", "target"),
    [("d1", VIP, 84, (VIP, 84)), ("d1", VIP6, 84, (VIP6, 84)), ("d2", SERVER, 9090, (VIP, 8081))],
    ids=["IPv4", "IPv6", "container"],
)
def test_a_client_that_meets_a_second_crash_gets_the_next_start(lan, server, address, port, target):
    lan.d1.run("nft", PUBLISHED_PORT)
    becomes(lambda: count_refusing(lan.d1), 0)
    place = getattr(lan, server), address, port
    crash(lan, place, target)
    waiting = begin(lan.client, *target)
    crash(lan, place, target)
    assert wait(lambda: has_repeated(waiting), 2) is not None
    with listen(*place):
        assert finish(waiting) == (0, True)


def test_a_client_that_meets_only_crashes_does_not_hang(lan):
    def is_refused():
        with listen(lan.d1, VIP, 86):
            assert finish(begin(lan.client, VIP, 86)) == (0, False)
        return select.select([], [waiting], [], 0.3)[1]

    with listen(lan.d1, VIP, 86):
        assert finish(begin(lan.client, VIP, 86)) == (0, False)
    began, waiting = time.monotonic(), begin(lan.client, VIP, 86)
    assert wait(is_refused, 8) is not None
    assert time.monotonic() - began > 4.5
    assert finish(waiting) == (errno.ECONNREFUSED, True)


def test_a_port_that_is_open_only_on_another_address_refuses_at_once(lan):
    with listen(lan.d1, "10.0.0.1", 82):
        assert finish(begin(lan.client, "10.0.0.1", 82)) == (0, False)
        assert finish(begin(lan.client, VIP, 82)) == (errno.ECONNREFUSED, False)


def test_the_tables_follow_a_firewall_a_reload_and_a_stop(lan):
    lan.d1.run("nft", "flush ruleset")
    becomes(lambda: list_tables(lan.d1), TABLES)
    lan.d1.reload(FILE.replace("@lvs_agent redispatch\n", "", 1))
    becomes(lambda: list_tables(lan.d1), {"lvs_agent_nat_refusals"})
    lan.d1.stop(lan.d1.program)
    assert not list_tables(lan.d1)
