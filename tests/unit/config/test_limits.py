# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What clients can cost the parent: at the limits and beyond, others are served and memory stays."""

from __future__ import annotations

import json
import socket
import threading

import pytest

from lvs_agent.control import client, unix
from lvs_agent.loop import Loop

STATUS = b'{"command":"status"}\n'


class Served:
    """A server on its loop, which turns only while somebody here waits; root: who the next clients are."""

    def __init__(self, tmp_path, monkeypatch) -> None:
        self.loop, self.now, self.root, self.held = Loop(), None, False, []
        clock = self.loop.now
        self.loop.now = lambda: clock() if self.now is None else self.now
        monkeypatch.setattr(client, "is_root", lambda _sock: self.root)
        self.answers = lambda request, answer: answer({"ok": True, "said": request["command"]})
        self.path = str(tmp_path / "control.sock")
        self.server = unix.Listener(self.loop, self.path, lambda *words: self.answers(*words))  # noqa: PLW0108

    def connect(self, words: bytes = b"") -> socket.socket:
        sock = socket.socket(socket.AF_UNIX)
        sock.connect(self.path)
        sock.setblocking(False)
        self.held.append(sock)
        self.turn()
        if words:
            sock.sendall(words)
        return sock

    def turn(self, times: int = 5) -> None:
        for _turn in range(times):
            self.loop.turn(0)

    def hears(self, sock: socket.socket, turns: int = 50) -> list:
        """The answers it gets, and None at the end when it is closed."""
        data, ended = b"", []
        for _turn in range(turns):
            self.loop.turn(0)
            try:
                part = sock.recv(1 << 20)
            except BlockingIOError:
                continue
            except ConnectionError:
                part = b""
            if not part:
                ended = [None]
                break
            data += part
        return [json.loads(line) for line in data.splitlines()] + ended


@pytest.fixture
def served(tmp_path, monkeypatch):
    server = Served(tmp_path, monkeypatch)
    yield server
    for sock in server.held:
        sock.close()
    server.server.close(unlink=True)
    server.loop.close()


@pytest.mark.parametrize("crowd", [unix.MAX_CLIENTS, 10 * unix.MAX_CLIENTS])
def test_idle_clients_keep_nobody_out(served, crowd) -> None:
    for _one in range(crowd):
        served.connect()
    assert len(served.server.clients) == unix.MAX_CLIENTS
    assert served.hears(served.connect(STATUS)) == [{"ok": True, "said": "status"}]
    served.root = True
    assert served.hears(served.connect(STATUS)) == [{"ok": True, "said": "status"}]


def test_where_all_wait_for_answers_one_more_is_told_so_and_root_gets_in(served) -> None:
    served.answers = lambda _request, _answer: None
    for _one in range(unix.MAX_CLIENTS):
        served.connect(STATUS)
    served.turn(unix.MAX_CLIENTS)
    replies, end = served.hears(served.connect())
    assert not replies["ok"]
    assert "try again" in replies["error"]
    assert end is None
    served.root, served.answers = True, lambda request, answer: answer({"ok": True})
    assert served.hears(served.connect(STATUS)) == [{"ok": True}]


def test_who_asks_amid_a_crowd_waits_his_turn(tmp_path) -> None:
    """The kernel keeps so many connections that nobody accepted yet, and refuses more to who does not wait."""
    with socket.socket(socket.AF_UNIX) as busy:
        busy.bind(str(tmp_path / "busy"))
        busy.listen(0)
        with socket.socket(socket.AF_UNIX) as first:
            first.connect(str(tmp_path / "busy"))
            with pytest.raises(TimeoutError, match="does not accept the connection"):
                unix.ask({"command": "ping"}, str(tmp_path / "busy"), 0.3)

            def serve() -> None:
                for answer in (b"", b'{"ok":true}\n'):
                    with busy.accept()[0] as peer:
                        peer.sendall(answer)
                        peer.recv(100)

            server = threading.Timer(0.3, serve)
            server.start()
            first.sendall(b"x")
            assert unix.ask({"command": "ping"}, str(tmp_path / "busy")) == {"ok": True}
            server.join()


def test_an_idle_connection_is_closed_and_one_that_waits_is_not(served) -> None:
    served.now = 100.0
    served.answers = lambda _request, _answer: None
    idle, waiting = served.connect(), served.connect(STATUS)
    served.turn()
    served.now += client.IDLE_TIMEOUT - 1
    served.turn()
    assert len(served.server.clients) == 2
    served.now += 2
    assert served.hears(idle) == [None]
    assert served.hears(waiting) == []


def test_many_empty_lines_are_refused_and_take_no_turn_from_others(served) -> None:
    flood = served.connect(b"\n" * 65536)
    other = served.connect(STATUS)
    assert served.hears(other, 3) == [{"ok": True, "said": "status"}]
    replies = served.hears(flood)
    assert len(replies) == client.MAX_INVALID_LINES + 1
    assert replies[-1] is None


def test_requests_in_one_go_are_answered_in_turn(served) -> None:
    assert len(served.hears(served.connect(STATUS * 20), 200)) == 20


@pytest.mark.parametrize(("size", "good"), [(client.MAX_REQUEST_SIZE, True), (client.MAX_REQUEST_SIZE * 10, False)])
def test_a_request_has_its_longest(served, size, good) -> None:
    sock = served.connect()
    words = b'{"command":"x","y":"' + b"y" * (size - 22) + b'"}\n'
    replies = []
    for start in range(0, len(words), 60000):
        try:
            sock.sendall(words[start : start + 60000])
        except OSError:
            break
        replies += served.hears(sock, 3)
    assert replies[0]["ok"] is good
    assert (replies[-1] is None) is not good


def test_a_client_that_never_reads_is_asked_nothing_more(served) -> None:
    asked = []
    served.answers = lambda request, answer: (asked.append(1), answer("x" * 4_000_000))
    served.connect(STATUS * 100)
    served.turn(300)
    assert len(asked) == 1


def test_answers_that_nobody_reads_have_their_most(served, monkeypatch) -> None:
    monkeypatch.setattr(unix, "MAX_UNREAD", 10_000_000)
    served.answers = lambda _request, answer: answer("x" * 4_000_000)
    for _one in range(20):
        served.connect(STATUS)
        served.turn()
        assert sum(len(each.outbox) for each in served.server.clients) <= 10_000_000
