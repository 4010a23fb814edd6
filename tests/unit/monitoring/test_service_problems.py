# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One cause is one problem, with what the check has seen and a remedy for that."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import split_status_rows

from lvs_agent.monitoring import metrics, problems

PORTS = (80, 443, 25, 993, 8080)
NAMES = [f"[192.0.2.80]:tcp:{port}" for port in PORTS]
UP = {"ok": True, "text": "connected"}
REFUSED = {"ok": False, "kind": "refused", "text": "connection refused"}
DEAD = {"ok": False, "kind": "unreachable", "text": "no route to host"}
SILENT = {"ok": False, "kind": "silent", "text": "no response in 2 s"}
ERROR = {"ok": False, "kind": "bad-response", "text": "status 503", "status": 503}
MISSING = {"ok": False, "kind": "bad-response", "text": "status 404", "status": 404}


def server(number, port, result=UP, *, drained=False, held=False):
    name, alive = f"[192.0.2.{number}]:tcp:{port}", result["ok"]
    check = {"check": "HTTP_GET" if port == 80 else "TCP_CHECK", "target": name, "up": alive, "has_run": True}
    reasons = ["down"] * (not alive) + ["kept"] * held + ["drained"] * drained
    state = {"alive": alive, "held": held, "weight": int((alive or held) and not drained), "reasons": reasons}
    return {"name": name, "label": f"r{number}", **state, "checks": [{**check, **result}]}


def make_status(list_servers, ports=PORTS):
    services = [
        {"name": name, "quorum_up": True, "sorry_server": None, "servers": list_servers(port)}
        for name, port in zip(NAMES, ports)
    ]
    return {"config": {"last_refusal": []}, "processes": {}, "checker": {"kernel": "ok", "services": services}}


def list_causes(list_servers):
    return [(row["code"], row["cause"], row["subjects"]) for row in problems.list_rows(make_status(list_servers))]


def test_a_dead_server_in_five_services_is_one_problem():
    def list_servers(port):
        return [server(1, port), server(2, port, {**DEAD, "text": "timed out"} if port == 25 else DEAD)]

    assert list_causes(list_servers) == [("server-down", "r2 is down: no route to host", NAMES)]


def test_a_drained_server_is_one_problem_although_one_of_its_applications_is_stopped():
    causes = list_causes(lambda port: [server(1, port), server(2, port, REFUSED if port == 80 else UP, drained=True)])
    assert causes == [("server-drained", "r2 is drained", NAMES)]


def test_other_causes_stay_apart():
    causes = list_causes(
        lambda port: [server(1, port, ERROR if port == 80 else UP), server(2, port, DEAD), server(3, port)]
    )
    assert causes == [
        ("server-down", "r1 is down: HTTP_GET: status 503", NAMES[:1]),
        ("server-down", "r2 is down: no route to host", NAMES),
    ]


def test_an_outage_of_five_services_is_one_problem():
    causes = list_causes(lambda port: [server(number, port, REFUSED) for number in range(1, 6)])
    assert causes == [("all-servers-down", "every server is down: connection refused (r1, r2, r3 and 2 more)", NAMES)]


def test_a_service_whose_servers_are_drained_has_one_problem():
    causes = list_causes(lambda port: [server(1, port, drained=True), server(2, port, DEAD)])
    assert [code for code, _cause, _subjects in causes] == ["all-servers-drained"]


@pytest.mark.parametrize("others", [0, 1])
@pytest.mark.parametrize(
    ("result", "remedy"),
    [
        (REFUSED, "start the service"),
        (DEAD, "the host is running"),
        (SILENT, "hangs or is overloaded"),
        (ERROR, "read its log"),
        (MISSING, "correct the path"),
    ],
)
def test_the_remedy_fits_what_the_check_has_seen(result, remedy, others):
    (row,) = problems.list_rows(make_status(lambda port: [server(1, port, result), *[server(2, port)] * others], [80]))
    assert result["text"] in row["cause"]
    assert remedy in row["remedy"]
    assert ("start" in row["remedy"]) == (result is REFUSED)


def test_each_service_keeps_its_metric_and_its_finding():
    status = make_status(lambda port: [server(1, port), server(2, port, DEAD)])
    status["problems"] = problems.list_rows(status)
    assert [labels for labels, _value in metrics._problems(status)] == [("server-down", n, "warning") for n in NAMES]
    assert split_status_rows(status["problems"]) == problems.collect(status)


def test_a_server_that_recovers_needs_no_repair():
    rising = {**server(2, 80, DEAD), "checks": [{"check": "HTTP_GET", "up": False, "successes": 1, **UP}]}
    (row,) = problems.list_rows(make_status(lambda port: [server(1, port), rising], [80]))
    assert (row["cause"], row["remedy"]) == ("r2 is down, rising", "wait: its check passes again")


@pytest.mark.parametrize(
    ("failures", "codes"),
    [
        ([1, 0], []),
        ([1], []),
        ([2, 0], ["server-failing"]),
        ([2], ["checks-failing"]),
        ([1, 1], ["checks-failing"]),
    ],
)
def test_one_failed_attempt_is_no_problem_before_a_retry_confirms_it(failures, codes):
    servers = [server(number, 80) for number, _count in enumerate(failures, 1)]
    for each, count in zip(servers, failures):
        each["checks"][0].update(DEAD if count else UP, failures=count)
    assert [row["code"] for row in problems.list_rows(make_status(lambda _port: servers, [80]))] == codes
