# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No play runs `lvs-agent takeover` on a director in FAULT, where that command would choose the primary."""

from __future__ import annotations

from pathlib import Path
from unittest import mock

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.modules import director_standby

PREFLIGHT = Path(__file__).parents[2] / "roles/drill/tasks/preflight.yml"


def run(monkeypatch, state, parameters, *, check_mode=False):
    """Return the module's error or '', and the commands that it has run. state: that of the virtual router V."""
    defaults = {
        "routers": [],
        "duration": None,
        "reclaim": [],
        "linked": [],
        "timeout": 0,
        "user": None,
        "reason": None,
    }
    module = mock.Mock(params=defaults | parameters, check_mode=check_mode)
    module.run_command.return_value, module.fail_json.side_effect = (0, "", ""), exit_with
    status = {"vrrp": {"instances": {"V": {"state": state, "reason": ""}}, "mastership": {}}}
    monkeypatch.setattr(director_standby, "AnsibleModule", lambda **_options: module)
    monkeypatch.setattr(director_standby, "describe_old_agent", str)
    monkeypatch.setattr(director_standby, "read_status", lambda: status)
    error = ""
    try:
        director_standby.main()
    except SystemExit as end:
        error = end.code
    return error, [call.args[0][1] for call in module.run_command.call_args_list]


def exit_with(msg):
    raise SystemExit(msg)


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        ("BACKUP", ("", ["takeover"])),
        ("FAULT", ("the director cannot take over: it is in FAULT for V; see lvs-agent status", [])),
    ],
)
def test_only_a_backup_takes_over(monkeypatch, state, expected):
    assert run(monkeypatch, state, {"state": "master"}) == expected


def test_the_end_of_a_standby_reclaims_nothing_in_fault(monkeypatch):
    monkeypatch.setattr(director_standby, "would_change", lambda _module, _status: True)
    error, commands = run(monkeypatch, "FAULT", {"state": "serving", "reclaim": ["V"]})
    assert ("FAULT for V" in error, commands) == (True, ["standby"])


@pytest.mark.parametrize(("state", "is_refused"), [("BACKUP", False), ("FAULT", True)])
def test_the_drill_asks_first_and_moves_nothing_by_that(monkeypatch, state, is_refused):
    (task,) = (one for one in yaml.safe_load(PREFLIGHT.read_text()) if "lvs.cluster.director_standby" in one)
    error, commands = run(monkeypatch, state, task["lvs.cluster.director_standby"], check_mode=task["check_mode"])
    assert (bool(error), commands) == (is_refused, [])
