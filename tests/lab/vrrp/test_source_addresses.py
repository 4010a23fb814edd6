# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`reply_from_vip` and `send_from_vip`: from which address the other side gets its packets."""

from __future__ import annotations

import contextlib
import re
import socket
import time

import pytest
from finishing_site import VIP6, Site, ask, await_end, stand_by
from limit_trials import Row, trying
from netns import SLOWER, becomes, wait
from vrrp_segment import VIP, segment

from lvs_agent.link import sources

pytestmark = pytest.mark.netns(limit=200)

VPN_PORT, SECOND_VIP = 1194, "10.0.0.101"
FIREWALL = """add table inet host
add chain inet host output { type filter hook output priority 0; }
add rule inet host output udp sport 1194 ct state != established drop"""


@pytest.fixture(scope="module")
def lan():
    with segment() as hosts, Site(hosts) as site:
        site.start(timeout=0, more=[SECOND_VIP], lines="nopreempt\n@lvs_agent reply_from_vip\n@lvs_agent send_from_vip")
        for director in site.directors:
            becomes(lambda director=director: "lvs_agent_outgoing" in director.run("nft", "list tables"), True)
            becomes(lambda director=director: "lvs_agent_replies" in director.run("nft", "list tables"), True)
        yield site


@pytest.fixture
def open_socket():
    """Of both families, and bound to all addresses."""
    with contextlib.ExitStack() as stack:

        def make(host, port=0, kind=socket.SOCK_DGRAM):
            with host:
                sock = stack.enter_context(socket.socket(socket.AF_INET6, kind))
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            sock.settimeout(2 * SLOWER)
            sock.bind(("::", port))
            if port and kind == socket.SOCK_STREAM:
                sock.listen()
            return sock

        yield make


def at(address, port):
    return address if ":" in address else f"::ffff:{address}", port


def name(source):
    return source[0].removeprefix("::ffff:")


def exchange(client, server, *addresses, size=10):
    """Ask all addresses before the server replies, and return the sources of its replies."""
    received = []
    for address in addresses:
        client.sendto(bytes(size), at(address, server.getsockname()[1]))
        received.append(server.recvfrom(size))
    for data, source in received:
        server.sendto(data, source)
    return [name(client.recvfrom(size)[1]) for _address in addresses]


def find_source(sender, receiver, address):
    sender.sendto(b"?", at(address, receiver.getsockname()[1]))
    return name(receiver.recvfrom(1)[1])


@pytest.mark.parametrize("port", [VPN_PORT, 53])
@pytest.mark.parametrize(("vip", "own"), [(VIP, "10.0.0.1"), (VIP6, "fd00::1")])
def test_a_client_gets_each_reply_from_the_address_that_it_has_asked(lan, open_socket, vip, own, port):
    lan.hosts.d1.run("nft", FIREWALL)
    server, client = open_socket(lan.hosts.d1, port), open_socket(lan.hosts.client)
    for addresses in ([vip], [own], [vip], [own, vip], [vip, vip]):
        assert exchange(client, server, *addresses) == addresses
    assert exchange(client, server, vip, size=4000) == [vip]
    lan.hosts.d1.run("nft", "delete table inet host")


@pytest.mark.parametrize("port", [VPN_PORT, 53])
def test_a_client_may_change_from_one_vip_to_another(lan, open_socket, port):
    server, client = open_socket(lan.hosts.d1, port), open_socket(lan.hosts.client)
    for address in (SECOND_VIP, VIP, SECOND_VIP, "10.0.0.1", "10.0.0.1", SECOND_VIP):
        assert exchange(client, server, address) == [address]


@pytest.mark.parametrize(("vip", "own"), [(VIP, "10.0.0.1"), (VIP6, "fd00::1")])
def test_a_busy_flow_to_the_own_address_is_hardly_ever_noted_and_confuses_no_client(lan, open_socket, vip, own):
    d1, family = lan.hosts.d1, "ip6" if ":" in vip else "ip"
    server, busy, new = open_socket(d1, VPN_PORT), *(open_socket(lan.hosts.client, port) for port in (4001, 4002))
    noted = f"udp dport 4001 {family} daddr . udp dport . udp sport @{family}_direct"
    chain = "inet lvs_agent_replies count"
    d1.run("nft", f"add chain {chain} {{ type filter hook output priority -400; }}; add rule {chain} {noted} counter")
    began = time.monotonic()
    assert {source for _turn in range(5000) for source in exchange(busy, server, own)} == {own}
    allowed = 10 * (2 + time.monotonic() - began)
    assert exchange(new, server, own, vip) == [own, vip]
    for addresses in ([vip], [own, vip], [own], [vip]):
        assert exchange(busy, server, *addresses) == addresses
    count = int(re.search(r"packets (\d+)", d1.run("nft", f"list chain {chain}"))[1])
    d1.run("nft", f"flush chain {chain}; delete chain {chain}")
    assert 0 < count <= allowed


