# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One list of HTTP responses, in every cut, for the verdict's probe and for both kinds of a drill's connections."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import page, records
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.dialogue import Dialogue
from ansible_collections.lvs.cluster.plugins.module_utils.drill.held_connections import HeldConnections
from ansible_collections.lvs.cluster.plugins.module_utils.drill.new_connections import Attempt, NewConnections
from ansible_collections.lvs.cluster.plugins.module_utils.drill.settings import Settings
from ansible_collections.lvs.cluster.plugins.module_utils.segment import socket_io

OK = b"HTTP/1.1 200 OK\r\n"
BODY = b"Content-Length: 3\r\n\r\nr1\n"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
PERSISTENT = {
    "length": OK + BODY,
    "large": OK + b"Content-Length: 300003\r\n\r\nr1\n" + bytes(300000),
    "download": OK + b"Content-Length: 2000003\r\n\r\nr1\n" + bytes(2000000),
    "chunks": CHUNKED + b"1\r\nr\r\n2;x=y\r\n1\n\r\n0\r\n\r\n",
    "chunk like the end": CHUNKED + b"8\r\nr1\n0\r\n\r\n\r\n0\r\n\r\n",
    "trailer": CHUNKED + b"3\r\nr1\n\r\n0\r\nDigest: x\r\n\r\n",
    "early hints": b"HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" + OK + BODY,
    "bare line feeds": b"HTTP/1.1 200 OK\nContent-Length: 3\n\nr1\n",
    "1.0 with keep-alive": b"HTTP/1.0 200 OK\r\nConnection: Keep-Alive\r\n" + BODY,
}
CLOSING = {
    "close": OK + b"Connection: Upgrade, Close\r\n" + BODY,
    "no length": OK + b"\r\nr1\n",
    "1.0": b"HTTP/1.0 200 OK\r\n" + BODY,
}
FAILED = {
    "status": b"HTTP/1.1 503 Sorry\r\n" + BODY,
    "cut head": OK,
    "cut body": OK + BODY[:-1],
    "cut chunk": CHUNKED + b"9\r\nr1\n",
    "invalid length": OK + b"Content-Length: -3\r\n\r\n",
    "ssh": b"SSH-2.0-OpenSSH_9.2\r\n",
    "nothing": b"",
}
SERVED = {**PERSISTENT, **CLOSING}
RESPONSES = {**SERVED, **FAILED}


@pytest.fixture(params=[0, 200], ids=["whole", "octets"])
def cut(request):
    def split(response):
        start, rest = response[: request.param], response[request.param :]
        return [bytes([octet]) for octet in start] + [rest[at : at + 65536] for at in range(0, len(rest), 65536)]

    return split


@pytest.fixture
def deliver(monkeypatch):
    monkeypatch.setattr(socket_io, "connecting", lambda *_endpoint: (Mock(), 1024))
    monkeypatch.setattr(socket_io, "pending_error", lambda _socket: 0)

    def deliver_parts(connection, parts):
        monkeypatch.setattr(socket_io, "receive", Mock(side_effect=[(part, 1.0, None) for part in parts]))
        for _part in parts:
            connection.ready(0)

    return deliver_parts


def ask_as_verdict(parts, kind=records.PAGE):
    dialogue = Dialogue({**records.make_request(kind), "statuses": [(200, 200)]})
    dialogue.on_connected()
    for part in parts:
        dialogue.on_data(part)
    dialogue.on_closed()
    return dialogue.outcome.result


def ask_on_new_connection(deliver, parts, **settings):
    """Return the fields of the drill's record."""
    job = NewConnections(Mock(), Settings("", 1, "192.0.2.1", **settings), Mock())
    attempt = job.open[1] = Attempt(job, 1, 0.0)
    attempt.open()
    attempt.ready(0)
    deliver(attempt, [*parts, b""])
    return job.log.call_args.kwargs


def hold_connection():
    (slot,) = HeldConnections(Mock(), Settings("", 1, "192.0.2.1", held=1), Mock()).places
    slot.ready(0)
    slot.due(0.0)
    return slot


def list_records(slot):
    return [call.args[0] for call in slot.job.log.call_args_list]


@pytest.mark.parametrize("name", RESPONSES)
def test_the_verdict_and_the_drill_agree(name, cut, deliver):
    parts = cut(RESPONSES[name])
    assert (ask_as_verdict(parts) == records.SERVED) == (name in SERVED)
    assert ("x" not in ask_on_new_connection(deliver, parts)) == (name in SERVED)


@pytest.mark.parametrize("name", RESPONSES)
def test_only_the_status_counts_for_the_request_of_a_check(name, cut):
    expected = records.BAD_RESPONSE if name in ("status", "ssh", "nothing") else records.SERVED
    assert ask_as_verdict(cut(RESPONSES[name]), records.HTTP) == expected


@pytest.mark.parametrize("name", SERVED)
def test_the_body_names_the_server(name, cut, deliver):
    assert ask_on_new_connection(deliver, cut(SERVED[name]))["by"] == "r1"


def test_a_header_names_the_server(deliver):
    assert ask_on_new_connection(deliver, [OK + b"x-server: Web7\r\n" + BODY], name_header="X-Server")["by"] == "Web7"


def test_markup_names_no_server(deliver):
    assert "by" not in ask_on_new_connection(deliver, [OK + b"\r\n<html>"])


@pytest.mark.parametrize("name", PERSISTENT)
def test_a_held_connection_waits_for_the_last_byte(name, cut, deliver):
    slot = hold_connection()
    deliver(slot, cut(PERSISTENT[name][:-1]))
    assert list_records(slot) == ["open"]
    deliver(slot, [PERSISTENT[name][-1:]])
    assert list_records(slot) == ["open", "held"]


@pytest.mark.parametrize("name", CLOSING)
def test_an_announced_close_is_no_lost_connection(name, cut, deliver):
    slot = hold_connection()
    deliver(slot, [*cut(CLOSING[name]), b""])
    assert list_records(slot) == ["open", "held", "gone"]
    assert not slot.job.log.call_args.kwargs["lost"]


@pytest.mark.parametrize("data", [b"SSH", b"\0", b"HTTP/2 200 OK\r\n"])
def test_another_protocol_is_recognized_at_once(data):
    with pytest.raises(page.PageError):
        page.PageReader().feed(data)
