# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""From the variables of a play to its plan. This code needs Ansible, which the unit tests on Python 3.9 lack."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import playbook_values


def test_a_director_without_the_drains_asks_the_other_one():
    def make_variables(engine, overrides):
        report = {"engine": engine, "overrides": overrides, "holds": [], "table": {}}
        return {
            "lvs_change": {"kind": "site", "time": 1},
            "lvs_changes_directors": True,
            "lvs_health_first": {"report": {"director": report}},
            "lvs_inspection": {
                "standing": DirectorStanding("none").dump(),
                "version": "ab",
                "settled": bool(engine),
            },
        }

    hostvars = {"d1": make_variables("", None), "d2": make_variables("agent", ["the drain of r1"])}
    groups = {"all": list(hostvars), "directors": list(hostvars)}
    forecast = playbook_values.dump_plan(hostvars, groups, "prepare")
    assert forecast["forecast"] == ["Forecast: clients will notice nothing."]
    plan = playbook_values.dump_plan(hostvars, groups, "prepare", forecast["position"])
    assert plan["requests"]["d1"] == {"hosts": {"d2": []}}
    assert playbook_values.list_hosts(hostvars, groups, "prepare") == ["d1", "d2"]
    assert playbook_values.dump_plan(hostvars, groups, "prepare", hosts=["r1"])["requests"] == {}
