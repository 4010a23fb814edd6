# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`encap` of routes: the bytes that iproute2 sends for the same words, and what is refused."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.plan import routes as plan_routes
from lvs_agent.plan import vrrp_limits

FILE = "static_routes {{\n  192.0.2.0/24 {} via 10.0.0.1 dev eth0\n}}\n"


def planned(words: str):
    (line,) = read(FILE.format(words), "k.conf").document.static_routes
    return plan_routes.route(line).hops[0].encap


@pytest.mark.parametrize(
    ("words", "kind", "attributes"),
    # strace of `ip route add ... encap ...`, iproute2 6.1
    [
        ("encap mpls 100/200", 1, "0c00010000064000000c8100"),
        ("encap ip id 5 dst 10.0.0.9", 2, "0c0001000000000000000005080002000a000009"),
        ("encap ila 2001:db8:0:1", 3, "0c00010020010db800000001"),
        ("encap ip6 dst ::9 hoplimit 7", 4, "14000200" + "00" * 15 + "09" + "0500040007000000"),
    ],
)
def test_bytes(words: str, kind: int, attributes: str) -> None:
    assert planned(words) == (kind, bytes.fromhex(attributes))


@pytest.mark.parametrize(
    ("words", "says"),
    [
        ("encap mpls 2000000", "a label is a number"),
        ("encap mpls all", "invalid literal"),
        ("encap ila 1:2", "not a locator of four groups"),
        ("encap ip id -1", "-1 is out of range"),
        ("encap ip dst ::1", "encap ip has no address ::1"),
    ],
)
def test_what_does_not_fit_is_refused(words: str, says: str) -> None:
    (finding,) = vrrp_limits.unsupported(read(FILE.format(words), "k.conf").document, "k.conf")
    assert (finding.level, says in finding.message) == ("error", True), finding.message
