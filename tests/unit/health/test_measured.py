# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client probe on the controller: what its results mean, and which changes they revert."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.director_io import select_running
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.rounds_io import Patience
from ansible_collections.lvs.cluster.plugins.module_utils.health import admission, ruleset, ruleset_iptables
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import regressions
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import plan_targets
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from .clusters import ADDRESSES, VIP, WEB, Cluster, expect, router, service

SERVERS = [ADDRESSES["r1"], ADDRESSES["r2"]]
FAR = "198.51.100.2/24"


def plan(text, ports=(), marks=()):
    return plan_targets("default", {"directors": {"d1": expect(text)}}, ports, marks)


def measurement(served, name=WEB, source=f"{ADDRESSES['d2']}/24", result="timeout"):
    failure = {"result": result, "detail": "no response", "kind": "unreachable"}
    outcome = failure if served < 6 else {"result": "served", "detail": ""}
    place = {"cluster": "default", "service": name, "address": VIP, "port": int(name.rpartition(":")[2])}
    return {**place, "source": source, "sent": 6, "served": served, **outcome}


def survey_of(cluster, **measurements):
    survey = cluster.survey()
    for host, row in measurements.items():
        survey.add_measurements(host, [row] if row else [])
    return survey


@pytest.mark.parametrize("served", [0, 3])
def test_a_failed_request_is_an_error_that_no_rule_needs_to_explain(served):
    verdict = judge_cluster(survey_of(Cluster(), d2=measurement(served)))
    assert verdict.lines[0] == "the cluster DOES NOT SERVE"
    assert verdict.lines[2:] == [
        f"{WEB} (DR): REQUESTS FAIL; 2 of 2 servers up; no wrong setting found on r1, r2",
        f"measured from d2: {served} of 6 requests served",
    ]
    assert [finding.cause for finding in verdict.problems] == [
        f"{WEB}: {6 - served} of 6 requests from d2 failed (no response)"
    ]


@pytest.mark.parametrize(
    ("method", "rows", "serves", "line"),
    [
        ("DR", {"d2": measurement(6)}, True, "measured from d2: 6 of 6"),
        ("DR", {"d2": measurement(0), "c": measurement(6)}, True, "measured from c: 6 of 6"),
        ("DR", {"d2": measurement(6), "c": measurement(0)}, False, "measured from c: 0 of 6"),
        ("DR", {"d2": measurement(0), "c": measurement(0, result="not-measured")}, False, "measured from d2"),
        ("NAT", {"d2": measurement(0)}, True, f"not measured, only inferred: {WEB} (d2 gets the responses of NAT"),
        ("NAT", {"d2": measurement(3)}, False, "measured from d2: 3 of 6"),
        ("NAT", {"d2": measurement(0, result="refused")}, False, "measured from d2"),
        ("NAT", {"d2": measurement(0, source=FAR)}, False, "measured from d2"),
    ],
)
def test_the_verdict_says_from_where_it_was_measured(method, rows, serves, line):
    verdict = judge_cluster(survey_of(Cluster(router() + service(method)), **rows))
    assert verdict.serves == serves
    assert verdict.lines[-1].startswith(line)


def test_an_expired_certificate_has_its_own_remedy():
    failure = {"result": "bad-response", "kind": "expired", "detail": "the certificate expired on 2027-01-01 00:00 UTC"}
    verdict = judge_cluster(survey_of(Cluster(), d2={**measurement(0), **failure}))
    assert not verdict.serves
    assert [finding.remedy.partition(",")[0] for finding in verdict.problems] == ["renew the certificate"]


def test_a_port_of_a_floating_ip_is_measured():
    assert [judge_cluster(survey_of(Cluster(router()), d2=measurement(served))).serves for served in (0, 6)] == [
        False,
        True,
    ]


