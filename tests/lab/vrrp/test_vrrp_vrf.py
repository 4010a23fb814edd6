# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A macvlan is in the VRF of the interface below it."""

from __future__ import annotations

import json

import pytest
from netns import becomes
from vrrp_pair import instance
from vrrp_segment import VIP, segment

pytestmark = pytest.mark.uml(limit=300)


@pytest.fixture
def lan():
    with segment() as hosts:
        yield hosts


def test_a_macvlan_follows_its_interface_into_a_vrf_and_out(lan) -> None:
    def vrf() -> str:
        return json.loads(lan.d1.run("ip", "-j", "link", "show", "vrrp.51"))[0].get("master", "")

    lan.d1.batch("link add blue type vrf table 10", "link set blue up", "link set eth0 master blue")
    lan.d1.serve(instance(100, "use_vmac"))
    becomes(lan.holders, ["d1"])
    assert vrf() == "blue"
    assert f"local {VIP}" in lan.d1.run("ip", "route", "show", "table", "10")
    lan.resolve()
    assert lan.neighbour() == "00:00:5e:00:01:33"
    lan.d1.batch("link set eth0 nomaster")
    becomes(lambda: (vrf(), lan.holders()), ("", ["d1"]))
    lan.d1.batch("link set eth0 master blue")
    becomes(lambda: (vrf(), lan.holders()), ("blue", ["d1"]))
