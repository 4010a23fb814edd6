# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Metrics and alert rules by Prometheus' own promtool: what is exposed, what the rules say, when each alert fires."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pages
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.monitoring import exporter_metrics, metrics

ROOT = Path(__file__).parents[3]
RULES = ROOT / "extensions" / "monitoring" / "lvs-agent.rules.yml"
PROMTOOL = ROOT / ".cache" / "promtool" / "promtool"
sys.path.insert(0, str(ROOT / "tests" / "unit" / "monitoring"))

from test_dumps import CONF  # noqa: E402 - the unit tests' own
from test_dumps import STATUS as WATCHED  # noqa: E402 - as above
from test_metrics import STATUS  # noqa: E402 - as above, every family in it

D1, D2 = 'instance="d1"', 'instance="d2"'
VI, VS, RS = 'vrrp_instance="VI_1"', 'virtual_server="V"', 'real_server="R"'
NEVER = "0x4000"
STALLED = {f"lvs_agent_vrrp_lateness_seconds{{{D1}}}": "0x10 0.7x4000"}
# Of each alert: series on which it fires in the end, and series on which it does not; a value a minute.
FIRES = {
    "LvsAgentDown": ({'up{job="lvs-agent",instance="d1"}': NEVER}, {'up{job="lvs-agent",instance="d1"}': "1x4000"}),
    "LvsProblem": (
        {f'lvs_agent_problem{{code="no-ipvs",level="critical",{D1}}}': "1x4000"},
        {
            f'lvs_agent_problem{{code="director-silent",level="warning",{D1}}}': "1x4000",
            f'lvs_agent_problem{{code="not-announced",level="critical",{D1}}}': "1x4000",
        },
    ),
    "LvsStatusNotClean": (
        {f'lvs_agent_problem{{code="director-silent",level="warning",{D1}}}': "1x4000"},
        {
            f'lvs_agent_problems{{level="warning",{D1}}}': "1x4000",
            f'lvs_agent_problem{{code="server-drained",level="warning",{D1}}}': "1x4000",
        },
    ),
    "LvsCertificateNotRenewed": (
        {f'lvs_agent_problem{{code="certificate-expiring",level="warning",{D1}}}': "1x4000"},
        {f'lvs_agent_problem{{code="certificate-expired",level="critical",{D1}}}': "1x4000"},
    ),
    "LvsNoMaster": (
        {f'lvs_agent_vrrp_state{{{VI},state="MASTER",{D1}}}': NEVER},
        {f'lvs_agent_vrrp_state{{{VI},state="MASTER",{d}}}': v for d, v in ((D1, NEVER), (D2, "1x4000"))},
    ),
    "LvsTwoMasters": (
        {f'lvs_agent_vrrp_state{{{VI},state="MASTER",{d}}}': "1x4000" for d in (D1, D2)},
        {f'lvs_agent_vrrp_state{{{VI},state="MASTER",{d}}}': v for d, v in ((D1, NEVER), (D2, "1x4000"))},
    ),
    "LvsVrrpFault": (
        {f'lvs_agent_vrrp_state{{{VI},state="FAULT",{D1}}}': "1x4000"},
        {
            f'lvs_agent_vrrp_state{{{VI},state="FAULT",{D1}}}': NEVER,
            f'lvs_agent_vrrp_state{{{VI},state="FAULT",{D2}}}': "1x4000",
            f"lvs_agent_vrrp_standby{{{VI},{D2}}}": "1x4000",
            f"lvs_agent_vrrp_unfit{{{VI},{D1}}}": NEVER,
        },
        {f'lvs_agent_vrrp_state{{{VI},state="FAULT",{D1}}}': NEVER, f"lvs_agent_vrrp_unfit{{{VI},{D1}}}": "1x4000"},
    ),
    "LvsMastershipFlaps": (
        {f'lvs_agent_vrrp_events_total{{{VI},event="transitions",{D1}}}': "0+1x4000"},
        {f'lvs_agent_vrrp_events_total{{{VI},event="advert_sent",{D1}}}': "0+60x4000"},
    ),
    "LvsVrrpLate": (  # a second stall five minutes ago, shorter than the first; one stall a day ago
        {**STALLED, f"lvs_agent_vrrp_stalls_total{{{D1}}}": "0x10 1x1784 2x2000"},
        {**STALLED, f"lvs_agent_vrrp_stalls_total{{{D1}}}": "0x10 1x4000"},
    ),
    "LvsAdvertsDiscarded": (
        {f'lvs_agent_vrrp_discards_total{{{VI},cause="ttl",{D1}}}': "0+60x4000"},
        {f'lvs_agent_vrrp_discards_total{{{VI},cause="own",{D1}}}': "0+60x4000"},
    ),
    "LvsChildDies": (
        {f'lvs_agent_child_deaths_total{{child="vrrp",{D1}}}': "0+1x4000"},
        {f'lvs_agent_child_deaths_total{{child="vrrp",{D1}}}': "3x4000"},
    ),
    "LvsChildAway": (
        {f'lvs_agent_child_up{{child="vrrp",{D1}}}': NEVER},
        {f'lvs_agent_child_up{{child="vrrp",{D1}}}': "1x4000"},
    ),
    "LvsReloadRefused": (
        {f"lvs_agent_config_refused{{{D1}}}": "1x4000"},
        {f"lvs_agent_config_refused{{{D1}}}": NEVER},
    ),
    "LvsQuorumLost": ({f"lvs_agent_quorum_up{{{VS},{D1}}}": NEVER}, {f"lvs_agent_quorum_up{{{VS},{D1}}}": "1x4000"}),
    "LvsRealServerDown": (
        {f"lvs_agent_real_server_up{{{VS},{RS},{D1}}}": NEVER},
        {f"lvs_agent_real_server_up{{{VS},{RS},{D1}}}": "1x4000"},
    ),
    "LvsDrainForgotten": (
        {f'lvs_agent_real_server_drained{{{RS},by="request",{D1}}}': "1x4000"},
        {f'lvs_agent_real_server_drained{{{RS},by="request",{D1}}}': "1x60"},
    ),
    "LvsStandbyForgotten": (
        {f'lvs_agent_problem{{code="in-standby",level="warning",{D1}}}': "1x4000"},
        {f'lvs_agent_problem{{code="in-standby",level="warning",{D1}}}': "1x60"},
    ),
    "LvsNotAnnounced": (
        {f'lvs_agent_announced{{address="A",{d}}}': NEVER for d in (D1, D2)},
        {f'lvs_agent_announced{{address="A",{d}}}': v for d, v in ((D1, NEVER), (D2, "0.5x4000"))},
    ),
    "LvsRouterSessionDown": (
        {f'lvs_agent_router_session_up{{router="R",{D1}}}': NEVER},
        {f'lvs_agent_router_session_up{{router="R",{D1}}}': "1x4000"},
    ),
    "LvsSegmentFinding": (
        {f'lvs_agent_segment_findings{{code="split-brain",{D1}}}': "1x4000"},
        {f'lvs_agent_segment_findings{{code="split-brain",{D1}}}': NEVER},
    ),
    "LvsDirectorSilent": (
        {f'lvs_agent_director_answers{{director="192.0.2.3",{D1}}}': NEVER},
        {f'lvs_agent_director_answers{{director="192.0.2.3",{D1}}}': "1x4000"},
    ),
    "LvsNotServed": (
        {f'lvs_agent_probe_served{{target="192.0.2.80",{D1}}}': NEVER},
        {f'lvs_agent_probe_served{{target="192.0.2.80",{D1}}}': "1x4000"},
    ),
    "LvsConnectionsMissing": (
        {f"lvs_agent_connections_missing_share{{{D1}}}": "0.5x4000"},
        {f"lvs_agent_connections_missing_share{{{D1}}}": "0.05x4000"},
    ),
    "LvsTableAway": (
        {f"lvs_agent_table_reachable{{{D1}}}": NEVER},
        {f"lvs_agent_table_reachable{{{D1}}}": "1x4000"},
    ),
    "LvsTableRefused": (
        {f"lvs_agent_table_refused_total{{{D1}}}": "0+1x4000"},
        {f"lvs_agent_table_refused_total{{{D1}}}": "2x4000"},
    ),
    "LvsTableRepaired": (
        {f"lvs_agent_table_repaired_total{{{D1}}}": "0+1x4000"},
        {f"lvs_agent_table_repaired_total{{{D1}}}": "1x4000"},
    ),
}


