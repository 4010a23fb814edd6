# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What directors store of their confirmed revisions, and which one a rollback goes to."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import history_io, install_io, present_io, request_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision, push
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding, Entry, stretch_id
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind, Setting
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import RefusalError, choose_rollback

PATH = "keepalived.conf"


def make(name, engine="agent"):
    wants = {"director": {Setting(Kind.SYSCTL, "net.ipv4.ip_forward"): "1"}, "director firewall": {}}
    files = {PATH: install_io.make_file(b"# \xff" + name.encode()), "check.sh": install_io.make_file(b"exit", 0o755)}
    return Revision(name, PATH, engine, files, program="5c0f", wants=wants, real_servers={"r1": []})


@pytest.fixture
def store(tmp_path, monkeypatch):
    monkeypatch.setattr(history_io, "STORE", str(tmp_path))
    return tmp_path


def write_with_copies(store, history):
    """Store a history as versions up to 1.4 do."""
    history_io.write_history(history)
    for name, revision in zip(("current", "previous"), history):
        (store / f"{name}.conf").write_bytes(revision.data)
        (store / f"{name}.json").write_text(f'{{"engine": "{revision.engine}"}}')


def test_the_history_is_read_as_it_was_written(store):
    history = (make("a"),)
    for name in "bbcdefc":
        history = push(history, history[0], make(name))
        history_io.write_history(history)
    assert history_io.read_history() == history
    assert "".join(one.id for one in history) == "cfedb"
    assert "".join(one.id for one in push(history, None, history[1])) == "fedb", "a rejected revision is forgotten"
    assert {path.stat().st_mode & 0o007 for path in store.iterdir()} == {0}


@pytest.mark.parametrize(("name", "content"), [("revisions.json", b"[{"), ("current.conf", b"# of an earlier version")])
def test_a_damaged_or_outdated_list_gives_way_to_the_last_two_files(store, name, content):
    write_with_copies(store, (make("b", "keepalived"), make("a")))
    (store / name).write_bytes(content)
    history = present_io.read_history(PATH)
    assert [one.engine for one in history] == ["keepalived", "agent"]
    assert [one.data for one in history] == [(store / "current.conf").read_bytes(), make("a").data]
    assert len({one.id for one in history}) == 2


@pytest.mark.parametrize(
    ("directors", "revision"),
    [
        (["a a"], None),
        (["x a"], "a"),  # changed by hand
        (["b ba"], "a"),
        (["a ab", "a ab"], "b"),  # `site` has returned to a
        (["b ba", "a a"], "a"),  # a change that reached one director
        (["b ba", "a ab"], "a"),  # a rollback that reached one director
        (["c cba", "c ca"], "a"),  # one was away during b
        (["x ba", "b ba"], "b"),
        (["c cb", "c ca"], None),
        (["B Bb", "B Bb"], None),
        (["B Bba", "B Bba"], "a"),
        (["b bBa", "b bBa"], "a"),
        (["a aBb", "a aBb"], "B"),
        (["B Bba", "b ba"], "a"),  # the new id reached one director
        (["B Bb", "b b"], None),
        (["F FBba", "F FBba"], "B"),
    ],
)
def test_where_a_rollback_goes(directors, revision):
    """A director is the revision that it runs, and its history. B is b under the id that it has since 1.2.

    F is B with other firewall rules.
    """
    ids = {name: name for name in "abcx"} | {"B": stretch_id("b") + "0000", "F": stretch_id("b") + "ffff"}
    standings = {
        f"d{number}": DirectorStanding(
            ids[text[0]], "agent", history=tuple(Entry(ids[name], ord(name)) for name in text[2:])
        )
        for number, text in enumerate(directors)
    }
    if revision is None:
        with pytest.raises(RefusalError, match="no other confirmed revision in common"):
            choose_rollback(standings)
    else:
        assert choose_rollback(standings) == ids[revision]


def stand(text):
    """The revision that a director runs, and its history. A rollback has taken those in capitals away."""
    history = tuple(Entry(name.lower(), ord(name.lower()), is_rejected=name.isupper()) for name in text[2:])
    return DirectorStanding(text[0], "agent", history=history)


