# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every run-time code is declared, and status, page, metrics, doctor, verdict and guard follow its declaration."""

from __future__ import annotations

import pathlib
import re
from types import SimpleNamespace
from unittest import mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, observer, views
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_checks, engine_state, snapshot
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import BY_NAME, CODES
from ansible_collections.lvs.cluster.plugins.module_utils.problems.declaration import ERROR, WARNING, Source
from ansible_collections.lvs.cluster.plugins.module_utils.problems.explanation import list_reporters
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    list_status_rows,
    lower_to_warning,
    make_finding,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from lvs_agent.cli import doctor, language, operate, status_text
from lvs_agent.monitoring import metrics, problems
from lvs_agent.monitoring.page.view import View

from .clusters import VIP, WEB, Cluster, links, router

ROOT = pathlib.Path(__file__).parents[3]
CRITICAL = [code for code in CODES if code.level == ERROR]
POOL = f"[{VIP}]:tcp:80"


def for_each(codes):
    return pytest.mark.parametrize("code", codes, ids=lambda code: code.name)


def make_status(*reported):
    config = {"file": "k.conf", "sha256": "", "last_refusal": []}
    status = {"version": "1", "pid": 1, "time": 0, "events": [], "config": config, "processes": {}}
    return {**status, "problems": [list_status_rows([problem])[0] for problem in problems.collect(status, reported)]}


def run_check(monkeypatch, status):
    monkeypatch.setattr(operate.unix, "ask", lambda *_request: {"ok": True, "status": status})
    return operate.status(["--check"])


def run_doctor(monkeypatch, status, of_host=()):
    facts = SimpleNamespace(links=links("192.0.2.1/24"), engines=["lvs-agent"])
    monkeypatch.setattr(doctor.host_io, "read_links", lambda: facts.links)
    monkeypatch.setattr(doctor.host_io, "read_local_networks", list)
    monkeypatch.setattr(doctor.director_io.facts_io, "collect_facts", lambda *_host: facts)
    monkeypatch.setattr(director_checks, "check_director", lambda *_facts: list(of_host))
    monkeypatch.setattr(doctor.director_io, "check_boot", lambda _engine: [])
    monkeypatch.setattr(doctor.director_io, "find_engine", lambda: "agent")
    config = SimpleNamespace(document=conf.read(router(), "k.conf").document, findings=[])
    return [finding[:2] for finding in doctor.examine_host(config, status)]


def run_verdict(status, of_host=(), cluster=None, host="d1"):
    cluster = cluster or Cluster()
    status = {**status, "checker": {"services": [{"name": POOL, "key": WEB}]}}
    with mock.patch.object(director_checks, "check_director", return_value=list(of_host)):
        findings = snapshot.list_findings(cluster.expected, snapshot.Snapshot(None, "agent", status, {}, {}))
    cluster.director(host)["findings"] = list(engine_state.rename_services(findings, status))
    return [problem[:2] for problem in judge_cluster(cluster.survey()).problems]


def run_guard(before, after):
    view = observer.parse_status(after)
    complaints = judge.complaints(observer.parse_status(before), view, view, views.ExpectedState("agent"))
    return [complaint.code for complaint in complaints]


@pytest.fixture(scope="module")
def sources():
    files = [*(ROOT / "agent").rglob("*.py"), *(ROOT / "plugins").rglob("*.py")]
    texts = {file: file.read_text() for file in files if not {"conf", "problems"} & set(file.relative_to(ROOT).parts)}
    return {
        file: text
        for file, text in texts.items()
        if re.search(r"make_finding|Impairment|(records|finding) import [^.]*Finding", text)
    }


def test_the_sources_use_the_declared_codes_and_levels(sources):
    text = "".join(sources.values())
    assert set(re.findall(r'make_finding\(\s*"([\w-]+)"', text)) <= set(BY_NAME)
    for level, name in re.findall(r'\bFinding\(\s*(ERROR|WARNING|level)[^,]*,\s*"([\w-]+)"', text):
        assert level == "WARNING" or BY_NAME[name].level == ERROR, name
        assert name in BY_NAME
    assert [code.name for code in CODES if f'"{code.name}"' not in text] == []


def test_the_declarations_are_consistent():
    assert len(BY_NAME) == sum(1 + len(code.aliases) for code in CODES)
    assert {name for code in CODES for name in code.covered_by} <= {code.name for code in CODES}
    assert [code.name for code in CRITICAL if code.not_in_verdict] == []
    refused = {code.name for code in CODES if Source.HOST | Source.PREFLIGHT in code.sources}
    assert refused == set(director_checks.PREREQUISITES)


