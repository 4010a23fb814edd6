# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two masters whose adverts reach each other's host: the status names why they are not heard."""

from __future__ import annotations

import socket

import pytest
from netns import plug, wait
from plain_directors import Segment, instance

from lvs_agent.vrrp.tap_io import Tap

pytestmark = pytest.mark.netns(limit=200)


@pytest.fixture
def pair():
    segment = Segment()
    yield segment.add(), segment.add()
    segment.close()


def unicast(peer: str) -> str:
    return f"unicast_peer {{\n {peer}\n }}"


def await_critical(director, code: str) -> str:
    def list_texts() -> list[str]:
        rows = director.status()["problems"]
        rows = [row for row in rows if row["code"] == code and row["severity"] == "critical"]
        return [f"{row['text']}; {row['remedy']}" for row in rows]

    director.expect(list_texts)
    return list_texts()[0]


def test_adverts_arrive_on_another_card(pair):
    master, deaf = pair
    plug(deaf, "eth1", "br0", "10.9.0.22/24")
    deaf.sysctl(**{"net/ipv4/conf/all/rp_filter": 1, "net/ipv4/conf/all/arp_ignore": 0})
    deaf.batch("link set eth0 address 02:00:00:00:00:02")
    master.batch("neigh replace 10.9.0.22 lladdr 02:00:00:00:00:02 dev eth0")
    master.launch(instance(150, unicast("10.9.0.22")))
    deaf.up(instance(100, unicast("10.9.0.1")).replace("eth0", "eth1"))
    assert "they arrive on eth0, not on eth1" in await_critical(deaf, "vrrp-adverts-dropped")


def test_rp_filter_drops_them_until_it_is_loosened(pair):
    master, deaf = pair
    plug(deaf, "eth1", "br0", "10.9.0.22/24")
    deaf.sysctl(**{"net/ipv4/conf/all/rp_filter": 1, "net/ipv4/conf/eth1/rp_filter": 1})
    master.launch(instance(150))
    deaf.up(instance(100).replace("eth0", "eth1"))
    assert "rp_filter drops them" in await_critical(deaf, "vrrp-adverts-dropped")
    deaf.sysctl(**{"net/ipv4/conf/all/rp_filter": 2})
    deaf.expect(lambda: not deaf.problems() and not master.problems())


@pytest.mark.parametrize("vip", ["10.9.0.100", "fe80::100"])
def test_the_firewall_drops_them(pair, vip):
    master, deaf = pair
    chain = "add table inet t; add chain inet t c { type filter hook input priority 0; }"
    deaf.run("nft", f"{chain}; add rule inet t c meta l4proto 112 drop")
    master.launch(instance(150, address=vip))
    deaf.up(instance(100, address=vip))
    assert "firewall" in await_critical(deaf, "vrrp-adverts-dropped")
    assert "vrrp-adverts-dropped" not in master.problems()


def test_the_tap_takes_adverts_with_a_priority_tag_but_not_those_of_a_vlan(pair):
    sender, receiver = pair
    tap, seen = Tap(), []
    with receiver:
        assert not list(tap.read(6))
    with sender, socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
        for vrid, tag in enumerate(("8100 c007", "8100 c000", ""), 1):
            headers = bytes.fromhex(f"ffffffffffff 020000000009 {tag} 86dd 60000000 0008 70 ff")
            addresses = b"".join(socket.inet_pton(socket.AF_INET6, one) for one in ("fe80::9", "ff02::12"))
            wire.sendto(headers + addresses + bytes((0x31, vrid)) + bytes(6), ("eth0", 0))

    def has_last():
        with receiver:
            seen.extend(arrival.datagram.payload[1] for arrival in tap.read(6))
        return 3 in seen

    wait(has_last, 10)
    tap._sockets[6].close()
    assert seen == [2, 3]


def test_only_one_file_has_unicast(pair):
    one, other = pair
    one.launch(instance(150))
    other.up(instance(100, unicast("10.9.0.1")))
    assert "unicast_peer" in await_critical(other, "vrrp-adverts-dropped")
    assert "unicast_peer" in await_critical(one, "vrrp-adverts-discarded")


def test_ipv6_unicast_lacks_its_source_address(pair):
    for number, director in enumerate(pair, 1):
        director.batch(f"addr add fd00::{number}/64 dev eth0 nodad")
        director.up(instance(100 + number, unicast(f"fd00::{3 - number}"), address="fd00::100"))
    for director in pair:
        assert "set unicast_src_ip" in await_critical(director, "vrrp-adverts-discarded")


def test_the_status_names_strict_mode(pair):
    director = pair[0]
    director.up("global_defs {\n vrrp_strict\n}\n" + instance(100))
    assert "vip-dropped" in director.problems()
    director.conf.write_text(instance(100))
    assert director.ask("reload")["ok"]
    director.expect(lambda: not director.problems())
