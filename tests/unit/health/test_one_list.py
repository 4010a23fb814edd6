# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict says of a service what the status of its master says, and says each cause once."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_io, engine_state
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from lvs_agent.monitoring import problems

from .clusters import ADDRESSES, SCRIPT, TRACKING, VIP, WEB, Cluster, router, service

PORTS = (80, 81, 82, 83, 84)
ERROR = {"kind": "bad-response", "text": "status 503", "status": 503}
SILENT = {"kind": "silent", "text": "no response in 2 s"}
EXPIRED = {"kind": "bad-response", "text": "the certificate expired", "expired": True}


def make_cluster(ports):
    return Cluster(router() + "".join(service(head=f"{VIP} {port}") for port in ports))


def fail_checks(monkeypatch, ports, result, *, fails_open, reported=()):
    """Return the verdict and the status when all servers accept connections and fail their checks."""
    cluster, services = make_cluster(ports), []
    for port in ports:
        check = {"check": "HTTP_GET", "up": False, "has_run": True, "ok": False, **result}
        state = {"alive": False, "held": fails_open, "weight": int(fails_open), "checks": [check]}
        state["reasons"] = ["down", "kept"] if fails_open else ["down"]
        servers = [{"name": f"[{ADDRESSES[host]}]:tcp:{port}", "label": host, **state} for host in ("r1", "r2")]
        names = {"name": f"[{VIP}]:tcp:{port}", "key": f"TCP {VIP}:{port}"}
        services.append({**names, "quorum_up": True, "sorry_server": None, "servers": servers})
    status = {"config": {"last_refusal": []}, "processes": {}, "checker": {"kernel": "ok", "services": services}}
    status["problems"] = problems.list_rows(status, reported)
    monkeypatch.setattr(director_io.neighbours_io, "find_unreachable", lambda _endpoints: {})
    for report in map(cluster.director, cluster.directors):
        report["table"] = report["table"] if fails_open else {}
        report["reasons"] = director_io._find_reasons(
            cluster.expected, report["table"], engine_state.explain_servers(status)
        )
        report["kept"] = engine_state.list_kept(status)
        report["findings"] = list(engine_state.rename_services(engine_state.list_problems(status), status))
    return judge_cluster(cluster.survey()), status


def test_expired_certificates_are_the_one_error_of_a_service_that_fails_open(monkeypatch):
    expired = make_finding("certificate-expired", f"[{VIP}]:tcp:80", "the certificate of r1, r2 has expired")
    reported = [make_finding("not-served", WEB, "2 of 2 requests failed"), expired]
    verdict, status = fail_checks(monkeypatch, [80], EXPIRED, fails_open=True, reported=reported)
    assert [(row["code"], row["severity"]) for row in status["problems"]] == [("certificate-expired", "critical")]
    (error,) = verdict.render_problems()
    assert (verdict.serves, error.endswith(f"{expired.cause}\n  help: {expired.remedy}")) == (False, True)


def test_servers_that_are_kept_in_service_are_not_up(monkeypatch):
    verdict, status = fail_checks(monkeypatch, [80], ERROR, fails_open=True)
    assert verdict.serves
    assert verdict.lines[2].startswith(f"{WEB} (DR): 0 of 2 servers up; down, but kept in service: r1, r2;")
    (problem,) = verdict.render_problems()
    assert problem.startswith(f"d1, d2: warning[all-servers-down]: {WEB}: {status['problems'][0]['cause']}")


@pytest.mark.parametrize("result", [ERROR, SILENT])
def test_an_outage_of_five_services_is_one_error_with_the_cause_and_remedy_of_the_status(monkeypatch, result):
    verdict, status = fail_checks(monkeypatch, PORTS, result, fails_open=False)
    (row,) = status["problems"]
    (error,) = verdict.render_problems()
    assert error.startswith(f"d1: error[no-server]: {row['cause']}; it affects {WEB}, ")
    assert error.endswith(f"and 2 more\n  help: {row['remedy']}")
    assert result["text"] in verdict.summarise_failure()[0]


def test_servers_without_the_vip_are_one_error():
    cluster = make_cluster(PORTS)
    for host in ("r1", "r2"):
        for port, path in zip(PORTS, cluster.reports[host]["paths"]["default"]):
            path["address"] = f"{ADDRESSES[host]}:{port}"
            path["findings"] = [make_finding("address-missing", "", f"it does not have the VIP {VIP}")]
    (problem,) = judge_cluster(cluster.survey()).render_problems()
    assert problem.startswith(f"r1, r2: error[address-missing]: it does not have the VIP {VIP}; it affects {WEB}, ")


def test_a_code_is_ignored_under_its_former_name():
    cluster = Cluster()
    cluster.give_address("d1", "d2")
    assert [problem.code for problem in judge_cluster(cluster.survey()).problems] == ["two-masters"]
    assert judge_cluster(cluster.survey(ignored=["two-holders"])).problems == []


def test_a_failing_tracked_check_of_the_master_is_one_error_with_its_result():
    cluster = Cluster(SCRIPT + router(TRACKING))
    cluster.instance("d1")["failed"] = ["script primary"]
    cluster.director("d1")["findings"] = [make_finding("last-resort", "V", "V: it gives 503", "read its log")]
    assert judge_cluster(cluster.survey()).render_problems() == [
        "d1: error[tracker-down]: it holds V, but it gives 503\n  help: read its log"
    ]
