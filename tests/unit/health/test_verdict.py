# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict names what keeps clients from being served, and raises no alarm for a cluster that works."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from .clusters import ADDRESSES, MACS, SCRIPT, STRANGER, TRACKING, VIP, WEB, Cluster, router, service

CLOSED = Finding(ERROR, "port-closed", "a table closes port 80/tcp", "open it", WEB)


def judge(cluster, without=(), ignored=(), **options):
    """(whether it serves, its problems)."""
    verdict = judge_cluster(cluster.survey(without, ignored), **options)
    return verdict.serves, [f"{one.host} {one.level} {one.code}".strip() for one in verdict.problems]


def test_a_cluster_that_serves_has_four_lines():
    assert judge_cluster(Cluster().survey()).lines == [
        "the cluster serves",
        f"{VIP}: master: d1; backup: d2",
        f"{WEB} (DR): 2 of 2 servers up; data path OK on r1, r2",
        f"not measured, only inferred: {WEB} (the probe is off)",
    ]


@pytest.mark.parametrize(("revision", "problems"), [("older", ["warning revisions-differ"]), ("", [])])
def test_a_director_that_missed_a_play_is_named(revision, problems):
    cluster = Cluster()
    cluster.director("d2")["revision"] = revision
    assert judge(cluster) == (True, problems)


def test_one_server_down_is_named_and_no_failure():
    cluster = Cluster()
    cluster.director("d1")["reasons"][f"{WEB} 192.0.2.12:80"] = "port 80: connection refused"
    del cluster.director("d1")["table"][WEB]["192.0.2.12:80"]
    assert judge(cluster) == (True, [])
    assert "1 of 2 servers up; down: r2 (port 80: connection refused)" in judge_cluster(cluster.survey()).lines[2]


@pytest.mark.parametrize(("left", "words"), [({}, "no server serves"), ({"192.0.2.13:80": 1}, "only its sorry server")])
def test_no_server_on_the_holder(left, words):
    cluster = Cluster(router() + service(extra="sorry_server 192.0.2.13 80"))
    cluster.director("d1")["table"][WEB] = left
    assert judge(cluster) == (False, ["d1 error no-server"])
    assert words in judge_cluster(cluster.survey()).problems[0].render()


def test_no_server_has_the_remedy_for_a_closed_port():
    cluster = Cluster()
    cluster.director("d1")["table"][WEB] = {}
    cluster.path("r2")["findings"] = [Finding(ERROR, "port-closed", "ufw closes port 80/tcp", "ufw allow 80/tcp")]
    assert (
        "lvs_open_ports: true; or on the real servers: ufw allow"
        in judge_cluster(cluster.survey()).problems[0].render()
    )


def test_a_backup_shows_that_no_server_is_up_if_the_holder_cannot_be_reached():
    cluster = Cluster()
    cluster.director("d2")["table"] = {}
    assert judge(cluster, without=["d1"]) == (False, ["d2 error no-server"])


def test_a_server_that_is_up_and_refuses_clients_is_a_failure_only_while_it_gets_any():
    cluster = Cluster()
    cluster.path("r1")["findings"] = [Finding(ERROR, "bound-elsewhere", "bound to its own address", "bind")]
    assert judge(cluster) == (False, ["r1 error bound-elsewhere"])
    cluster.director("d1")["table"][WEB]["192.0.2.11:80"] = 0
    assert judge(cluster) == (True, [])


@pytest.mark.parametrize(
    ("host", "result"), [("d1", (False, ["d1 error port-closed"])), ("d2", (True, ["d2 warning port-closed"]))]
)
def test_a_closed_port_fails_on_the_holder_and_warns_on_a_backup(host, result):
    cluster = Cluster()
    cluster.director(host)["findings"] = [CLOSED]
    assert judge(cluster) == result
    assert judge(cluster, ignored=["port-closed"]) == (True, [])


@pytest.mark.parametrize(
    ("holders", "others", "without", "result"),
    [
        ((), (), (), (False, ["error no-holder"])),
        ((), (), ("d1",), (False, ["error no-holder"])),
        (("d1", "d2"), (), (), (False, ["error two-masters"])),
        (("d1", "d2"), (), ("d2",), (False, ["error two-masters"])),
        (("d1",), (STRANGER,), (), (False, ["error address-in-use"])),
        (("d1",), (MACS["r1"],), (), (False, ["r1 error answers-for-vip"])),
        (("d1",), (MACS["d1"],), (), (True, [])),
        (("d1",), ("00:00:5e:00:01:33",), (), (True, [])),
        (("d1",), (), ("d1",), (True, [])),
        (("d1",), (), ("d2", "r1"), (True, [])),
        ((), (STRANGER,), (), (False, ["error unknown-holder"])),
        ((), (STRANGER,), ("d1",), (False, ["error unknown-holder"])),
        ((), ("00:00:5e:00:01:33",), (), (False, ["error unknown-holder"])),
        ((), ("00:00:5e:00:01:33",), ("d1",), (True, [])),
        (("d1",), (), ("d1", "d2"), (None, [])),
    ],
)
def test_holders(holders, others, without, result):
    cluster = Cluster()
    cluster.give_address(*holders, others=others)
    assert judge(cluster, without) == result