def test_a_request_passes_no_more_rules_with_a_hundred_vips_than_with_one():
    vips = [f"10.0.0.{number}" for number in range(100, 200)]
    counts = {sum(" t requests " in line for line in sources.reply_from("t", some)) for some in (vips, vips[:1])}
    assert len(counts) == 1


def test_beyond_the_limit_only_new_clients_get_replies_from_the_own_address(lan, open_socket):
    server = open_socket(lan.hosts.d1, VPN_PORT)
    known, new = open_socket(lan.hosts.d2), open_socket(lan.hosts.d2)  # `send_from_vip` leaves a partner alone
    crowd = [open_socket(lan.hosts.client) for _number in range(4)]
    assert exchange(known, server, VIP) == [VIP]
    with trying(Row("link", "UDP clients of all floating IPs that `reply_from_vip` remembers"), 1):
        for sock in crowd:  # each of the three VIPs has a third of the limit
            for port in range(2000, 32000):
                sock.sendto(b"?", at(VIP, port))
        assert (exchange(known, server, VIP), exchange(new, server, VIP)) == ([VIP], ["10.0.0.1"])
    lan.hosts.d1.run("nft", "flush set inet lvs_agent_replies ip_0")


@pytest.mark.parametrize(("vip", "network"), [(VIP, "10.0.0."), (VIP6, "fd00::")])
def test_only_the_master_sends_from_the_vip(lan, open_socket, vip, network):
    listener = open_socket(lan.hosts.client, 25, socket.SOCK_STREAM)
    for director, source in zip(lan.directors, (vip, f"{network}2")):
        open_socket(director, kind=socket.SOCK_STREAM).connect(at(f"{network}9", 25))
        connection, seen = listener.accept()
        connection.close()
        assert name(seen) == source
        assert find_source(open_socket(director), open_socket(lan.hosts.client), f"{network}9") == source


def test_a_linked_host_and_a_dhcp_server_see_the_own_address(lan, open_socket):
    d1, d2 = lan.directors
    assert find_source(open_socket(d1), open_socket(d2), "10.0.0.2") == "10.0.0.1"
    assert find_source(open_socket(d1, 68), open_socket(lan.hosts.client, 67), "10.0.0.9") == "10.0.0.1"


def test_a_connection_from_the_vip_outlasts_a_restart_of_the_agent(lan):
    d1 = lan.hosts.d1
    lan.listen(lan.hosts.client, 9)
    outgoing = lan.connect("10.0.0.9", d1)
    restart, responses = d1.start(*d1.agent("restart"), log=f"{d1.folder}/restart"), set()
    assert wait(lambda: responses.add(ask(outgoing)) or restart.poll() is not None, 30) is not None
    assert responses == {"9"}
    becomes(lambda: "snat" in d1.run("nft", "list ruleset"), True)
    lan.await_link()


def test_a_former_master_sends_nothing_from_the_vip(lan, open_socket):
    d1, d2 = lan.directors
    server, client = open_socket(d1, VPN_PORT), open_socket(lan.hosts.client, 4000)
    clocks, time_server = [open_socket(director, 123) for director in (d1, d2)], open_socket(lan.hosts.client, 123)
    _listener = open_socket(lan.hosts.client, 25, socket.SOCK_STREAM)
    waiting = open_socket(d1, kind=socket.SOCK_STREAM)
    waiting.connect(at("10.0.0.9", 25))
    assert (exchange(client, server, VIP), find_source(clocks[0], time_server, "10.0.0.9")) == ([VIP], VIP)
    own_client, new_server = open_socket(d1), open_socket(d2, VPN_PORT)
    assert [*exchange(own_client, server, VIP), *exchange(own_client, server, VIP6)] == [VIP, VIP6]
    stand_by(d1)
    assert [*exchange(own_client, new_server, VIP), *exchange(own_client, new_server, VIP6)] == [VIP, VIP6]
    assert await_end(waiting, 5) == "ConnectionAbortedError"
    assert [find_source(clock, time_server, "10.0.0.9") for clock in clocks] == ["10.0.0.1", VIP]
    with pytest.raises(PermissionError):
        server.sendto(b"keepalive", at("10.0.0.9", 4000))
    assert exchange(client, new_server, VIP) == [VIP]


def test_status_says_that_the_rules_cannot_be_set(lan):
    d1 = lan.hosts.d1
    d1.stop(d1.program, limit=20)
    assert d1.run("nft", "list tables") == ""
    lan.serve(d1, has_nft=False)
    becomes(lambda: "the rules of send_from_vip are not set" in d1.problems(), True, 10)
