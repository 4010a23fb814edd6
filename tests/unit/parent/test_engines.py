# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may serve beside whom."""

from __future__ import annotations

import os
import signal

import pytest

from lvs_agent.parent import engines_io as engines
from lvs_agent.parent.engines_io import EngineRunningError, Identity

HERE, ELSEWHERE = "4026531840", "4026532999"


@pytest.mark.parametrize(
    ("words", "roles"),
    [
        ("", (True, True)),
        ("-n -l -f /etc/x", (True, True)),
        ("-P", (True, False)),
        ("-nlP", (True, False)),
        ("--check", (False, True)),
        ("-C -P", (True, True)),
        ("-f -P", (True, True)),
        ("-t", (False, False)),
        ("--nonsense", (True, True)),
    ],
)
def test_what_a_keepalived_does(words: str, roles: tuple) -> None:
    assert engines.roles_of(words.split()) == roles


def living(socket_path: str, identity: Identity) -> int:
    """An agent in a process of its own that has the lock until it is killed."""
    reader, writer = os.pipe()
    pid = os.fork()
    if pid == 0:
        assert engines.place(socket_path, identity)
        os.write(writer, b"x")
        signal.pause()
        os._exit(0)
    os.read(reader, 1)
    return pid


@pytest.fixture
def first(tmp_path):
    pids = []

    def start(identity: Identity) -> int:
        pids.append(living(str(tmp_path / "control.sock"), identity))
        return pids[-1]

    yield start
    for pid in pids:
        os.kill(pid, 9)
        os.waitpid(pid, 0)


@pytest.mark.parametrize(
    ("lives", "comes", "folder"),
    [
        (Identity(HERE), Identity(HERE), None),
        (Identity(HERE), Identity(HERE, pid_file="/run/b.pid"), "b"),
        (Identity(HERE), Identity(HERE, "blue"), "blue"),
        (Identity(HERE), Identity(HERE, "../up"), ".._up"),
        (Identity(HERE, "blue"), Identity(HERE, "blue"), None),
        (Identity(HERE, pid_file="/run/b.pid"), Identity(HERE, pid_file="/run/b.pid"), None),
        (Identity(HERE, pid_file="/run/b.pid"), Identity(HERE), None),
        (Identity(HERE), Identity(ELSEWHERE), f"net-{ELSEWHERE}"),
    ],
)
def test_who_runs_beside_whom(tmp_path, first, lives: Identity, comes: Identity, folder: str) -> None:
    pid, path = first(lives), str(tmp_path / "control.sock")
    if folder is None:
        with pytest.raises(EngineRunningError, match=f"process {pid}: "):
            engines.place(path, comes)
    else:
        assert engines.place(path, comes) == str(tmp_path / folder / "control.sock")
    with pytest.raises(EngineRunningError):
        engines.place(path, comes, fixed=True)


def test_a_dead_agent_is_in_nobodys_way(tmp_path, first) -> None:
    path = str(tmp_path / "control.sock")
    pid = first(Identity(HERE))
    os.kill(pid, 9)
    assert engines.retry_while_running(lambda: engines.place(path, Identity(HERE)), 10) == path
    assert engines.place(path, Identity(HERE)) == path, "its own lock is no other's"
