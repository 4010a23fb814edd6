# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""director_firewall and real_server open the operator's nftables ruleset, keep it open, and leave it as it was."""

from __future__ import annotations

import re
import socket

import pytest
from netns import Host, bridge, get, plug, wait
from one_module import own_files, play

pytestmark = pytest.mark.netns(limit=120)

RULESET = """flush ruleset
table ip mine {
  chain inbound {
    type filter hook input priority 0; policy accept;
    ip saddr 10.1.0.3 drop
    ct state established accept
    iif lo accept
    counter reject
  }
}
table inet more {
  chain input {
    type filter hook input priority 10; policy drop;
    ct state established accept
    iif lo accept
  }
}
"""
SERVICE = {"address": "10.1.0.1", "protocol": "tcp", "port": "80"}
NEEDS = {
    "routers": [{"interface": "eth0", "family": 4}],  # no other director is known
    "neighbors": [{"address": "10.1.0.2", "protocol": "udp", "port": "3784"}],
    "direct": [SERVICE],
}


@pytest.fixture(scope="module")
def hosts(tmp_path_factory):
    own_files(tmp_path_factory.mktemp("files"))
    bridge("br0")
    hosts = [Host("director"), Host("peer"), Host("blocked")]
    for number, host in enumerate(hosts, 1):
        plug(host, "eth0", "br0", f"10.1.0.{number}/24")
    hosts[0].web("0.0.0.0", 80, 81)
    load(hosts[0])
    yield hosts
    for host in hosts:
        host.close()


def load(host):
    host.run("sh", "-c", f"echo '{RULESET}' | nft -f -")


def chains(host):
    """Each chain with its table and its rules in order. The order of the chains depends on when a flush came."""
    tables = re.findall(r"^(table [^\n]*)(.*?)^}", host.run("nft", "-s", "list", "ruleset"), re.MULTILINE | re.DOTALL)
    return {(table, chain) for table, body in tables for chain in re.findall(r"chain .*?\n\t}", body, re.DOTALL)}


def is_heard(director, sender, protocol, port=0):
    kind = socket.SOCK_DGRAM if port else socket.SOCK_RAW
    with director:
        receiver = socket.socket(socket.AF_INET, kind, protocol)
    with receiver, sender, socket.socket(socket.AF_INET, kind, protocol) as sending:
        receiver.bind(("10.1.0.1", port))
        receiver.settimeout(1)
        sending.sendto(b"x" * 40, ("10.1.0.1", port))
        try:
            return bool(receiver.recv(100))
        except TimeoutError:
            return False


def reach(director, sender):
    """Whether VRRP, BFD, the service and another port are open."""
    heard = [is_heard(director, sender, 112), is_heard(director, sender, socket.IPPROTO_UDP, 3784)]
    with sender:
        return [*heard, *(get("10.1.0.1", port) is not None for port in (80, 81))]


def test_a_director(hosts, tmp_path):
    director, peer, blocked = hosts
    before = director.run("nft", "-s", "list", "ruleset")
    assert reach(director, peer) == [False, False, False, False]
    assert play(director, "director_firewall", needs=NEEDS)[0]["backend"] == "nftables"
    assert reach(director, peer) == [True, True, False, False]

    opened = {**NEEDS, "open_ports": [SERVICE]}
    assert play(director, "director_firewall", needs=opened)[0]["changed"]
    assert reach(director, peer) == [True, True, True, False]
    assert reach(director, blocked) == [False, False, False, False]

    rules = chains(director)
    assert len(rules) == 6
    director.start("bash", "/etc/lvs-cluster/firewall-director", "watch", log=str(tmp_path / "log"))
    for _ in range(2):
        load(director)
        assert wait(lambda: chains(director) == rules, 5) is not None
    director.stop(director.programs[-1], 9)
    assert not play(director, "director_firewall", needs=opened)[0]["changed"]

    assert play(director, "director_firewall", state="absent")[0]["changed"]
    assert director.run("nft", "-s", "list", "ruleset") == before


def test_a_real_server(hosts):
    server, peer, _blocked = hosts
    before = server.run("nft", "-s", "list", "ruleset")
    check = {**SERVICE, "arrives_at": "10.1.0.1", "port": "81", "clients": False}
    cluster = {"services": [{"virtual_ipaddress": ["10.1.0.100"]}], "open_ports": [check]}
    for director, is_open in (("10.1.0.9", False), ("10.1.0.2", True)):
        assert play(server, clusters=[{**cluster, "directors": [director]}])[0]["changed"]
        assert reach(server, peer) == [False, False, False, is_open]
    assert play(server, clusters=[])[0]["changed"]
    assert server.run("nft", "-s", "list", "ruleset") == before
