# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action director_commit gives the guard the accepted regressions, and the code for a trial of new checks."""

from __future__ import annotations

from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.lvs.cluster.plugins.action import director_commit
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding

OLD = "virtual_server 192.0.2.1 80 {\nprotocol TCP\nreal_server 10.0.0.1 80 {\nweight 1\nTCP_CHECK {\n}\n}\n}\n"


def commit(text, accepted, state="present"):
    """Return the result of a change under keepalived, with the options of its guard. Nothing reaches a host."""
    task = MagicMock(args={"state": state}, async_val=0, check_mode=False, diff=False)
    action = director_commit.ActionModule(task, MagicMock(), MagicMock(), DataLoader(), Templar(DataLoader()), None)
    preview = {
        "changed": True, "orders": ["reload keepalived"], "_before": OLD.encode().hex(), "_wanted": "", "_diffs": [],
        "_engine": "keepalived", "_differ": True, "_anew": False, "_connections": {},
    }  # fmt: skip
    action._install = lambda args, _earlier: action._commit(args, text, preview)
    action._step = lambda *_args: {**preview, "_wanted": text.encode().hex()}
    action._send = lambda _data, name: name
    action._apply = lambda args, _text, _preview: {"guard": args["_expected"]}
    return action.run(task_vars={"lvs_accept_regressions": accepted})


@pytest.mark.parametrize(
    ("old", "new", "code"), [("CHECK {", "CHECK {\nconnect_port 81", "checks.zip.gz"), ("weight 1", "weight 2", None)]
)
def test_keepalived_gets_the_code_only_for_a_changed_check(monkeypatch, old, new, code):
    monkeypatch.setattr(director_commit.archive, "build", lambda: SimpleNamespace(compress=bytes))
    options = commit(OLD.replace(old, new), ["10.0.0.1"])["guard"]
    assert (options.get("trial_code"), options["accepted"]) == (code, ["10.0.0.1"])


def test_an_invalid_name_changes_nothing():
    result = commit(OLD, ["r1"])
    assert "'r1' names no service or real server" in result["msg"]
    assert "guard" not in result


@pytest.mark.parametrize(("state", "codes"), [("present", ["kernel-refuses"]), ("previous", [])])
def test_a_confirmed_revision_may_return_with_its_problems(state, codes):
    expected = judge.ExpectedState.of(commit(OLD.replace("weight 1", "weight 2"), [], state)["guard"])
    before = judge.View(expected.engine, problems=())
    after = judge.View(expected.engine, problems=(make_finding("kernel-refuses", "", "a scheduler"),))
    assert [complaint.code for complaint in judge.complaints(before, after, after, expected)] == codes
