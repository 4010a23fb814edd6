# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The merge of drains and weights, and the ledger's file beside the journals."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger, ledger_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, WEIGHT, Key, Ledger, Period, Record
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.peers.session import LONGEST
from lvs_agent.peers_process import wire

STATE = Path(__file__).parents[2] / "vectors" / "state"
ONE, HEAVY = Key(DRAIN, "10.0.0.1"), Key(WEIGHT, "2001:db8::1", 80)
UNCUT, EMPTY = Period(5.0), Ledger({}, is_new=False)
PERIODS = st.builds(Period, st.sampled_from([1.0, 2.0]), st.sampled_from([None, 8.0, 9.0]))
LEDGERS = st.builds(
    Ledger,
    st.fixed_dictionaries(
        {},
        optional={
            key: st.builds(Record, st.integers(0, 2), st.none() | settings, st.integers(0, 1), st.just(()))
            for key, settings in ((ONE, PERIODS), (HEAVY, st.integers(1, 3)))
        },
    ),
    st.booleans(),
    st.integers(0, 1),
    st.sampled_from("ab"),
    st.frozensets(st.tuples(st.sampled_from("ab"), st.integers(0, 1))),
)


def after(*commands, start=EMPTY, key=ONE, author=1):
    for setting in commands:
        start = ledger.record_commands(start, {key: setting}, author)
    return start


def strip(full):
    """Return what version 1.1 keeps of a ledger."""
    return full._replace(records={key: record._replace(commands=()) for key, record in full.records.items()})


def write(folder, wanted):
    ledger_io.Store(folder).write(ledger_io.Stored(wanted, 1))


STEPS = st.lists(st.tuples(st.integers(0, 2), st.integers(0, 2) | st.none() | PERIODS), max_size=14)
"""A director, and its command or the director whose ledger it receives."""


@given(STEPS)
def test_exactly_the_commands_that_no_later_one_knew_decide(steps):
    ledgers, known, overruled = [EMPTY] * 3, [set(), set(), set()], set()
    for number, (director, step) in enumerate(steps):
        if isinstance(step, int):
            ledgers[director] = ledger.merge(ledgers[director], ledger.load(ledger.dump(ledgers[step])))
            known[director] |= known[step]
        else:
            ledgers[director] = after(step, start=ledgers[director], author=director + 1)
            overruled |= known[director]
            known[director].add(number)
    drains = {steps[number][1] is not None for number in set.union(*known) - overruled}
    merged = ledger.join(ledgers)
    assert merged == ledger.join(reversed(ledgers))
    assert bool(merged.settings) is any(drains)
    assert merged.records.get(ONE, Record(0, None)).has_conflict is (len(drains) == 2)


def test_what_version_1_1_has_stored_does_not_undo_a_later_drain():
    stored = ledger.add_commands(strip(after(UNCUT, None)))
    assert ledger.merge(stored, after(UNCUT)).records[ONE].has_conflict
    assert not ledger.merge(stored, ledger.add_commands(strip(after(UNCUT)))).settings


@given(LEDGERS, LEDGERS, LEDGERS)
def test_the_order_of_merges_does_not_matter(a, b, c):
    assert ledger.merge(ledger.merge(a, b), b) == ledger.merge(a, b)
    assert ledger.merge_all([a, b, c]) == ledger.merge_all([c, a, b])
    assert ledger.join([a, ledger.join([b, c])]) == ledger.join([ledger.join([c, a]), b, b])
    assert ledger.join([a, b, c, ledger.merge_all([a, b, c])]) == ledger.merge_all([a, b, c])
    assert ledger.load(json.loads(json.dumps(ledger.dump(a)))) == a


@pytest.mark.parametrize(
    ("key", "here", "there", "winner"),
    [
        (ONE, [Period(9e9)], [Period(1.0), None], None),
        (ONE, [UNCUT, None], [UNCUT, None, Period(1.0)], Period(1.0)),
        (ONE, [None], [UNCUT], UNCUT),
        (ONE, [Period(1.0, 30.0)], [UNCUT], UNCUT),
        (ONE, [Period(1.0, 30.0)], [Period(2.0, 20.0)], Period(1.0, 30.0)),
        (HEAVY, [5], [3], 3),
        (HEAVY, [5], [None], 5),
    ],
)
def test_against_version_1_1_the_higher_version_wins_and_else_the_careful_one(key, here, there, winner):
    one, other = after(*here, key=key), strip(after(*there, key=key))
    assert ledger.merge(one, other) == ledger.merge(other, one)
    assert ledger.merge(one, other).records[key].setting == winner


def test_the_command_on_a_reinstalled_director_wins_once_against_version_1_1():
    old, new = strip(after(UNCUT, None, UNCUT)), after(None, start=Ledger({}))
    assert ledger.merge(old, new) == old
    assert ledger.merge(old, ledger.merge(new, old)).settings == ledger.merge_all([old, new]).settings == {}
    assert ledger.merge(after(UNCUT, start=ledger.merge(new, old)), new).settings == {ONE: UNCUT}


