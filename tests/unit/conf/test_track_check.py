# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""vrrp_track_check: its mistakes, its YAML, its verdicts, and its refusal for keepalived."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs

from lvs_agent.checks.outcome import NO_ROW, Outcome
from lvs_agent.checks.protocols import http
from lvs_agent.plan import track_checks
from lvs_agent.tracker_process.units_io import object_path
from lvs_agent.tracker_process.verdicts import SILENCE_LIMIT, Result, Verdicts
from lvs_agent.vrrp import overheard, track
from lvs_agent.vrrp.events import AdvertReceived

INSTANCE = """vrrp_instance VI {
  interface eth0
  virtual_router_id 5
  virtual_ipaddress {
    10.0.0.9
  }
  @lvs_agent track_check {
  @lvs_agent   web
  @lvs_agent }
}
"""
TCP = "TCP_CHECK {\nconnect_port 80\n}"


def text(lines, name="web"):
    return "".join(f"@lvs_agent {line}\n" for line in f"vrrp_track_check {name} {{\n{lines}\n}}".split("\n")) + INSTANCE


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        ("interval 1", "checks nothing"),
        ('unit "a b"', "not the name of a unit"),
        ("quorum_of 10.0.0.9 80", "there is no virtual_server 10.0.0.9 80"),
        ("quorum_of nonsense", "there is no virtual_server nonsense"),
        ("TCP_CHECK {\nconnect_timeout 1\n}", "no port"),
        ("TCP_CHECK {\nconnect_port 80\nconnect_ip 10.0.0.9\n}", "its own VIP"),
        ("TCP_CHECK {\nconnect_port 80\ndata_path\n}", "data_path"),
        ("MISC_CHECK {\nmisc_path /bin/true\n}", "only checks over the network"),
        ("SIMPLETCP_CHECK {\nconnect_port 80\nreceive (\n}", "invalid regular expression"),
        (f"intervall 1\n{TCP}", "intervall"),
    ],
)
def test_a_mistake_is_an_error_with_its_line(lines, message):
    errors = [each for each in conf.read(text(lines), "f").findings if each.level == conf.ERROR]
    assert [message in each.message and each.line > 0 for each in errors] == [True], errors


def test_an_unknown_name_is_refused_and_not_left_out():
    errors = [each.code for each in conf.read(text(TCP, "wep"), "f").findings if each.level == conf.ERROR]
    assert errors == ["unknown-name"]


def test_yaml_gives_the_same_file_with_the_prefix_on_every_line():
    instance = {"name": "VI", "interface": "eth0", "virtual_router_id": 5, "virtual_ipaddress": ["10.0.0.9"]}
    check = {"name": "web", "unit": "nginx", "TCP_CHECK": {"connect_port": 80}}
    rendering = mapping.described(
        {"vrrp_track_checks": [check], "vrrp_instances": [{**instance, "track_check": ["web"]}]}
    )
    reading = conf.read(rendering.text, "f")
    assert (list(reading.findings), reading.document) == ([], conf.read(text(f"unit nginx\n{TCP}"), "f").document)
    assert "web" not in "".join(line for line in rendering.text.splitlines() if "@lvs_agent" not in line)


@pytest.mark.parametrize(
    ("lines", "script"),
    [
        ("unit haproxy", "systemctl is-active --quiet haproxy"),
        (TCP, "timeout 1 nc -z 127.0.0.1 80"),
        ("HTTP_GET {\nconnect_port 81\nurl {\npath /up\n}\n}", "curl -fsk -o /dev/null http://127.0.0.1:81/up"),
        ('PGSQL_CHECK {\nconnect_port 5432\nlogin a\npasswd hidden\nrequest "select 1"\n}', "-Atc 'select 1'"),
    ],
)
def test_keepalived_is_refused_with_the_nearest_script(lines, script):
    (error,) = director_needs.check(text(lines), "f", "d1", "keepalived").errors
    assert script in error
    assert "a shell script" in error  # `script` itself takes no && or |
    assert "hidden" not in error
    assert director_needs.check(text(lines), "f", "d1", "agent").errors == []


@pytest.mark.parametrize(
    ("carried", "results", "expected"),
    [
        ({}, "U T", [None, True]),
        ({}, "t", [False]),
        ({}, "U T t t T T", [None, True, True, False, False, True]),
        ({"web": True}, "t T u u", [True, True, True, False]),
        ({"web": False}, "U U T T", [False, False, False, True]),
    ],
)
def test_all_conditions_must_hold_with_rise_and_fall(carried, results, expected):
    """U, T: the unit, the TCP check succeeds; in lower case it fails."""
    plans = track_checks.plan(conf.read(text(f"rise 2\nfall 2\nunit a\n{TCP}"), "f").document)
    verdicts, seen = Verdicts(carried), []
    verdicts.configure(plans, 0.0)
    for letter in results.split():
        verdicts.record(
            "web", plans["web"].conditions["ut".index(letter.lower())], Result("", success=letter.isupper()), 0.0
        )
        seen.append(verdicts.verdicts.get("web"))
    assert seen == expected


