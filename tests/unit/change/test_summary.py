# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last lines of --check and of an uninstall."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.report import list_behaviour
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.summary import summarize
from test_stages import BARE, NEW, OLD, Play


def check(play, **fields):
    return summarize(replace(play.change, is_check_mode=True, **fields))


def test_an_ordinary_play_says_what_it_has_changed_on_each_host():
    play = Play()
    for host in ("d1", "d2"):
        play.set(host, parts=("file",))
    play.finish_turns()
    for host in ("d1", "d2"):
        turn = play.change.directors[host].outcomes[Stage.TURN]
        play.record(host, Stage.TURN, standing=turn.standing, edits=("server r1: weight 1 -> 5",))
    assert summarize(play.change) == [
        "Summary of the change:",
        "d1, d2: revision new (changes: configuration file)",
        "  server r1: weight 1 -> 5",
        "r1, r2: no change",
    ]


@pytest.mark.parametrize(
    ("standing", "rejection", "is_shown"),
    [(BARE, "", True), (replace(OLD, history=()), "", True), (OLD, "", False), (BARE, "bad", False)],
)
def test_only_the_first_play_that_succeeds_says_what_the_cluster_does(standing, rejection, is_shown):
    play = Play(standing, behaviour=("heading", "sentence"))
    play.finish_turns()
    play.record("d1", Stage.TURN, NEW, rejection=rejection)
    assert list_behaviour(play.change) == (["heading", "sentence"] if is_shown else [])


def test_an_unchanged_play_says_so():
    play = Play(NEW)
    play.set("d1", needs_change=False)
    play.set("d2", needs_change=False)
    assert summarize(play.change) == ["No host needed a change."]


def test_check_mode_names_what_would_change_on_each_host():
    play = Play()
    play.set("d1", parts=("revision", "file", "kernel"))
    play.set("d2", parts=("revision",))
    play.finish_turns()
    play.record("r1", Stage.PREPARE, is_changed=True)
    play.record("r1", Stage.REMOVE, is_changed=True)
    play.record("r2", Stage.PREPARE, is_changed=True, joined=("default",))
    assert check(play) == [
        "Check mode: nothing was changed. The play would have this result:",
        "d1: revision new (changes: configuration file, kernel settings)",
        "d2: revision new (changes: only the id)",
        "r1: real server settings changed; old real server settings removed",
        "r2: new real server settings added",
    ]


def test_only_hosts_that_were_compared_count_as_unchanged():
    play = Play(NEW)
    play.set("d1", needs_change=False)
    play.set("d2", needs_change=False)
    assert check(play) == ["Check mode: the play would change nothing.", "d1, d2, r1, r2: no change"]
    assert check(play, changes_directors=False)[1:] == ["r1, r2: no change"]
    play.set("d2", inspected=None)
    play.set("r1", is_selected=False)
    play.set("r2", is_examined=False, is_dead=True)
    assert check(play)[1:] == [
        "d1: no change",
        "d2: director skipped, because it is unreachable or broken",
        "r2: real server skipped, because it is unreachable or broken",
    ]


def test_a_refused_cluster_does_not_count_as_unchanged():
    assert check(Play(refusal="an error"))[1] == "d1, d2: the change of its cluster fails, see above"


def test_a_rollback_names_its_revision():
    play = Play(NEW, kind=Kind.ROLLBACK)
    play.finish_turns()
    assert check(play)[1] == "d1, d2: back to revision old"


def test_an_uninstall_names_only_what_it_has_removed():
    play = Play()
    play.set("d1", leaves=True, parts=("engine", "agent"))
    play.set("d2", leaves=True)
    play.finish_turns(BARE)
    play.set("r1", is_absent=True)
    play.record("r1", Stage.REMOVE, is_changed=True)
    assert summarize(play.change) == [
        "Summary of the uninstall:",
        "d1: director removed (engine stopped, agent deleted)",
        "d2, r2: no change",
        "r1: real server settings removed",
    ]
