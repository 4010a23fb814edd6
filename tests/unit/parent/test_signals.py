# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived's signals: each asks the parent for a report, none of them ends a process of the agent."""

from __future__ import annotations

import os
import signal
import time
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

from lvs_agent.ipc import messages
from lvs_agent.loop import Loop
from lvs_agent.parent.callbacks import Callbacks
from lvs_agent.parent.child import ChildKind
from lvs_agent.parent.daemon import Parent
from lvs_agent.parent.options import Options
from lvs_agent.system.signal_numbers import REPORTS


def body(channel, _document, _carried) -> int:
    loop = Loop()

    def message(got) -> None:
        if isinstance(got, messages.Stop):
            loop.stop()
        elif isinstance(got, messages.AskStatusPart):
            channel.send(messages.StatusPart(got.number, {"pid": os.getpid()}))

    channel.attach(loop, message, loop.stop)
    channel.send(messages.Ready())
    loop.run()
    return 0


@pytest.fixture
def agent(tmp_path):
    """Start a parent with one child in a process group of their own; gives its pid."""
    begun = []

    def start(**words) -> int:
        pid = os.fork()
        if pid == 0:
            os.setsid()
            os.environ["TMPDIR"] = str(tmp_path)  # where keepalived's dumps go
            document = model.Document(virtual_servers=("VS",))
            config = SimpleNamespace(document=document, errors=False, rendered=[], sha256="0", inputs={}, patterns=())
            files = {"socket_path": str(tmp_path / "s"), "status_file": str(tmp_path / "status")}
            options = Options(file="x", pid_file=str(tmp_path / "pid"), **files, **words)
            callbacks = Callbacks((ChildKind("checker", body, lambda *_: True),), lambda *_: None, lambda _document: [])
            os._exit(Parent(options, config, lambda: config, callbacks).run())
        begun.append(pid)
        until((tmp_path / "s").exists)
        return pid

    yield start
    for pid in begun:
        try:
            os.kill(pid, signal.SIGTERM)
            os.waitpid(pid, 0)
        except (ProcessLookupError, ChildProcessError):
            pass


def until(true) -> None:
    for _ in range(1500):
        if true():
            return
        time.sleep(0.02)
    raise AssertionError("never happened")


@pytest.mark.parametrize("number", REPORTS, ids=str)
def test_a_report_is_written_and_nobody_ends(agent, tmp_path, number: int) -> None:
    pid = agent()
    os.killpg(pid, number)  # as service managers do
    until((tmp_path / "status").exists)
    first = (tmp_path / "status").read_text()
    (tmp_path / "status").unlink()
    os.kill(pid, number)
    until((tmp_path / "status").exists)
    dumps = {"keepalived_check.data", "keepalived_parent.data"} if number == signal.SIGUSR1 else set()
    assert {path.name for path in tmp_path.glob("keepalived*")} == dumps  # the others are of virtual routers
    assert (tmp_path / "status").read_text().count('"deaths": 0') == first.count('"deaths": 0') > 0


def test_sigint_may_be_ignored(agent, tmp_path) -> None:
    pid = agent(ignore_sigint=True)
    os.kill(pid, signal.SIGINT)
    os.kill(pid, signal.SIGUSR1)
    until((tmp_path / "status").exists)
    assert os.waitpid(pid, os.WNOHANG) == (0, 0)


def test_sigint_ends_it(agent) -> None:
    pid = agent()
    os.kill(pid, signal.SIGINT)
    assert os.waitpid(pid, 0) == (pid, 0)
