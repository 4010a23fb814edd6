# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict and the preflight on services with `snat` and `ports`."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import server_checks
from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import CONNTRACK, Facts, check_director
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import preflight, verdict

from .clusters import VIP, Cluster, expect, links, router, service

SNAT = router() + service("NAT", extra="@lvs_agent snat")
KEPT = router() + service("NAT", extra=f"@lvs_agent snat\n@lvs_agent snat_address {VIP}")
PORTS = router() + (
    f"virtual_server fwmark 7 {{\nip_family inet\nlvs_method DR\n@lvs_agent ports_address {VIP}\n"
    "@lvs_agent ports_protocol TCP\n@lvs_agent ports 21 990 10000-20000\n"
    "real_server 192.0.2.11 {\nTCP_CHECK {\nconnect_port 21\n}\n}\n}\n"
)
WITHOUT_RULES = Facts(links("192.0.2.1/24"), [], {CONNTRACK: "1"}, [], {}, 4096, [], is_clock_synchronised=True)


@pytest.mark.parametrize(
    ("text", "without", "ending"),
    [
        (SNAT, (), "path OK on r1, r2"),
        (SNAT, ("r1", "r2"), "path OK on 192.0.2.11:80, 192.0.2.12:80"),
        (KEPT, (), "path OK on r1, r2"),
        (KEPT, ("r1", "r2"), "path not checked on 192.0.2.11:80, 192.0.2.12:80"),
    ],
)
def test_servers_of_snat_need_no_route_through_the_director(text, without, ending):
    cluster = Cluster(text)
    cluster.path("r1")["gateway"] = "192.0.2.254"
    result = verdict.judge_cluster(cluster.survey(without))
    assert (result.serves, result.problems) == (True, [])
    assert result.lines[2].startswith(f"TCP {VIP}:80 (NAT, snat): ")
    assert result.lines[2].endswith(ending)


@pytest.mark.parametrize(("text", "code"), [(SNAT, "snat-missing"), (PORTS, "mark-not-set")])
@pytest.mark.parametrize(("host", "level"), [("d1", "error"), ("d2", "warning")])
def test_a_missing_rule_is_an_error_on_the_holder_and_stops_no_play(text, code, host, level):
    cluster = Cluster(text)
    cluster.director(host)["findings"] = check_director(cluster.expected, WITHOUT_RULES)
    result = verdict.judge_cluster(cluster.survey())
    assert [(one.host, one.level, one.code) for one in result.problems] == [(host, level, code)]
    assert preflight.check_cluster(cluster.survey(), {}) == []


@pytest.mark.parametrize("text", [SNAT, PORTS])
def test_a_director_without_nft_stops_the_play_and_does_not_serve(text):
    cluster = Cluster(text)
    facts = WITHOUT_RULES._replace(has_nft=False, firewall=None)
    cluster.director("d1")["findings"] = check_director(cluster.expected, facts)
    assert [one.code for one in preflight.check_cluster(cluster.survey(), {})] == ["nft-missing"]
    assert verdict.judge_cluster(cluster.survey()).serves is False


@pytest.mark.parametrize(
    ("on_lo", "ports", "codes"),
    [([VIP], [21, 990], []), ([VIP], [21], ["no-listener"]), ([], [21, 990], ["address-missing"])],
)
def test_a_server_needs_the_address_and_the_single_ports(on_lo, ports, codes):
    (expected,) = expect(PORTS)["services"]
    listeners = {"tcp": [("0.0.0.0", port) for port in ports]}
    host = server_checks.Host(links("192.0.2.11/24", on_lo=on_lo), [], listeners, [], {})
    assert [one.code for one in server_checks.check_server(host, expected, expected["servers"][0])] == codes


@pytest.mark.parametrize(("check", "port"), [("GRPC_CHECK", 80), ("FTP_CHECK", 80), ("MYSQL_CHECK", 0)])
def test_the_verdict_connects_to_the_port_of_the_agents_own_checks_but_to_no_database(check, port):
    text = f"virtual_server {VIP} 80 {{\nreal_server 192.0.2.11 80 {{\n@lvs_agent {check} {{\n@lvs_agent }}\n}}\n}}\n"
    assert expect(text)["services"][0]["servers"][0]["check_port"] == port


@pytest.mark.parametrize(
    ("text", "nft", "engine", "is_lacking", "levels"),
    [
        (SNAT, "missing", "keepalived", True, []),
        (SNAT, "present", "agent", False, []),  # just installed
        (SNAT, "unavailable", "agent", True, ["error"]),
        (router(), "unavailable", "agent", True, ["warning"]),
        (router(), "missing", "keepalived", False, []),
    ],
)
def test_a_lack_of_nft_counts_only_when_the_play_has_failed_to_install_it(text, nft, engine, is_lacking, levels):
    cluster = Cluster(text)
    findings = check_director(cluster.expected, WITHOUT_RULES._replace(has_nft=False, firewall=None))
    cluster.director("d1").update(findings=findings, nft=nft)
    found = preflight.check_cluster(cluster.survey(), {"d1": engine})
    assert [one.level for one in found if one.code == "nft-missing"] == levels
    assert preflight.list_lacking_nft(cluster.survey(), {"d1": engine}) == ["d1"] * is_lacking
