# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface on which a segment is looked at comes from the cluster's description, never from a guess."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.segment_interface import Place, place

from .inventories import CLUSTER, ROUTER, inventory

BOND = {**CLUSTER, "vrrp_instances": [{**ROUTER, "interface": "bond0.5"}]}
TWO = [
    ROUTER,
    {**ROUTER, "name": "I", "virtual_router_id": 52, "interface": "eth1", "virtual_ipaddress": ["10.0.0.1/24"]},
]


@pytest.mark.parametrize(
    ("host", "expected"),
    [("d1", Place("bond0.5", [])), ("r1", Place("", ["192.0.2.1", "192.0.2.2", "192.0.2.80"]))],
)
def test_a_director_s_own_interface_and_the_way_to_the_directors_for_others(host, expected):
    assert place(host, ["192.0.2.80"], inventory(BOND)) == expected


@pytest.mark.parametrize("addresses", [["192.0.2.99"], ["192.0.2.80", "10.0.0.1"]])
def test_an_address_that_is_nobody_s_or_two_interfaces(addresses):
    known = inventory({**CLUSTER, "vrrp_instances": TWO})
    with pytest.raises(ValueError, match="nothing was probed"):
        place("d1", addresses, known)
