# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `conntrack_sync` beside `vip` gives each director, and which clusters are refused."""

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host import firewall
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, director_needs

from .inventories import GROUPS, inventory, make_facts

ROUTER = {"vip": ["192.0.2.80", "10.1.0.254"], "conntrack_sync": True}


def check_pair(description, directors=("d1", "d2"), engine="agent"):
    hosts = {
        name: {
            "ansible_facts": make_facts(eth0=[f"192.0.2.{last}/24"], eth1=[f"10.1.0.{last}/24"]),
            "director_engine": engine,
            "lvs_address": f"10.1.0.{last}",
            "lvs_cluster": description,
        }
        for last, name in enumerate(directors, 1)
    }
    known = inventory(description, {**GROUPS, "all": [*directors, "r1", "r2"], "directors": list(directors)}, **hosts)
    return check.check_cluster(list(directors), known), known


def test_the_old_master_neither_finishes_nor_resets_what_the_new_one_forwards():
    document = check_pair(ROUTER)[0].documents["d1"]
    assert document.global_defs.conntrack_sync
    assert {(one.finish_timeout, one.reset_connections) for one in document.vrrp_instances} == {(None, None)}


@pytest.mark.parametrize("is_on", [True, False])
def test_the_firewall_opens_only_for_the_partner(is_on):
    outcome, known = check_pair({**ROUTER, "conntrack_sync": is_on})
    needs = director_needs.all_needs(outcome.documents["d1"], "d1", known)
    passages, _unknown = firewall.passages(needs["firewall"], {"eth0": ["192.0.2.1/24"], "eth1": ["10.1.0.1/24"]})
    opened = [one for one in passages if one.kind == "conntrackd"]
    assert opened == [firewall.Passage("conntrackd", "eth1", 4, ("10.1.0.2",), 3780)] * is_on
    assert needs["modules"] == ["nf_conntrack_netlink"] * is_on


@pytest.mark.parametrize(
    ("changes", "options", "text"),
    [
        ({}, {"directors": ("d1", "d2", "d3")}, "needs a pair, but there are 3 directors"),
        ({}, {"engine": "keepalived"}, "conntrack_sync"),
        ({"peer_link": False}, {}, "remove `peer_link: false`"),
        ({"vip": ["192.0.2.80", {"address": "10.1.0.254", "directors": ["d2", "d1"]}]}, {}, "one master for all VIPs"),
        ({"conntrack_sync": "eth1"}, {}, "lvs_cluster.conntrack_sync"),
    ],
)
def test_what_conntrackd_cannot_do_is_refused(changes, options, text):
    errors = "\n".join(check_pair({**ROUTER, **changes}, **options)[0].errors)
    assert text in errors
    assert "global_defs" not in errors
