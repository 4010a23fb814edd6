# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Less common faults of a cluster and its hosts, each next to the case that must raise no alarm."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import (
    engine_state,
    ruleset,
    ruleset_iptables,
    ruleset_nft,
    server_checks,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.admission import suggest_opening
from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import check_director
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster

from .clusters import VIP, WEB, Cluster, expect, links, router, service
from .test_host_checks import HEALTHY, firewall
from .test_verdict import judge

CLIENT = ruleset.Packet(4, "tcp", VIP, 80, iif="eth0")
CLOSED = "*filter\n:INPUT DROP [0:0]\n:own - [0:0]\n"


@pytest.mark.parametrize(("digest", "problems"), [("described", []), ("earlier", ["d2 not-applied"])])
def test_a_director_that_does_not_run_the_description_is_named(digest, problems):
    cluster = Cluster()
    cluster.director("d1")["digest"], cluster.director("d2")["digest"] = "described", digest
    survey = cluster.survey()
    survey.digests = dict.fromkeys(cluster.directors, "described")
    verdict = judge_cluster(survey)
    assert (verdict.serves, [f"{one.host} {one.code}" for one in verdict.problems]) == (True, problems)


@pytest.mark.parametrize(("host", "result"), [("d1", (False, ["d1 error no-listener"])), ("d2", (True, []))])
def test_a_local_service_need_not_listen_on_a_backup(host, result):
    cluster = Cluster()
    cluster.director(host)["findings"] = [Finding(ERROR, "no-listener", "nothing listens", "start it", WEB)]
    assert judge(cluster) == result


def test_a_director_that_lacks_the_instance_is_no_backup():
    cluster = Cluster()
    cluster.director("d2")["instances"] = {}
    assert judge(cluster) == (True, ["d2 warning no-backup"])
    assert "does not run V" in judge_cluster(cluster.survey()).problems[0].render()


@pytest.mark.parametrize(("empty", "serves"), [("d1", False), ("d2", True)])
def test_a_marked_service_is_judged_on_the_holder(empty, serves):
    cluster = Cluster(router() + service(head="fwmark 3"))
    cluster.director(empty)["table"] = {}
    assert judge(cluster)[0] == serves


def test_a_marked_service_without_vrrp_is_judged_on_the_director_that_runs():
    cluster = Cluster(service(head="fwmark 3"), directors=("d1",))
    assert judge(cluster) == (True, [])
    cluster.director("d1")["table"] = {}
    assert judge(cluster) == (False, ["d1 error no-server"])


def test_the_firewall_is_not_blamed_for_a_service_that_does_not_listen():
    cluster = Cluster()
    cluster.director("d1")["table"][WEB] = {}
    cluster.path("r2")["findings"] = [Finding(ERROR, "no-listener", "nothing listens", "start the service")]
    assert judge_cluster(cluster.survey()).problems[0].remedy.startswith("start the service")


def test_an_agent_that_runs_and_does_not_respond_is_an_error():
    (finding,) = engine_state.list_problems(None)
    assert finding[:2] == (ERROR, "engine-stuck")


def test_an_interface_that_is_down_is_an_error_of_its_instance():
    devices = links("192.0.2.1/24")
    devices["eth0"]["up"] = False
    (finding,) = check_director(expect(router()), HEALTHY._replace(links=devices))
    assert (finding.level, finding.code, finding.subject) == (ERROR, "link-down", "V")


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        (router("unicast_src_ip 192.0.2.1\nunicast_peer {\n192.0.2.2\n}"), []),
        ("vrrp_sync_group G {\ngroup {\nV\n}\ntrack_interface {\neth9\n}\n}\n" + router(), ["no-such-interface"]),
        ("global_defs {\nlvs_sync_daemon eth9 V\n}\n" + router(), ["no-such-interface"]),
        ("global_defs {\nlvs_sync_daemon eth0 V\n}\n" + router(), []),
    ],
)
def test_what_the_file_names_must_exist_on_the_director(text, codes):
    assert [one.code for one in check_director(expect(text), HEALTHY)] == codes


@pytest.mark.parametrize(("address", "is_closed"), [(VIP, True), ("192.0.2.1", False)])
def test_a_rule_for_one_interface_closes_a_port_only_where_clients_are_known_to_arrive(address, is_closed):
    rules = firewall("*filter\n:INPUT ACCEPT [0:0]\n-A INPUT -i eth0 -p tcp -j DROP\n")
    findings = check_director(expect(router() + service(head=f"{address} 80")), HEALTHY._replace(firewall=rules))
    assert ("port-closed" in [one.code for one in findings]) == is_closed


@pytest.mark.parametrize("name", ["inet lvs_agent", "ip keepalived"])
def test_a_port_that_the_engine_closes_is_opened_in_its_file(name):
    rules = [each._replace(name=f"nftables table {name}") for each in firewall("*filter\n:INPUT DROP [0:0]\n")]
    findings = check_director(expect(router() + service()), HEALTHY._replace(firewall=rules))
    assert any("vrrp_strict" in one.remedy for one in findings if one.code == "port-closed")


