# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a play waits for the clients of removed servers, and what it says of them."""

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.drain import removed_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import diffs, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs
from test_stages import NEW, Play

SERVER = "the removed server 192.0.2.12:80 of web"


def make_row(connections=8, sessions=0, cut_by="", seconds_left=0.0):
    names = {"service": "web", "name": "[192.0.2.12]:tcp:80"}
    return {**names, "connections": connections, "sessions": sessions, "cut_by": cut_by, "seconds_left": seconds_left}


def read(*servers, lines="@lvs_agent drain_timeout 30", before=""):
    blocks = "".join(f"real_server 192.0.2.{server} 80 {{\nTCP_CHECK {{\n}}\n}}\n" for server in servers)
    return conf.read(f"{before}virtual_server 192.0.2.80 80 {{\nprotocol TCP\n{lines}\n{blocks}}}\n", "f").document


@pytest.mark.parametrize(
    ("new", "seconds"),
    [(read(11), 30), (read(11, 13), 30), (read(11, 12), 0), (read(11, 12, 13), 0), (read(11, lines=""), 0)],
)
def test_only_a_service_that_loses_a_server_has_a_time(new, seconds):
    assert diffs.find_drain_time(read(11, 12, lines=""), new) == seconds


@pytest.mark.parametrize(("new", "is_cut"), [(read(11), False), (read(11, lines=""), True)])
def test_a_server_that_may_finish_gets_no_warning(new, is_cut):
    saved = "-A -t 192.0.2.80:80 -s wlc\n-a -t 192.0.2.80:80 -r 192.0.2.12:80 -m -w 1\n"
    changes = diffs.list_table_changes(read(11, 12), new, saved, {"TCP 192.0.2.80:80 -> 192.0.2.12:80": (8, 0)})
    assert bool(diffs.describe_cut_connections(diffs.omit_drained(changes, new))) is is_cut


@pytest.mark.parametrize(
    ("drain_time", "loses_settings", "engine", "hosts"),
    [
        (0, False, "agent", []),
        (300, False, "agent", ["d1", "d2"]),  # the server has left the inventory too
        (0, True, "agent", ["d1", "d2"]),  # an interrupted play has changed the directors
        (0, True, "keepalived", []),
    ],
)
def test_who_is_asked(drain_time, loses_settings, engine, hosts):
    play = Play()
    play.record("r1", Stage.PREPARE, outdated=("default",) * loses_settings)
    for host in ("d1", "d2"):
        play.record(host, Stage.TURN, replace(NEW, engine=engine), drain_time=drain_time)
    assert list(play.ask(Stage.WAIT)) == hosts


@pytest.mark.parametrize(
    ("row", "note"),
    [
        (make_row(1, 2, "timeout"), f"cut 1 connection and 2 sticky clients of {SERVER}, because its drain_timeout had passed"),
        (make_row(cut_by="failure"), f"cut 8 connections of {SERVER}, because it fails its check"),
        (make_row(), f"{SERVER} still has 8 connections"),
    ],
)  # fmt: skip
def test_a_cut_is_reported_and_fails_no_play(row, note):
    play = Play()
    play.finish_turns()
    play.record("d1", Stage.WAIT, removed=(row,))
    assert report.list_notes(play.change) == [f"d1: {note}"]
    assert not play.failure


def test_the_wait_outlasts_an_agent_that_restarts(monkeypatch):
    rows = [[make_row(seconds_left=9)], None, [make_row(cut_by="timeout")]]
    answers = iter(row and {"ok": True, "status": {"checker": {"removed": row}}} for row in rows)
    monkeypatch.setattr(removed_io, "ask_agent", lambda _command: next(answers))
    monkeypatch.setattr(removed_io, "POLL_INTERVAL", 0)
    assert removed_io.wait_for_removed(60) == {"removed": rows[-1], "seconds_left": 0}


@pytest.mark.parametrize(("engine", "value"), [("agent", "0"), ("keepalived", "1")])
def test_sticky_clients_stay_only_where_the_agent_removes_a_failed_server(engine, value):
    lines = "persistence_timeout 60\ninhibit_on_failure\n@lvs_agent redispatch"
    document = read(11, 12, lines=lines, before="global_defs {\n@lvs_agent sticky_drain\n}\n")
    assert director_needs.needs(document, engine).sysctls[director_needs.QUIESCENT_SYSCTL] == value


@pytest.mark.parametrize(("revision", "renews"), [(NEW.revision, True), ("restored", False)])
def test_only_a_director_with_the_cluster_configuration_gets_its_firewall_rules_after_the_wait(revision, renews):
    play = Play()
    for host in ("d1", "d2"):
        play.record(host, Stage.TURN, replace(NEW, revision=revision, engine="agent"), drain_time=300)
    assert [request.renews_firewall for request in play.ask(Stage.WAIT).values()] == [renews, renews]