def test_only_the_oldest_tombstones_are_dropped(monkeypatch):
    monkeypatch.setattr(ledger, "MAX_TOMBSTONES", 2)
    stale = own = after(UNCUT, None, UNCUT, None)
    keys = [Key(DRAIN, f"10.0.1.{number}") for number in (3, 2, 1)]
    for key in keys:
        own = after(UNCUT, None, start=own, key=key)
    assert set(own.records) == set(ledger.merge(own, stale).records) == set(keys[1:])
    assert ledger.merge(after(UNCUT, start=own), stale).settings == {ONE: UNCUT}


def test_the_longest_part_fits_into_a_message():
    record = Record(2**62, Period(-1.2345678901234567e100, -1.2345678901234567e100), 2**62)
    keys = [Key(DRAIN, ":".join(["ffff"] * 8), 65535 - number) for number in range(ledger.RECORDS_PER_PART + 1)]
    part, _rest = ledger.split(Ledger(dict.fromkeys(keys, record)))
    body = wire.encode(wire.LedgerPart(part, is_last=False))
    assert len(body) < LONGEST * 0.75
    assert wire.decode(body) == wire.LedgerPart(part, is_last=False)


@pytest.mark.parametrize(
    "row",
    [
        5,
        ["drain"],
        ["drain", "web1", 0, 1, 1, None],
        ["drain", "10.0.0.1", 65536, 1, 1, None],
        ["drain", "10.0.0.1", 0, -1, 1, None],
        ["drain", "10.0.0.1", 0, 1, 1, 5],
        ["drain", "10.0.0.1", 0, 1, 1, [1, float("nan")]],
        ["drain", "10.0.0.1", 0, 1, 1, [10**400, None]],
        ["weight", "10.0.0.1", 0, 1, 1, 0],
    ],
)
def test_a_malformed_record_is_refused(row):
    with pytest.raises(ValueError, match="ledger"):
        wire.decode(json.dumps({"ledger": {"new": False, "forgotten": 0, "records": [row]}}).encode())


def test_what_a_later_version_adds_is_ignored():
    rows = [["limit", 1, 2, 3, 4, 5], ["drain", "10.0.0.1", 0, 1, 1, [5, None], [], "more"]]
    assert ledger.load({"new": False, "forgotten": 0, "records": rows, "more": 1}) == strip(after(UNCUT))


def test_the_journals_of_earlier_versions_open_whole_and_give_way_to_the_ledger(tmp_path):
    shutil.copy(STATE / "format-1/d2/var/lib/lvs-agent/drains.json", tmp_path)
    shutil.copy(STATE / "weights-c9fb5f58.json", tmp_path / "weights.json")
    opened = ledger_io.read(str(tmp_path))
    assert opened.settings == {
        Key(DRAIN, "10.9.0.12"): Period(1797561271.7038436),
        Key(WEIGHT, "10.9.0.11"): 5,
        Key(WEIGHT, "2001:db8::11", 80): 7,
    }
    write(str(tmp_path), opened)
    assert [path.name for path in tmp_path.iterdir()] == ["ledger.json"]
    assert ledger_io.read(str(tmp_path)).settings == opened.settings
    assert ledger.merge(opened, Ledger({}, is_new=False)).settings == opened.settings
    undrained = after(None, key=Key(DRAIN, "10.9.0.12"))
    assert Key(DRAIN, "10.9.0.12") not in ledger.merge(opened, undrained).settings


def test_a_command_that_an_earlier_version_has_written_only_into_a_journal_counts(tmp_path):
    stored = after(7, key=HEAVY, start=after(Period(1.0, 9.0)))
    write(str(tmp_path), stored)
    (tmp_path / "drains.json").write_text("[]")
    assert ledger.merge(stored, ledger_io.read(str(tmp_path))).settings == {HEAVY: 7}


@pytest.mark.parametrize("name", ["drains.json", "weights.json"])
@pytest.mark.parametrize("text", ["", "5", "[{}]", "\udcff"])
def test_a_damaged_journal_loses_nothing(tmp_path, name, text):
    stored = after(7, key=HEAVY, start=after(UNCUT))
    write(str(tmp_path), stored)
    (tmp_path / name).write_text(text, errors="surrogateescape")
    assert ledger_io.read(str(tmp_path)).settings == stored.settings


@pytest.mark.parametrize(("key", "setting"), [(ONE, UNCUT), (HEAVY, 5)])
@pytest.mark.parametrize("own", [EMPTY, Ledger({})], ids=["merged before", "new"])
def test_a_command_that_a_limited_play_has_taken_does_not_return(tmp_path, own, key, setting):
    """The play reads a director outside its limit, whose ledger stays new."""
    write(str(tmp_path), after(setting, key=key, start=ledger_io.read(str(tmp_path))))
    outside = ledger_io.read(str(tmp_path))
    own = ledger.load(json.loads(json.dumps(ledger.dump(ledger.merge_all([own, outside])))))
    assert own.settings == {key: setting}
    own = after(None, key=key, start=own, author=2)
    assert ledger.merge_all([own, outside]).settings == ledger.merge(outside, own).settings == {}
    reinstalled = ledger_io.read(str(tmp_path / "empty"))
    for later, author in ((outside, 1), (reinstalled, 3)):
        assert ledger.merge_all([own, after(setting, key=key, start=later, author=author)]).settings == {key: setting}
