# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parent process: start, status, reload, death of a child, death of the parent."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import signal
import socket
import time

import pytest
from small_agent import Agent

from lvs_agent.control import unix
from lvs_agent.ipc import handover_file
from lvs_agent.parent.daemon import EXEC_AGAIN
from lvs_agent.parent.relay import GATHERING_SHARE, MAX_GATHERED, MAX_GATHERING


def test_the_status_has_every_process(agent: Agent) -> None:
    status = agent.status()
    first = {"serial": 1, "resume": {}, "began": 1, "umask": 0o137, "collects": True}
    assert {**status["vrrp"], **first} == status["vrrp"]
    assert status["checker"] == first
    assert status["config"]["file"] == "x.conf"
    assert (pathlib.Path(agent.socket).stat().st_mode & 0o777) == 0o600


def test_a_killed_child_comes_back_and_may_resume(agent: Agent) -> None:
    before = agent.child("vrrp")
    os.kill(before, signal.SIGKILL)
    agent.until(lambda: agent.child("vrrp") not in (None, before) and agent.status()["vrrp"] is not None)
    status = agent.status()
    assert status["vrrp"]["resume"] == {"VI_1": "MASTER"}
    assert status["processes"]["vrrp"]["deaths"] == 1
    assert status["processes"]["checker"]["deaths"] == 0


def test_a_child_that_keeps_dying_loses_nothing_that_it_held(agent: Agent) -> None:
    for _ in range(5):
        pid = agent.child("vrrp")
        os.kill(pid, signal.SIGKILL)
        agent.until(lambda pid=pid: agent.child("vrrp") not in (None, pid))
        agent.until(lambda: agent.status()["processes"]["vrrp"]["ready"])
    assert not agent.swept.exists()
    assert agent.status()["vrrp"]["resume"] == {"VI_1": "MASTER"}


def test_a_child_that_dies_of_a_reload_begins_with_the_new_file_in_the_end(agent: Agent) -> None:
    """What only the old file brought is taken away for it."""
    agent.next.write_text("13")
    agent.ask(command="reload")
    agent.until(lambda: (agent.status().get("vrrp") or {}).get("began") == 13)
    assert agent.swept.read_text() == "1 but 13 {'VI_1': 'MASTER'}"
    assert agent.status()["processes"]["vrrp"]["deaths"] == 4


def test_a_child_that_fails_to_stop_leaves_nothing(agent: Agent) -> None:
    agent.next.write_text("66")
    agent.ask(command="reload")
    agent.until(lambda: agent.status()["vrrp"]["serial"] == 66)
    os.kill(agent.pid, signal.SIGTERM)
    assert agent.wait() == 0
    assert agent.swept.read_text() == "66 but None {'VI_1': 'MASTER'}"


def test_a_bug_of_the_parent_ends_nobody(agent: Agent) -> None:
    pids = agent.child("vrrp"), agent.child("checker")
    with pytest.raises(OSError):
        unix.ask({"command": "places"}, agent.socket, timeout=0.5)  # no document has a `bug`
    os.kill(pids[0], signal.SIGKILL)
    agent.until(lambda: agent.child("vrrp") not in (None, pids[0]))
    assert agent.child("checker") == pids[1]


def test_a_child_that_dies_while_a_reload_is_read_leaves_what_it_ran_to_its_successor(agent: Agent) -> None:
    """Only who began with the old file can take away what the new one no longer has."""
    before = agent.child("vrrp")
    agent.next.write_text("slow 7")
    os.kill(agent.pid, signal.SIGHUP)
    agent.until(agent.reading.exists)
    os.kill(before, signal.SIGKILL)
    assert ends_within(before, 10)
    agent.reading.unlink()
    agent.until(lambda: (agent.status()["vrrp"] or {}).get("serial") == 7)
    assert agent.status()["vrrp"]["began"] == 1
    after = agent.child("vrrp")
    assert after != before
    os.kill(after, signal.SIGKILL)
    agent.until(lambda: (agent.status()["vrrp"] or {}).get("began") == 7)


