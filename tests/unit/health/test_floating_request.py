# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client's request to a floating IP: what is sent, and what the verdict makes of it."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.dialogue import Dialogue
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import (
    Facts,
    History,
    describe_floating_request,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.judge import find_excuse
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import read_symptom
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import read_view
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.maintenance import plan_turns
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from lvs_agent.measure.messages import Probing, mark_pages, unmark_pages

from .clusters import VIP, WEB, Cluster, router
from .test_measured import compare, measurement, plan, survey_of

SERVES, FAILS = "the cluster serves", "the cluster DOES NOT SERVE"
UNKNOWN = "the cluster holds its VIPs, but no request has shown that it serves"


def view_agent(state, **more):
    return read_view({"peers": {"probes": {"targets": {WEB: {"state": state}}, **more}}})


def write_file(lines, check="HTTP_GET {, connect_port 80, url {, path /health, }, }"):
    block = f"vrrp_track_check web {{, {lines}, {check}, }}, ".replace(", ", "\n")
    return block + router("track_check {\nweb\n}")


@pytest.mark.parametrize(
    ("lines", "check", "kind", "start", "tls_name"),
    [
        ("client_port 80", "TCP_CHECK {, connect_port 80, }", "http", f"GET / HTTP/1.1\r\nHost: {VIP}\r\n", None),
        ("client_port 443, virtualhost a.example", "unit x", "http", "GET / HTTP/1.1\r\nHost: a.example", "a.example"),
        ("client_port 81", "SSL_GET {, connect_port 81, url {, path /up, }, }", "http", "GET / ", ""),
        ("client_port 443", "HTTP_GET {, connect_port 443, url {, path /up, }, }", "http", "GET / ", None),
        ("probe {, port 81, path /cart, }", "unit x", "page", "GET /cart ", None),
        (
            "client_port 80",
            "HTTP_GET {, connect_port 80, proxy_protocol v1, url {, path /, }, }",
            "handshake",
            "",
            None,
        ),
        ("client_port 25", "SMTP_CHECK {, connect_port 25, }", "exchange", "", None),
        ("client_port 3306", "TCP_CHECK {, connect_port 3306, }", "half-open", "", None),
        ("client_port 5000", "TCP_CHECK {, connect_port 5000, }", "handshake", "", None),
    ],
)
def test_the_request(lines, check, kind, start, tls_name):
    (target,) = plan(write_file(lines, check))
    request = target["request"]
    assert (request["kind"], request["tls_name"]) == (kind, tls_name)
    assert bytes.fromhex(request["payload"]).decode().startswith(start)


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        ("client_port 80, virtualhost https://a.example/", "this is not a valid host name"),
        ("client_port 80, probe {, path cart, }", "this is not a valid URL path"),
        ("probe {, path /cart, }", "probe has no port to ask"),
    ],
)
def test_a_request_that_cannot_be_sent_is_refused(lines, message):
    findings = conf.read(write_file(lines), "keepalived.conf").findings
    assert [finding.message for finding in findings if finding.code == "bad-request"] == [message]


ERROR = {**measurement(0), "result": "bad-response", "kind": "bad-response", "detail": "HTTP status 503", "status": 503}
SLOW = {**measurement(0), "kind": "silent"}
EXPIRED = {**ERROR, "detail": "the certificate expired", "kind": "expired", "status": 0}