def test_a_proxy_that_answers_for_every_address_is_no_stranger():
    cluster = Cluster()
    cluster.give_address("d1", others=[STRANGER])
    cluster.director("d1")["neighbours"]["answers"][ADDRESSES["d1"]] = [STRANGER]
    assert judge(cluster) == (True, [])


def test_an_address_that_moved_between_two_reports_has_one_holder():
    cluster = Cluster()
    cluster.give_address("d1", "d2")
    assert not judge(cluster, after_change=True)[0]
    for host in ("d1", "d2"):
        cluster.director(host)["neighbours"]["answers"][VIP] = []
    assert judge(cluster, after_change=True) == (True, [])
    for host in ("d1", "d2"):  # a partition
        cluster.director(host)["neighbours"]["answers"] = {VIP: []}
    assert not judge(cluster, after_change=True)[0]


def test_active_active_has_several_holders():
    cluster = Cluster(router() + service())
    cluster.expected["routers"][0]["shared"] = True
    cluster.give_address("d1", "d2", others=["02:4c:56:53:04:33"])
    assert judge(cluster) == (True, [])


def test_a_routed_cluster_serves_while_one_director_announces():
    cluster = Cluster(service())
    cluster.expected["routed"] = True
    assert judge(cluster) == (False, ["error no-holder"])
    cluster.director("d2")["announced"] = [VIP]
    assert judge(cluster) == (True, [])


def test_a_service_on_an_address_of_the_director_itself():
    assert judge(Cluster(service(head="192.0.2.1 80"), directors=("d1",))) == (True, [])
    assert judge(Cluster(service(head="192.0.2.9 80"), directors=("d1",))) == (False, ["error no-holder"])


def test_a_floating_address_follows_its_trackers():
    cluster = Cluster(SCRIPT + router(TRACKING))
    cluster.instance("d2")["failed"] = ["script primary"]
    assert judge_cluster(cluster.survey()).lines[1] == f"{VIP}: master: d1; backup: d2 (its script primary fails)"
    cluster.instance("d2").update(state="FAULT", faults=["script primary"])
    assert judge(cluster) == (True, ["d2 warning no-backup"])
    cluster.instance("d1")["failed"] = ["script primary"]
    assert judge(cluster) == (False, ["d1 error tracker-down", "d2 warning no-backup"])


@pytest.mark.parametrize(
    ("gateway", "routes", "masquerades", "serves"),
    [
        ("192.0.2.1", [], False, True),
        ("192.0.2.254", [], False, False),
        ("", [], False, False),
        ("192.0.2.2", [], False, False),
        ("192.0.2.11", [], False, False),
        ("192.0.2.254", ["192.0.2.1"], False, True),
        ("192.0.2.254", [], True, True),
    ],
)
def test_the_way_back_of_nat(gateway, routes, masquerades, serves):
    cluster = Cluster(router() + service("NAT"))
    cluster.path("r1").update(gateway=gateway, routes=routes)
    cluster.director("d1")["masquerades"] = masquerades
    assert judge(cluster) == (serves, [] if serves else ["r1 error no-way-back"])


def test_the_remedy_for_a_missing_way_back_names_the_key_of_the_short_form():
    cluster = Cluster(router() + service("NAT"))
    cluster.path("r1")["gateway"] = "192.0.2.254"
    (problem,) = judge_cluster(cluster.survey()).problems
    assert "`gateway`" in problem.remedy


def test_a_missing_way_back_is_a_warning_while_the_server_is_down():
    cluster = Cluster(router() + service("NAT"))
    cluster.path("r1")["gateway"] = "192.0.2.254"
    del cluster.director("d1")["table"][WEB]["192.0.2.11:80"]
    assert judge(cluster) == (True, ["r1 warning no-way-back"])


def test_a_server_that_was_not_examined_is_named():
    verdict = judge_cluster(Cluster().survey(without=["r2"]))
    assert (verdict.serves, verdict.unchecked) == (True, ["192.0.2.12:80"])
    assert verdict.lines[2].endswith("data path OK on r1; path not checked on 192.0.2.12:80")


@pytest.mark.parametrize(
    ("host", "port", "result"),
    [
        ("d1", 80, (False, ["d1 error dead-server"])),
        ("d1", 81, (True, ["d1 warning dead-server"])),
        ("d2", 80, (True, [])),
    ],
)
def test_a_dead_server_that_still_gets_clients(host, port, result):
    cluster = Cluster(router() + service().replace("TCP_CHECK {", f"TCP_CHECK {{\nconnect_port {port}"))
    cluster.director(host)["reasons"][f"{WEB} 192.0.2.12:80"] = f"port {port}: connection refused"
    assert judge(cluster) == result


def test_a_doubtful_path_is_neither_ok_nor_broken():
    cluster = Cluster()
    cluster.path("r2")["findings"] = [Finding(WARNING, "udp-wildcard", "bound to all addresses", "bind")]
    assert judge(cluster) == (True, ["r2 warning udp-wildcard"])
    assert judge_cluster(cluster.survey()).lines[2].endswith("path OK on r1; path not checked on r2")