@pytest.mark.parametrize("agent", [1.0], indirect=True)
def test_a_role_taken_and_given_back_never_runs_twice(agent: Agent) -> None:
    before = agent.child("checker")
    for text in ("no servers", "3"):
        agent.next.write_text(text)
        assert agent.ask(command="reload")["ok"]
    os.kill(before, 0)  # still leaving: it is given its time, and nobody is put beside it
    assert agent.child("checker") == before
    agent.until(lambda: agent.child("checker") not in (None, before))
    agent.until(lambda: (agent.status()["checker"] or {}).get("serial") == 3)
    with pytest.raises(ProcessLookupError):
        os.kill(before, 0)
    assert agent.status()["processes"]["checker"]["deaths"] == 0


@pytest.mark.parametrize("agent", [5.0], indirect=True)
def test_a_status_while_a_child_leaves_slowly(agent: Agent) -> None:
    agent.next.write_text("no servers")
    assert agent.ask(command="reload")["ok"]
    assert set(agent.status()["processes"]) == {"vrrp"}
    assert agent.ask(command="ping")["ok"]


def test_a_signal_to_the_whole_group_kills_no_child(agent: Agent) -> None:
    pids = agent.child("vrrp"), agent.child("checker")
    for number in (signal.SIGUSR1, signal.SIGUSR2, signal.SIGHUP, signal.SIGINT):
        for pid in pids:
            os.kill(pid, number)
    assert agent.status()["vrrp"] is not None
    assert (agent.child("vrrp"), agent.child("checker")) == pids


@pytest.mark.parametrize("by", ["signal", "socket"])
def test_reload_reaches_the_children(agent: Agent, by: str) -> None:
    agent.next.write_text("2")
    if by == "signal":
        os.kill(agent.pid, signal.SIGHUP)
    else:
        assert agent.ask(command="reload") == {"ok": True, "findings": []}
    agent.until(lambda: agent.status()["vrrp"]["serial"] == 2 and agent.status()["checker"]["serial"] == 2)
    assert agent.status()["config"]["reloads"] == {"accepted": 1, "refused": 0}


def test_a_busy_child_skips_outdated_files_and_responds_with_the_latest(agent: Agent) -> None:
    checker = agent.child("checker")
    os.kill(checker, signal.SIGSTOP)
    try:
        for serial in range(2, 12):
            agent.next.write_text(str(serial))
            assert agent.ask(command="reload")["ok"]
    finally:
        os.kill(checker, signal.SIGCONT)
    part = agent.status()["checker"]
    assert (part["serial"], part["reloads"]) == (11, 2)


@pytest.mark.parametrize(("text", "findings"), [("3", []), ("bad line", ["bad line"])])
def test_requests_during_a_reload_share_a_later_one(agent: Agent, text: str, findings: list[str]) -> None:
    count = unix.MAX_CLIENTS + 8
    with contextlib.ExitStack() as stack:

        def request_reload():
            sock = stack.enter_context(socket.socket(socket.AF_UNIX))
            sock.settimeout(30)
            sock.connect(agent.socket)
            sock.sendall(b'{"command": "reload"}\n')
            return stack.enter_context(sock.makefile())

        agent.next.write_text("slow 2")
        first = request_reload()
        agent.until(agent.reading.exists)
        agent.next.write_text(text)
        others = [request_reload() for _each in range(count)]
        time.sleep(MAX_GATHERING / GATHERING_SHARE)  # the length of the first reload
        agent.reading.unlink()
        assert json.loads(first.readline()) == {"ok": True, "findings": []}
        assert [json.loads(each.readline()) for each in others] == [{"ok": not findings, "findings": findings}] * count
    assert sum(agent.status()["config"]["reloads"].values()) <= count - MAX_GATHERED // 2


def test_a_reload_with_errors_changes_nothing(agent: Agent) -> None:
    agent.next.write_text("bad: x.conf:1:1: error[unknown-word]: no")
    pids = agent.child("vrrp"), agent.child("checker")
    assert agent.ask(command="reload") == {"ok": False, "findings": ["bad: x.conf:1:1: error[unknown-word]: no"]}
    status = agent.status()
    assert (status["vrrp"]["serial"], status["checker"]["serial"]) == (1, 1)
    assert (agent.child("vrrp"), agent.child("checker")) == pids
    assert status["config"]["reloads"] == {"accepted": 0, "refused": 1}