@pytest.mark.parametrize(
    ("policy", "rule", "is_excused"),
    [
        ("DROP", "-s 203.0.113.0/24 -p tcp --dport 80 -j ACCEPT", True),
        ("DROP", "-m set --match-set customers src -j ACCEPT", True),
        ("ACCEPT", "! -s 203.0.113.0/24 -j DROP", True),
        ("ACCEPT", "-s 192.0.2.0/24 -j DROP", True),
        ("DROP", "-s 192.0.2.0/24 -j ACCEPT", False),
        ("DROP", "-s 203.0.113.0/24 -p tcp --dport 22 -j ACCEPT", False),
        ("DROP", "-s 203.0.113.9/32 -p tcp --dport 80 -j ACCEPT", True),
        ("DROP", "-s 203.0.113.9/32 -j ACCEPT", False),
        ("DROP", "-s 203.0.113.9/32 -j ACCEPT\n-A INPUT -m set --match-set customers src -j ACCEPT", True),
        ("DROP", "-s 127.0.0.0/8 -j ACCEPT", False),
        ("ACCEPT", "-s 203.0.113.9/32 -j DROP", False),
        ("ACCEPT", "-m set --match-set banned src -j DROP", False),
    ],
)
@pytest.mark.parametrize("host", ["d1", "r1"])
def test_a_firewall_that_keeps_only_some_sources_out_is_no_outage(host, policy, rule, is_excused):
    tables = ruleset_iptables.parse(f"*filter\n:INPUT {policy} [0:0]\n-A INPUT {rule}\n", 4)
    admitted = admission.describe_admission(tables, ruleset.Packet(4, "tcp", VIP, 80))
    cluster = Cluster()
    if host == "d1":
        cluster.director(host)["admissions"] = {WEB: admitted}
    else:
        cluster.path("r1")["admission"] = cluster.path("r2")["admission"] = admitted
    verdict = judge_cluster(survey_of(cluster, d2=measurement(0)))
    assert (verdict.serves, f"the firewall of {host} admits" in verdict.lines[-1]) == (is_excused, is_excused)


def test_the_admitted_sources_of_a_mark_are_those_of_its_port():
    rules = "-A INPUT -p tcp --dport 22 -j ACCEPT\n-A INPUT -s 203.0.113.0/24 -p tcp --dport 80 -j ACCEPT\n"
    tables = ruleset_iptables.parse(f"*filter\n:INPUT DROP [0:0]\n{rules}", 4)
    text = router() + service(head="fwmark 5")
    assert admission.describe_director(tables, expect(text), [], {"FWM 5": ServiceKey.parse(WEB)}) == {
        "FWM 5": {"0.0.0.0/0": False, "203.0.113.0/24": True}
    }


@pytest.mark.parametrize("admits_strangers", [True, False])
def test_a_rule_against_the_network_of_a_probe_host_is_an_outage(admits_strangers):
    cluster = Cluster()
    cluster.director("d1")["admissions"] = {WEB: {"0.0.0.0/0": admits_strangers, "198.51.100.0/24": False}}
    assert judge_cluster(survey_of(cluster, d2=measurement(6), c=measurement(0, source=FAR))).serves != admits_strangers


@pytest.mark.parametrize(
    ("patience", "served", "rounds", "retries"),
    [
        (Patience(), 0, 2, False),
        (Patience(), 3, 2, True),
        (Patience(), 3, 3, False),
        (Patience(unsettled=[WEB]), 3, 3, True),
        (Patience(seconds=6), 0, 3, True),
    ],
)
def test_a_failure_that_may_pass_gets_another_round(patience, served, rounds, retries):
    assert patience.allows_retry(measurement(served), rounds, elapsed=5) == retries


def describe_running(method="DR", active=SERVERS, **more):
    place = {"protocol": "TCP", "address": VIP, "port": 80, "is_local": True, "is_removed": False}
    return {WEB: {**place, "methods": dict.fromkeys(SERVERS, method), "active": active, **more}}


