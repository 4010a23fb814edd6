# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""lvs-load-agent as it runs: the directors' own parser reads what it says, and no client keeps it busy."""

from __future__ import annotations

import contextlib
import http.client
import os
import signal
import socket
import subprocess
import sys
import time

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent import program_io as program

from lvs_agent.checks.outcome import AgentAnswer
from lvs_agent.checks.protocols.load_agent import parse_answer

LIMIT = 10  # s


@contextlib.contextmanager
def running(*arguments, allow="127.0.0.1"):
    """The program on a free port of 127.0.0.1: its port, once it listens."""
    with socket.socket() as held:  # bound and not listening, so nobody else is given that port
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind(("127.0.0.1", 0))
        port = held.getsockname()[1]
        own = ["--listen", "127.0.0.1", "--port", str(port), "--allow", allow]
        command = [sys.executable, "-ISB", program.__file__, *own, *arguments]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as started:
            try:
                end = time.monotonic() + LIMIT
                while time.monotonic() < end and started.poll() is None:
                    with contextlib.suppress(ConnectionRefusedError):
                        socket.create_connection(("127.0.0.1", port), LIMIT).close()
                        break
                    time.sleep(0.05)
                yield port, started
            finally:
                started.terminate()


def ask(port, request=b""):
    """What a director reads."""
    with socket.create_connection(("127.0.0.1", port), LIMIT) as client:
        client.sendall(request)
        with client.makefile("rb") as stream:
            return stream.read()


def fetch_metrics(port, process):
    """The program waits only 0.1 s for a request, so it is paused until the request is sent."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=LIMIT)) as connection:
        process.send_signal(signal.SIGSTOP)
        try:
            os.waitpid(process.pid, os.WUNTRACED)
            connection.request("GET", "/metrics")
        finally:
            process.send_signal(signal.SIGCONT)
        response = connection.getresponse()
        assert response.status == 200
        return response.read().decode()


def test_a_director_understands_it():
    with running("--figure", "command", "run=echo 25", "--figure", "processor", "importance=0", "threshold=100") as (
        port,
        started,
    ):
        for request in (b"", b"hello\n", b"x" * 9000):
            line = ask(port, request)
            assert parse_answer(line.rstrip(b"\n")) == AgentAnswer(share=75)
        text = fetch_metrics(port, started)
        assert 'lvs_load_agent_busy_ratio{figure="command echo 25"} 0.2500' in text
        assert 'figure="processor"' in text


def test_the_kernels_figures_are_there():
    figures = ("processor", "memory", "run_queue", "connections port=80 most=100")
    with running(*(word for one in figures for word in ("--figure", *one.split()))) as (port, started):
        answer = parse_answer(ask(port).rstrip(b"\n"))
        assert answer == AgentAnswer(share=answer.share)
        assert 10 <= answer.share <= 100
        assert fetch_metrics(port, started).count("busy_ratio{") == len(figures)


def test_clients_that_say_nothing_keep_nobody_waiting():
    with running() as (port, _started), contextlib.ExitStack() as idle:
        for _client in range(program.MAX_CLIENTS_PER_ADDRESS - 2):
            idle.enter_context(socket.create_connection(("127.0.0.1", port), LIMIT))
        assert ask(port).endswith(b"%\n")
        for _client in range(2):
            idle.enter_context(socket.create_connection(("127.0.0.1", port), LIMIT))
        with contextlib.suppress(ConnectionResetError):
            assert ask(port) == b""


@pytest.mark.parametrize("run", ["sleep 60", "sh -c 'exit 1'", "/nowhere/at/all", "yes busy"])
def test_without_a_figure_there_is_no_line(run):
    with running("--figure", "command", f"run={run}") as (port, started):
        assert ask(port) == b""
        started.terminate()
        assert "does not count until it can be measured" in started.stderr.read()


def test_strangers_are_not_answered():
    with running(allow="192.0.2.1") as (port, started):
        with contextlib.suppress(ConnectionResetError):
            assert ask(port) == b""
        started.terminate()
        assert started.stderr.read() == "127.0.0.1 is not answered: --allow does not name it\n"


def test_a_port_that_is_taken_ends_it():
    with running() as (port, _started):
        command = [sys.executable, program.__file__, "--listen", "127.0.0.1", "--port", str(port), "--allow", "::1"]
        second = subprocess.run(command, capture_output=True, text=True, timeout=LIMIT, check=False)
        assert second.returncode == 1
        assert "cannot begin" in second.stderr
