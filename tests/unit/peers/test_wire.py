# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages between directors: those of the first agents with a link, newer ones, and malformed ones."""

from __future__ import annotations

import json

import pytest

from lvs_agent.peers.returning import PeerState
from lvs_agent.peers_process import wire
from lvs_agent.shares.agreement import ShareState

STATE = PeerState(master=True, settled=True, services="ab", syncid=7)
FIRST = [
    (
        (
            b'{"said":{"master":true,"returning":false,"settled":true,"services":"ab","syncid":7,"reached":0},'
            b'"name":"10.0.0.1","shares":{"10.0.0.100":{"weight":1,"view":"cd","master":true}}}'
        ),
        wire.Report(STATE, "10.0.0.1", {"10.0.0.100": ShareState(1, "cd", master=True)}),
    ),
    (b'{"masters":["ef"]}', wire.Masters(frozenset({"ef"}))),
    (b'{"ask":"connections","syncid":7,"whole":true}', wire.AskConnections(7, whole=True)),
    (b'{"ask":"sample"}', wire.AskSample()),
    (b'{"sample":[[6,"10.0.0.9",4000,"10.0.0.100",80]]}', wire.Sample(((6, "10.0.0.9", 4000, "10.0.0.100", 80),))),
    (b'{"given":3}', wire.EndOfConnections(3)),
    (b'{"refused":"no table"}', wire.Refused("no table")),
    (b"D\x00\x07", wire.Datagram(b"\x00\x07")),
]


@pytest.mark.parametrize(("body", "message"), FIRST)
def test_the_messages_of_the_first_version_stay(body, message):
    assert wire.decode(body) == message
    assert wire.encode(message) == body or isinstance(message, wire.Report)


def test_a_report_comes_back():
    share = ShareState(2, "cd", master=True, proposal="p.1", weights={"a": 2}, agreed=True, plain=True)
    report = wire.Report(
        STATE, "a", {"10.0.0.100": share, "10.0.0.101": ShareState(proposal="")}, "p", 9, {"10.0.0.100": 51}
    )
    assert wire.decode(wire.encode(report)) == report


def test_a_director_tells_of_itself():
    report = wire.Report(STATE, about=wire.About("d1", "check caf\u00e9 fails", "2001:db8::1", 9650))
    assert wire.decode(wire.encode(report)) == report
    with pytest.raises(ValueError, match="page_address"):
        wire.decode(wire.encode(report).replace(b"2001:db8::1", b"example.org/"))


def test_only_a_well_formed_mac_address_is_taken():
    report = wire.Report(STATE, sync_mac="02:00:00:00:00:0a")
    assert wire.decode(wire.encode(report)) == report
    with pytest.raises(ValueError, match="sync_mac"):
        wire.decode(wire.encode(wire.Report(STATE, sync_mac="02:00:00:00:00:0a accept")))


def test_what_a_newer_agent_adds_is_ignored():
    body = b'{"said":{"master":true,"new":[]},"name":"a","shares":{"b":{"weight":2,"new":1}},"new":1}'
    assert wire.decode(body) == wire.Report(PeerState(master=True), "a", {"b": ShareState(2)})
    assert [wire.decode(each) for each in (b'{"new":1}', b'{"ask":"new"}', wire.GREETING)] == [None] * 3


SHARES = [
    None,
    [],
    {"weight": "1"},
    {"weight": 11},
    {"weight": True},
    {"view": 1},
    {"master": 1},
    {"weights": {"a": 0}},
]


@pytest.mark.parametrize(
    "document",
    [
        [],
        "said",
        {"said": []},
        {"said": {"master": 1}},
        {"said": {"syncid": 256}},
        {"said": {"revision": "a\nb"}},
        {"said": {}, "shares": {}},
        {"said": {}, "name": "a", "shares": []},
        {"said": {}, "name": "\ud800", "shares": {}},
        *({"said": {}, "name": "a", "shares": {"b": share}} for share in SHARES),
        {"masters": "abc"},
        {"masters": [[]]},
        {"ask": "connections"},
        {"ask": "connections", "syncid": -1},
        {"given": float("inf")},
        {"sample": [[6]]},
    ],
    ids=ascii,
)
def test_a_malformed_message_is_refused(document):
    with pytest.raises(ValueError, match=r"expected|syncid|match|group|not a valid"):
        wire.decode(json.dumps(document).encode())


@pytest.mark.parametrize("body", [b"", b"{", b"\xff", b"[" * 60000], ids=len)
def test_what_is_no_json_is_refused(body):
    with pytest.raises(ValueError, match=r"Expecting|decod|recursion"):
        wire.decode(body)


@pytest.mark.parametrize(("body", "message"), [(b'{"fetch":1}', wire.AskFetch(1)), (b'{"fetched":2}', wire.Fetched(2))])
def test_the_messages_of_a_stop(body, message):
    assert wire.decode(body) == message
    assert wire.encode(message) == body
