# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preflight inspects a director too, and the inspection takes that result only while it holds."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.action import director_drift_info
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.scripts import split_contents
from ansible_collections.lvs.cluster.plugins.module_utils.steps import preflight_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import Task
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import inspection

ROLE = Path(__file__).parents[2] / "roles/director"
CHECKED = {"digest": "d", "needs": {"modules": []}, "version": "0a", "revision": "r"}
SCRIPT = {"dest": "/etc/keepalived/check", "content": "sesame"}
FOUND = {"standing": {}, "differs": ["file"]}


@pytest.fixture
def examine(monkeypatch):
    """Runs the preflight with these variables, on a director whose inspection finds `found`."""

    def run_step(_action, step, args, _variables, extra=None):
        return step.run(Task({**args, **(extra or {})}, False, print))

    def run(found=None, **own):
        def look(task):
            task.warn("a warning")
            return FOUND if found is None else found

        monkeypatch.setattr(preflight_io.look_ahead_io, "run", look)
        variables = {"inventory_hostname": "d1", "groups": {}, "hostvars": {"d1": own}}
        return inspection.examine_and_inspect(None, {}, CHECKED, variables, reads_table=False)

    monkeypatch.setattr(inspection.steps, "run_reading", run_step)
    monkeypatch.setattr(preflight_io.probe_io, "run", lambda _task: {"report": {"director": {}}})
    return run


def reuse(earlier, *, reads_table=False, **options):
    """Ask as the role does, with its defaults."""
    defaults = yaml.safe_load((ROLE / "defaults/main.yml").read_text())
    args = {option: defaults[name] for option, name in inspection.VARIABLES.items() if name in defaults}
    args = {**args, **CHECKED, "service_manager": "systemd", **options}
    args["scripts"], args["_contents"] = split_contents(args["scripts"])
    return inspection.reuse_result(earlier, args, reads_table=reads_table)


def test_the_prediction_covers_the_options_of_the_role():
    options = yaml.safe_load((ROLE / "tasks/look.yml").read_text())[0]["lvs.cluster.director_drift_info"]
    del options["description"], options["earlier"]
    predicted = {**inspection.VARIABLES, **{name: f"lvs_director_known.{name}" for name in inspection.CHECKED}}
    assert {name: template.split()[1] for name, template in options.items()} == predicted


@pytest.mark.parametrize("options", [{}, {"scripts": [SCRIPT], "conn_tab_bits": "14", "sysctls": {"a.b": 1}}])
def test_the_result_is_reused_with_its_warnings(examine, options):
    earlier = examine(**{inspection.VARIABLES[name]: value for name, value in options.items()})["inspection"]
    assert reuse(earlier, **options) == {**FOUND, "warnings": ["a warning"]}


@pytest.mark.parametrize(
    "options",
    [
        {"state": "absent"},
        {"digest": "other"},
        {"firewall": "invalid"},
        {"reads_table": True},
        {"scripts": [{**SCRIPT, "content": "other"}]},
    ],
)
def test_other_options_ask_again(examine, options):
    assert reuse(examine(director_scripts=[SCRIPT])["inspection"], **{"scripts": [SCRIPT], **options}) is None


@pytest.mark.parametrize("age", [inspection.MAX_AGE + 1, -3600])
def test_an_old_result_or_a_stepped_clock_asks_again(examine, age):
    earlier = examine()["inspection"]
    assert reuse({**earlier, "time": earlier["time"] - age}) is None


@pytest.mark.parametrize(
    "case",
    [
        {"found": {"failed": True}},
        {"found": {**FOUND, "differs": ["change"]}},
        {"found": {**FOUND, "standing": None}},
        {"director_firewall": "invalid"},
        {"director_scripts": "invalid"},
    ],
)
def test_the_preflight_leaves_trouble_to_the_inspection(examine, case):
    assert examine(**case) == {"report": {"director": {}}}


def test_the_result_has_no_script(examine):
    assert "sesame" not in str(examine(director_scripts=[SCRIPT]))


@pytest.mark.parametrize(("is_new", "modules"), [(True, []), (False, ["lvs.cluster.director_info"])])
def test_a_director_without_systemd_is_asked_what_it_runs_unless_it_is_new(monkeypatch, is_new, modules):
    standing, called = {"holds": []}, []
    found = {**FOUND, "standing": standing, "director": {"engine": None}, "leaves": False, "is_new": is_new}

    def execute(module_name, **_arguments):
        called.append(module_name)
        return {"standing": standing, "expected": None}

    monkeypatch.setattr(director_drift_info.ScopedAction, "run", lambda *_arguments: {})
    monkeypatch.setattr(inspection.steps, "run_reading", lambda *_arguments: found)
    action = object.__new__(director_drift_info.ActionModule)
    action._task, action._execute_module = SimpleNamespace(args={"service_manager": "none"}, diff=False), execute
    assert "is_new" not in action.run()
    assert called == modules
