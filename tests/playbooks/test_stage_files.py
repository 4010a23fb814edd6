# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of the stages agree with the planner, and with one another."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.playbook_values import list_steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.results import REGISTERED

ROOT = Path(__file__).parents[2]
NESTED_FILES = sorted([*ROOT.glob("playbooks/tasks/**/*.yml"), *ROOT.glob("roles/drill/tasks/*.yml")])
ABSOLUTE = ("ansible_search_path[0]", "role_path", "maintain_steps_dir", "maintain_file", "drill_planned.tasks")


def read_task(path):
    return yaml.safe_load((ROOT / path).read_text())[0]


@pytest.mark.parametrize("path", NESTED_FILES, ids=lambda path: path.name)
def test_an_included_file_includes_by_absolute_paths(path):
    """Ansible would prefer a file of that name in the user's working directory."""
    for included in re.findall(r'include_tasks: (?:>-\s+)?"?(.*)', path.read_text()):
        assert included.removeprefix("{{ ").partition(" }}")[0] in ABSOLUTE


@pytest.mark.parametrize("stage", Stage)
def test_a_stage_registers_no_variable_of_another(stage):
    task = read_task(f"playbooks/tasks/stages/{stage.value}.yml")
    assert REGISTERED.get(task.get("register"), stage) is stage


def test_a_playbook_forgets_the_outcomes_of_the_one_before():
    assert REGISTERED.keys() <= read_task("playbooks/tasks/begin.yml")["ansible.builtin.set_fact"].keys()


def test_settings_are_removed_with_the_options_that_added_them():
    added, removed = (read_task(f"roles/real_server/tasks/{name}.yml") for name in ("settle", "prune"))
    assert added["lvs.cluster.real_server"] == removed["lvs.cluster.real_server"]


@pytest.mark.parametrize(
    ("hosts", "is_last", "files"),
    [
        (["d1", "d2"], False, ["settle", "next"]),
        (["d1"], False, ["dispatch"]),
        (["d2"], False, ["dispatch"]),
        (["d1"], True, ["settle"]),
        (["d2"], True, ["idle"]),
    ],
)
def test_no_host_plans_while_another_runs_a_stage(hosts, is_last, files):
    plan = {"requests": {host: {"tasks": "settle"} for host in hosts}, "is_last": is_last, "position": 1}
    assert [step["file"] for step in list_steps(plan, "d1", ["d1", "d2"])] == files
