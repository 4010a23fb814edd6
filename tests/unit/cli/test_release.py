# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stop hook leaves in the kernel what -V and -I keep there."""

from __future__ import annotations

import json

import pytest

from lvs_agent.checker_process import child as checker_child
from lvs_agent.cli import release

HOOK = {"SERVICE_RESULT": "success"}
KILLED = {"parent": 1, "children": {"vrrp": [1, -1, {"V": "MASTER"}], "checker": [1, -1, {"timeouts": "1 2 3"}]}}
KEPT = {
    "parent": 1,
    "keep": ["checker", "vrrp"],
    "children": {"vrrp": [0, -1, {"V": "MASTER"}], "checker": [0, -1, {"timeouts": "1 2 3"}]},
}
PREPARED = {"parent": 0, "children": {"checker": [0, -1, {"timeouts": "1 2 3"}]}}


@pytest.mark.parametrize(
    ("words", "environment", "handover", "expected"),
    [
        ("--started-with -D", HOOK, KILLED, {"vrrp", "checker"}),
        ("--started-with -V", HOOK, KILLED, {"checker"}),
        ("--started-with --dont-release-ipvs", HOOK, KILLED, {"vrrp"}),
        ("", {**HOOK, "KEEPALIVED_OPTIONS": "-DIV"}, KILLED, set()),
        pytest.param("", HOOK, KEPT, set(), id="options of a drop-in"),
        pytest.param("", {}, KEPT, {"vrrp", "checker"}, id="typed by the operator"),
        pytest.param("", HOOK, {**KILLED, "keep": ["vrrp"]}, {"checker"}, id="killed, with -V in a drop-in"),
        ("", HOOK, {**KILLED, "keep": ["checker"]}, {"vrrp"}),
        ("", HOOK, PREPARED, {"vrrp", "checker"}),
    ],
)
def test_what_is_released(tmp_path, monkeypatch, capsys, words, environment, handover, expected):
    (tmp_path / "k.conf").write_text("global_defs {\n}\n")
    (tmp_path / "succession.json").write_text(json.dumps(handover))
    released = set()
    monkeypatch.setattr(release.os, "environ", environment)
    monkeypatch.setattr(release.os, "setpriority", lambda *_arguments: None)
    monkeypatch.setattr(release.engines, "refuse_keepalived", lambda _roles: None)
    monkeypatch.setattr(release.engines, "take_lock", lambda _path, _identity: None)
    monkeypatch.setattr(release.agents, "list_running", list)
    monkeypatch.setattr(release, "_release_vrrp", lambda _document, _path: released.add("vrrp"))
    monkeypatch.setattr(checker_child, "release", lambda _report: released.add("checker"))
    assert release.main([f"{tmp_path}/k.conf", "--socket", f"{tmp_path}/control", *words.split()]) == 0
    assert released == expected
    assert ("VIPs stay" in capsys.readouterr().out) == ("vrrp" not in expected)