@for_each([code for code in CODES if Source.AGENT in code.sources])
def test_a_problem_of_the_agent_reaches_every_reader(code, monkeypatch):
    status = make_status(make_finding(code.name, "", "the cause"))
    is_critical = code.level == ERROR
    assert "! the cause" in status_text.render(status, colour=False)
    assert run_check(monkeypatch, status) == (2 if is_critical else 1)
    assert View(status).verdict.kind == ("bad" if is_critical else "doubt")
    assert list(metrics._problems(status)) == [((code.name, "", "critical" if is_critical else "warning"), 1)]
    assert run_doctor(monkeypatch, status) == [(code.level, code.name)]

    level = code.level if code.fails_clients else WARNING
    assert run_verdict(status) == ([] if code.not_in_verdict else [(level, code.name)])

    is_stuck = code.name in engine_state.STUCK
    assert run_guard(status, status) == [code.name] * is_stuck
    reverts = code.patience is not None and Source.GUARD not in code.sources
    assert run_guard(make_status(), status) == [code.name] * reverts


@for_each([code for code in CRITICAL if Source.HOST in code.sources])
def test_a_fault_of_the_host_reaches_doctor_and_verdict_once(code, monkeypatch):
    finding = make_finding(code.name, WEB, "the cause")
    status = make_status(finding._replace(subject="a sysctl")) if Source.AGENT in code.sources else make_status()
    assert run_doctor(monkeypatch, status, [finding]) == [(ERROR, code.name)]
    assert run_verdict(status, [finding]) == [(ERROR if code.fails_clients else WARNING, code.name)]


@for_each(CRITICAL)
def test_a_reader_is_silent_only_if_no_source_of_it_has_the_code(code, sources):
    """The sources declare the silences, so they must be those whose files name the code."""
    names = [f'"{name}"' for name in (code.name, *code.aliases)]
    files = [file.relative_to(ROOT) for file, text in sources.items() if any(name in text for name in names)]
    assert list_reporters(code)
    is_in_agent = any(file.parts[0] == "agent" and "cli" not in file.parts for file in files)
    is_shared_rule = code.name == "vip-dropped"  # the agent calls file_rules.check_accept_mode
    assert (Source.AGENT in code.sources) == (is_in_agent or is_shared_rule)
    assert (Source.SEGMENT in code.sources) == any("segment" in file.parts for file in files)
    if Source.GUARD in code.sources:
        assert code.patience is not None
        assert any("change" in file.parts or file.name == "engine_state.py" for file in files)


def test_a_warning_of_the_host_does_not_hide_a_critical_problem(monkeypatch):
    problem = make_finding("conntrack", "", "no rule")
    assert run_doctor(monkeypatch, make_status(problem), [lower_to_warning(problem)])[0] == (ERROR, "conntrack")


def test_the_verdict_drops_only_what_it_has_for_that_host_and_subject():
    cluster = Cluster()
    cluster.instance("d2")["state"] = "FAULT"
    for name, codes in (("V", ["no-backup"]), ("other", ["no-backup", "vrrp-fault"])):
        status = make_status(make_finding("vrrp-fault", name, "in FAULT"))
        assert [code for _level, code in run_verdict(status, cluster=cluster, host="d2")] == codes
    status = make_status(make_finding("all-servers-down", POOL, "down"))
    for host, expected in (("d1", (ERROR, "no-server")), ("d2", (WARNING, "all-servers-down"))):
        cluster = Cluster()
        cluster.director(host)["table"][WEB] = {}
        assert run_verdict(status, cluster=cluster, host=host) == [expected]


def test_the_guard_blames_a_change_only_for_what_it_knows_to_be_new():
    def observe(state, *reported):
        return {**make_status(*reported), "vrrp": {"instances": {"V": {"state": state, "faults": []}}}}

    after = observe("MASTER", make_finding("vrrp-kernel-differs", "V", "a route is refused"))
    assert run_guard(observe("MASTER"), after) == ["vrrp-kernel-differs"]
    assert run_guard(observe("BACKUP"), after) == []
    assert run_guard(None, after) == []


def test_a_code_of_another_version_keeps_its_severity(monkeypatch):
    status = make_status(make_finding("of-tomorrow", "", "new")._replace(level=ERROR))
    assert run_doctor(monkeypatch, status) == [(ERROR, "of-tomorrow")]


def test_status_check_is_a_nagios_plugin(monkeypatch, capsys, tmp_path):
    assert operate.status(["--check", "--socket", str(tmp_path / "none")]) == 3
    assert operate.status(["--check", "--json"]) == 3
    assert capsys.readouterr().out.count("LVS UNKNOWN - ") == 2
    assert run_check(monkeypatch, make_status()) == 0
    status = make_status(make_finding("server-down", "", "c"), make_finding("no-quorum", "", "a|b"))
    assert run_check(monkeypatch, status) == 2
    assert capsys.readouterr().out.splitlines() == [
        "LVS OK - no problems | critical=0 warning=0",
        "LVS CRITICAL - [no-quorum] a/b (and 1 more) | critical=1 warning=1",
        "[server-down] c",
    ]


def test_explain_knows_every_name(capsys):
    for name, code in BY_NAME.items():
        assert language.explain([name]) == 0
        assert code.remedy in capsys.readouterr().out
