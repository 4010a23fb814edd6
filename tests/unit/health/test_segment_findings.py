# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about a segment from the views of its hosts. test_segment_frames.py in the lab has real frames."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.segment import findings, frames, local_findings, rules
from ansible_collections.lvs.cluster.plugins.module_utils.segment.findings import DIRECTOR, REAL_SERVER, Cluster

from .clusters import ADDRESSES, MACS, VIP

ROLES = {"d1": DIRECTOR, "d2": DIRECTOR, "r1": REAL_SERVER}
CLUSTER = Cluster((VIP,), ROLES, {"r1": (ADDRESSES["d1"],)})


def observe(sender=None, how="reply"):
    """The views of all hosts. d1 has seen `sender` use the virtual address."""
    empty = {"seconds": 3.0, "asked": 3, "sysctl": {}, "route": None}
    views = {
        host: {**empty, "mac": MACS[host], "addresses": [[ADDRESSES[host], "eth0"]], "sightings": [], "adverts": []}
        for host in ROLES
    }
    if sender:
        views["d1"]["sightings"].append({"address": VIP, "mac": MACS[sender], "how": how, "count": 3, "span": 3.0})
    return views


@pytest.mark.parametrize(("device", "must_move"), [("eth0", True), ("lo", False), ("tunl0", False)])
def test_sysctls_do_not_hide_an_address_on_the_interface_that_is_asked(device, must_move):
    views = observe("r1")
    views["r1"]["addresses"].append([VIP, device])
    (finding,) = findings.answers(CLUSTER, views, VIP)
    assert (finding.code, finding.host) == ("answers-for-vip", "r1")
    assert finding.remedy.endswith(rules.REAL_SERVER_ARP)
    assert (f"dev {device}" in finding.remedy) == must_move


@pytest.mark.parametrize(("sender", "hosts"), [("r1", ["r1"]), ("d2", [])])
def test_only_a_director_may_ask_with_the_virtual_address(sender, hosts):
    views = observe(sender, "request")
    assert [one.host for one in findings.leaks(CLUSTER, views, VIP)] == hosts
    own = local_findings.Own("d1", (local_findings.Router(51, (VIP,)),), {MACS["r1"]: "r1"})
    assert [one.host for one in local_findings.judge(own, views["d1"]) if one.code == "vip-as-sender"] == hosts


@pytest.mark.parametrize(("addresses", "hosts"), [(["192.0.2.81", VIP], []), ([VIP], ["d2"])])
def test_two_directors_with_one_vrid_must_name_the_same_addresses(addresses, hosts):
    views, advert = observe(), {"vrid": 51, "version": 2, "priority": 100, "interval": 1.0, "sent": False}
    views["r1"]["adverts"] = [
        {**advert, "source": ADDRESSES[host], "mac": MACS[host], "addresses": own, "count": count}
        for host, own, count in (("d1", [VIP, "192.0.2.81"], 3), ("d2", addresses, 1))
    ]
    assert [(one.code, one.host) for one in findings.clashes(CLUSTER, views)] == [("vrid-clash", one) for one in hosts]


def test_a_route_that_was_not_observed_is_no_fault():
    views = observe()
    assert findings.routes(CLUSTER, views) == findings.routes(CLUSTER, {"d1": views["d1"]}) == []
    views["r1"]["route"] = {"via": "192.0.2.254"}
    assert [one.code for one in findings.routes(CLUSTER, views)] == ["route-back"]


def test_a_frame_of_another_protocol_is_ignored():
    assert frames.read(bytes(12) + b"\x88\xcc" + bytes(46)) is None
