# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts of a switch get and send the sync daemon's packets. Plain sockets stand in for the kernel's daemons."""

from __future__ import annotations

import contextlib
import socket
import struct
import subprocess
from ipaddress import ip_address

import pytest
from netns import Host, becomes, bridge, plug

from lvs_agent.ipvs.stats import STATE_BACKUP, STATE_MASTER, Daemon
from lvs_agent.ipvs.sync_interface_io import open_local_sender
from lvs_agent.ipvs.sync_partners import SyncPath
from lvs_agent.ipvs.sync_tap_io import SyncTap
from lvs_agent.loop import Loop
from lvs_agent.peers_process import sync_unicast
from lvs_agent.system import nftables_io

pytestmark = pytest.mark.netns(limit=120)

PORT, ELSEWHERE, STRANGER = 8848, "10.9.0.2", 4
EVERYBODY = {2, 3, STRANGER}


def mac(number):
    return f"02:00:00:00:00:0{number}"


class Switch:
    """Host 1 is the director under test. All hosts listen to the group."""

    def __init__(self, group, stack):
        self.group, self.loop, self.hosts, self.listeners, self.senders = group, Loop(), {}, {}, {}
        stack.callback(self.loop.close)
        for number in (1, *EVERYBODY):
            host = self.hosts[number] = Host(f"h{number}")
            stack.callback(host.close)
            plug(host, "eth0", "br0", f"10.0.0.{number}/24", f"fd00::{number}/64 nodad")
            host.batch(f"link set eth0 address {mac(number)}")
            with host:
                self.listeners[number], self.senders[number] = map(stack.enter_context, self._open_sockets())
        self.unicast, self.count = sync_unicast.SyncUnicast(self.loop), 0

    def _open_sockets(self):
        index, packed = socket.if_nametoindex("eth0"), ip_address(self.group).packed
        family = socket.AF_INET6 if ":" in self.group else socket.AF_INET
        listener, sender = (socket.socket(family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) for _each in range(2))
        listener.bind(("", PORT))
        if ":" in self.group:
            listener.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, packed + struct.pack("=i", index))
            sender.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_LOOP, 0)
        else:
            listener.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, packed + struct.pack("=4xi", index))
            sender.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_LOOP, 0)
        sender.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        return listener, sender

    def link(self, told, partners=None):
        with self.hosts[1]:
            self.unicast.on_partners(told)
            self.unicast.configure(SyncPath("eth0", self.group, PORT, None, tuple(partners or told)))

    def call(self, number):
        """As the peer link does, whether or not an agent runs there."""
        with self.hosts[1], socket.socket(type=socket.SOCK_DGRAM) as sock:
            sock.sendto(b"", (f"10.0.0.{number}", 9))

    def find_receivers(self, number=1, sender=None):
        self.count += 1
        data = str(self.count).encode()
        (sender or self.senders[number]).sendto(data, (self.group, PORT))
        with self.hosts[1]:
            self.loop.wake("pause", self.loop.now() + 0.05, lambda _now: self.loop.stop())
            self.loop.run()
        return {other for other, listener in self.listeners.items() if drain(listener).count(data) == 1}


def drain(sock):
    datagrams = []
    with contextlib.suppress(BlockingIOError):
        while len(datagrams) < 1000:
            datagrams.append(sock.recv(100))
    return datagrams


@pytest.fixture(scope="module")
def flooding_bridge():
    bridge("br0")
    subprocess.run(["ip", "link", "set", "br0", "type", "bridge", "mcast_snooping", "0"], check=True)


@pytest.fixture(params=["224.0.0.81", "ff02::81"])
def switch(request, flooding_bridge, monkeypatch):
    monkeypatch.setattr(sync_unicast, "INTERVAL", 0.05)
    with contextlib.ExitStack() as stack:
        switch = Switch(request.param, stack)
        for number in switch.hosts:  # IPv6 takes a moment to come up
            becomes(lambda number=number: len(switch.find_receivers(number)), 3)
        yield switch


