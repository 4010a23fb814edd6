# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that `answers-blocked` suggests lets a server's responses through a forward chain of nftables."""

from __future__ import annotations

from contextlib import closing

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_checks, expectations, facts_io, host_io
from netns import Host, bridge, get, plug

pytestmark = pytest.mark.netns

SERVERS = {"10.1.0.80": "10.2.0.2", "fd01::80": "fd02::2"}
"""By VIP. This kernel may lack IPVS, so the client's requests are routed to the server."""
RULES = """table inet filter {
chain forward { type filter hook forward priority 0; policy drop; iifname "docker0" accept; tcp dport 80 accept; }
}"""


def list_remedies(director):
    text = "".join(
        f"virtual_server {vip} 80 {{\nprotocol TCP\nlvs_method NAT\nreal_server {server} 80 {{\n}}\n}}\n"
        for vip, server in SERVERS.items()
    )
    expected = expectations.derive(conf.read(text, "k.conf").document)
    with director:
        findings = director_checks.check_director(expected, facts_io.collect_facts(expected, host_io.read_links()))
    return [finding.remedy.split("`")[1] for finding in findings if finding.code == "answers-blocked"]


def test_the_remedy_lets_responses_pass():
    with closing(Host("client")) as client, closing(Host("director")) as director, closing(Host("server")) as server:
        for host in (client, director, server):
            host.sysctl(**{"net/ipv6/conf/default/accept_dad": 0})
        for number, host in ((1, client), (2, server)):
            bridge(f"net{number}")
            plug(director, f"eth{number}", f"net{number}", f"10.{number}.0.1/24", f"fd0{number}::1/64")
            plug(host, "eth0", f"net{number}", f"10.{number}.0.2/24", f"fd0{number}::2/64")
            host.batch(f"route add default via 10.{number}.0.1", f"route add default via fd0{number}::1")
        director.sysctl(**{"net/ipv4/ip_forward": 1, "net/ipv6/conf/all/forwarding": 1})
        director.run("nft", RULES)
        server.web("::")
        with client:
            assert not any(get(address, 80, 0.3) for address in SERVERS.values())
        commands = list_remedies(director)
        assert len(commands) == len(SERVERS)
        for command in commands:
            director.run("sh", "-c", command)
        with client:
            assert all(get(address, 80, 10) for address in SERVERS.values())
        assert list_remedies(director) == []
