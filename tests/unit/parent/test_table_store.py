# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parent stores the table for the next start without a fork, and goes on whatever happens to the writing."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
from types import SimpleNamespace
from unittest import mock

import pytest

from lvs_agent.config.load import load
from lvs_agent.config.prepared_table import PreparedTable, pack, unpack
from lvs_agent.ipvs.netlink_io import BATCH_SIZE
from lvs_agent.loop import Loop
from lvs_agent.parent import run_options, start, table_store_io
from lvs_agent.parent.daemon import Parent
from lvs_agent.plan import checks

SERVICE = "virtual_server 192.0.2.1 %d {\nprotocol TCP\nlvs_sched rr\nlvs_method NAT\nreal_server 10.0.0.1 80 {\n}\n}\n"
LARGE = [bytes(1 << 20)]
"""More than the socket to the writer holds."""


@pytest.fixture
def writers(monkeypatch):
    """The pids of the programs that were spawned."""
    pids, spawn = [], os.posix_spawn

    def record(*arguments, **options):
        pids.append(spawn(*arguments, **options))
        return pids[-1]

    monkeypatch.setattr(table_store_io, "DELAY", 0)
    monkeypatch.setattr(os, "posix_spawn", record)
    monkeypatch.setattr(os, "setpriority", mock.Mock())  # a busy machine would leave it no time
    monkeypatch.setattr(os, "fork", mock.Mock(side_effect=AssertionError("the parent forks")))
    yield pids
    for pid in pids:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)


@pytest.fixture
def agent(tmp_path, writers):
    with contextlib.closing(Loop()) as loop:
        agent = SimpleNamespace(loop=loop, path=tmp_path / "prepared-table", version="first", writers=writers)
        agent.store = table_store_io.TableStore(
            loop, str(agent.path), lambda: PreparedTable(agent.version, {}, "", "", LARGE)
        )
        yield agent
        agent.store.abandon()


def read_version(agent):
    return unpack(agent.path.read_bytes()).identity if agent.path.is_file() else None


def test_the_parent_encodes_a_part_in_each_turn_and_does_not_fork(tmp_path, writers, monkeypatch):
    file, table, planner = tmp_path / "conf", tmp_path / "prepared-table", start._Planner()
    file.write_text("".join(SERVICE % port for port in range(1, BATCH_SIZE + 1)))
    config = load(str(file), planner=planner)
    options = start._daemon_options(run_options.parse(["--socket", f"{tmp_path}/socket"]), frozenset())
    prepare = start._preparing("identity", options, planner)
    parent = Parent(options, config, lambda: config, start.Callbacks((), print, list, prepare_table=prepare))
    monkeypatch.setattr(checks, "entries_of", mock.Mock(side_effect=checks.entries_of))
    with contextlib.closing(parent.loop) as loop:
        parent.reload()
        assert loop.run_until(lambda: checks.entries_of.called, 60)
        assert checks.entries_of.call_count == BATCH_SIZE // 2  # a service and a server each
        assert loop.run_until(table.exists, 60)
        parent.table_store.abandon()
    assert table.read_bytes() == pack(prepare(config))
    assert len(writers) == 1


def test_a_blocked_writer_is_not_overtaken_and_the_newest_table_follows(agent, caplog):
    agent.store.schedule()
    assert agent.loop.run_until(lambda: agent.writers, 60)
    os.kill(agent.writers[0], signal.SIGSTOP)
    for version in ("second", "third"):
        agent.version = version
        agent.store.schedule()
        for _turn in range(10):
            agent.loop.turn(0)
    assert len(agent.writers) == 1
    os.kill(agent.writers[0], signal.SIGCONT)
    assert agent.loop.run_until(lambda: read_version(agent) == "third", 60)
    assert len(agent.writers) == 2
    assert not caplog.text


@pytest.mark.parametrize("reason", ["Is a directory", "No such file", "No module named", "was killed"])
def test_a_failure_is_logged_and_the_next_reload_tries_again(agent, caplog, monkeypatch, reason):
    with monkeypatch.context() as fault:
        if reason == "Is a directory":
            agent.path.mkdir()
        elif reason == "No such file":
            fault.setattr(sys, "executable", f"{agent.path}-removed-python")
        elif reason == "No module named":
            fault.setattr(sys, "path", [os.path.dirname(os.__file__)])
        agent.store.schedule()
        if reason == "was killed":
            assert agent.loop.run_until(lambda: agent.writers, 60)
            os.kill(agent.writers[0], signal.SIGKILL)
        assert agent.loop.run_until(lambda: caplog.text, 60)
    assert f"{agent.path} cannot be written: " in caplog.text
    assert reason in caplog.text
    if agent.path.is_dir():
        agent.path.rmdir()
    agent.store.schedule()
    assert agent.loop.run_until(lambda: read_version(agent) == "first", 60)


def test_a_part_of_a_table_does_not_replace_the_stored_one(tmp_path):
    path, data = tmp_path / "prepared-table", pack(PreparedTable("first", {}, "", "", LARGE))
    for given in (data, data[:-1]):
        command = [sys.executable, "-c", table_store_io._PROGRAM, str(path), *sys.path]
        subprocess.run(command, input=given, capture_output=True, check=False)
        assert path.read_bytes() == data