def test_only_the_partners_get_the_packets_while_they_come_and_go(switch):
    for partners in ({2}, {2, 3}, {3}, {2, 3}):
        switch.link({f"10.0.0.{number}": mac(number) for number in partners})
        becomes(switch.find_receivers, partners)
    with switch.hosts[1]:
        tap = SyncTap(Daemon(STATE_MASTER, "eth0", group=switch.group))
        switch.senders[1].sendto(b"once", (switch.group, PORT))
        assert [one for one in tap.read(100) if one == b"once"] == [b"once"]
        tap.close()
        switch.unicast.close()
    assert (switch.find_receivers(), switch.hosts[1].run("nft", "list ruleset")) == (EVERYBODY, "")


def test_only_the_partners_and_the_director_itself_reach_its_daemon(switch):
    switch.hosts[2].batch("addr flush eth0 to 10.0.0.0/24", "addr add 10.0.0.22/24 dev eth0")
    switch.link({ELSEWHERE: mac(2)})
    becomes(lambda: 1 in switch.find_receivers(STRANGER), False)
    assert 1 in switch.find_receivers(2)
    with switch.hosts[1]:
        own, _place = open_local_sender(Daemon(STATE_BACKUP, "eth0", group=switch.group))
    with own:
        assert switch.find_receivers(sender=own) == {1}


def test_a_partner_that_tells_no_mac_address_is_found_by_arp(switch):
    switch.link({"10.0.0.2": ""})
    assert switch.find_receivers() == EVERYBODY
    switch.call(2)
    becomes(switch.find_receivers, {2})
    switch.hosts[2].sysctl(**{"net/ipv4/conf/eth0/arp_notify": 1})
    switch.hosts[2].batch(f"link set eth0 address {mac(9)}")
    becomes(switch.find_receivers, {2})


def test_nothing_is_flooded_for_a_dead_partner(switch):
    switch.hosts[1].sysctl(**{"net/ipv4/neigh/eth0/retrans_time_ms": 20})
    switch.link({"10.0.0.7": mac(7)})
    with switch.hosts[STRANGER]:
        wire = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK, socket.htons(3))

    def is_flooded():
        switch.find_receivers()
        sent = struct.pack("!HH", PORT, 8 + len(str(switch.count)))
        return any(sent in packet for packet in drain(wire))

    with wire:
        becomes(is_flooded, True)
        switch.link({}, ["10.0.0.7"])
        switch.call(7)
        becomes(is_flooded, False)


@pytest.mark.parametrize("told", [{"10.0.0.2": mac(2), ELSEWHERE: ""}, {"10.0.0.2": mac(1)}], ids=["unknown", "shared"])
def test_the_packets_stay_multicast_for_a_partner_that_cannot_be_addressed(switch, told):
    switch.link({"10.0.0.2": mac(2)})
    becomes(lambda: 1 in switch.find_receivers(STRANGER), False)
    switch.link(told)
    becomes(lambda: (switch.find_receivers(), 1 in switch.find_receivers(3)), (EVERYBODY, True))


def test_without_nft_one_partner_is_served_alone_and_several_by_multicast(switch, monkeypatch):
    monkeypatch.setattr(nftables_io, "find_nft", lambda: "/missing/nft")
    switch.link({"10.0.0.2": mac(2)})
    assert switch.find_receivers() == {2}
    switch.link({"10.0.0.2": mac(2), "10.0.0.3": mac(3)})
    becomes(switch.find_receivers, EVERYBODY)


@pytest.mark.parametrize("partners", [{2}, {2, 3}])
def test_what_another_program_flushes_is_set_again(switch, partners):
    switch.link({f"10.0.0.{number}": mac(number) for number in partners})
    becomes(switch.find_receivers, partners)
    switch.hosts[1].run("nft", "flush ruleset")
    switch.hosts[1].batch("neigh flush dev eth0 nud permanent")
    becomes(switch.find_receivers, partners)


@pytest.mark.parametrize("partners", [{2}, {2, 3}])
def test_a_process_removes_what_a_killed_one_has_left(switch, partners):
    switch.link({f"10.0.0.{number}": mac(number) for number in partners})
    becomes(lambda: (switch.find_receivers(), 1 in switch.find_receivers(STRANGER)), (partners, False))
    with contextlib.closing(Loop()) as switch.loop:
        switch.unicast = sync_unicast.SyncUnicast(switch.loop)
        switch.link({ELSEWHERE: ""})
        assert (switch.find_receivers(), switch.hosts[1].run("nft", "list ruleset")) == (EVERYBODY, "")
