# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lists of connections on the link, and which VIPs have any."""

from __future__ import annotations

import json
from ipaddress import ip_address

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.finishing import messages
from lvs_agent.peers.session import LONGEST
from lvs_agent.peers_process import wire
from lvs_agent.plan import finishing as plan_finishing


def make_listing(vip, count):
    address = ip_address(vip)
    flows = tuple(messages.Flow((address + 2 + number).packed, 40000, 443) for number in range(count))
    return messages.Listing(address.packed, (address + 1).packed, 300, flows)


def test_long_lists_arrive_whole_in_messages_that_the_link_takes():
    listings = [make_listing("10.0.0.100", 4000), make_listing("fd00::100", 4000)]
    bodies = [wire.encode(part) for part in messages.split(listings)]
    assert max(map(len, bodies)) < LONGEST
    *parts, end = [wire.decode(body).listing for body in bodies]
    assert end is None
    assert messages.join(parts) == listings


def test_claims_arrive_as_they_were_sent():
    claims = messages.Claims(frozenset(ip_address(vip).packed for vip in ("10.0.0.100", "fd00::100")), can_pass=False)
    assert wire.decode(wire.encode(claims)) == claims


@pytest.mark.parametrize(
    "change",
    [{"via": "fd00::1"}, {"via": "10.0.0.1; flush ruleset"}, {"flows": "00"}, {"flows": "zz"}, {"seconds": 0}],
    ids=str,
)
def test_a_wrong_listing_is_malformed(change):
    fields = messages.dump(messages.ListingPart(make_listing("10.0.0.100", 1)))["finishes"]
    with pytest.raises(ValueError, match="finishes"):
        wire.decode(json.dumps({"finishes": {**fields, **change}}).encode())


@pytest.mark.parametrize(
    ("lines", "places"),
    [
        ("", []),
        ("@lvs_agent finish_timeout 0", []),
        ("@lvs_agent finish_timeout 9\n@lvs_agent reset_connections", []),
        ("@lvs_agent finish_timeout 9", [("eth0", "eth0"), ("eth1", "eth1")]),
        ("@lvs_agent finish_timeout 9\nuse_vmac", [("eth0", "vrrp.51"), ("eth1", "eth1")]),
    ],
)
def test_the_interfaces_of_the_vips_that_are_finished(lines, places):
    text = (
        f"vrrp_instance V {{\ninterface eth0\nvirtual_router_id 51\n{lines}\nvirtual_ipaddress {{\n10.0.0.100/24\n}}\n"
        "virtual_ipaddress_excluded {\nfd00::100/64 dev eth1\nfe80::100/64\n}\n}\n"
    )
    planned = plan_finishing.plan(conf.read(text, "file").served)
    assert [(floating.interface, floating.device) for floating in planned.values()] == places
