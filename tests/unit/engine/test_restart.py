# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restart of the agent is awaited while it makes progress, in virtual time."""

from __future__ import annotations

import os

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine import systemd_io

PARENT, CHILD = 10, 11


class Restart:
    """An agent whose parent answers from `answers_at` on, and whose child is ready from `ready_at` on."""

    def __init__(self, monkeypatch, answers_at, ready_at, *, works_until=1000, crashes=False):
        self.now, self.has_begun = 0.0, False
        self.answers_at, self.ready_at, self.works_until, self.crashes = answers_at, ready_at, works_until, crashes
        monkeypatch.setattr(systemd_io, "time", self)
        monkeypatch.setattr(systemd_io, "ask_agent", self.ask)
        monkeypatch.setattr(systemd_io, "is_stale", lambda _answer: False)
        monkeypatch.setattr(systemd_io, "is_outdated", lambda _answer: False)
        monkeypatch.setattr(systemd_io, "_read_cpu_ticks", self.read_ticks, raising=False)

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    def child(self):
        return CHILD + int(self.now) if self.crashes else CHILD

    def ask(self, command):
        self.has_begun |= command == "restart"
        if command == "status" and self.has_begun and self.now < self.answers_at:
            return None
        processes = {"vrrp": {"pid": self.child(), "ready": self.now >= self.ready_at}}
        return {"ok": True, "status": {"pid": PARENT, "processes": processes}}

    def read_ticks(self, pid):
        return int(min(self.now, self.works_until)) if pid in (PARENT, self.child()) else 0


def restart():
    systemd_io.carry_out(None, [("restart", "lvs-agent.service")])


@pytest.mark.parametrize(("answers_at", "ready_at"), [(0, 1), (25, 25), (2, 25), (30, 80)])
def test_a_slow_restart_succeeds(monkeypatch, answers_at, ready_at):
    agent = Restart(monkeypatch, answers_at, ready_at)
    restart()
    assert agent.now == pytest.approx(ready_at, abs=0.2)


@pytest.mark.parametrize(
    ("answers_at", "options", "seconds", "name"),
    [
        (1000, {"works_until": 3}, 23, "parent"),
        (0, {"works_until": 3}, 23, "vrrp"),
        (0, {"crashes": True}, 20, "vrrp"),
        (0, {}, 90, "vrrp"),
    ],
    ids=["the parent hangs", "a child hangs", "a child keeps dying", "a child never ends its work"],
)
def test_the_wait_is_bounded(monkeypatch, answers_at, options, seconds, name):
    agent = Restart(monkeypatch, answers_at, 1000, **options)
    with pytest.raises(systemd_io.ServiceError, match=f"not ready: {name}"):
        restart()
    assert agent.now == pytest.approx(seconds, abs=1.5)


def test_the_cpu_time_is_the_kernels():
    ticks, times = systemd_io._read_cpu_ticks(os.getpid()), os.times()
    assert ticks / os.sysconf("SC_CLK_TCK") == pytest.approx(times.user + times.system, abs=0.1)
    assert systemd_io._read_cpu_ticks(2**30) == 0
