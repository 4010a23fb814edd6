# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a game day: what its drills become, and each kind of mistake with its path and help."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import plan as drill_plan

ROLE = Path(__file__).parents[3] / "roles" / "drill"
OPTIONS = yaml.safe_load((ROLE / "meta/argument_specs.yml").read_text())["argument_specs"]["variables"]["options"]
SCENARIOS = yaml.safe_load((ROLE / "vars/main.yml").read_text())["drill_scenarios"]
DEFAULTS = yaml.safe_load((ROLE / "defaults/main.yml").read_text())
VARIABLES = {
    **{name: value for name, value in DEFAULTS.items() if name in OPTIONS and "{{" not in str(value)},
    "drill_address": "192.0.2.80",
    "drill_probe_host": "client1",
    "drill_engine": "agent",
    "drill_directors": ["d1", "d2"],
    "drill_real_servers": ["r1", "r2"],
}
HOSTS = ("d1", "d2", "r1", "r2", "client1")


def read(source, confirmed=(), **variables):
    known = drill_plan.Catalogue(OPTIONS, SCENARIOS, HOSTS, {**VARIABLES, **variables}, confirmed)
    return drill_plan.read(yaml.safe_load(source), known, "release")


PLAN = """
name: Before the release
max_blackout: 5
drills:
  - scenario: kill
  - scenario: real_server_killed
    target: r2
    hold: 15
    max_blackout: 2.5
    pause: 60
    confirmed_by: [Anna, Ben]
  - {scenario: standby, interval: 0.05, confirmed_by: ben}
"""


def test_a_plan():
    plan = read(PLAN, confirmed=["ben"])
    assert plan.errors == []
    assert plan.name == "Before the release"
    assert [drill.options for drill in plan.drills] == [
        {"drill_max_blackout": 5, "drill_scenario": "kill"},
        {"drill_max_blackout": 2.5, "drill_scenario": "real_server_killed", "drill_target": "r2", "drill_hold": 15},
        {"drill_max_blackout": 5, "drill_scenario": "standby", "drill_interval": 0.05},
    ]
    assert [drill.pause for drill in plan.drills] == [0, 60, 30]
    assert [drill.unconfirmed for drill in plan.drills] == [[], ["Anna"], []]


@pytest.mark.parametrize("page", ["docs/testing.md", "roles/drill/README.md"])
def test_the_plan_that_the_manual_shows(page):
    text = (ROLE.parents[1] / page).read_text(encoding="utf-8")
    (source,) = [one for one in re.findall(r"```yaml\n(.*?)```", text, re.DOTALL) if "\ndrills:" in "\n" + one]
    assert read(source).errors == []


def test_the_file_names_a_plan_without_a_name():
    assert read("drills: [{scenario: kill}]").name == "release"


