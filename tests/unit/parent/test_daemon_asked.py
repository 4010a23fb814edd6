# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the parent process answers on its control socket, and the commands that ask it."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import socket
import subprocess
import sys
from typing import TYPE_CHECKING

import pytest

from lvs_agent.cli import main as cli
from lvs_agent.cli import operate

if TYPE_CHECKING:
    from small_agent import Agent


@pytest.mark.parametrize(
    ("line", "says"),
    [
        (b"\n", "not a request"),
        (b"[]\n", "not a request"),
        (b'{"command": 1}\n', "not a request"),
        (b"[" * 50000 + b"\n", "not a request"),
        (b"[" * 70000, "more than 65536 bytes in a line"),
        (b"\xff\xfe\x00\n", "not a request"),
        (b'{"command": "nonsense"}\n', "no command 'nonsense'"),
    ],
)
def test_a_malformed_request_gets_an_error_and_nothing_else(agent: Agent, line: bytes, says: str) -> None:
    with socket.socket(socket.AF_UNIX) as sock:
        sock.settimeout(10)
        sock.connect(agent.socket)
        sock.sendall(line)
        answer = json.loads(sock.makefile().readline())
    assert answer["ok"] is False
    assert says in answer["error"]
    assert agent.ask(command="ping")["ok"] is True


def test_watch_tells_the_status_again_and_again_and_waits_for_an_agent_that_is_away(agent: Agent) -> None:
    command = [sys.executable, "-m", "lvs_agent", "status", "--watch", "0.1", "--json", "--socket", agent.socket]
    environment = dict(os.environ, PYTHONPATH=os.pathsep.join(sys.path))
    signal.signal(signal.SIGINT, signal.default_int_handler)  # ignored where the tests run in the background
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=environment) as shown:
        says = [json.loads(shown.stdout.readline())["config"]["file"] for _ in range(3)]
        os.kill(agent.pid, signal.SIGTERM)
        os.waitpid(agent.pid, 0)
        assert any("error" in json.loads(line) for line in shown.stdout)
        shown.send_signal(signal.SIGINT)
        shown.stdout.read()
    assert (says, shown.returncode) == (["x.conf"] * 3, 0)


def test_the_status_is_printed_as_json(agent: Agent) -> None:
    command = [sys.executable, "-m", "lvs_agent", "status", "--json", "--socket", agent.socket]
    environment = dict(os.environ, PYTHONPATH=os.pathsep.join(sys.path))
    shown = subprocess.run(command, stdout=subprocess.PIPE, text=True, env=environment, check=True).stdout
    assert shown.endswith("}\n")
    assert json.loads(shown).keys() == agent.status().keys()


def test_a_start_does_not_wait_for_what_few_files_want() -> None:
    """pyroute2 alone takes 0.2 s."""
    program = "import lvs_agent.parent.start, sys; print(*sys.modules)"
    environment = dict(os.environ, PYTHONPATH=os.pathsep.join(sys.path))
    done = subprocess.run(
        [sys.executable, "-c", program], stdout=subprocess.PIPE, text=True, env=environment, check=True
    )
    loaded = set(done.stdout.split())
    assert "lvs_agent.parent.daemon" in loaded
    assert not loaded & {
        "pyroute2",
        "asyncio",
        "ssl",
        "tempfile",
        "lvs_agent.monitoring.metrics",
        "lvs_agent.monitoring.exporter_metrics",
        "lvs_agent.vrrp_process.child",
        "lvs_agent.checker_process.child",
        "lvs_agent.checker_process.ha_suspend",
        "lvs_agent.plan.bfd",
    }


def test_which_file_is_served(agent: Agent, tmp_path, capfd) -> None:
    """`segment` without a file takes the one that the agent serves, or keepalived's own where nobody answers."""
    assert operate.find_running_file(agent.socket) == ("x.conf", None)
    assert operate.find_running_file(str(tmp_path / "nobody")) == ("/etc/keepalived/keepalived.conf", None)
    assert cli.main(["segment", "--socket", agent.socket]) == 3
    assert "x.conf: No such file" in capfd.readouterr().err


@pytest.mark.parametrize("name", ["vrrp", "checker"])
def test_a_child_that_dies_before_it_answers_is_a_critical_problem(agent: Agent, name: str) -> None:
    pid = agent.child(name)
    with socket.socket(socket.AF_UNIX) as sock:
        sock.settimeout(60)
        sock.connect(agent.socket)
        os.kill(pid, signal.SIGSTOP)
        sock.sendall(b'{"command": "status"}\n')
        agent.ask(command="ping")  # the parent has the earlier request by now
        with contextlib.suppress(ProcessLookupError):  # its watchdog may be first
            os.kill(pid, signal.SIGKILL)
        status = json.loads(sock.makefile().readline())["status"]
    problems = [(one["code"], one["severity"], one["subject"]) for one in status["problems"]]
    assert ("process-down", "critical", name) in problems
