# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services with `ports` beside programs that give single bits of a firewall mark a meaning."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import ruleset_iptables
from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import (
    CONNTRACK,
    PREREQUISITES,
    Facts,
    check_director,
)

from .clusters import VIP, expect, links, router, service

NAT = "*nat\n:POSTROUTING ACCEPT [0:0]\n:OTHER - [0:0]\n-A POSTROUTING -m comment --comment other -j OTHER\n"
PODMAN = (
    f"{NAT}-A POSTROUTING -s 10.88.0.0/16 ! -o podman0 -j MASQUERADE\n"
    "-A OTHER -m mark --mark 0x2000/0x2000 -j MASQUERADE\n"
)
KUBE_PROXY = (
    f"{NAT}-A OTHER -m mark ! --mark 0x4000/0x4000 -j RETURN\n"
    "-A OTHER -j MARK --set-xmark 0x4000/0x0\n"
    "-A OTHER -j MASQUERADE --random-fully\n"
    "*filter\n:OUTPUT ACCEPT [0:0]\n-A OUTPUT -m mark --mark 0x8000/0x8000 -j DROP\n"
)


def examine(rules, mark, conntrack="1", snat=False):
    expected = expect(router() + service(head=f"fwmark {mark}"))
    expected["services"][0].update(address=VIP, protocol="TCP", ports=["21"], snat=snat)
    tables = ruleset_iptables.parse(rules, 4)
    facts = Facts(links("192.0.2.1/24"), [], {CONNTRACK: conntrack}, tables, {}, 4096, [], True)
    return [finding for finding in check_director(expected, facts) if finding.code in PREREQUISITES]


@pytest.mark.parametrize(
    ("rules", "mark", "options", "levels"),
    [
        (PODMAN, 0x2345, {}, ["error"]),
        (PODMAN, 0x2345, {"conntrack": "0"}, ["warning"]),
        (PODMAN, 0x2345, {"snat": True}, []),
        (PODMAN, 0x1345, {}, []),
        (KUBE_PROXY, 0x2345, {}, []),
        (KUBE_PROXY, 0x4345, {}, ["error"]),
        (KUBE_PROXY, 0x8345, {"conntrack": "0", "snat": True}, ["error"]),
        (f"{NAT}-A OTHER -m mark --mark 0x2345 -j MASQUERADE\n", 0x2345, {}, []),
        (f"{NAT}-A OTHER -m connmark --mark 0x2000/0x2000 -j MASQUERADE\n", 0x2345, {}, []),
        (f"{NAT}-A OTHER -j MASQUERADE\n", 0x2345, {}, []),
    ],
)
def test_the_preflight_finds_a_rule_for_a_bit_of_the_mark(rules, mark, options, levels):
    assert [finding.level for finding in examine(rules, mark, **options)] == levels


def test_the_remedy_names_a_number_that_is_free():
    (finding,) = examine(PODMAN, 0x2345)
    assert finding.remedy.endswith("with `fwmark`, such as 837")
    assert examine(PODMAN, 837) == []
