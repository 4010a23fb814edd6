# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What stops a play before its first change."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_checks, present_file, server_checks
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import preflight

from .clusters import MACS, STRANGER, VIP, WEB, Cluster, links, router, service


def check(cluster, **options):
    return [f"{one.host} {one.level} {one.code}" for one in preflight.check_cluster(cluster.survey(**options), {})]


def new_address(*holders, others=()):
    cluster = Cluster()
    cluster.give_address(*holders, others=others)
    for host in cluster.directors:
        cluster.director(host)["configured"] = []
    return cluster


def test_an_ordinary_user_is_told_how_to_become_root():
    (problem,) = preflight.check_privileges({"d1": {"root": True}, "r1": {"root": False, "user": "deploy"}})
    assert problem.render().startswith("r1: error[not-root]: root is needed, and the play runs as deploy")
    assert "--become" in problem.render()


def test_only_faults_that_no_play_repairs_stop_it():
    cluster = Cluster()
    codes = ("no-such-interface", "no-such-address", "module-missing", "no-such-unit")
    codes += ("forwarding-off", "vrrp-blocked", "port-closed")
    cluster.director("d2")["findings"] = [Finding(ERROR, code, "", "") for code in codes]
    assert check(cluster) == [f"d2 error {code}" for code in codes[:4]]


@pytest.mark.parametrize(("inherited", "level"), [([], "error"), (["cause"], "warning")])
def test_a_unit_whose_daemon_nothing_watches_stops_only_the_play_that_adds_it(inherited, level):
    cluster = Cluster()
    findings = [Finding("warning", "unit-unwatched", "cause", "")]
    cluster.director("d2").update(engine="agent", findings=findings, inherited=inherited)
    assert check(cluster) == [f"d2 {level} unit-unwatched"]


@pytest.mark.parametrize(
    ("holders", "others", "without", "is_refused"),
    [
        ((), (), (), False),
        ((), (STRANGER,), (), True),
        ((), (STRANGER,), ("d2",), True),
        ((), ("00:00:5e:00:01:07",), (), True),
        ((), ("00:00:5e:00:01:33",), (), False),
        (("d2",), (), (), False),
        (("d2",), (), ("d2",), False),
    ],
)
def test_who_may_answer_for_a_new_address(holders, others, without, is_refused):
    cluster = new_address(*holders, others=others)
    assert check(cluster, without=without) == (["d1 error address-in-use"] if is_refused else [])
    assert check(cluster, without=without, ignored=["address-in-use"]) == []


def test_a_real_server_may_have_the_address_on_lo_but_not_as_its_own():
    cluster = new_address(others=[MACS["r1"]])
    cluster.reports["r1"]["links"] = links("192.0.2.11/24", mac=MACS["r1"], on_lo=[f"{VIP}/32"])
    assert check(cluster) == []
    cluster.reports["r1"]["links"] = links("192.0.2.11/24", f"{VIP}/24", mac=MACS["r1"])
    assert check(cluster) == ["d1 error address-in-use"]


@pytest.mark.parametrize(("vrid", "problems"), [(51, []), (7, ["d1 error address-in-use"])])
def test_a_member_of_the_virtual_router_outside_the_inventory_is_no_stranger(vrid, problems):
    cluster = new_address(others=[STRANGER])
    cluster.director("d1")["neighbours"]["adverts"] = [(STRANGER, "192.0.2.99", vrid)]
    assert check(cluster) == problems


def test_a_holder_that_may_be_the_unreachable_director_only_warns():
    cluster = new_address(others=[STRANGER])
    cluster.director("d1")["neighbours"]["answers"]["192.0.2.2"] = []
    assert check(cluster, without=["d2"]) == ["d1 warning address-in-use"]


def test_a_conflict_over_an_address_in_use_does_not_block_its_repair():
    cluster = Cluster()
    cluster.give_address("d1", others=[STRANGER])
    assert check(cluster) == []


@pytest.mark.parametrize(
    ("present", "engine", "level"),
    [
        ("interface eth0", "agent", "warning"),
        ("interface eth1 # eth0", "agent", "error"),
        ("interface eth0", "keepalived", "error"),
    ],
)
def test_an_interface_that_the_running_agent_lacks_already_stops_no_play(present, engine, level):
    cluster = Cluster()
    facts = director_checks.Facts({}, [], {}, [], {}, 0, [], is_clock_synchronised=True)
    cluster.director("d2").update(
        engine=engine,
        findings=director_checks.check_director(cluster.expected, facts),
        inherited=director_checks.list_inherited(cluster.expected, facts, present_file.list_words(present)),
    )
    assert check(cluster) == [f"d2 {level} no-such-interface"]


WITHOUT_R2 = service().replace("192.0.2.12", "192.0.2.13")


@pytest.mark.parametrize(
    ("present", "extra", "code", "is_warned"),
    [
        (WITHOUT_R2, "", "no-listener", True),
        (WITHOUT_R2 + service(head=f"{VIP} 443"), "", "no-listener", True),
        (WITHOUT_R2, "", None, True),  # it is not in the inventory
        (WITHOUT_R2, "", "port-closed", False),  # the play may open it
        (WITHOUT_R2, "alpha", "no-listener", False),
        (service(), "", "no-listener", False),
    ],
)
def test_a_new_server_without_its_application_gets_a_warning(present, extra, code, is_warned):
    cluster = Cluster(router() + service(extra=extra))
    cluster.director("d1").update(
        running={WEB: {"is_local": True, "active": ["192.0.2.11"]}},
        reasons={f"{WEB} 192.0.2.12:80": "refused"},
        new_servers=present_file.list_new_servers(cluster.expected["services"], present),
    )
    cluster.path("r2")["findings"] = [Finding(ERROR, code, "so it is", "")]
    assert check(cluster, without=[] if code else ["r2"]) == ["d1 warning dead-server"] * is_warned


@pytest.mark.parametrize("local", [[], [VIP]], ids=["unprepared", "has the VIP"])
@pytest.mark.parametrize(
    ("listeners", "is_warned"), [([], True), ([("192.0.2.12", 80)], True), ([("0.0.0.0", 80)], False)]
)
def test_the_warning_follows_from_what_the_new_server_really_reports(local, listeners, is_warned):
    cluster = Cluster()
    (web,) = cluster.expected["services"]
    server = web["servers"][1]
    server["check_port"] = 80
    cluster.director("d1").update(
        running={WEB: {"is_local": True, "active": ["192.0.2.11"]}},
        reasons={} if listeners else {f"{WEB} 192.0.2.12:80": "port 80: connection refused"},
        new_servers=[f"{WEB} 192.0.2.12:80"],
    )
    host = server_checks.Host({"eth0": {"addresses": ["192.0.2.12/24"]}}, local, {"tcp": listeners}, [], {})
    cluster.path("r2")["findings"] = server_checks.check_server(host, web, server)
    assert check(cluster) == ["d1 warning dead-server"] * is_warned


def test_the_advised_option_keeps_what_is_ignored_already():
    (problem,) = preflight.check_cluster(new_address(others=[STRANGER]).survey(ignored=["no-successor"]), {})
    assert problem.remedy.endswith("-e lvs_ignore_findings=no-successor,address-in-use")
