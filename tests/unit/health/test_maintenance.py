# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which director may leave for maintenance, and when it may return."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health import readiness
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import WARNING, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.maintenance import plan_turns

from .test_handover import DEFECTS, running


def report(cluster, host, code):
    cluster.director(host)["findings"] = [Finding(WARNING, code, "so it is", "")]


def test_a_director_in_standby_is_first_and_the_master_last():
    cluster = running("agent", "agent", "agent")
    assert plan_turns(cluster.survey())["d1"] == (["d2", "d3", "d1"], "", [], [], [])
    report(cluster, "d3", "in-standby")
    assert plan_turns(cluster.survey())["d1"].order == ["d3", "d2", "d1"]


@pytest.mark.parametrize("words", DEFECTS)
def test_the_last_director_that_can_serve_stays(words):
    cluster = running("agent", "agent")
    DEFECTS[words](cluster, "d2")
    turns = plan_turns(cluster.survey())
    assert "d1 is the last director that can serve" in turns["d1"].refusal
    assert f"d2 {words}" in turns["d1"].refusal
    assert turns["d2"].handicaps == [words]


@pytest.mark.parametrize("code", ["in-standby", "return-waits", "connections-missing", "last-resort", "serves-less"])
def test_a_backup_that_is_not_ready_is_no_successor_and_may_leave_itself(code):
    cluster = running("agent", "agent")
    report(cluster, "d2", code)
    turns = plan_turns(cluster.survey())
    assert (f"d2 reports {code}" in turns["d1"].refusal, turns["d2"].refusal) == (True, "")


def test_a_dead_or_missing_backup():
    assert "d2 could not be examined" in plan_turns(running("agent", "agent").survey(without=["d2"]))["d1"].refusal
    assert "there is no other" in plan_turns(running("agent").survey())["d1"].refusal


def test_the_backup_that_wins_the_election_must_be_able():
    cluster = running("agent", "agent", "agent")
    cluster.director("d2")["table"] = {}
    cluster.instance("d2")["priority"], cluster.instance("d3")["priority"] = 150, 140
    assert plan_turns(cluster.survey())["d1"].refusal
    cluster.instance("d3")["priority"] = 160
    assert not plan_turns(cluster.survey())["d1"].refusal


def test_keepalived_has_no_standby():
    assert "does not run lvs-agent" in plan_turns(running("agent", "keepalived").survey())["d2"].refusal


def test_a_backup_that_could_end_an_outage_stays_until_it_has_taken_over():
    cluster = running("agent", "agent")
    cluster.director("d1")["table"] = {}
    assert "the cluster does not serve" in plan_turns(cluster.survey())["d2"].refusal
    assert "`lvs-agent takeover V` on d2" in plan_turns(cluster.survey())["d2"].refusal
    cluster.give_address("d2")
    assert plan_turns(cluster.survey())["d1"].refusal == ""


def test_a_service_that_is_down_everywhere_stops_nothing_and_is_the_same_fault_after_the_handover():
    cluster = running("agent", "agent")
    cluster.director("d1")["table"] = cluster.director("d2")["table"] = {}
    before = plan_turns(cluster.survey())
    assert [turn.refusal for turn in before.values()] == ["", ""]
    cluster.give_address("d2")
    assert plan_turns(cluster.survey())["d1"].faults == before["d1"].faults != []


@pytest.mark.parametrize("holders", [(), ("d1", "d2")])
def test_a_vip_without_exactly_one_master_is_a_fault(holders):
    cluster = running("agent", "agent")
    cluster.give_address(*holders)
    assert plan_turns(cluster.survey())["d1"].faults


def test_the_advised_option_accepts_broken_connections():
    cluster = running("agent", "agent")
    report(cluster, "d2", "link-no-port")
    assert "lvs_ignore_findings=clock,link-no-port " in plan_turns(cluster.survey(ignored=["clock"]))["d1"].refusal
    assert plan_turns(cluster.survey(ignored=["clock", "link-no-port"]))["d1"].refusal == ""


def make_status(*, has_run=True, answers=True, returning=None, **instance):
    backup = {"state": "BACKUP", "master": "192.0.2.2", "reason": "startup", "since_seconds": 1.0}
    return {
        "processes": {"vrrp": {"ready": True}},
        "vrrp": {"instances": {"V": {**backup, **instance}}, "returning": returning or {}},
        "checker": {"services": [{"name": "S", "servers": [{"checks": [{"has_run": has_run}]}]}]},
        "peers": {
            "directors": {"192.0.2.2": {"answers": answers}},
            "waits_for": ["the connections"],
            "handing_over_to": [],
            "shares": {},
        },
    }


@pytest.mark.parametrize(
    ("status", "waits"),
    [
        (make_status(), []),
        (None, ["a response of the agent"]),
        (make_status(master=""), ["the election for V"]),
        (make_status(has_run=False), ["the first checks of S"]),
        (make_status(answers=False), ["a response of 192.0.2.2 on the peer link"]),
        (make_status(returning={"V": {}}), ["the connections"]),
    ],
)
def test_what_a_returned_director_waits_for(status, waits):
    assert readiness.list_waits(status, ["192.0.2.2"]) == waits


@pytest.mark.parametrize(
    ("status", "duties"),
    [
        (make_status(state="MASTER"), ["it is MASTER of V"]),
        (make_status(reason="standby"), ["it hands over the connections of V"]),
        (make_status(reason="standby", since_seconds=5.0), []),
    ],
)
def test_what_clients_still_need_of_a_director_in_standby(status, duties):
    assert readiness.list_duties(status) == readiness.list_known_duties(status) == duties


def test_a_director_is_needed_until_the_others_have_fetched_its_connections():
    status = make_status(reason="standby", since_seconds=5.0)
    status["peers"]["handing_over_to"] = ["192.0.2.2"]
    assert readiness.list_duties(status) == ["192.0.2.2 fetches its connections"]


def test_a_stopped_agent_does_not_prevent_a_reboot():
    assert readiness.list_known_duties(None) == []


def test_a_standby_of_some_routers_does_not_wait_for_the_others():
    status = make_status(state="MASTER")
    assert readiness.list_duties(readiness.select(status, ["W"])) == []
    assert readiness.list_duties(readiness.select(status, ["V"])) == ["it is MASTER of V"]
    assert readiness.list_duties(readiness.select(status, [])) == ["it is MASTER of V"]
