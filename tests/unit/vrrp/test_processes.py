# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""track_process on a simulated process table, in virtual time."""

from __future__ import annotations

import os
import subprocess

import pytest
from scenarios.directors.processes import LoneLoop

from lvs_agent.plan.tracking import TrackProcess
from lvs_agent.vrrp import processes_io
from lvs_agent.vrrp.process import Pattern, Quorum
from lvs_agent.vrrp_process import watching


class Host(LoneLoop):
    """The loop and /proc. `verdicts` has each change of the tracker's verdict."""

    def __init__(self, monkeypatch):
        self.table, self.zombies, self.verdicts = {1: "haproxy"}, set(), []
        super().__init__()
        monkeypatch.setattr(processes_io, "pids", lambda: sorted(self.table))
        monkeypatch.setattr(processes_io, "name", self.table.get)
        monkeypatch.setattr(processes_io, "is_running", lambda pid: pid not in self.zombies, raising=False)
        for method in ("watch", "forget", "close"):
            monkeypatch.setattr(processes_io.Ends, method, lambda _self, pid: pid)
        self.processes = watching.Processes(self, self.record)

    def record(self, _kind, _name, verdict):
        if self.verdicts[-1:] != [verdict]:
            self.verdicts.append(verdict)

    def load(self, name="haproxy", **quorum):
        self.processes.configure({"P": TrackProcess(Pattern((name,)), Quorum(**quorum))}, presumed=True)

    def end(self, pid):
        del self.table[pid]
        self.watched[pid](0)

    def run_until(self, end):
        self.advance(end - self.now())


@pytest.fixture
def host(monkeypatch):
    return Host(monkeypatch)


def test_an_exit_is_noticed_at_once(host):
    host.load()
    host.end(1)
    assert host.verdicts == [1, 0]


@pytest.mark.parametrize("moment", [0.5, 1.0], ids=["between scans", "during a scan"])
def test_a_seamless_replacement_changes_nothing(host, moment):
    host.table.update(dict.fromkeys(range(10, 300), "other"))
    host.load()
    host.run_until(0)
    if min(host.deadlines.values()) <= moment:
        host.turn()
    host.clock.now = moment
    host.table[500] = "haproxy"
    host.end(1)
    host.run_until(5)
    assert host.verdicts == [1]


def test_a_restart_within_a_short_delay_changes_nothing(host):
    host.load(terminate_delay=0.3)
    host.end(1)
    host.table[2] = "haproxy"
    host.run_until(5)
    assert host.verdicts == [1]


@pytest.mark.parametrize("delay", [0, 2])
def test_a_zombie_is_down_and_stays_down(host, delay):
    host.load(terminate_delay=delay)
    host.zombies.add(1)
    host.watched[1](0)
    host.run_until(5)
    assert host.verdicts == [1, 0]


def test_a_real_zombie_is_not_running():
    with subprocess.Popen(["true"]) as child:
        os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
        assert not processes_io.is_running(child.pid)
    assert processes_io.is_running(os.getpid())


@pytest.mark.parametrize("edit", [{"terminate_delay": 9}, {"minimum": 2}, {"name": "nginx"}])
def test_down_stays_down_after_an_edit(host, edit):
    host.load()
    host.end(1)
    host.load(**edit)
    host.run_until(20)
    assert host.verdicts == [1, 0]


def test_an_edit_does_not_restart_a_running_delay(host):
    host.load(terminate_delay=3)
    host.end(1)
    host.run_until(2)
    host.load(terminate_delay=3, fork_delay=1)
    assert host.verdicts == [1]
    host.run_until(3)
    assert host.verdicts == [1, 0]


def test_a_new_tracker_counts_before_its_first_verdict(host):
    host.table.update(dict.fromkeys(range(10, 300), "other"))
    host.load("nginx", terminate_delay=9)
    assert host.verdicts == [0]


def test_a_removed_tracker_leaves_no_pidfd(host):
    host.load()
    host.processes.configure({}, presumed=True)
    assert not host.watched
