# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director that cannot send or hear is no second master, and the neighbours learn which one is left."""

from __future__ import annotations

import contextlib
import ipaddress
import os
import signal
import socket
from types import SimpleNamespace

import pytest
from netns import becomes, seen_during, wait
from vrrp_pair import instance
from vrrp_segment import VIP, cable, segment

from lvs_agent.vrrp import announce, socket_io
from lvs_agent.vrrp.listener_io import Listener
from lvs_agent.vrrp_process import refresh

pytestmark = pytest.mark.netns(limit=300)


@pytest.fixture
def lan():
    with segment() as hosts:
        yield hosts


def unicast(source: int, peer: int) -> str:
    return f"unicast_src_ip 10.0.0.{source}\nunicast_peer {{\n10.0.0.{peer}\n}}\n"


MUTE = (
    "add table inet lab; add chain inet lab output { type filter hook output priority 0; };"
    " add rule inet lab output meta l4proto 112 drop"
)


@pytest.mark.parametrize(("capability", "words"), [("net_raw", "CAP_NET_RAW"), ("net_admin", "CAP_NET_ADMIN")])
def test_without_a_capability_it_leaves_the_address_to_the_other(lan, capability: str, words: str) -> None:
    lan.d2.serve(instance(100))
    becomes(lan.holders, ["d2"])
    lan.d1.serve(instance(150), "setpriv", f"--bounding-set=-{capability}", f"--inh-caps=-{capability}")
    assert seen_during(1.5, lambda: tuple(lan.holders())) == {("d2",)}
    assert lan.d1.state() == "FAULT"
    assert words in lan.d1.problems()


def test_a_refused_membership_is_a_fault_until_it_is_granted(lan) -> None:
    lan.d1.sysctl(**{"net/ipv4/igmp_max_memberships": 0})
    lan.d1.serve(instance(150))
    assert lan.d1.state() == "FAULT"
    assert "no membership of the VRRP group on eth0" in lan.d1.problems()
    lan.d1.sysctl(**{"net/ipv4/igmp_max_memberships": 20})
    becomes(lan.holders, ["d1"])
    assert not lan.d1.problems()


def test_a_kernel_without_ipv6_multicast_all_gives_a_socket(monkeypatch) -> None:
    monkeypatch.setattr(socket_io, "_IPV6_MULTICAST_ALL", 999)  # refused as an unknown option, as before Linux 4.20
    opened = socket_io.AdvertSocket("lo", 1, 6)
    assert opened.receive(1) == []
    opened.close()


def test_it_waits_for_its_unicast_source(lan) -> None:
    lan.d2.serve(instance(150, unicast(2, 1)))
    becomes(lan.holders, ["d2"])
    lan.d1.batch("addr del 10.0.0.1/24 dev eth0")
    lan.d1.serve(instance(100, unicast(1, 2)))
    assert lan.d1.status()["instances"]["VI_1"]["faults"] == ["source address 10.0.0.1 is not there"]
    lan.d1.batch("addr add 10.0.0.1/24 dev eth0")
    becomes(lambda: lan.d1.status()["instances"]["VI_1"]["master"], "10.0.0.2")
    assert "-> MASTER" not in lan.d1.log()


def test_a_master_whose_adverts_a_firewall_refuses_yields_but_serves_alone(lan) -> None:
    lan.d1.serve(instance(150))
    becomes(lan.holders, ["d1"])
    lan.d2.serve(instance(100))
    lan.resolve()
    lan.d1.run("nft", MUTE)
    becomes(lambda: (lan.d1.state(), lan.holders(), lan.neighbour()), ("FAULT", ["d2"], lan.d2.mac()))
    assert seen_during(1.5, lambda: tuple(lan.holders())) == {("d2",)}
    lan.d1.run("nft", "flush ruleset")
    becomes(lambda: (lan.holders(), lan.neighbour()), (["d1"], lan.d1.mac()))
    lan.d1.run("nft", MUTE)
    becomes(lan.holders, ["d2"])
    lan.d2.down()
    becomes(lambda: (lan.holders(), lan.neighbour()), (["d1"], lan.d1.mac()))
    assert "adverts to 224.0.0.18 cannot be sent" in lan.d1.problems()


def test_a_preferred_director_that_cannot_send_does_not_draw_the_clients_away(lan) -> None:
    lan.d2.serve(instance(100))
    becomes(lan.holders, ["d2"])
    lan.resolve()
    lan.d1.run("nft", MUTE)
    lan.d1.serve(instance(150))
    becomes(lan.d1.state, "FAULT")
    assert (lan.holders(), lan.neighbour()) == (["d2"], lan.d2.mac())


def test_after_a_fault_a_unicast_peer_learns_where_to_send(lan) -> None:
    lan.d2.sysctl(**{"net/ipv4/neigh/eth0/retrans_time_ms": 60_000})
    lan.d1.serve(instance(150, unicast(1, 2) + "nopreempt"))
    becomes(lan.holders, ["d1"])
    lan.d2.serve(instance(100, unicast(2, 1) + "nopreempt"))
    cable(lan.d1, "down")
    becomes(lan.holders, ["d2"])
    for each in (lan.d1, lan.d2):
        each.batch("neigh flush dev eth0")
    assert wait(lambda: "INCOMPLETE" in lan.d2.run("ip", "neigh", "show", "10.0.0.1"), 5) is not None
    cable(lan.d1, "up")
    becomes(lambda: lan.d1.status()["instances"]["VI_1"]["master"], "10.0.0.2", 3)
    assert lan.holders() == ["d2"]