@pytest.mark.parametrize(
    ("lines", "row", "has_passed", "headline", "codes"),
    [
        ("client_port 80", measurement(6), False, SERVES, []),
        ("client_port 80", {**measurement(6), "detail": "TLS error"}, False, SERVES, []),
        ("client_port 0", None, False, UNKNOWN, []),
        ("client_port 80", measurement(0), False, FAILS, ["probe-failed"]),
        ("client_port 80", ERROR, False, UNKNOWN, ["probe-inconclusive"]),
        ("client_port 80", ERROR, True, FAILS, ["probe-failed"]),
        ("client_port 80", SLOW, True, UNKNOWN, ["probe-inconclusive"]),
        ("client_port 80", {**SLOW, "result": "refused"}, True, FAILS, ["probe-failed"]),
        ("client_port 80, virtualhost a.example", {**ERROR, "status": 0}, True, UNKNOWN, ["probe-inconclusive"]),
        ("client_port 80", {**ERROR, "served": 1}, True, UNKNOWN, ["probe-inconclusive"]),
        ("client_port 80, probe {, }", {**ERROR, "served": 1}, True, FAILS, ["probe-failed"]),
        ("client_port 80, probe {, }", {**ERROR, "served": 1, "status": 429}, True, FAILS, ["probe-failed"]),
        ("client_port 80, probe {, }", SLOW, False, FAILS, ["probe-failed"]),
        ("client_port 80, probe {, }", ERROR, False, FAILS, ["probe-failed"]),
        ("client_port 80, virtualhost a.example", EXPIRED, False, FAILS, ["probe-failed"]),
    ],
)
def test_the_verdict_says_serves_only_after_a_request(lines, row, has_passed, headline, codes):
    cluster = Cluster(write_file(lines))
    cluster.director("d1")["agent_view"] = view_agent("served" if has_passed else "cannot-tell", pages=[WEB])
    verdict = judge_cluster(survey_of(cluster, d2=row))
    assert (verdict.lines[0], [problem.code for problem in verdict.problems]) == (headline, codes)


@pytest.mark.parametrize(
    ("before", "after", "reverts"),
    [(measurement(6), measurement(0), True), (measurement(0), measurement(0), False), (measurement(6), ERROR, False)],
    ids=["it was served", "it never was", "only its page fails"],
)
def test_the_tracked_port_reverts_a_change_only_if_it_took_connections_and_takes_none_now(before, after, reverts):
    cluster = Cluster(write_file("client_port 80, client_port_guessed"))
    assert len(compare(survey_of(cluster, d2=before), survey_of(cluster, d2=after))) == reverts


def test_maintenance_does_not_go_on_while_the_successor_fails_a_page_that_the_master_served():
    """Its next step would take down the only host that serves."""
    cluster = Cluster(write_file("client_port 80"))
    cluster.director("d2")["agent_view"] = view_agent("served", pages=[WEB])
    assert plan_turns(survey_of(cluster, d2=measurement(6)))["d1"].faults == []
    cluster.give_address("d2")
    assert f"{WEB} fails all clients" in plan_turns(survey_of(cluster, d1=ERROR))["d1"].faults


def test_a_syn_of_the_last_release_does_not_count_as_a_page():
    message = Probing(1, counts={WEB: 1, "TCP 192.0.2.80:25": 1})
    assert WEB not in mark_pages(message, {WEB}).counts
    assert unmark_pages(mark_pages(message, {WEB}), {WEB}) == message
    assert unmark_pages(message, {WEB}).counts == {"TCP 192.0.2.80:25": 1}


def test_the_verdict_does_not_take_a_syn_of_the_last_release_for_a_page():
    cluster = Cluster(write_file("client_port 80"))
    cluster.director("d1")["agent_view"] = view_agent("served")
    assert judge_cluster(survey_of(cluster, d2=ERROR)).lines[0] == UNKNOWN


RESOLVER = write_file("client_port 53", "DNS_CHECK {, connect_port 53, }")


@pytest.mark.parametrize(("status", "result"), [(0, "served"), (3, "served"), (5, "bad-response")])
def test_a_resolver_that_refuses_the_query_does_not_serve(status, result):
    (target,) = plan(RESOLVER)
    dialogue = Dialogue(target["request"])
    dialogue.on_data(bytes((0, 53, 0x81, 0x80 | status)))
    assert dialogue.outcome.result == result


@pytest.mark.parametrize("history", History)
def test_a_resolver_may_always_have_admitted_only_clients(history):
    (block,) = conf.read(RESOLVER, "keepalived.conf").document.vrrp_track_checks
    request = describe_floating_request(describe_client_port(block)["check"])
    facts = Facts("bad-response", read_symptom({**ERROR, "status": 0}), request=request, history=history)
    assert (find_excuse(facts) is None) == (history is History.PASSED)
