# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Children whose parent died serve on while another one starts, however long that takes."""

from __future__ import annotations

import os
import subprocess

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import paths
from ansible_collections.lvs.cluster.plugins.module_utils.engine import alias
from scenarios.directors.processes import LoneLoop

from lvs_agent.ipc import handover_file


@pytest.fixture
def path(tmp_path) -> str:
    path = str(tmp_path / "succession.json")
    handover_file.write(
        path,
        "0",
        {"vrrp": handover_file.Orphan(os.getpid(), handover_file.start_time(os.getpid()), {"VI_1": "MASTER"})},
    )
    return path


def orphan(path: str, monkeypatch) -> LoneLoop:
    """A child whose parent is gone, after the time that it waits for another."""
    loop = LoneLoop()
    gone = handover_file.make_orphan_handler(loop, path)
    monkeypatch.setattr(os, "getppid", lambda: -1)
    gone()
    return loop


def test_without_a_successor_it_leaves(path, monkeypatch) -> None:
    loop = orphan(path, monkeypatch)
    loop.turn()
    assert (loop.is_stopped, loop.now()) == (True, handover_file.ORPHAN_TIME)


def test_it_waits_for_one_that_starts_and_leaves_when_that_is_gone(path, monkeypatch) -> None:
    with subprocess.Popen(["sleep", "1000"]) as starting:
        with open(path + handover_file.CLAIM, "w") as file:
            file.write(f"{starting.pid} {handover_file.start_time(starting.pid)}")
        loop = orphan(path, monkeypatch)
        for _turn in range(100):
            loop.turn()
        assert not loop.is_stopped
        assert loop.now() > 50
        starting.kill()
    loop.turn()
    assert loop.is_stopped


def test_who_starts_says_so_only_where_somebody_waits(path, tmp_path) -> None:
    handover_file.claim(path)
    assert handover_file.is_claimed(path)
    handover_file.claim(str(tmp_path / "none"))
    assert not (tmp_path / f"none{handover_file.CLAIM}").exists()
    with open(path + handover_file.CLAIM, "w") as file:
        file.write(f"{os.getpid()} 1")  # another process had this number
    assert not handover_file.is_claimed(path)


def test_the_shell_that_adds_the_alias_makes_the_children_wait(path) -> None:
    assert handover_file.path_of(paths.CONTROL_SOCKET) + handover_file.CLAIM == alias.CLAIM
    (line,) = [
        line.replace(alias.CLAIM, path + handover_file.CLAIM) for line in alias.add_script() if alias.CLAIM in line
    ]
    with subprocess.Popen(["sh", "-ec", f"{line}; echo; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as shell:
        shell.stdout.readline()
        assert handover_file.is_claimed(path)
    assert not handover_file.is_claimed(path)
