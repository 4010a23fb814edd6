# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of the stages agree with the planner, and with one another."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.results import REMOVAL_RESULTS, TURN_RESULTS
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stages import PLAYS, Play

ROOT = Path(__file__).parents[2]
NESTED_FILES = sorted([*ROOT.glob("playbooks/tasks/**/*.yml"), *ROOT.glob("roles/drill/tasks/*.yml")])
ABSOLUTE = (
    "ansible_search_path[0]",
    "role_path",
    "lvs_maintain_steps_dir",
    "lvs_maintain_file",
    "lvs_drill_planned.tasks",
)


def read_task(path):
    return yaml.safe_load((ROOT / path).read_text())[0]


@pytest.mark.parametrize("path", NESTED_FILES, ids=lambda path: path.name)
def test_an_included_file_includes_by_absolute_paths(path):
    """Ansible would prefer a file of that name in the user's working directory."""
    for included in re.findall(r'include_tasks: (?:>-\s+)?"?(.*)', path.read_text()):
        assert included.removeprefix("{{ ").partition(" }}")[0] in ABSOLUTE


def read_plays():
    plays = yaml.safe_load((ROOT / "playbooks/plays/change.yml").read_text())
    return {Play(re.search(r"'(\w+)'", play["hosts"])[1]): play for play in plays}


def test_the_plays_stand_in_the_order_of_the_planner():
    assert list(read_plays()) == list(Play)


@pytest.mark.parametrize("play", [play for play in Play if play.value not in ("order", "judge", "refresh", "report")])
def test_the_stages_stand_in_the_order_of_the_planner(play):
    conditions = [task["when"] for task in read_plays()[play]["tasks"][1:]]
    assert conditions == [f"lvs_change_stage == '{row.stage.value}'" for row in PLAYS[play]]


@pytest.mark.parametrize("play", [Play.PREPARE, Play.SUPPLY, Play.SETTLE, Play.JUDGE, Play.FINISH, Play.REFRESH])
def test_a_stage_ends_with_the_plan_for_the_next(play):
    """Otherwise the rest of its play would be skipped."""
    for task in read_plays()[play]["tasks"][:-1]:
        if included := task.get("ansible.builtin.include_tasks"):
            assert (ROOT / "playbooks/plays" / included).read_text().endswith("import_tasks: plan.yml\n")


def test_a_playbook_forgets_the_outcomes_of_the_one_before():
    forgotten = read_task("playbooks/tasks/begin.yml")["ansible.builtin.set_fact"]
    assert {*TURN_RESULTS, "lvs_outcomes", "lvs_plan"} <= forgotten.keys()


def test_the_summary_of_an_uninstall_reads_every_task():
    tasks = yaml.safe_load((ROOT / "roles/director/tasks/absent.yml").read_text())
    assert [task["register"] for task in tasks] == list(REMOVAL_RESULTS.values())
