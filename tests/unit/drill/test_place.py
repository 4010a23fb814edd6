# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""On which interface a host looks at the segment of virtual addresses when nobody names it."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.segment.observe import ObserveError, interface_to

VIP = "192.0.2.80"
LINKS = {"lo": ["127.0.0.1/8", f"{VIP}/32"], "eth0": ["10.0.0.11/24"], "eth1": ["192.0.2.11/24"]}


def host(ways, links=LINKS):
    """`ip` of a host: where it sends packets to an address, and which addresses it has."""

    def run(words):
        if words[2] == "route":
            return 0, json.dumps([ways[words[-1]]] if words[-1] in ways else []), ""
        rows = [(name, [one.split("/") for one in each]) for name, each in links.items()]
        interfaces = [
            {"ifname": name, "addr_info": [{"local": one, "prefixlen": int(n)} for one, n in each]}
            for name, each in rows
        ]
        return 0, json.dumps(interfaces), ""

    return run


@pytest.mark.parametrize(
    ("near", "ways", "interface"),
    [
        (["192.0.2.1", VIP], {"192.0.2.1": {"dev": "eth1"}}, "eth1"),
        # directors whose names are all that the inventory has: a real server has the virtual address on lo
        ([VIP], {VIP: {"dev": "lo"}}, "eth1"),
        ([VIP], {VIP: {"dev": "eth0", "gateway": "10.0.0.1"}}, "eth1"),
    ],
)
def test_the_interface_in_the_network_of_the_address(near, ways, interface):
    assert interface_to(host(ways), near) == interface


def test_no_guess_behind_a_router():
    inside = host({VIP: {"dev": "eth0", "gateway": "10.0.0.1"}}, {"lo": [f"{VIP}/32"], "eth0": ["10.0.0.11/24"]})
    with pytest.raises(ObserveError, match=f"on no segment with {VIP}: name the interface"):
        interface_to(inside, [VIP])
