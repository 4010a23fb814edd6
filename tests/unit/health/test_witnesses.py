# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which services a witness watches during a master's change, and what is not called serving."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import server_checks
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import regressions, witnesses
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from .clusters import ADDRESSES, SCRIPT, TRACKING, VIP, WEB, Cluster, expect, links, router, service
from .test_measured import describe_running, measurement, survey_of


def plan(cluster, warnings=(), **measurements):
    for host in cluster.directors:
        cluster.director(host)["running"] = describe_running(is_local=host == "d1")
    survey = survey_of(cluster, **measurements)
    verdict = judge_cluster(survey)
    return witnesses.plan_witnesses(survey, verdict, regressions.record_baseline(survey, verdict), warnings).get(
        "d1", {}
    )


@pytest.mark.parametrize(
    ("method", "served", "hosts"),
    [
        ("DR", {"d2": 6}, ["d2"]),
        ("DR", {"d2": 6, "c": 6}, ["c"]),
        ("DR", {"d2": 3}, []),
        ("NAT", {"d2": 6}, []),
        ("NAT", {"c": 6}, ["c"]),
    ],
)
def test_a_witness_was_served_and_must_be_served_afterwards(method, served, hosts):
    measurements = {host: measurement(count) for host, count in served.items()}
    assert list(plan(Cluster(router() + service(method)), **measurements)) == hosts


def test_an_accepted_service_is_not_watched():
    assert witnesses.drop_accepted(plan(Cluster(), d2=measurement(6)), [VIP]) == {}


def test_a_server_that_is_down_excuses_some_requests_but_not_all():
    cluster = Cluster()
    cluster.director("d1")["reasons"] = {f"{WEB} {ADDRESSES['r2']}:80": "refused"}
    watched = plan(cluster, d2=measurement(6))["d2"]
    assert witnesses.describe_failures("d2", watched, [measurement(3)]) == {}
    assert WEB in witnesses.describe_failures("d2", watched, [measurement(0)])


def test_a_failure_repeats_the_warning_that_explains_it():
    warnings = [f"{address}: warning[unknown-real-server]" for address in (ADDRESSES["r2"], "192.0.2.120")]
    watched = plan(Cluster(), warnings, d2=measurement(6))["d2"]
    text = witnesses.describe_failures("d2", watched, [measurement(3)])[WEB]
    assert text.endswith(warnings[0])
    assert "tcpdump" not in text


def test_a_tcp_check_is_no_listener_for_udp():
    (udp,) = expect(service().replace("protocol TCP", "protocol UDP"))["services"]
    host = server_checks.Host(links(f"{ADDRESSES['r1']}/24", on_lo=[f"{VIP}/32"]), [], {"udp": []}, [], {})
    assert [finding.code for finding in server_checks.check_server(host, udp, udp["servers"][0])] == ["no-listener"]


@pytest.mark.parametrize(
    ("text", "had_services", "says_so"),
    [
        ("global_defs {\n}\n", False, False),
        (router(), False, False),
        (SCRIPT + router(TRACKING), True, False),
        (SCRIPT + router(TRACKING), False, True),
    ],
)
def test_serves_is_never_said_of_nothing(text, had_services, says_so):
    assert ("serves" in judge_cluster(Cluster(text).survey(), had_services=had_services).lines[0]) == says_so
