# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exposition by the rules of the text format and of promtool, and what is made of the names."""

from __future__ import annotations

import importlib.machinery
import importlib.util
import json
import re
from pathlib import Path

import pytest
import yaml

from lvs_agent.monitoring import metrics

ROOT = Path(__file__).parents[3]
NASTY = 'x"y\\z\nw'
CHECK = {"check": "TCP_CHECK", "target": "192.0.2.1:80", "up": True, "has_run": True, "took": 0.001}
COUNTED = ("conns", "inpkts", "outpkts", "inbytes", "outbytes", "cps", "inpps", "outpps", "inbps", "outbps")
TRAFFIC = dict(zip(COUNTED, range(1, 11)))
LOAD = {"share": 40, "moving_to": 30, "drained": False, "most_connections": None}
STATUS = {
    "version": "1.0",
    "problems": [{"code": "kernel-refuses", "severity": "critical", "subject": "", "text": each} for each in "ab"],
    "config": {"loaded_at": 1e9, "last_refusal": [], "reloads": {"accepted": 2, "refused": 1}},
    "processes": {"vrrp": {"pid": 5, "deaths": 0}, "checker": {"pid": None, "deaths": 3, "silent": True}},
    "vrrp": {
        "instances": {
            NASTY: {
                "state": "MASTER",
                "since": 1.5,
                "standby": False,
                "priority": 100,
                "effective_priority": 254,
                "tracked": [
                    {
                        "kind": "script",
                        "name": "web",
                        "state": "down",
                        "failing": True,
                        "weight": -20,
                        "reverse": False,
                        "priority_change": -20,
                        "fault": False,
                        "last": "exit status 1",
                        "output": 'no "web"\nat all',
                        "unchecked": False,
                    },
                ],
                "counters": {"advert_sent": 7},
                "discards": {"checksum": 1},
            }
        },
        "mastership": {NASTY: {"asked": "takeover", "seconds_left": 12.5}},
        "lateness_seconds": 0.25,
        "stalls": 0,
    },
    "peers": {
        "directors": {"192.0.2.3": {"answers": True}},
        "missing_share": 0.25,
        "probes": {"total": 3, "failed": 1, "targets": {"TCP 192.0.2.80:80": {"state": "failed", "text": ""}}},
        "shares": {"192.0.2.80": {"share": 0.5}},
    },
    "segment": {"findings": [{"code": "vrid-clash"}, {"code": "vrid-clash"}]},
    "checker": {
        "kernel": "ok",
        "certificates": [{"service": "[192.0.2.80]:tcp:80", "server": NASTY, "expires_at": 2e9}],
        "services": [
            {
                "name": "[192.0.2.80]:tcp:80",
                "traffic": TRAFFIC,
                "backup_pool": {"in": False, "threshold": 100},
                "quorum_up": True,
                "sorry_server": {"name": "s", "in": False},
                "servers": [
                    {
                        "name": "one",
                        "label": "r1",
                        "since_seconds": 4.5,
                        "transitions": 2,
                        "alive": True,
                        "configured_weight": 5,
                        "runtime_weight": 3,
                        "standby": True,
                        "backup": True,
                        "weight": 3,
                        "load": LOAD,
                        "checks": [CHECK, CHECK],
                        "traffic": {**TRAFFIC, "active": 2, "inactive": 1},
                    },
                    {
                        "name": "two",
                        "alive": False,
                        "configured_weight": 5,
                        "runtime_weight": 3,
                        "standby": True,
                        "backup": True,
                        "weight": None,
                        "checks": [{"check": "TCP_CHECK", "up": False}],
                    },
                ],
            }
        ],
        "counters": {"changes": 4, "refused": 0, "repaired": 1, "checks": 9, "lateness": 0.01},
        "announced": {
            "addresses": {"192.0.2.80": "announced", "192.0.2.81": "last resort", "192.0.2.82": "withdrawn"},
            "routers": {"192.0.2.1": "Established", "192.0.2.2": "Connect"},
        },
        "drains": [{"server": "192.0.2.1"}, {"server": "192.0.2.1", "maintenance": "/m"}, {"server": "192.0.2.1"}],
    },
}
SAMPLE = re.compile(
    r'^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{((?:[a-zA-Z_]\w*="(?:[^"\\\n]|\\\\|\\"|\\n)*",?)*)\})? (-?[0-9.]+(?:e[+-]?\d+)?)$'
)


def parsed(text: str):
    """The exposition by the format's own grammar: families in one piece each, HELP and TYPE before their samples."""
    assert text.endswith("\n")
    families, current, seen = {}, "", set()
    for line in text.splitlines():
        if line.startswith("# HELP "):
            current = line.split()[2]
            assert current not in families, "a family in two pieces"
            families[current] = {"samples": {}}
        elif line.startswith("# TYPE "):
            assert line.split()[2] == current
            families[current]["type"] = line.split()[3]
        else:
            match = SAMPLE.match(line)
            assert match, line
            assert match[1] == current
            assert (match[1], match[2]) not in seen, "one sample twice"
            seen.add((match[1], match[2]))
            families[current]["samples"][match[2] or ""] = float(match[3])
    return families