@pytest.mark.parametrize(
    ("drill", "path", "message", "help_text"),
    [
        ("scenario: kil", "drills[0].scenario", "there is no scenario 'kil'", "did you mean 'kill'?"),
        ("scenario: earthquake", "drills[0].scenario", "there is no scenario 'earthquake'", "one of all_real_servers, "),
        ("hold: 5", "drills[0].scenario", "this required key is missing", "the scenario, such as kill"),
        ("{scenario: kill, hodl: 5}", "drills[0].hodl", "'hodl' is not a valid key here", "did you mean 'hold'?"),
        ("{scenario: kill, drill_hold: 5}", "drills[0].drill_hold", "there is no 'drill_hold' here", "write hold"),
        ("{scenario: kill, dest: /tmp}", "drills[0].dest", "it does not belong in a plan", "set drill_dest"),
        ("{scenario: kill, hold: 5s}", "drills[0].hold", "'5s' is not a number", "write 5, without a unit"),
        ("{scenario: kill, hold: [5]}", "drills[0].hold", "a list does not belong here", "a number of seconds"),
        ("{scenario: kill, hold: yes}", "drills[0].hold", "a boolean does not belong here", "a number of seconds"),
        ("{scenario: kill, hold: null}", "drills[0].hold", "the value is missing", "a number of seconds"),
        ("{scenario: }", "drills[0].scenario", "the value is missing", "as kill"),
        ("{scenario: kill, protocol: }", "drills[0].protocol", "the value is missing", "one of http, tcp"),
        ("{scenario: kill, gateways: }", "drills[0].gateways", "the value is missing", "a mapping"),
        ("{scenario: kill, directors: }", "drills[0].directors[0]", "the value is missing", "a name"),
        ("", "drills[0]", "the value is missing", "scenario: kill"),
        ("{scenario: kill, address: '192.0.2.80:81'}", "drills[0].address", "not a valid IP address", "192.0.2.80, and port: 81"),
        ("{scenario: kill, address: '[2001:db8::80]:81'}", "drills[0].address", "not a valid IP address", "::80, and port: 81"),
        ("{scenario: kill, address: '2001:db8::80/64'}", "drills[0].address", "not a valid IP address", "write 2001:db8::80,"),
        ("{scenario: kill, address: '[2001:db8::80]'}", "drills[0].address", "not a valid IP address", "write 2001:db8::80,"),
        ("{scenario: kill, address: [2001:db8::80]}", "drills[0].address", "a list does not", "without brackets"),
        ("{scenario: kill, window: 22:00}", "drills[0].window", "YAML reads 22:00 as the number 1320", "in quotes"),
        ("{scenario: kill, window: '24:59-24:30'}", "drills[0].window", "is not a valid time window", "02:00-04:00"),
        ("{scenario: kill, window: '22:00-22:00'}", "drills[0].window", "never opens", "02:00-04:00"),
        ("{scenario: kill, hold: .nan}", "drills[0].hold", "nan is not possible", "0 or more"),
        ("{scenario: kill, port: .inf}", "drills[0].port", "inf is not possible", "0 or more"),
        ("{scenario: kill, gateways: r1}", "drills[0].gateways", "a string does not belong here", "a mapping"),
        ("{scenario: kill, confirmed_by: [a, {}]}", "drills[0].confirmed_by[1]", "a mapping does not", "a name"),
        ("{scenario: kill, hold: 0}", "drills[0].hold", "0 is too short", "more than 0 seconds"),
        ("{scenario: kill, before: 2}", "drills[0].before", "2 is too short", "more than 2 seconds"),
        ("{scenario: kill, hold: 3400}", "drills[0].hold", "3411 seconds together", "3300 at most"),
        ("{scenario: kill, port: 80.5}", "drills[0].port", "80.5 is not possible", "a whole number, 0 or more"),
        ("{scenario: kill, port: 99999}", "drills[0].port", "99999 is not between 0 and 65535", ""),
        ("{scenario: kill, interval: 0.0001}", "drills[0].interval", "0.0001 is not between 0.001 and 10", ""),
        ("{scenario: kill, protocol: htpp}", "drills[0].protocol", "it cannot be 'htpp'", "did you mean 'http'?"),
        ("{scenario: kill, address: vip}", "drills[0].address", "'vip' is not a valid IP address", ""),
        ("{scenario: kill, window: night}", "drills[0].window", "'night' is not a valid time window", "02:00-04:00"),
        ("{scenario: kill, max_lost: -1}", "drills[0].max_lost", "-1 is not possible", "0 or more"),
        ("{scenario: kill, max_blackout: 0}", "drills[0].max_blackout", "no drill can meet this limit", "more than 0.01"),
        ("{scenario: kill, max_blackout: 18}", "drills[0].max_blackout", "no drill can exceed this limit", "less than 18"),
        ("{scenario: kill, max_blackout: 40, hold: 60}", "drills[0].max_blackout", "after 30 seconds", "abort_after"),
        ("{scenario: kill, target: d3}", "drills[0].target", "the inventory has no host 'd3'", "did you mean 'd1'?"),
        ("{scenario: kill, probe_host: web}", "drills[0].probe_host", "the inventory has no host 'web'", "one of client1, "),
        ("{scenario: kill, directors: [d1, dd2]}", "drills[0].directors", "no host 'dd2'", "did you mean 'd2'?"),
        ("{scenario: kill, directors: d1}", "drills[0].directors", "at least two directors", "the group directors"),
        ("{scenario: kill, target: r1}", "drills[0].target", "not possible on r1", "one of d1, d2"),
        ("{scenario: all_real_servers, target: d1}", "drills[0].target", "not among the real servers", "one of r1, r2"),
        ("kill", "drills[0]", "a string does not belong here", "a mapping, such as scenario: kill"),
    ],
)  # fmt: skip
def test_a_mistake_in_a_drill(drill, path, message, help_text):
    (error,) = read(f"drills:\n  - {drill}").errors
    assert error.path == path
    assert message in error.message
    assert help_text in error.help


@pytest.mark.parametrize(
    ("source", "shown"),
    [
        ("- scenario: kill", "top level: error[bad-value]: a list does not belong here\n  help: a mapping with the key drills"),
        ("", "top level: error[missing-keyword]: the plan is empty\n  help: a mapping with the key drills"),
        ("name: x", "drills: error[missing-keyword]: this required key is missing"),
        ("drills: {scenario: kill}", "drills: error[missing-keyword]: a mapping does not belong here"),
        ("drils: []", "drils: error[unknown-option]: 'drils' is not a valid key here\n  help: did you mean 'drills'?"),
        ("{holt: 5, drills: [{scenario: kill}]}", "holt: error[unknown-option]: 'holt' is not a valid key here\n  help: did you mean 'hold'?"),
        ("{max_blackout: 99, drills: [{scenario: kill}, {scenario: stop}]}", "max_blackout: error[contradiction]: the drill ends"),
    ],
)  # fmt: skip
def test_a_mistake_beside_the_drills(source, shown):
    assert read(source).errors[0].render().startswith(shown)


def test_a_mistake_is_told_once():
    """A misspelt option is not missing as well, and what holds for all drills is wrong once."""
    assert len(read("{adress: 192.0.2.80, drills: [{scenario: kill}]}", drill_address="").errors) == 1
    assert len(read("{max_blackout: 99, drills: [{scenario: kill}, {scenario: stop}]}").errors) == 1


def test_all_mistakes_at_once():
    plan = read("drills: [{scenario: kil}, {scenario: stop, hold: 5s, target: d9}, {scenario: stop, port: x}]")
    assert [error.path for error in plan.errors] == [
        "drills[0].scenario", "drills[1].hold", "drills[1].target", "drills[2].port"
    ]  # fmt: skip


@pytest.mark.parametrize(
    ("variables", "path"),
    [
        ({"drill_address": ""}, "drill_address"),
        ({"drill_probe_host": ""}, "drill_probe_host"),
        ({"drill_hold": "long"}, "drill_hold"),
        ({"drill_engine": "keepalived"}, "drills[0].scenario"),
    ],
)
def test_what_the_inventory_gives_counts_too(variables, path):
    (error,) = read("drills: [{scenario: takeover}]", **variables).errors
    assert error.path == path


@pytest.mark.parametrize("window", ["", "02:00-04:00", "22:00-24:00", "00:00-24:59", "22:00-02:00"])
def test_a_window_that_opens(window):
    assert read(f"drills: [{{scenario: kill, window: '{window}'}}]").errors == []
