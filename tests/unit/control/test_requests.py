# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What requests may say, who answers them, and what is kept of them over a restart."""

from __future__ import annotations

import os
import time

import pytest
from hypothesis import HealthCheck, given, settings, strategies

from lvs_agent.control import requests
from lvs_agent.control.mastership_requests import RequestsFile
from lvs_agent.ipc import messages
from lvs_agent.parent.relay import Relay


@pytest.mark.parametrize(
    ("request_", "message"),
    [
        ({"command": "takeover"}, ("mastership", ("takeover", (), 600.0))),
        ({"command": "standby", "names": ["VI_1"], "seconds": 5}, ("mastership", ("standby", ("VI_1",), 5.0))),
        ({"command": "end", "names": []}, ("mastership", ("end", (), 600.0))),
        ({"command": "move_clients", "names": ["VI_1"]}, ("move_clients", ("move_clients", ("VI_1",)))),
    ],
)
def test_read(request_, message) -> None:
    assert requests.CHILDREN[request_["command"]][1](request_) == message


@pytest.mark.parametrize(
    ("more", "word"),
    [
        ({"names": "VI_1"}, "names must be a list"),
        ({"names": [1]}, "names must be a list"),
        ({"seconds": 0}, "from 1 to 604800"),
        ({"seconds": True}, "from 1 to"),
        ({"seconds": "1"}, "from 1 to"),
        ({"seconds": 1e9}, "from 1 to"),
        ({"seconds": float("nan")}, "from 1 to"),
    ],
)
def test_nonsense(more, word) -> None:
    with pytest.raises(ValueError, match=word):
        requests.CHILDREN["takeover"][1]({"command": "takeover", **more})


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({}, "server must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT of a real_server"),
        ({"server": None}, "server must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT of a real_server"),
        ({"server": 5}, "server must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT of a real_server"),
        ({"server": "web1"}, "'web1' is not a valid server: write ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT"),
        ({"server": "192.0.2.1", "floor": None}, "floor is how many servers each virtual_server keeps: 0 or more"),
        ({"server": "192.0.2.1", "deadline": 0}, "deadline must be a number from 1 to 604800"),
    ],
)
def test_a_refused_drain_names_the_field_and_its_form(fields, message) -> None:
    with pytest.raises(ValueError) as refusal:
        requests.CHILDREN["drain"][1]({"command": "drain", **fields})
    assert str(refusal.value) == message


@pytest.mark.parametrize(
    ("request_", "message"),
    [
        ({"command": "standby", "name": "VI_1"}, "unknown key 'name'; this command takes: names, seconds"),
        ({"command": "takeover", "for": 5}, "unknown key 'for'; this command takes: names, seconds"),
        ({"command": "end", "name": "VI_1"}, "unknown key 'name'; this command takes: names, seconds"),
        (
            {"command": "drain", "server": "192.0.2.1", "port": 80},
            "unknown key 'port'; this command takes: server, deadline, sticky, floor, dry_run",
        ),
        (
            {"command": "undrain", "sever": "192.0.2.1"},
            "unknown key 'sever'; this command takes: server, deadline, sticky, floor, dry_run",
        ),
        (
            {"command": "weight", "server": "192.0.2.1", "weight": 5, "dryrun": True},
            "unknown key 'dryrun'; this command takes: server, weight, dry_run",
        ),
        ({"command": "withdraw", "address": "192.0.2.80"}, "unknown key 'address'; this command takes: no keys"),
        ({"command": "announce", "address": "192.0.2.80"}, "unknown key 'address'; this command takes: no keys"),
    ],
)
def test_a_change_with_an_unknown_key_is_refused(request_, message) -> None:
    with pytest.raises(ValueError) as refusal:
        requests.CHILDREN[request_["command"]][1](request_)
    assert str(refusal.value) == message


def test_null_is_no_server_and_no_deadline_and_a_query_ignores_unknown_keys() -> None:
    request = {"command": "drains", "server": None, "deadline": None, "newer": 1}
    assert requests.CHILDREN["drains"][1](request) == ("drain", ("drains", "", None, None, 1, False, 0.0))


def test_relay() -> None:
    relay, channel, answers = Relay(), [], []
    relay.forward("vrrp", channel.append, "mastership", ("end", ()), lambda answer: answers.append(("one", answer)))
    relay.forward("vrrp", channel.append, "mastership", ("x",), lambda answer: answers.append(("two", answer)))
    relay.forward("checker", None, "drain", (), lambda answer: answers.append(("three", answer)))
    assert channel == [messages.Request(1, "mastership", ("end", ())), messages.Request(2, "mastership", ("x",))]
    relay.on_answer(2, {"ok": True})
    relay.on_answer(2, {"ok": True})  # only once
    relay.on_child_end("checker")
    relay.on_child_end("vrrp")
    assert [(who, answer["ok"]) for who, answer in answers] == [("three", False), ("two", True), ("one", False)]
    assert "died" in answers[-1][1]["error"]


def test_requests_are_kept(tmp_path) -> None:
    path, now = str(tmp_path / "mastership.json"), time.monotonic()
    keeper = RequestsFile(path)
    assert keeper.requests == {}
    keeper.keep({"VI_1": ("standby", now + 60), "VI_2": ("takeover", now - 1)})
    assert os.stat(path).st_mode & 0o777 == 0o600
    assert RequestsFile(path).requests == {"VI_1": ("standby", now + 60)}  # the other is over
    keeper.keep({})
    assert not os.path.exists(path)


@pytest.mark.parametrize("text", ["", "[]", "{", '{"VI_1": 1}', '{"VI_1": ["standby", "x"]}'])
def test_a_broken_file_of_requests_is_no_request(tmp_path, text) -> None:
    (tmp_path / "mastership.json").write_text(text)
    assert RequestsFile(str(tmp_path / "mastership.json")).requests == {}


NUMBERS = strategies.integers() | strategies.floats()
VALUES = strategies.none() | strategies.booleans() | NUMBERS | strategies.text(max_size=30) | strategies.lists(NUMBERS)
WORDS = strategies.sampled_from(["names", "seconds", "server", "deadline", "floor"])


@settings(deadline=None, suppress_health_check=list(HealthCheck))
@given(strategies.sampled_from(sorted(requests.CHILDREN)), strategies.dictionaries(WORDS, VALUES))
def test_whatever_is_asked_is_understood_or_refused_with_words(command: str, more: dict) -> None:
    try:
        kind, words = requests.CHILDREN[command][1]({"command": command, **more})
    except ValueError:
        return
    assert kind in ("mastership", "move_clients", "drain", "weight", "ledger", "announce")
    assert words[0] == command