@pytest.mark.parametrize(
    ("directors", "named", "outcome"),
    [
        (["a aB", "a aB"], "", "help: -e rollback_revision=b undoes that rollback$"),
        (["b bCa", "b bCa"], "", "=a goes further back; -e rollback_revision=c undoes that rollback$"),
        (["b bCa", "b ba"], "", "taken revision c away.*\n.*=a goes further back$"),  # c had reached one director
        (["a aB", "b b"], "", "taken revision b away"),  # the second director is newer than a
        (["a aB", "b ba"], "", "^a$"),  # it finishes the first rollback
        (["c caB", "c caB"], "", "^a$"),  # a later change
        (["x aB", "a aB"], "", "^a$"),
        (["a aB", "a aB"], "b", "^b$"),
        (["b bCa", "b bCa"], "a", "^a$"),
        (["a aB", "a aB"], "a", "^a$"),
        (["b bCa", "b ba"], "c", r"not all directors have .*\(d0 has b, c, a; d1 has b, a\)"),
    ],
)
def test_a_second_rollback_must_name_its_revision(directors, named, outcome):
    try:
        chosen = choose_rollback({f"d{number}": stand(text) for number, text in enumerate(directors)}, named)
    except RefusalError as error:
        chosen = str(error)
    assert re.search(outcome, chosen)


def test_a_revision_is_rejected_from_its_rollback_until_it_runs_again(store, monkeypatch):
    def restore(name, **request):
        history = history_io.read_history()
        monkeypatch.setattr(present_io, "capture", lambda *_arguments: (history[0], None))
        wanted = next(revision for revision in history if revision.id == name)
        change = request_io.make_change({"change": request}, None, wanted)
        history_io.write_history(change.next_history)
        standing = DirectorStanding(history=tuple(revision.entry for revision in history_io.read_history()))
        return [(entry.id, entry.is_rejected) for entry in DirectorStanding.load(standing.dump()).history]

    history_io.write_history((make("b"), make("a")))
    assert restore("a", rejects=True) == [("a", False), ("b", True)]
    assert restore("b") == [("b", False), ("a", False)], "a rollback that was reverted may be tried again"


def test_a_refusal_names_a_revision_with_two_ids_once():
    name = stretch_id("b")
    with pytest.raises(RefusalError, match=rf"\(d1 has {name}\)"):
        choose_rollback({"d1": DirectorStanding(name, "keepalived", history=(Entry(name), Entry("b")))})


def test_the_previous_revision_of_one_director_is_not_the_present_one_under_its_old_id(store, monkeypatch):
    history_io.write_history((replace(make("b"), id=stretch_id("b")), make("b"), make("a")))
    monkeypatch.setattr(present_io, "read_standing", lambda _director, _path: DirectorStanding(stretch_id("b")))
    assert request_io.find_previous({"path": PATH, "change": {}}, None).id == "a"
    assert request_io.find_previous({"path": PATH, "change": {"revision": "b"}}, None).id == "b"


@pytest.mark.parametrize(("stopped", "revision"), [("bad", "good"), ("", "bad")])
def test_a_stopped_engine_makes_a_rollback_go_no_less_far_unless_its_file_was_edited(stopped, revision):
    history = (Entry("bad", 2.0, True, (), None), Entry("good", 1.0, True, (), None))
    standings = {
        "d1": DirectorStanding("bad", "agent", history=history),
        "d2": DirectorStanding("none", history=history, stopped=stopped),
    }
    assert choose_rollback(standings) == revision


@pytest.mark.parametrize("content", [b"", b"\0\xff", b"{}", b"[1]", b"null", b'[{"files": 1}]'])
def test_damaged_files_are_named_and_the_intact_revision_is_kept(store, content):
    write_with_copies(store, (make("b"), make("a")))
    for name in ("revisions.json", "current.json"):
        (store / name).write_bytes(content)
    assert [one.data for one in present_io.read_history(PATH)] == [make("a").data]
    assert history_io.describe_damage().startswith(f"{store}: revisions.json, current.*: damaged")


def test_an_emptied_copy_loses_no_revision(store):
    assert not history_io.describe_damage()
    history = (make("c"), make("b"), make("a"))
    write_with_copies(store, history)
    (store / "current.conf").write_bytes(b"")
    assert present_io.read_history(PATH) == history
    assert not history_io.describe_damage()


def test_a_damaged_revision_costs_no_other_and_its_file_outlasts_the_next_change(store):
    history = (make("c"), make("b"), make("a"))
    history_io.write_history(history)
    damaged = (store / "revisions.json").read_text()[:-1] + ", 5]"
    (store / "revisions.json").write_text(damaged)
    assert present_io.read_history(PATH) == history
    history_io.write_history(history[1:])
    assert (store / "revisions.json.damaged").read_text() == damaged
    assert "revisions.json.damaged" in history_io.describe_damage()