def find(text, before, after, *, running=None, damage=None, changed=("d1", "d2"), client=(None, None)):
    """The regressions of a change from a service on port 80 to `text`. damage: changes both sets of reports."""
    old, new = Cluster(text), Cluster(text)
    old.director("d1").update(running=running or describe_running(), table=Cluster().director("d1")["table"])
    for cluster in (old, new) if damage else ():
        damage(cluster)
    survey = survey_of(old, d2=before, c=client[0])
    baseline = json.loads(json.dumps(regressions.record_baseline(survey, judge_cluster(survey))))
    return regressions.find_regressions(
        baseline, judge_cluster(survey_of(new, d2=after, c=client[1]), after_change=True), changed
    )


@pytest.mark.parametrize(
    ("before", "after", "reverts"),
    [
        (6, 6, False),
        (6, 3, True),
        (6, 0, True),
        (3, 0, True),
        (3, 2, False),
        (0, 0, False),
        (0, 3, False),
        (None, 0, False),
    ],
)
def test_only_a_service_that_got_worse_reverts_a_change(before, after, reverts):
    found = find(None, None if before is None else measurement(before), measurement(after))
    assert [regression.directors for regression in found] == [["d1"]] * reverts


@pytest.mark.parametrize(("client_before", "after", "reverts"), [(measurement(0), 0, True), (None, 6, False)])
def test_a_probe_host_that_never_reaches_the_vip_decides_no_revert(client_before, after, reverts):
    assert len(find(None, measurement(6), measurement(after), client=(client_before, measurement(0)))) == reverts


@pytest.mark.parametrize("is_managed", [True, False])
def test_requests_may_stop_with_nat_only_if_the_return_path_is_checked(is_managed):
    def forget_servers(cluster):
        del cluster.reports["r1"], cluster.reports["r2"]

    found = find(
        router() + service("NAT"), measurement(6), measurement(0), damage=None if is_managed else forget_servers
    )
    assert ["from d2 are no longer served" in regression.text for regression in found] == [True] * (not is_managed)


def drain_r1(cluster, reason="port 80: connection refused"):
    cluster.director("d1")["table"][WEB][f"{ADDRESSES['r1']}:80"] = 0
    cluster.director("d1")["reasons"][f"{WEB} {ADDRESSES['r1']}:80"] = reason


@pytest.mark.parametrize(
    ("extra", "reason", "expires", "result", "serves"),
    [
        ("persistence_timeout 60", "port 80: connection refused", "0", "refused", True),
        ("persistence_timeout 60", "drained", "0", "bad-response", True),
        ("persistence_timeout 60", "drained", "0", "timeout", False),
        ("persistence_timeout 60", "port 80: connection refused", "1", "refused", False),
        ("", "port 80: connection refused", "0", "refused", False),
    ],
)
def test_only_a_failing_drained_server_that_keeps_its_clients_excuses_the_probe(extra, reason, expires, result, serves):
    cluster = Cluster(router() + service(extra=extra))
    drain_r1(cluster, reason)
    cluster.director("d1")["sysctls"]["net/ipv4/vs/expire_quiescent_template"] = expires
    assert judge_cluster(survey_of(cluster, d2=measurement(0, result=result))).serves == serves


@pytest.mark.parametrize(("before", "reverts"), [(6, True), (0, False)])
def test_a_drain_hides_no_regression_of_a_persistent_service(before, reverts):
    text = router() + service(extra="persistence_timeout 60")
    assert len(find(text, measurement(before), measurement(0), damage=drain_r1)) == reverts


def compare(before, after, changed=("d1", "d2")):
    """The regressions between two surveys."""
    baseline = regressions.record_baseline(before, judge_cluster(before))
    return regressions.find_regressions(baseline, judge_cluster(after, after_change=True), changed)


def make_moved_pair():
    """The cluster before and after a change that makes d2 master."""
    old, new = Cluster(), Cluster()
    old.director("d1")["running"] = describe_running()
    new.give_address("d2")
    return old, new


def test_a_change_that_moves_the_vip_to_a_failing_director_is_reverted():
    old, new = make_moved_pair()
    found = compare(survey_of(old, d2=measurement(6)), survey_of(new, d1=measurement(0)), changed=["d1"])
    assert [regression.directors for regression in found] == [["d1"]]