def promtool(*words: object, stdin: str = "") -> subprocess.CompletedProcess:
    return subprocess.run([PROMTOOL, *map(str, words)], input=stdin, capture_output=True, text=True, check=False)


def test_what_is_exposed() -> None:
    done = promtool("check", "metrics", stdin=metrics.render(STATUS))
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_the_configuration_of_the_manual_loads_the_rules(tmp_path) -> None:
    (tmp_path / "prometheus.yml").write_text(pages.shown("monitoring#prometheus", "# prometheus.yml"))
    shutil.copy(RULES, tmp_path)
    done = promtool("check", "config", tmp_path / "prometheus.yml")
    assert (done.returncode, "rules found" in done.stdout) == (0, True), done.stderr


def test_with_the_name_of_a_cluster() -> None:
    done = promtool("check", "metrics", stdin=metrics.render(STATUS, "web"))
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


@pytest.mark.parametrize("cluster", ["", "web"])
def test_the_whole_page_with_the_exporters_names(cluster) -> None:
    document = read(CONF, "k.conf").document
    page = metrics.render(STATUS, cluster) + exporter_metrics.render(document, WATCHED, cluster)
    assert page.count("keepalived_vrrp_state{") == 3
    done = promtool("check", "metrics", stdin=page)
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_two_clusters_do_not_mix(tmp_path) -> None:
    """Both call their virtual router VI_1: one has its master, the other has none."""
    rows = [
        {
            "series": f'lvs_agent_vrrp_state{{cluster="{name}",{VI},state="MASTER",instance="{name}-{n}"}}',
            "values": values,
        }
        for name, first in (("web", "1x4000"), ("mail", NEVER))
        for n, values in ((1, first), (2, NEVER))
    ]
    query = 'ALERTS{alertstate="firing"}'
    fired = f'ALERTS{{alertname="LvsNoMaster",alertstate="firing",cluster="mail",severity="critical",{VI}}}'
    expected = {"expr": query, "eval_time": "1h", "exp_samples": [{"labels": fired, "value": 1}]}
    test = {"interval": "1m", "input_series": rows, "promql_expr_test": [expected]}
    path = tmp_path / "two.yml"
    path.write_text(json.dumps({"rule_files": [str(RULES)], "evaluation_interval": "1m", "tests": [test]}))
    done = promtool("test", "rules", path)
    assert done.returncode == 0, done.stdout + done.stderr


