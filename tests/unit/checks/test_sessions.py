# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Several attempts in one session, with a mock of Redis. tests/lab/checks has PostgreSQL and MariaDB."""

from __future__ import annotations

import select
import socket

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks import session_io
from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols.redis import RedisCheck
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.loop import Loop

PRIMARY, REPLICA, ERROR = b"$13\r\nrole:master\r\n\r\n", b"$12\r\nrole:slave\r\n\r\n", b"-ERR no\r\n"
CLOSE, SILENCE = None, b""
PASSED = "passed"


def run(replies, *, keeps_session=True):
    """Return the outcomes and the number of connections. The server gives these replies in turn."""
    loop, left, outcomes, clients = Loop(), list(replies), [], []

    def respond(client):
        reply = left.pop(0) if client.recv(99) and left else CLOSE
        if reply is CLOSE:
            loop.forget(client.fileno())
            client.close()
        else:
            client.send(reply)

    def accept(_events):
        clients.append(client := server.accept()[0])
        loop.watch(client.fileno(), select.EPOLLIN, lambda _events: respond(client))

    def note(_key, _state, outcome):
        outcomes.append(PASSED if outcome.ok else outcome.kind)
        if not left:
            loop.stop()

    with socket.create_server(("127.0.0.1", 0)) as server:
        loop.watch(server.fileno(), select.EPOLLIN, accept)
        runner = Runner(loop, lambda *_change: None, lambda: 0.0)
        runner.context.on_attempt = note
        check = RedisCheck(Endpoint(*server.getsockname(), timeout=1.0), keeps_session=keeps_session)
        runner.load({"key": (Schedule(0.02, 0.02, retry=0), check)}, lambda _key: None)
        loop.wake("limit", loop.now() + 20, lambda _now: loop.stop())
        loop.run()
        runner.stop()
    for client in clients:
        client.close()
    loop.close()
    return outcomes, len(clients)


@pytest.mark.parametrize(
    ("replies", "outcomes", "connections"),
    [
        ([REPLICA, PRIMARY, PRIMARY, REPLICA], [FailureKind.REPLICA, PASSED, PASSED, FailureKind.REPLICA], 1),
        ([PRIMARY, CLOSE, PRIMARY], [PASSED, PASSED], 2),
        ([PRIMARY, CLOSE, CLOSE], [PASSED, FailureKind.REFUSED], 2),
        ([PRIMARY, ERROR, ERROR, PRIMARY], [PASSED, FailureKind.NOT_ASKED, PASSED], 3),
        ([PRIMARY, SILENCE, PRIMARY], [PASSED, FailureKind.SILENT, PASSED], 2),
    ],
    ids=["a new role", "the session is killed", "the server dies", "errors", "it hangs"],
)
def test_a_session_gives_the_outcomes_of_new_connections(monkeypatch, replies, outcomes, connections):
    monkeypatch.setattr(session_io, "LOGIN_INTERVAL", 60.0)
    assert run(replies) == (outcomes, connections)


def test_a_session_ends_when_a_login_is_due(monkeypatch):
    monkeypatch.setattr(session_io, "LOGIN_INTERVAL", 0.0)
    assert run([PRIMARY] * 6) == ([PASSED] * 6, 3)


def test_the_check_of_a_real_server_keeps_no_session():
    assert run([PRIMARY] * 3, keeps_session=False) == ([PASSED] * 3, 3)
