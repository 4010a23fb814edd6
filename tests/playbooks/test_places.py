# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Facts that a description uses are there without a play that gathers them; reports go where the play was started."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.plays_io import run_playbook

ROOT = Path(__file__).parents[2]
ANSIBLE_PLAYBOOK = Path(sys.executable).with_name("ansible-playbook")
HERE = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}


def play(folder, inventory, *plays):
    """Ansible's output, started in another folder than the playbook's. $PWD is stale, as under ansible-runner."""
    (folder / "here").mkdir(exist_ok=True)
    (folder / "inventory.json").write_text(json.dumps(inventory))
    (folder / "play.yml").write_text(json.dumps([{"gather_facts": False, **one} for one in plays]))
    command = f"cd {folder}/here && PWD=/ {ANSIBLE_PLAYBOOK} -i ../inventory.json ../play.yml"
    done = subprocess.run(
        ["sh", "-c", command], env=dict(os.environ, ANSIBLE_NOCOLOR="1"), capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_a_description_with_facts_that_nobody_gathered(tmp_path):
    """In the place of an interface's name, which a machine without a network has not."""
    router = {"name": "V", "interface": "{{ ansible_facts.kernel | replace(ansible_facts.kernel, 'eth7') }}"}
    router.update(virtual_router_id=51, virtual_ipaddress=["192.0.2.80/24"])
    hosts = {name: {"lvs_address": f"192.0.2.{number}", **HERE} for number, name in enumerate(("d1", "d2"), 1)}
    groups = {
        "all": {"vars": {"lvs_cluster": {"vrrp_instances": [router]}}, "children": {"directors": {"hosts": hosts}}}
    }
    checked = {"ansible.builtin.import_tasks": str(ROOT / "playbooks/tasks/check.yml")}
    say = {"ansible.builtin.debug": {"msg": "{{ lvs_checked.directors.d2.needs.firewall.routers[0].interface }}"}}
    assert '"msg": "eth7"' in play(tmp_path, groups, {"hosts": "all", "tasks": [checked, {**say, "run_once": True}]})


def test_a_drill_s_report_goes_to_the_folder_that_it_was_started_from(tmp_path):
    defaults = str(ROOT / "roles/drill/defaults/main.yml")
    say = {"ansible.builtin.debug": {"msg": "<{{ drill_dest }}>"}}
    output = play(tmp_path, {"all": {"hosts": {"d1": HERE}}},
                  {"hosts": "all", "vars_files": [defaults], "tasks": [say]})  # fmt: skip
    assert f"<{tmp_path}/here/drill-reports>" in output


def test_the_sandbox_imports_no_python_file_of_the_project(tmp_path):
    (tmp_path / "random.py").write_text("raise SystemExit('a script of the user')")
    play = {"name": "Nothing to do", "hosts": "localhost", "gather_facts": False}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    request = {
        "project": str(tmp_path),
        "inventories": ["localhost,"],
        "playbook_dir": "",
        "arguments": [],
        "is_verbose": False,
    }
    assert "Nothing to do" in run_playbook(request, tmp_path / "sandbox", [str(tmp_path / "play.yml")], [])


def test_the_preview_of_adopt_has_the_settings_of_the_project_but_not_its_python_files(tmp_path, monkeypatch):
    monkeypatch.delenv("ANSIBLE_CONFIG", raising=False)
    (tmp_path / "here").mkdir()
    (tmp_path / "here/ansible.cfg").write_text("[defaults]\nremote_user = ops\nforce_color = true\n")
    (tmp_path / "here/random.py").write_text("raise SystemExit('a script of the user')")
    inventory = {"all": {"hosts": {"d1": HERE}}}
    (tmp_path / "inventory.yml").write_text(json.dumps(inventory))
    say = {"ansible.builtin.debug": {"msg": "logs in as {{ lookup('config', 'DEFAULT_REMOTE_USER') }}"}}
    (tmp_path / "site.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [say]}]))
    tasks = yaml.safe_load((ROOT / "playbooks/adopt.yml").read_text())[0]["tasks"]
    preview = [task for task in tasks if "the site playbook" in task["name"]]
    variables = {"lvs_adopt_made": {"dest": str(tmp_path)}}
    summary = {"ansible.builtin.assert": {"that": "lvs_adopt_site.stdout is search('(?m)^d1 +: ok=1')"}}
    output = play(tmp_path, inventory, {"hosts": "all", "vars": variables, "tasks": [*preview, summary]})
    assert "logs in as ops" in output
    assert output.count("PLAY RECAP") == 1, "the preview shows its result, not all its tasks"


def test_a_failed_preview_of_adopt_shows_the_reason_without_the_other_tasks(tmp_path):
    inventory = {"all": {"hosts": {"d1": HERE}}}
    (tmp_path / "inventory.yml").write_text(json.dumps(inventory))
    steps = [{"name": "An earlier step", "ansible.builtin.ping": {}}, {"ansible.builtin.fail": {"msg": "{{ 6 * 7 }}x"}}]
    (tmp_path / "site.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": steps}]))
    tasks = yaml.safe_load((ROOT / "playbooks/adopt.yml").read_text())[0]["tasks"]
    preview = [task for task in tasks if "the site playbook" in task["name"]]
    variables = {"lvs_adopt_made": {"dest": str(tmp_path)}}
    output = play(tmp_path, inventory, {"hosts": "all", "vars": variables, "tasks": preview})
    assert "42x" in output
    assert "TASK [An earlier step]" not in output
