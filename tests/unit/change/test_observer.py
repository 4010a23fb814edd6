# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the guard concludes from systemd's answers."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, observer, views

UNITS = "Id=lvs-agent.service\nActiveState=inactive\n\nId=keepalived.service\nActiveState=active\nNRestarts=2\n"


@pytest.mark.parametrize("failure", [(0, "", ""), (0, UNITS[:40], ""), (1, "", "Connection timed out")])
def test_a_missing_answer_of_systemd_is_no_stopped_engine(monkeypatch, failure):
    answers = [failure, failure, (0, UNITS, "")]
    monkeypatch.setattr(observer, "run", lambda _words: answers.pop(0))
    view = observer.read_engine(ask_keepalived=False)
    assert (view.engine, view.deaths) == ("keepalived", 2)


def test_a_host_without_systemd_has_no_engine(monkeypatch):
    monkeypatch.setattr(observer, "run", lambda _words: (127, "", "no such file"))
    assert observer.read_engine(ask_keepalived=False).engine == ""


def view_with(monkeypatch, verdict):
    vrrp = {"tracking": {"check api": {"verdict": verdict}, "script api": {"verdict": "up"}}}
    monkeypatch.setattr(observer, "ask_agent", lambda _command: {"ok": True, "status": {"vrrp": vrrp}})
    return observer.read_engine(ask_keepalived=False, unit=("agent", 0, 1))


@pytest.mark.parametrize(
    ("was", "now", "texts"),
    [
        ("up", "down", ["vrrp_track_check api fails, but it succeeded before"]),
        ("down", "down", []),
        ("up", "unknown", []),
        ("up", "up", []),
    ],
)
def test_a_track_check_that_begins_to_fail_is_a_complaint_without_a_fault(monkeypatch, was, now, texts):
    before, after = view_with(monkeypatch, was), view_with(monkeypatch, now)
    assert [each.text for each in judge.complaints(before, after, after, views.ExpectedState("agent"))] == texts
