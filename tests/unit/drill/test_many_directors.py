# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drills where all directors serve the address: behind routers (announce), and on one segment (active_active)."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drill import proof
from ansible_collections.lvs.cluster.plugins.module_utils.segment import findings, observe
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import routers, segment_interface
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import bounds, failover_time

from lvs_agent.peers.returning import SILENCE
from lvs_agent.plan.announced import PROTOCOL
from lvs_agent.shares.rules import shared_mac

from .test_shared_address import CLUSTER, VIP, view

OWN = "02:00:00:00:00:01"
ROUTED = "global_defs {\n@lvs_agent announce_table 9651\n}\n"
PAIR = f"vrrp_instance V {{\ninterface eth0\nvirtual_router_id 51\npriority 128\nvirtual_ipaddress {{\n{VIP}\n}}\n}}\n"
SHARED = PAIR.replace("priority", "@lvs_agent active_active 1\npriority")


def test_the_numbers_are_those_of_the_agent():
    assert (observe.ROUTE_PROTOCOL, bounds.SILENCE) == (PROTOCOL, SILENCE)


@pytest.mark.parametrize(("announcing", "codes"), [(["dir1", "dir2"], []), (["dir2"], []), ([], ["no-holder"])])
def test_behind_routers_a_director_has_to_announce(announcing, codes):
    quiet = {**view(OWN, OWN), "addresses": [], "sightings": [], "routed": [VIP]}
    views = {host: {**quiet, "announced": [VIP] * (host in announcing)} for host in CLUSTER.roles}
    assert [each.code for each in findings.judge(CLUSTER, views)] == codes
    assert findings.mode(CLUSTER, views, VIP) == "announce"
    # A probe that gets no MAC address asks for no proof.
    assert [host for host in views if proof.macs(VIP, views[host])] == announcing


@pytest.mark.parametrize(("shared", "vrid", "refused"), [(True, 51, False), (True, 52, True), (False, 51, True)])
def test_only_the_shared_mac_address_of_this_cluster_is_a_proof(shared, vrid, refused):
    seen = {**view(OWN, shared_mac(vrid).hex(":")), "adverts": [{"vrid": 51, "sent": True, "addresses": [VIP]}]}
    known = proof.macs(VIP, seen, shared=shared)
    assert bool(proof.refusal(VIP, {"via": "", "dev": "eth0"}, seen["sightings"], known)) == refused


@pytest.mark.parametrize(
    ("text", "seconds"),
    [(ROUTED, [9, 0, 0, 0]), (SHARED, [4, 1, 1, 0]), (PAIR, [3.5, 0.5, 0, 0])],
    ids=["announce", "active_active", "vrrp"],
)
def test_the_theory_follows_the_files(text, seconds):
    kinds = ("silent", "graceful", "planned", "none")
    assert [failover_time.bound(kind, {"d1": text, "d2": text}, "d1", VIP, 9).seconds for kind in kinds] == seconds


@pytest.mark.parametrize(
    ("host", "address", "near"),
    [("d1", VIP, ["10.2.0.1"]), ("r1", VIP, ["10.2.0.2", "10.2.0.1"]), ("d1", "10.1.0.9", [])],
)
def test_the_segment_is_that_of_the_routers(host, address, near):
    service = {"address": VIP, "port": 80, "protocol": "TCP", "lvs_method": "DR", "real_servers": "real_servers"}
    description = {
        "announce": {"as": 65010, "routers": [{"address": "10.2.0.1", "as": 65000}]},
        "virtual_servers": [service],
    }
    hosts = {"d1": {"lvs_address": "10.2.0.2", "lvs_cluster": description}, "r1": {"lvs_address": "10.2.0.3"}}
    known = Inventory({"all": list(hosts), "directors": ["d1"], "real_servers": ["r1"]}, hosts.__getitem__)
    assert routers.near(host, [address], known) == near
    if near:
        assert segment_interface.place(host, [address], known) == ("", near)