@pytest.mark.parametrize(
    ("stored", "problems"), [([], ["d2 warning overrides-differ"]), (["the drain of r2"], []), (None, [])]
)
def test_a_director_that_lacks_a_drain_is_named(stored, problems):
    cluster = Cluster()
    cluster.director("d1")["overrides"], cluster.director("d2")["overrides"] = ["the drain of r2"], stored
    assert judge(cluster) == (True, problems)


def test_an_unknown_second_master_is_an_error():
    cluster = Cluster()
    cluster.give_address("d1", others=[STRANGER])
    cluster.director("d2")["neighbours"]["adverts"] = [(STRANGER, "192.0.2.9", 51)]
    assert judge(cluster) == (False, ["error unknown-holder"])


def test_a_director_that_is_known_by_another_network_may_be_the_master():
    cluster = Cluster()
    cluster.give_address(others=[STRANGER])
    survey = cluster.survey(without=["d1"])
    survey.addresses["d1"] = ["10.9.9.1"]
    assert judge_cluster(survey).serves


@pytest.mark.parametrize("situation", ["only one of two masters uses it", "its check of another port fails"])
def test_an_unprepared_server_with_clients_is_an_error(situation):
    cluster = Cluster(router() + service().replace("TCP_CHECK {", "TCP_CHECK {\nconnect_port 81"))
    cluster.path("r2")["findings"] = [Finding(ERROR, "address-missing", "it lacks the VIP", "run site")]
    if "masters" in situation:
        cluster.expected["routers"][0]["shared"] = True
        cluster.give_address("d1", "d2")
        del cluster.director("d1")["table"][WEB]["192.0.2.12:80"]
    else:
        cluster.director("d1")["reasons"][f"{WEB} 192.0.2.12:80"] = "port 81: connection refused"
    assert "r2 error address-missing" in judge(cluster)[1]


def test_a_drained_server_is_not_called_down():
    cluster = Cluster()
    master = cluster.director("d1")
    master["reasons"][f"{WEB} 192.0.2.11:80"] = "port 80: connection refused"
    master["drained"] = [f"{WEB} {server}" for server in master["table"][WEB]]
    master["table"][WEB]["192.0.2.11:80"] = 0
    assert "1 of 2 servers up; drained: r1; data path OK on r2" in judge_cluster(cluster.survey()).lines[2]
    master["table"][WEB] = {}
    (finding,) = judge_cluster(cluster.survey()).problems
    assert finding.cause.endswith("r1 (drained), r2 (drained)")
    assert finding.remedy.endswith("-e drain_server=192.0.2.11 -e drain_state=serving")


@pytest.mark.parametrize("method", ["DR", "TUN"])
@pytest.mark.parametrize(
    ("gateway", "routes", "sysctls", "problems"),
    [
        ("192.0.2.254", [], {}, []),
        ("192.0.2.1", [], {}, ["r1 error no-way-back"]),
        ("192.0.2.1", ["192.0.2.254"], {}, ["r1 warning no-way-back"]),
        ("192.0.2.2", [], {}, ["r1 warning no-way-back"]),
        ("192.0.2.1", [], {"all/accept_local": "1", "all/rp_filter": "1"}, []),
        ("192.0.2.1", [], {"eth0/accept_local": "1", "eth0/forwarding": "0"}, ["r1 error no-way-back"]),
    ],
)
def test_a_director_as_the_gateway_of_a_direct_server(method, gateway, routes, sysctls, problems):
    cluster = Cluster(router() + service(method))
    cluster.reports["d1"]["links"]["eth0"]["addresses"].append(f"{VIP}/24")
    cluster.director("d1")["sysctls"] = {f"net/ipv4/conf/{name}": value for name, value in sysctls.items()}
    cluster.path("r1").update(gateway=gateway, routes=routes)
    assert judge(cluster)[1] == problems


def test_the_names_of_the_file_need_no_report_of_the_host():
    text = service(extra="snmp_name shop").replace(".12 80 {\n", ".12 80 {\nsnmp_name big\n")
    cluster = Cluster(router() + text)
    assert judge_cluster(cluster.survey(without=["r2"])).lines[2].endswith("OK on r1; path not checked on big")
    del cluster.director("d1")["table"][WEB]["192.0.2.12:80"]
    line = judge_cluster(cluster.survey(without=["r2"])).lines[2]
    assert line.startswith(f"shop {WEB} (DR): 1 of 2 servers up; down: big (")


def test_a_split_brain_has_the_cause_that_an_agent_knows():
    cluster = Cluster()
    cluster.give_address("d1", "d2")
    name = cluster.survey().expected["d2"]["routers"][0]["name"]
    cluster.director("d2")["findings"] = [Finding("warning", "two-masters", "the passwords differ", "", name)]
    (problem,) = [one for one in judge_cluster(cluster.survey()).problems if one.code == "two-masters"]
    assert problem.cause.endswith("d2 reports: the passwords differ")