def test_promtool_would_have_said_it() -> None:
    done = promtool("check", "metrics", stdin=metrics.render(STATUS).replace("checks_total", "checks_of_all"))
    assert done.returncode != 0
    assert "counter metrics should have" in done.stderr


def test_what_the_rules_say() -> None:
    done = promtool("check", "rules", RULES)
    assert done.returncode == 0, done.stderr
    assert f"SUCCESS: {len(FIRES)} rules found" in done.stdout


@pytest.mark.parametrize(
    "alert", yaml.safe_load(RULES.read_text())["groups"][0]["rules"], ids=lambda each: each["alert"]
)
def test_each_alert_fires_when_it_should_and_only_then(tmp_path, alert) -> None:
    name, rules = alert["alert"], tmp_path / "rules.yml"
    rules.write_text(json.dumps({"groups": [{"name": name, "rules": [alert]}]}))  # each rule runs 1,800 times
    for number, (series, firing) in enumerate(zip(FIRES[name], (True, False, True))):
        rows = [{"series": key, "values": values} for key, values in series.items()]
        query = f'count(ALERTS{{alertname="{name}",alertstate="firing"}}) > 0 or vector(0)'
        expected = {"expr": query, "eval_time": "30h", "exp_samples": [{"labels": "{}", "value": 0}]}
        test = {"interval": "1m", "input_series": rows, "promql_expr_test": [expected]}
        path = tmp_path / f"{number}.yml"
        path.write_text(json.dumps({"rule_files": [str(rules)], "evaluation_interval": "1m", "tests": [test]}))
        done = promtool("test", "rules", path)
        # promtool has no "fires somehow": without firing the query gives 0, and with it the test fails
        assert (done.returncode != 0) == firing, f"{name} {series} {done.stdout}{done.stderr}"
        assert done.returncode == 0 or "got:" in done.stderr + done.stdout


def test_the_dashboard_shows_names_and_keeps_servers_without_one(tmp_path) -> None:
    panels = json.loads(RULES.with_name("lvs-agent.dashboard.json").read_text())["panels"]
    queries = {panel["title"]: panel["targets"][0]["expr"] for panel in panels}
    series = {
        f"lvs_agent_real_server_up{{{VS},{RS},{D1}}}": "0x9",
        f'lvs_agent_real_server_up{{{VS},real_server="S",{D1}}}': "1x9",
        f'lvs_agent_real_server_info{{{VS},{RS},{D1},real_server_name="r1"}}': "1x9",
        f'lvs_agent_virtual_server_info{{{VS},{D1},virtual_server_name="shop",method="DR",scheduler="rr"}}': "1x9",
    }
    expected = {
        "Servers": {f'{{{VS},{RS},real_server_name="r1"}}': 0, f'{{{VS},real_server="S"}}': 1},
        "Servers down": {f'{{{VS},virtual_server_name="shop"}}': 1},
    }
    cases = []
    for title, query in queries.items():
        samples = [{"labels": labels, "value": value} for labels, value in expected.get(title, {}).items()]
        cases.append({"expr": query, "eval_time": "5m", "exp_samples": samples})
    rows = [{"series": key, "values": values} for key, values in series.items()]
    path = tmp_path / "dashboard.yml"
    path.write_text(json.dumps({"tests": [{"interval": "1m", "input_series": rows, "promql_expr_test": cases}]}))
    done = promtool("test", "rules", path)
    assert done.returncode == 0, done.stdout + done.stderr