def test_exposition() -> None:
    families = parsed(metrics.render(STATUS))
    assert set(families) == {family.full for family in metrics.FAMILIES}
    escaped = 'x\\"y\\\\z\\\\nw'
    state = families["lvs_agent_vrrp_state"]["samples"]
    assert state[f'vrrp_instance="{escaped}",state="MASTER"'] == 1
    assert sum(state.values()) == 1
    tracked = f'vrrp_instance="{escaped}",kind="script",name="web"'
    assert families["lvs_agent_vrrp_tracked_failing"]["samples"] == {tracked: 1}
    assert families["lvs_agent_vrrp_tracked_priority_change"]["samples"] == {tracked: -20}
    assert families["lvs_agent_vrrp_tracked_unchecked"]["samples"] == {tracked: 0}
    result = r'state="down",last="exit status 1",output="no \"web\"\\nat all"'
    assert families["lvs_agent_vrrp_tracked_info"]["samples"] == {f"{tracked},{result}": 1}
    assert families["lvs_agent_real_server_weight"]["samples"] == {
        'virtual_server="[192.0.2.80]:tcp:80",real_server="one"': 3
    }
    assert len(families["lvs_agent_check_up"]["samples"]) == 3
    assert sorted(families["lvs_agent_real_server_drained"]["samples"].values()) == [1, 1]
    assert list(families["lvs_agent_router_session_up"]["samples"].values()) == [1, 0]
    assert list(families["lvs_agent_announced"]["samples"].values()) == [1, 0.5, 0]
    assert families["lvs_agent_child_up"]["samples"] == {'child="vrrp"': 1, 'child="checker"': 0}


@pytest.mark.parametrize("missing", [{"vrrp": None}, {"checker": None}, {"vrrp": None, "checker": None}])
def test_children_that_are_away(missing) -> None:
    families = parsed(metrics.render({**STATUS, **missing}))
    assert "lvs_agent_info" in families
    assert all(family["samples"] for family in families.values())


@pytest.mark.parametrize("family", metrics.FAMILIES, ids=lambda family: family.name)
def test_promtool_has_nothing_to_say(family) -> None:
    """The checks of `promtool check metrics`: counters end in _total and nothing else does, base units, no type in names."""
    assert re.fullmatch(r"[a-z][a-z0-9_]*", family.name)
    assert family.kind in ("counter", "gauge")
    assert family.name.endswith("_total") is (family.kind == "counter")
    assert not re.search(r"(milli|micro|minutes|hours|gauge|counter|_count$|_sum$|_bucket$)", family.name)
    assert family.text.endswith(".")
    assert "\n" not in family.text
    assert not {"instance", "job", "cluster", "le", "quantile"} & set(family.labels)


def test_the_cluster_is_a_label_of_every_sample() -> None:
    families = parsed(metrics.render(STATUS, 'web "1"'))
    labels = [label for family in families.values() for label in family["samples"]]
    assert labels
    assert all(label.startswith('cluster="web \\"1\\""') for label in labels)


def tool():
    loader = importlib.machinery.SourceFileLoader("monitoring", str(ROOT / "tools" / "write-monitoring"))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("monitoring", loader))
    loader.exec_module(module)
    return module


def test_rules_and_dashboard_are_what_the_tool_makes() -> None:
    generator = tool()
    for name, make in generator.GENERATORS.items():
        assert (generator.FOLDER / name).read_text() == make(), "run tools/write-monitoring"


def expressions():
    generator = tool()
    rules = yaml.safe_load(generator.rules())["groups"][0]["rules"]
    assert len({rule["alert"] for rule in rules}) == len(rules)
    panels = json.loads(generator.dashboard())["panels"]
    assert len({panel["id"] for panel in panels}) == len(panels)
    alerts = [(rule["alert"], rule["expr"], rule["annotations"]["summary"]) for rule in rules]
    return alerts + [
        (panel["title"], panel["targets"][0]["expr"], panel["targets"][0]["legendFormat"]) for panel in panels
    ]


@pytest.mark.parametrize(("name", "expression", "text"), expressions())
def test_every_name_and_label_is_declared(name: str, expression: str, text: str) -> None:
    used = set(re.findall(r"\blvs_agent_\w+", expression))
    assert used or "up{" in expression
    assert used <= set(metrics.BY_NAME), name
    labels = {label for each in used for label in metrics.BY_NAME[each].labels} | {"instance", "job", "cluster"}
    asked = set(re.findall(r"[{,]\s*(\w+)\s*[=!]", expression)) | set(
        re.findall(r"\{\{\s*(?:\$labels\.)?(\w+)\s*\}\}", text)
    )
    for group in re.findall(r"by \(([^)]*)\)", expression):
        asked |= {each.strip() for each in group.split(",")}
    assert asked <= labels, (name, asked - labels)
    for each in used:  # a counter is looked at as a rate, a gauge never
        counts = metrics.BY_NAME[each].kind == "counter"
        assert bool(re.search(rf"(rate|increase)\({each}", expression)) is counts, name
    assert expression.count("(") == expression.count(")")
