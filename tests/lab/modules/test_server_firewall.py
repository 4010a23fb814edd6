# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the verdict makes of a real server's real nftables ruleset and routes, for tunnels and for the way back of NAT."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations, host_io, server_io

pytestmark = pytest.mark.netns

VIPS, OWN = {4: "192.0.2.80", 6: "2001:db8::80"}, {4: "198.51.100.11", 6: "2001:db8:1::11"}
NETWORK = """\
link set lo up
link add lan type veth peer name back
link set lan up
link set back up
address add 2001:db8::11/64 dev lan nodad
address add 2001:db8:1::11/64 dev back nodad
address add 198.51.100.11/24 dev back
address add 192.0.2.80/32 dev lo
address add 2001:db8::80/128 dev lo nodad
route add ::/0 via 2001:db8:1::254 table 7
"""
CLOSED = "chain input {{ type filter hook input priority 0; policy drop; tcp dport 80 accept; {} }}"
PATH_FILTER = "chain early {{ type filter hook prerouting priority 10; meta nfproto ipv6 fib {} oif missing drop; }}"


@pytest.fixture(scope="module", autouse=True)
def network():
    subprocess.run(["ip", "-batch", "-"], input=NETWORK, text=True, check=True)
    subprocess.run(f"ip -6 rule add from {OWN[6]} ipproto tcp sport 80 lookup 7".split(), check=True)


def examine(chain, method, inner=6, outer=6):
    """The codes of the findings about the firewall."""
    subprocess.run(["nft", "-f", "-"], input=f"flush ruleset\ntable inet own {{\n{chain}\n}}\n", text=True, check=True)
    text = f"virtual_server {VIPS[inner]} 80 {{\nprotocol TCP\nlvs_method {method}\nreal_server {OWN[outer]} 80 {{\n}}\n}}\n"
    directors = {"d1": expectations.derive(conf.read(text, "keepalived.conf").document)}
    (path,) = server_io.examine_paths({"web": {"directors": directors}}, host_io.read_links())["web"]
    return [one.code for one in path["findings"] if one.code not in ("no-listener", "tunnel-down")]


@pytest.mark.parametrize(
    ("method", "inner", "outer", "opening"),
    [
        ("TUN", 4, 4, "ip protocol 4"),
        ("TUN", 4, 6, "meta l4proto 4"),
        ("TUN", 6, 4, "meta l4proto 41"),
        ("TUN", 6, 6, "ip6 saddr 2001:db8:1::1 meta l4proto 41"),
        ("TUN type gre", 4, 4, "meta l4proto 47"),
        ("TUN type gue port 6080", 6, 6, "iifname lan udp dport 6080"),
    ],
)
def test_a_firewall_that_drops_the_tunnel_is_found(method, inner, outer, opening):
    assert examine(CLOSED.format("udp dport 53 accept;"), method, inner, outer) == ["tunnel-blocked"]
    assert examine(CLOSED.format(f"{opening} accept;"), method, inner, outer) == []


@pytest.mark.parametrize(
    ("method", "default", "lookup", "codes"),
    [
        ("TUN", "back", "saddr . mark . iif", ["path-filter"]),
        ("TUN", "back", "saddr . mark", []),
        ("NAT", "lan", "saddr . mark . iif", ["path-filter"]),
        ("NAT", "back", "saddr . mark . iif", []),
        ("NAT", "lan", "saddr . mark", []),
        ("DR", "back", "saddr . mark . iif", []),
    ],
)
def test_a_filter_of_the_reverse_path_is_found(method, default, lookup, codes):
    subprocess.run(f"ip -6 route replace default via fe80::1 dev {default}".split(), check=True)
    assert examine(PATH_FILTER.format(lookup), method) == codes
    assert examine(PATH_FILTER.format(lookup), method, 4, 4) == []