def test_an_error_that_every_master_has_is_not_new_when_the_vip_moves():
    old, new = make_moved_pair()
    for report in (cluster.director(host) for cluster in (old, new) for host in ("d1", "d2")):
        report["findings"] = [["error", "port-closed", "closed", "open it", WEB]]
    assert not judge_cluster(new.survey()).serves
    assert compare(old.survey(), new.survey()) == []


def test_a_service_is_removed_beside_one_that_was_down_already():
    down = f"TCP {VIP}:81"
    old, new = (Cluster(router() + service(head=f"{VIP} 81")) for _time in range(2))
    running = {**describe_running(is_removed=True), down: describe_running(active=[], methods={}, port=81)[WEB]}
    old.director("d1")["running"] = running
    for cluster in (old, new):
        cluster.director("d1")["table"][down] = {}
    assert compare(survey_of(old, d2=measurement(6)), survey_of(new, d2=measurement(0, down))) == []


def test_a_probe_host_that_has_not_seen_a_service_work_does_not_revert_its_replacement():
    """The probe host sends no requests to the service that is removed."""
    text, name = router() + service(head=f"{VIP} 81"), f"TCP {VIP}:81"
    client = measurement(0, name, FAR)
    assert find(text, measurement(6), measurement(6, name), client=(client, client)) == []


def test_nat_that_bypassed_the_probe_was_neither_down_nor_seen_working_before_a_change_to_dr():
    old = Cluster()
    old.director("d1")["running"] = describe_running("NAT")
    before = survey_of(old, d2=measurement(0))
    assert regressions.list_failing_masters(regressions.record_baseline(before, judge_cluster(before))) == []
    assert compare(before, survey_of(Cluster(), d2=measurement(0))) == []


def with_page(path, extra=""):
    return router() + service(extra=extra).replace("TCP_CHECK {", f"HTTP_GET {{\nurl {{\npath {path}\n}}")


ERROR = {"result": "bad-response", "kind": "bad-response", "status": 502}
SLOW, CLOSED = {"result": "timeout", "kind": "silent"}, {"result": "bad-response", "kind": "bad-response"}


@pytest.mark.parametrize("failure", [ERROR, {**ERROR, "status": 503, "served": 3}, SLOW, CLOSED])
@pytest.mark.parametrize(
    ("text", "reverts"),
    [
        (with_page("/health"), False),
        (with_page("/"), True),
        (with_page("/health", "@lvs_agent probe {\n@lvs_agent path /cart\n@lvs_agent }"), True),
    ],
    ids=["nobody has named the page", "the page of the check", "the page in probe"],
)
def test_only_a_page_that_the_user_has_named_reverts_a_change(text, failure, reverts):
    assert len(find(text, measurement(6), {**measurement(0), **failure})) == reverts


@pytest.mark.parametrize("before", [{}, {**ERROR, "served": 0}], ids=["it was served", "it gave errors"])
def test_a_request_for_any_page_reverts_a_change_if_it_no_longer_gets_a_connection(before):
    assert len(find(with_page("/health"), {**measurement(6), **before}, measurement(0))) == 1


def test_a_page_that_nobody_has_named_reverts_nothing_if_it_fails_at_one_server():
    old, new = Cluster(with_page("/health")), Cluster(with_page("/health"))
    old.director("d1")["running"] = describe_running()
    after = survey_of(new, d1={**measurement(5), **ERROR, "server": SERVERS[1]}, d2=measurement(6))
    assert not judge_cluster(after).serves
    assert compare(survey_of(old, d2=measurement(6)), after) == []


def test_a_change_of_the_backup_alone_is_not_blamed():
    assert find(None, measurement(6), measurement(0), changed=["d2"]) == []


@pytest.mark.parametrize(("before", "after", "reverts"), [(6, 0, True), (6, 6, False), (0, 0, False)])
def test_a_working_service_is_not_replaced_by_a_failing_one(before, after, reverts):
    found = find(router() + service(head=f"{VIP} 81"), measurement(before), measurement(after, f"TCP {VIP}:81"))
    assert [regression.names for regression in found] == [[f"TCP {VIP}:81", WEB]] * reverts


