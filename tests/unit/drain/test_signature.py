# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who, when and why: the limits of the texts, and their way through a ledger and past an agent of version 1.5."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import signature
from ansible_collections.lvs.cluster.plugins.module_utils.drain import commands, ledger
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, Details, Key, Ledger, Period
from ansible_collections.lvs.cluster.plugins.module_utils.signature import Signature

from lvs_agent.control import events
from lvs_agent.control.client import MAX_REQUEST_SIZE

KEY = Key(DRAIN, "192.0.2.11")
ALICE, BOB = Details(Signature("alice", "new disk", 10.0), 70.0), Details(Signature("bob", "", 20.0))
EMPTY = Ledger({}, is_new=False)


def strip_details(own):
    """Return the ledger as version 1.5 passes it on."""
    document = ledger.dump(own)
    for record in document["records"]:
        record[6] = [command[:5] for command in record[6]]
    return ledger.load(document)


def test_a_reason_becomes_one_printable_line():
    assert signature.sign("a\x1b[2J", " x\ny\u202e\udcff ", 1.0) == ("a\\x1b[2J", "x\\ny\\u202e\\xff", 1.0)


@pytest.mark.parametrize(("reason", "words"), [("x" * 201, "201 characters; shorten it to 200"), (5, "must be a text")])
def test_a_bad_reason_is_refused(reason, words):
    with pytest.raises(ValueError, match=words):
        signature.sign("alice", reason, 1.0)


@pytest.mark.parametrize("row", [None, 5, ["a"], ["a", 5, 1.0], ["a", "b", float("nan")], ["a", "b", 1e99]])
def test_a_bad_stored_signature_is_empty(row):
    assert signature.load(row).is_empty


def test_the_user_is_the_one_behind_sudo(monkeypatch):
    monkeypatch.delenv("LVS_USER", raising=False)
    monkeypatch.setenv("SUDO_USER", "alice")
    assert signature.find_user() == "alice"
    monkeypatch.setenv("LVS_USER", "bob@laptop")
    assert signature.find_user() == "bob@laptop"


def test_a_reason_is_no_format_in_the_log():
    event = events.DRAIN.add_signature(Signature("alice", "100%s %d")).add_names("", "r1")
    assert str(event) % ("192.0.2.11", "drained") == "r1: 192.0.2.11: drained, as asked by alice: 100%s %d"
    assert event.journal_fields(("192.0.2.11", "drained"))["LVS_REASON"] == "100%s %d"


def test_a_partner_that_drops_the_details_takes_none_away():
    own = ledger.record_commands(EMPTY, {KEY: Period(10.0)}, 1, details=ALICE)
    assert ledger.load(json.loads(json.dumps(ledger.dump(own)))) == own
    assert ledger.merge(own, strip_details(own)) == own == ledger.merge(strip_details(own), own)
    repeated = ledger.record_commands(strip_details(own), {KEY: Period(30.0)}, 2)
    assert ledger.merge(own, repeated).records[KEY].details == ledger.NO_DETAILS


def test_a_conflict_names_the_user_whose_command_holds():
    drained = ledger.record_commands(EMPTY, {KEY: Period(10.0)}, 1, details=ALICE)
    returned = ledger.record_commands(EMPTY, {KEY: None}, 2, details=BOB)
    assert ledger.merge(returned, drained).records[KEY].details == ALICE


def test_the_other_ports_keep_their_user_when_one_returns():
    own = ledger.record_commands(EMPTY, {KEY: Period(10.0)}, 1, details=ALICE)
    changes = commands.plan_changes(own.settings, KEY._replace(port=80), None, {80, 443})
    records = ledger.record_commands(own, changes, 1, details=BOB).records
    assert [records[KEY._replace(port=port)].details for port in (80, 443)] == [BOB, ALICE]


def test_parts_with_the_longest_texts_fit_into_a_request():
    details = Details(Signature("\U0001f600" * signature.MAX_USER, "\U0001f600" * signature.MAX_REASON, 1.0))
    changes = {KEY._replace(port=port): Period(1.0) for port in range(1, 300)}
    parts = ledger.split(ledger.record_commands(EMPTY, changes, 1, details=details))
    assert sum(len(part.records) for part in parts) == len(changes)
    assert max(len(json.dumps(ledger.dump(part))) for part in parts) < MAX_REQUEST_SIZE - 1000


@pytest.mark.parametrize(("unknown", "count"), [("user", 2), ("sticky", 2), ("dryrun", 1)])
def test_a_request_is_repeated_only_without_keys_that_version_1_5_lacks(unknown, count):
    sent = []

    def send(request):
        sent.append(request)
        return {"ok": False, "error": f"unknown key {unknown!r}; this"} if unknown in request else {"ok": True}

    response = signature.send_to_any_version(send, {"command": "drain", unknown: 1})
    assert (len(sent), response["ok"]) == (count, count == 2)
