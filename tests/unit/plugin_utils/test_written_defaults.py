# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which defaults of the short form the user has replaced, for each VIP and service. The forecast names the others."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import survey

A, B = "192.0.2.8", "192.0.2.80"
WEB = {"type": "http", "real_servers": ["192.0.2.11"]}
HASHED = {**WEB, "lvs_sched": "sh"}


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({"vip": [A, {"address": f"{B}/24", "nopreempt": True}]}, {B: ["nopreempt"]}),
        ({"vip": [A, B], "advert_int": 2}, {A: ["advert_int"], B: ["advert_int"]}),
        ({"vip": A, "services": [HASHED, {**WEB, "port": 81}]}, {f"TCP {A}:80": ["lvs_sched"]}),
        ({"vip": [A, B], "services": [{**WEB, "vip": A}, {**HASHED, "vip": B}]}, {f"TCP {B}:80": ["lvs_sched"]}),
    ],
)
def test_a_keyword_counts_only_where_it_applies(keys, expected):
    description = {"interface": "eth0", **keys}
    groups = {"all": ["d1"], "directors": ["d1"]}
    inventory = Inventory(groups, lambda _name: {"ansible_host": "192.0.2.1", "lvs_cluster": description})
    document = conf.read(render.of_host(description, "d1", inventory, "lvs_cluster").text, "d1").document
    (cluster,) = survey.describe_clusters({"d1": document}, inventory, {"d1": "digest"}).values()
    assert {name: words for name, words in cluster["written"].items() if words} == expected