def test_a_typo_in_the_address_is_reverted_without_a_measurement():
    (regression,) = find(router() + service(head="192.0.2.88 80"), None, None)
    assert regression.directors == ["d1"]
    assert "no director has 192.0.2.88" in regression.text


def test_a_removal_and_a_new_service_that_is_not_ready_go_through():
    assert find(router(), measurement(6), None) == []
    assert find(router() + service() + service(head=f"{VIP} 81"), measurement(6), measurement(0, f"TCP {VIP}:81")) == []


@pytest.mark.parametrize(("earlier_method", "reverts"), [("DR", True), ("NAT", False)])
def test_nat_without_a_gateway_is_reverted_by_the_rules_if_it_is_new(earlier_method, reverts):
    def remove_gateway(cluster):
        cluster.path("r1")["gateway"] = ""

    text = router() + service("NAT")
    found = find(text, None, measurement(0), running=describe_running(earlier_method), damage=remove_gateway)
    assert ["no-way-back" in regression.text for regression in found] == [True] * reverts


@pytest.mark.parametrize(("active", "reverts"), [([ADDRESSES["r1"]], True), ([], False)])
def test_the_last_server_that_gets_clients_is_not_removed(active, reverts):
    def drain_r2(cluster):
        cluster.director("d1")["table"][WEB][f"{ADDRESSES['r2']}:80"] = 0

    text = router() + service().replace(f"real_server {ADDRESSES['r1']} 80 {{\nTCP_CHECK {{\n}}\n}}\n", "")
    assert len(find(text, None, None, running=describe_running(active=active), damage=drain_r2)) == reverts


def test_the_rejection_names_the_value_that_accepts_it():
    found = find(None, measurement(6), measurement(0))
    assert f"""-e '{{"lvs_accept_regressions": ["{WEB}"]}}'""" in regressions.format_rejections(found, [])["d1"]
    assert regressions.format_rejections(found, [WEB]) == {}
    assert regressions.format_rejections(found, [f"TCP {VIP}:443"])


def test_before_a_change_only_running_services_get_requests():
    targets = plan(router() + service(head=f"{VIP} 81"))
    selected = select_running("default", targets, describe_running(is_removed=True), [VIP])
    assert [(target["address"], target["port"]) for target in selected] == [(VIP, 80)]


def test_the_verdict_says_how_many_services_do_serve():
    text = router() + service() + service(head=f"{VIP} 81") + service(head=f"{VIP} 82")
    verdict = judge_cluster(survey_of(Cluster(text), d2=measurement(0)))
    assert verdict.lines[:2] == ["the cluster DOES NOT SERVE", "2 of its 3 services do serve"]
    headline, *details = verdict.summarise_failure()
    assert headline.startswith("the cluster DOES NOT SERVE: error[probe-failed]")
    assert headline.endswith("(2 of its 3 services do serve)")
    assert details == verdict.lines[2:]


def test_a_change_is_reverted_for_a_server_that_only_the_master_has_asked():
    old = Cluster()
    old.director("d1")["running"] = describe_running()
    after = survey_of(Cluster(), d1={**measurement(5), "server": SERVERS[1]}, d2=measurement(6))
    (regression,) = compare(survey_of(old, d2=measurement(6)), after)
    assert f"no response at the server {SERVERS[1]}" in regression.text


@pytest.mark.parametrize(("served", "after_change", "is_shown"), [(6, True, False), (3, True, True), (6, False, True)])
def test_after_a_change_the_new_requests_replace_an_earlier_probe_of_the_agent(served, after_change, is_shown):
    cluster = Cluster()
    cluster.director("d2")["findings"] = [make_finding("not-served", WEB, f"{WEB} is not served: no response")]
    survey = survey_of(cluster, d2=measurement(served))
    survey.ignored = ["probe-failed"]  # it would cover the agent's finding
    codes = [finding.code for finding in judge_cluster(survey, after_change=after_change).problems]
    assert ("not-served" in codes) == is_shown
