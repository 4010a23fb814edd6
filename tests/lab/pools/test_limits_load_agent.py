# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of the load agent (docs/limits.md) at their edge and ten times beyond, on the running program."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent import program_io
from limit_trials import Row, edge_and_beyond, rest, trying
from netns import wait

pytestmark = pytest.mark.netns(limit=180)

PORT, LINE = 3333, b"75%\n"
PATIENT = (
    "import runpy, sys; main = runpy.run_path(sys.argv.pop(1))['main']; main.__globals__['CLIENT_LIMIT'] = 600; main()"
)
"""Runs the program without the time limit of a request, which would free places while a slow machine counts them."""


@contextlib.contextmanager
def running(*more, python=()):
    """The program, once it listens. It answers 127.0.1.0/24."""
    words = ["--listen", "127.0.0.1", "--port", str(PORT), "--allow", "127.0.1.0/24"]
    words += ["--figure", "command", "run=echo 25", *more]
    with subprocess.Popen([sys.executable, "-ISB", *python, program_io.__file__, *words]) as agent:
        try:
            assert wait(lambda: f":{PORT:04X} 00000000:0000 0A" in Path("/proc/net/tcp").read_text(), 10) is not None
            yield agent.pid
        finally:
            agent.terminate()


def connect(source="127.0.1.1"):
    return socket.create_connection(("127.0.0.1", PORT), 30, (source, 0))


def answer(sock):
    with contextlib.suppress(ConnectionError):
        sock.sendall(b"\n")
    return rest(sock)


def ask(source="127.0.1.1"):
    with connect(source) as sock:
        return answer(sock)


def sockets(pid):
    """How many a process has. A client cannot see when the agent closes, as the answer has ended that direction."""
    count = 0
    for path in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            count += os.readlink(path).startswith("socket:")
    return count


@edge_and_beyond
def test_strangers(times):
    with running() as pid, trying(Row("load agent", "who may ask"), times, pid):
        for number in range(times):
            with connect(f"127.0.2.{number}") as sock:
                assert rest(sock) == b""
        assert ask("127.0.1.255") == LINE


@edge_and_beyond
@pytest.mark.parametrize(("limit", "addresses"), [(200, 1), (800, 8)])
def test_requests_at_one_time(limit, addresses, times):
    sources = [f"127.0.1.{1 + number % addresses}" for number in range(limit * times + 1)]
    with running(python=("-c", PATIENT)) as pid, trying(Row("load agent", "requests at one time"), times, pid):
        with contextlib.ExitStack() as held:
            assert {answer(held.enter_context(connect(source))) for source in sources[:limit]} == {LINE}
            assert {ask(source) for source in sources[limit:]} == {b""}
            assert ask("127.0.1.99") == (LINE if addresses == 1 else b"")
        assert wait(lambda: ask() == LINE, 10) is not None


@edge_and_beyond
def test_clients_that_stay(times):
    """One, and ten at a time."""
    row = Row("load agent", "time for a request")
    with running() as pid, trying(row, times, pid), contextlib.ExitStack() as held:
        own, begin = sockets(pid), time.monotonic()
        assert {answer(held.enter_context(connect())) for _one in range(times)} == {LINE}
        assert wait(lambda: sockets(pid) == own, 8, 0.1) is not None
        assert time.monotonic() - begin >= 5


@edge_and_beyond
def test_a_slow_command(tmp_path, capfd, times):
    """It would tell of full load a second after the limit, or after ten times the limit."""
    pids, seconds = tmp_path / "pids", 2 * times + 1
    script = f"[ -e {pids} ] && exit; echo $$ > {pids}; sleep {seconds}; echo 100"
    with (
        trying(Row("load agent", "time for a `command`"), times),
        running("--figure", "command", f"run=sh -c '{script}'"),
    ):
        assert ask() == LINE
        assert not Path("/proc", pids.read_text().strip()).exists()
        assert "printed nothing in 2 s" in capfd.readouterr().err
