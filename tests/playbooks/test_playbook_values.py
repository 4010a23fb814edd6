# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""From the variables of a play to its plan. This code needs Ansible, which the unit tests on Python 3.9 lack."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import playbook_values

VIP = "192.0.2.80"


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
    plan = playbook_values.dump_plan(hostvars, groups, "supply")
    assert plan["requests"]["d1"] == {"hosts": {"d2": []}}
    assert playbook_values.list_hosts(hostvars, groups, "supply") == ["d1", "d2"]
    assert playbook_values.dump_plan(hostvars, groups, "supply", hosts=["r1"])["requests"] == {}


def plan_new_preference(play, **settings):
    """d1 has three connections on a floating IP, and d2 gets the higher priority."""

    def derive(priority):
        keywords = f"interface eth0\nvirtual_router_id 51\npriority {priority}"
        text = f"vrrp_instance V {{\n{keywords}\nvirtual_ipaddress {{\n{VIP}\n}}\n}}\n"
        return expectations.derive(conf.read(text, "keepalived.conf").document)

    def make_variables(priority, holds):
        report = {"engine": "agent", "overrides": [], "holds": holds, "table": {}, "connections": {}, "instances": {}}
        return {
            **settings,
            "lvs_change": {"kind": "site", "time": 1},
            "lvs_checked": {"tags": ["directors"], "expected": {"default": {"directors": wanted}}},
            "lvs_health_first": {"engine": "agent", "report": {"director": {**report, "sockets": {VIP: 3}}}},
            "lvs_inspection": {
                "standing": DirectorStanding("old", "agent", holds).dump(),
                "revision": "new",
                "differs": ["file"],
                "expected": derive(priority),
            },
        }

    wanted = {"d1": derive(190), "d2": derive(200)}
    hostvars = {"d1": make_variables(200, [VIP]), "d2": make_variables(190, [])}
    return playbook_values.dump_plan(hostvars, {"all": list(hostvars), "directors": list(hostvars)}, play)


def test_the_forecast_follows_from_what_the_play_has_read():
    sentence = f"  VIP {VIP} will move from d1 to d2; its 3 open connections will break"
    assert plan_new_preference("prepare")["forecast"][1:] == [sentence]
    assert sentence in plan_new_preference("report", lvs_strict=True)["failure"].splitlines()
    assert not plan_new_preference("report", lvs_strict="yes", lvs_accept_forecast="true")["failure"]
    assert "lvs_strict: 'ture' is neither true nor false" in plan_new_preference("report", lvs_strict="ture")["failure"]
