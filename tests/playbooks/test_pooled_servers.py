# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From a director's inspection to the servers of DNS pools that a change need not reach."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.lvs.cluster.plugins.action import director_drift_info
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding, Entry
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.results import Run
from health.clusters import expect, router, service
from plugin_utils.inventories import GROUPS, inventory

POOL = router() + service(extra="@lvs_agent dns_pool web.test {\n@lvs_agent network 192.0.2.0/28\n@lvs_agent }")


@pytest.mark.parametrize(
    ("running", "revision", "pooled"),
    [(POOL, "a", ("r3",)), (POOL, "edited", ()), (POOL.replace("/28", "/29"), "a", ())],
    ids=["same", "unconfirmed", "wider"],
)
def test_only_a_confirmed_and_unchanged_pool_counts(monkeypatch, running, revision, pooled):
    standing = DirectorStanding(revision, "agent", history=(Entry("a"),)).dump()
    looked = {"differs": ["file"], "standing": standing, "director": {"engine": "agent"}, "leaves": False}
    monkeypatch.setattr(director_drift_info.steps, "run_reading", lambda *_args: looked)
    task = Mock(args={"revision": "b"}, async_val=0, check_mode=False)
    action = director_drift_info.ActionModule(task, Mock(), Mock(), Mock(), Mock(), None)
    monkeypatch.setattr(action, "_execute_module", lambda **_args: {"standing": standing, "expected": expect(running)})
    variables = {
        "inventory_hostname": "d1",
        "lvs_change": {"kind": "site"},
        "lvs_checked": {"expected": {"default": {"directors": {"d1": expect(POOL)}}}},
        "lvs_health_first": {"report": {"director": None}},
    }
    variables["lvs_inspection"] = action.run(None, variables)
    groups = {**GROUPS, "real_servers": ["r1", "r2", "r3"]}
    hosts = inventory(None, groups, d1=variables, r3={"lvs_address": "192.0.2.13"})
    assert Run(hosts).read_change().clusters["default"].pooled == pooled
