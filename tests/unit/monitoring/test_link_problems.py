# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems that follow from the reports of the peers process, the segment check and the SNMP process."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.problems.declaration import WARNING
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import CRITICAL, make_finding
from scenarios.directors.processes import LoneLoop

from lvs_agent.monitoring import problems
from lvs_agent.peers.returning import Peer, PeerState
from lvs_agent.peers_process.status import report
from lvs_agent.peers_process.wire import About
from lvs_agent.segment_process import Watcher

NOW = 1000.0
HERE = PeerState(master=True, services="digest", reached=1, revision="r1")


def link(*, silent=0.0, services="digest", differs=0.0, both=0.0, key="", port="", gives_way=False):
    """The report of a director that is linked to d2. silent, differs, both: for how many seconds that has been so."""
    peer = Peer(replace(HERE, services=services, revision="r2" if differs else "r1"), heard_at=NOW - silent)
    plan = SimpleNamespace(nodes=("192.0.2.1", "192.0.2.2", "192.0.2.3"), key_error=key)
    streams = SimpleNamespace(refused=0, port_error=port, explain_silence=lambda _name: "connection refused")
    directors = SimpleNamespace(
        cluster=SimpleNamespace(here=HERE, peers={"d2": peer}, plan=plan),
        host=SimpleNamespace(streams=streams, exchange=SimpleNamespace(receiver=None, transfers={})),
        loop=LoneLoop(NOW),
        handover=SimpleNamespace(waits=()),
        standby=SimpleNamespace(pending={}),
        reach=SimpleNamespace(gives_way=gives_way),
        sharing=SimpleNamespace(status=dict),
        about=About(),
        find_about=lambda _name: About(),
        find_reports=dict,
        comparison=SimpleNamespace(report=None),
        both_master={"d2": {"V": NOW - both}} if both else {},
        revision_differs={"d2": NOW - differs} if differs else {},
    )
    return report(directors)


def collect(**parts):
    return problems.collect({"config": {"last_refusal": []}, "processes": {}, **parts})


@pytest.mark.parametrize(
    ("facts", "wanted", "says"),
    [
        ({"services": "other"}, ("director-differs", WARNING, "d2"), "connections are not handed over"),
        ({"differs": 301}, ("revision-differs", WARNING, "d2"), "of the cluster, r2"),
        ({"both": 3}, ("two-masters", CRITICAL, "V"), "d2 is MASTER of V too"),
        ({"key": "/etc/k cannot be read"}, ("link-no-key", WARNING, ""), "/etc/k cannot be read"),
        ({"port": "Address already in use"}, ("link-no-port", WARNING, ""), "Address already in use"),
        ({"gives_way": True}, ("ping-nodes-lost", WARNING, ""), "1 of 3 ping nodes"),
        # what a silent director said last is out of date
        ({"silent": 9, "services": "x", "differs": 999, "both": 9}, ("director-silent", WARNING, "d2"), "refused"),
    ],
)
def test_one_cause_is_one_problem(facts, wanted, says):
    (problem,) = collect(peers=link(**facts))
    assert (problem.code, problem.severity, problem.subject) == wanted
    assert says in problem.text


@pytest.mark.parametrize("facts", [{}, {"differs": 299}, {"both": 1}], ids=["healthy", "during a play", "in a switch"])
def test_what_is_normal_is_no_problem(facts):
    assert collect(peers=link(**facts)) == []


def test_two_masters_come_before_the_warnings():
    link_problems = collect(peers=link(services="other", differs=301, both=3))
    assert [problem.code for problem in link_problems] == ["two-masters", "director-differs", "revision-differs"]


def test_all_other_masters_are_named():
    peers = link(both=3)
    peers["directors"]["d3"] = peers["directors"]["d2"]
    (problem,) = collect(peers=peers)
    assert problem.text == "the directors d2, d3 are MASTER of V too: adverts do not arrive"


def test_a_known_cause_of_two_masters_is_the_only_problem():
    segment = {"findings": [{"code": "split-brain", "what": "two hosts advertise V", "mend": "look"}]}
    status = {"config": {"last_refusal": []}, "processes": {}, "peers": link(both=3), "segment": segment}
    cause = make_finding("vrrp-adverts-dropped", "V", "the firewall drops the adverts of V")
    assert problems.collect(status, [cause]) == [cause]


def test_a_failed_segment_check_is_a_problem_until_one_succeeds():
    watch = Watcher(LoneLoop(), conf.read("", "k.conf").document)
    watch._judge(None, "eth0: No such device")
    (problem,) = collect(segment=watch.status())
    assert (problem.code, problem.severity) == ("segment-watch-failed", WARNING)
    assert "eth0: No such device" in problem.text
    watch._judge([], "")
    assert collect(segment=watch.status()) == []


def test_only_a_monitoring_process_with_trouble_is_a_problem():
    watchers = {
        "snmp": {"state": "away", "where": "/var/agentx/master", "trouble": "Connection refused"},
        "dbus": {"state": "registered", "where": "org.keepalived.Vrrp1", "trouble": ""},
    }
    (problem,) = collect(watchers=watchers)
    assert (problem.code, problem.severity, problem.subject) == ("monitoring-down", WARNING, "snmp")
    assert problem.text == "snmp at /var/agentx/master: Connection refused"