@pytest.mark.parametrize(
    ("option", "unit", "answer", "standby"),
    [
        ("no_row_is_standby", "active", NO_ROW, True),
        ("", "active", NO_ROW, False),
        ("no_row_is_standby", "failed", NO_ROW, False),
        ("no_row_is_standby", "active", Outcome(False, NO_ROW.text), False),
        ("no_row_is_standby", "active", Outcome(True, "a row"), False),
    ],
)
def test_a_standby_lacks_only_the_row(option, unit, answer, standby):
    reading = conf.read(
        text(f'{option}\nunit a\nPGSQL_CHECK {{\nconnect_port 1\nlogin a\nrequest "b"\n}}'.strip()), "f"
    )
    assert not reading.findings
    plans, verdicts = track_checks.plan(reading.document), Verdicts({})
    verdicts.configure(plans, 0.0)
    for condition, result in zip(plans["web"].conditions, (Outcome(unit == "active", unit), answer)):
        says_replica = plans["web"].replica_signs.match(result)
        verdicts.record("web", condition, Result("nonsense", success=result.ok, says_replica=says_replica), 0.0)
    assert ("web" in verdicts.list_replicas()) is standby


def test_a_standby_needs_a_query():
    assert [each.code for each in conf.read(text(f"no_row_is_standby\n{TCP}"), "f").findings] == ["useless-option"]


@pytest.mark.parametrize(
    ("priority", "interval", "silence", "present"),
    [
        (100, 0.1, 2.9, True),
        (100, 0.1, 3.0, False),
        (100, 5.0, 14.9, True),
        (100, 5.0, 15.0, False),
        (0, 1.0, 0, False),
    ],
)
def test_a_master_counts_until_it_resigns_or_falls_silent(priority, interval, silence, present):
    assert overheard.Overheard(AdvertReceived(priority, interval, b""), 0.0).has_master(silence) is present


@pytest.mark.parametrize(
    "causes",
    [
        (),
        (Cause(CauseKind.SCRIPT, "a"),),
        (Cause(CauseKind.CHECK, "a", is_pending=True),),
        (Cause(CauseKind.CHECK, "a"), Cause(CauseKind.INTERFACE, "eth0")),
    ],
)
def test_after_other_faults_a_router_listens_for_the_full_time(causes):
    assert not overheard.are_failed_checks(causes)


def test_a_silent_systemd_moves_the_address_only_after_the_limit():
    plans = track_checks.plan(conf.read(text("unit a"), "f").document)
    verdicts = Verdicts({"web": True})
    verdicts.configure(plans, 0.0)
    for now, up in ((SILENCE_LIMIT - 1, True), (SILENCE_LIMIT, False)):
        verdicts.record_silence("web", plans["web"].conditions[0], "silent", now)
        assert (verdicts.verdicts["web"], verdicts.describe("web")) == (up, "a.service: silent")


def test_the_object_path_is_the_one_of_systemd():
    assert object_path("postgresql@15-main.service").endswith("/unit/postgresql_4015_2dmain_2eservice")


@pytest.mark.parametrize(
    ("kind", "weight", "reverse", "failing"),
    [
        ("script", 0, False, [0]), ("script", 20, False, [0]), ("script", -20, False, [0]),
        ("script", 0, True, [1]), ("script", 20, True, [1]), ("script", -20, True, [1]),
        ("file", 0, False, [1]), ("file", -5, False, [1]), ("file", 5, False, []),
    ],
)  # fmt: skip
def test_failing_is_the_verdict_that_costs_priority(kind, weight, reverse, failing):
    each = track.Tracked(kind, "x", weight, reverse)
    assert [verdict for verdict in (None, 0, 1) if track.is_failing(each, verdict)] == failing


@pytest.mark.parametrize(
    ("option", "status", "port_is_open", "standby"),
    [
        ("standby_status 503", 503, True, True),
        ("standby_status 503", 503, False, False),
        ("standby_status 503", 500, True, False),
        ("standby_status 503", 200, True, False),
        ("interval 1", 503, True, False),
    ],
)
def test_a_standby_fails_only_by_its_http_status(option, status, port_is_open, standby):
    reading = conf.read(text(f"{option}\nHTTP_GET {{\nconnect_port 1\nurl {{\npath /primary\n}}\n}}\n{TCP}"), "f")
    assert not reading.findings
    plans, verdicts = track_checks.plan(reading.document), Verdicts({})
    verdicts.configure(plans, 0.0)
    request, port = sorted(plans["web"].conditions, key=lambda condition: condition.label)
    outcome = http.evaluate_response(http.Url("/primary"), status, "", b"")
    says_replica = plans["web"].replica_signs.match(outcome)
    verdicts.record("web", request, Result(outcome.text, success=outcome.ok, says_replica=says_replica), 0.0)
    verdicts.record("web", port, Result("some result", success=port_is_open), 0.0)
    assert ("web" in verdicts.list_replicas()) is standby


def test_a_standby_status_needs_a_request():
    assert [each.code for each in conf.read(text(f"standby_status 503\n{TCP}"), "f").findings] == ["useless-option"]