def test_stop_ends_all_and_leaves_no_files(agent: Agent, tmp_path) -> None:
    children = agent.child("vrrp"), agent.child("checker")
    os.kill(agent.pid, signal.SIGTERM)
    assert agent.wait() == 0
    assert not pathlib.Path(agent.socket).exists()
    assert not (tmp_path / "pid").exists()
    for pid in children:
        with pytest.raises(ProcessLookupError):
            os.kill(pid, 0)


def ends_within(pid: int, seconds: float) -> bool:
    """Without pidfd_open, which a Python built for an old kernel lacks."""
    limit = time.monotonic() + seconds
    while time.monotonic() < limit:
        try:
            if pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("Z"):
                return True
        except (FileNotFoundError, ProcessLookupError):
            return True
        time.sleep(0.005)
    return False


def test_children_leave_when_the_parent_is_killed(agent: Agent) -> None:
    children = [agent.child(name) for name in ("vrrp", "checker")]
    os.kill(agent.pid, signal.SIGKILL)
    for pid in children:
        assert ends_within(pid, 10)


@pytest.mark.parametrize(("sha256", "vrrp"), [("0", {"VI_1": "MASTER"}), ("1", {})], ids=["same file", "other file"])
def test_a_parent_takes_over_from_a_killed_one(tmp_path, sha256: str, vrrp: dict) -> None:
    """Its children go on where the orphans stood; the VRRP one from nothing when the file is another."""
    first = Agent(tmp_path, lonely=30.0)
    orphans = [first.child(name) for name in ("vrrp", "checker")]
    os.kill(first.pid, signal.SIGKILL)
    first.wait()
    for pid in orphans:
        os.kill(pid, 0)
    second = Agent(tmp_path, sha256=sha256)
    status = second.status()
    assert (status["vrrp"]["resume"], status["checker"]["resume"]) == (vrrp, {"VI_1": "MASTER"})
    assert not any(handover_file.start_time(pid) for pid in orphans)
    os.kill(second.pid, signal.SIGTERM)
    second.wait()


def test_restart_returns_to_the_program_and_the_children_serve_on(tmp_path) -> None:
    agent = Agent(tmp_path, lonely=30.0)
    children = [agent.child(name) for name in ("vrrp", "checker")]
    agent.next.write_text("bad: x.conf:1:1: error[unknown-word]: no")
    assert not agent.ask(command="restart")["ok"]
    assert [agent.child(name) for name in ("vrrp", "checker")] == children
    agent.next.write_text("2")
    assert agent.ask(command="restart")["ok"]
    assert agent.wait() == EXEC_AGAIN & 0xFF
    assert all(handover_file.start_time(pid) for pid in children)
    for pid in children:
        os.kill(pid, signal.SIGKILL)


def test_who_advertises_ends_when_its_successor_is_ready(tmp_path) -> None:
    """However long that takes: the parent before it is killed, the new children are late."""
    first = Agent(tmp_path, lonely=60.0)
    before = first.child("vrrp")
    os.kill(first.pid, signal.SIGKILL)
    first.wait()
    second = Agent(tmp_path, late=1.0, wait=False)
    assert ends_within(before, 20)
    assert time.monotonic() > second.began + 1.0, "it serves until the other is prepared"
    second.until(lambda: second.status()["processes"]["vrrp"]["ready"])
    assert second.status()["vrrp"]["handed"] is True
    second.end()


def test_the_table_comes_before_the_addresses(tmp_path) -> None:
    agent = Agent(tmp_path, late=0.5)
    assert agent.status()["vrrp"]["at"] > agent.began + 1.0
    assert agent.status()["vrrp"]["handed"] is False
    agent.end()


def test_nobody_takes_the_children_of_a_living_parent(agent: Agent) -> None:
    path = handover_file.path_of(agent.socket)
    assert handover_file.read(path, "0") == {}
    assert set(json.loads(pathlib.Path(path).read_text())["children"]) == {"vrrp", "checker"}


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"parent": 1, "born": 0, "sha256": "", "children": {"vrrp": 7}}'])
def test_a_damaged_handover_file_is_ignored(tmp_path, text: str) -> None:
    (tmp_path / "succession.json").write_text(text)
    assert handover_file.read(str(tmp_path / "succession.json"), "0") == {}
