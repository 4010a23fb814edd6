# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans that drill.yml refuses before it asks any host. A connection to one would fail, as no host has a Python."""

from __future__ import annotations

import json
import os
import re
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible_collections.lvs.cluster.plugins.action import drill_plan as action

from testrun.oldest_ansible import build_playbook_command, needs_oldest_ansible

PLAYBOOK = Path(__file__).parents[2] / "playbooks" / "drill.yml"
NOWHERE = {"ansible_connection": "local", "ansible_python_interpreter": "/nowhere"}
GROUPS = {"directors": ("d1", "d2"), "real_servers": ("r1", "r2"), "drill_probes": ("client1",)}


def play(folder, plan, *arguments, oldest=False):
    """Ansible's exit status and what it said, for a plan that is named relative to the current folder."""
    children = {group: {"hosts": {name: {} for name in names}} for group, names in GROUPS.items()}
    variables = {**NOWHERE, "drill_address": "192.0.2.80"}
    (folder / "inventory.json").write_text(json.dumps({"all": {"vars": variables, "children": children}}))
    (folder / "plan.yml").write_text(plan)
    (folder / "voluptuous.py").write_text("raise ImportError('a controller has only ansible-core')")
    command = [*build_playbook_command(oldest=oldest), "-i", "inventory.json", str(PLAYBOOK)]
    done = subprocess.run(
        [*command, "-e", "drill_plan=plan.yml", *arguments], cwd=folder, stdin=subprocess.DEVNULL,
        env=dict(os.environ, ANSIBLE_NOCOLOR="1", PYTHONPATH=str(folder)),
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    return done.returncode, " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize(
    ("drill", "words"),
    [
        ("hodl: 5", "drills[1].hodl: error[unknown-option]: 'hodl' is not a valid key here help: did you mean 'hold'?"),
        ("confirmed_by: Anna", "Anna: a drill needs your confirmation, and there is no terminal to ask for it"),
    ],
)
def test_refused_before_any_host_is_asked(tmp_path, drill, words):
    status, output = play(tmp_path, f"drills:\n  - scenario: kill\n  - {{scenario: stop, {drill}}}")
    assert status != 0
    assert words in output
    assert "Observe the segment" not in output
    assert not (tmp_path / "drill-reports").exists()


@pytest.mark.parametrize("oldest", [False, pytest.param(True, marks=needs_oldest_ansible)])
def test_a_plan_without_mistakes_comes_to_its_first_drill(tmp_path, oldest):
    status, output = play(
        tmp_path, "drills:\n  - {scenario: kill, confirmed_by: Anna}", "-e", "drill_confirmed_by=anna", oldest=oldest
    )
    assert status != 0
    assert "Observe the segment" in output
    assert "The plan ended at drill 1" in output
    assert len(list(tmp_path.glob("drill-reports/game-day-*/report.html"))) == 1


@pytest.mark.parametrize(
    ("text", "place"),
    [("drills:\n  - scenario: kill\n   hold: 5\n", "3:4"), ("drills:\n\t- scenario: kill\n", "2:1")],
)
def test_a_syntax_error_has_file_line_and_column(text, place, tmp_path):
    path = tmp_path / "plan.yml"
    path.write_text(text)
    with pytest.raises(AnsibleError, match=re.escape(f"{path}:{place}: error[yaml-syntax]: ")):
        action.load(DataLoader(), str(path))


def test_a_quote_in_the_path_of_the_collection(monkeypatch):
    monkeypatch.setattr(action, "ROLE", Path("/home/o'brien/roles/drill"))
    plan = SimpleNamespace(drills=[SimpleNamespace(options={"drill_scenario": "stop"})])
    (task,) = json.loads(Path(action._tasks(plan)).read_text())
    assert task["ansible.builtin.include_tasks"] == {"file": "/home/o'brien/roles/drill/tasks/planned.yml"}