def test_a_port_that_firewalld_closes_is_opened_with_its_own_command():
    command = suggest_opening("nftables table inet firewalld", "udp", 53)
    assert command == "firewall-cmd --permanent --add-port=53/udp && firewall-cmd --reload"


def test_each_member_of_a_group_is_a_service():
    text = f"virtual_server_group G {{\n{VIP} 80\n{VIP} 443\n}}\n" + service(head="group G")
    assert [one["name"] for one in expect(text)["services"]] == [WEB, f"TCP {VIP}:443"]


def test_a_check_of_another_host_says_nothing_about_the_server_s_port():
    text = service().replace("TCP_CHECK {\n", "TCP_CHECK {\nconnect_ip 192.0.2.12\n")
    assert [one["check_port"] for one in expect(text)["services"][0]["servers"]] == [0, 80]


def check_server(text, listeners, **sysctls):
    (web,) = expect(text)["services"]
    devices = links("192.0.2.11/24", on_lo=[f"{VIP}/32"])
    devices["tunl0"] = {"mac": "", "kind": "ipip", "up": True, "addresses": []}
    values = {f"net/ipv4/conf/{name}/rp_filter": value for name, value in sysctls.items()}
    host = server_checks.Host(devices, [], listeners, [], values)
    return [one.code for one in server_checks.check_server(host, web, web["servers"][0])]


@pytest.mark.parametrize(
    ("every", "own", "codes"), [("0", "0", []), ("1", "0", ["rp-filter"]), ("0", "1", ["rp-filter"]), ("1", "2", [])]
)
def test_the_larger_rp_filter_decides_on_a_tunnel(every, own, codes):
    assert check_server(service("TUN"), {"tcp": [(VIP, 80)]}, all=every, tunl0=own) == codes


@pytest.mark.parametrize(
    ("head", "listeners", "codes"),
    [(f"{VIP} 81", {"tcp": []}, ["no-listener"]), (f"{VIP} 81", {}, []), ("fwmark 3", {"tcp": []}, [])],
)
def test_a_real_server_is_not_blamed_for_what_is_not_known(head, listeners, codes):
    text = service(head=head).replace(" 80 {\nTCP_CHECK {\n}", " 81 {")
    assert check_server(text, listeners) == codes


@pytest.mark.parametrize(
    ("rules", "is_dropped"),
    [
        ("-A INPUT -p tcp\n-A INPUT -j LOG\n", True),
        ("-A INPUT -j own\n-A INPUT -j own\n", True),
        ("-A INPUT -s 192.0.2.9/32 -j own\n-A INPUT -j own\n-A own -j ACCEPT\n", False),
        ("-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT\n", True),
        ("-A INPUT -p tcp -m tcp --dport http -j ACCEPT\n", False),
        ("*nat\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -p tcp -j DNAT --to-destination 192.0.2.9\n", False),
    ],
)
def test_a_port_counts_as_closed_only_if_that_is_certain(rules, is_dropped):
    assert bool(ruleset.find_dropping_table(firewall(CLOSED, rules), "input", CLIENT)) == is_dropped


def test_chains_that_are_nested_too_deeply_count_as_open():
    chains = "".join(f":c{number} - [0:0]\n" for number in range(41))
    jumps = "".join(f"-A c{number} -j c{number + 1}\n" for number in range(40))
    tables = firewall(CLOSED, chains, "-A INPUT -j c0\n", jumps, "-A c40 -j ACCEPT\n")
    assert ruleset.find_dropping_table(tables, "input", CLIENT) == ""


@pytest.mark.parametrize(
    ("target", "can_set"),
    [("CONNMARK --restore-mark", True), ("HMARK --hmark-mod 4", True), ("CONNMARK --save-mark", False)],
)
def test_a_computed_mark_may_be_any(target, can_set):
    tables = ruleset_iptables.parse(f"*mangle\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -j {target}\n", 4)
    assert ruleset.can_set_mark(tables, 4, 3) == can_set


@pytest.mark.parametrize(
    ("statement", "is_dropped"),
    [
        ({"vmap": {"key": {"payload": {"protocol": "tcp", "field": "dport"}}, "data": "@ports"}}, False),
        ({"mangle": {"key": {"payload": {"protocol": "ip", "field": "ttl"}}, "value": 3}}, True),
    ],
)
def test_a_named_map_may_accept_and_a_changed_header_decides_nothing(statement, is_dropped):
    place = {"family": "inet", "table": "own"}
    entries = [
        {"table": {"family": "inet", "name": "own"}},
        {"chain": {**place, "name": "in", "hook": "input", "policy": "drop"}},
        {"rule": {**place, "chain": "in", "expr": [statement]}},
    ]
    tables = ruleset_nft.parse(json.dumps({"nftables": entries}))
    assert bool(ruleset.find_dropping_table(tables, "input", CLIENT)) == is_dropped
    assert not ruleset.can_set_mark(tables, 4, 3)