def test_a_master_that_was_paused_announces_again(lan) -> None:
    lan.d1.serve(instance(150))
    becomes(lan.holders, ["d1"])
    lan.resolve()
    child = lan.d1.child()
    for pid in (lan.d1.program.pid, child):
        os.kill(pid, signal.SIGSTOP)
    lan.client.batch(f"neigh replace {VIP} lladdr {lan.d2.mac()} dev eth0 nud stale")
    assert seen_during(0.8, lan.neighbour) == {lan.d2.mac()}
    for pid in (child, lan.d1.program.pid):
        os.kill(pid, signal.SIGCONT)
    becomes(lan.neighbour, lan.d1.mac(), 2)


def test_after_a_partition_the_winner_announces_although_the_loser_heard_it_first(lan) -> None:
    lan.d1.serve(instance(150))
    becomes(lan.holders, ["d1"])
    lan.d2.serve(instance(100).replace("advert_int 0.2", "advert_int 30"))
    becomes(lambda: lan.d2.status()["instances"]["VI_1"]["master"], "10.0.0.1")
    lan.resolve()
    cable(lan.d1, "nomaster")
    becomes(lan.neighbour, lan.d2.mac())
    cable(lan.d1, "master", "br0")
    becomes(lambda: (lan.holders(), lan.neighbour()), (["d1"], lan.d1.mac()), 2)


def test_a_wrong_entry_is_corrected_although_the_master_noticed_nothing(lan) -> None:
    lan.d1.serve(instance(150, "garp_master_delay 1000"))
    becomes(lan.holders, ["d1"])
    lan.resolve()
    lan.client.batch(f"neigh replace {VIP} lladdr {lan.d2.mac()} dev eth0 nud stale")
    becomes(lan.neighbour, lan.d1.mac(), 30)


def test_announcements_are_repeated_only_while_no_other_host_has_the_vip(lan) -> None:
    """d2 has both VIPs and never announces them, so only the replies to probes tell of it."""
    lan.d2.batch(f"addr add {VIP}/24 dev eth0\naddr add fd00::100/64 dev eth0 nodad")
    once = "garp_master_delay 1000\ngarp_master_repeat 1"
    ipv6 = instance(150, once, addresses="fd00::100/64").replace("VI_1", "VI_6")
    lan.d1.serve(instance(150, once) + ipv6[ipv6.index("vrrp_instance") :])

    def count_announcements() -> tuple[int, ...]:
        return tuple(row["counters"].get("announcements_sent", 0) for row in lan.d1.status()["instances"].values())

    becomes(count_announcements, (1, 1))
    assert seen_during(refresh.QUIET_INTERVALS * refresh.INTERVAL + 2.5, count_announcements) == {(1, 1)}
    lan.d2.batch("addr flush dev eth0")
    becomes(lambda: min(count_announcements()) > 1, True, 15)


@pytest.mark.parametrize("address", [VIP, "fe80::100"])
def test_announcements_of_other_hosts_are_heard(lan, address: str) -> None:
    packed, mac, heard, readers = ipaddress.ip_address(address).packed, b"\2\0\0\0\0\7", [], {}
    listener = Listener(SimpleNamespace(watch=lambda descriptor, _events, read: readers.update({descriptor: read})))
    with lan.d1:
        assert listener.listen(ipaddress.ip_address(address).version, lambda *what: heard.append(what))
    with lan.client, socket.socket(type=socket.SOCK_DGRAM) as sender:
        sender.sendto(b"", (VIP, 9))  # its ARP request is no announcement
    with lan.d2, contextlib.closing(socket_io.Announcer()) as announcer:
        assert announcer.send("eth0", 0, [announce.frame(mac, packed)]) is None
    assert wait(lambda: [read(0) for read in readers.values()] and heard, 5) is not None
    assert heard == [(packed, mac)]
    for sock in listener._sockets.values():
        sock.close()


def test_a_new_mac_address_is_announced(lan) -> None:
    lan.d1.serve(instance(150))
    becomes(lan.holders, ["d1"])
    lan.resolve()
    lan.d1.batch("link set eth0 address 02:00:00:00:00:77")
    becomes(lan.neighbour, "02:00:00:00:00:77", 1)


def test_the_router_flag_follows_forwarding(lan) -> None:
    with lan.client:
        listener = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
    listener.settimeout(20)

    def next_flag() -> bool:
        message = next(data for data in iter(lambda: listener.recv(99), b"") if data[0] == 136)
        return bool(message[4] & 0x80)

    with listener:
        lan.d1.serve(instance(150, "garp_master_refresh 1", addresses="fe80::100/64"))
        assert not next_flag()
        lan.d1.sysctl(**{"net/ipv6/conf/all/forwarding": 1})
        assert wait(next_flag, 3) is not None
