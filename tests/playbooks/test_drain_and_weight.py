# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which directors drain.yml and weight.yml change. Each host's Python is a script that prints a prepared result."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine import systemd_io
from ansible_collections.lvs.cluster.plugins.modules import real_server_state, real_server_weight

from testrun.oldest_ansible import build_playbook_command, needs_oldest_ansible

ROOT = Path(__file__).parents[2]
RESULTS = {
    "willing": json.dumps({"changed": True, "weights": {}, "notes": [], "diff": {"before": "", "after": "5"}}),
    "refusing": json.dumps({"failed": True, "msg": "too few would be left", "refused": True}),
    "foreign": json.dumps({"failed": True, "msg": "it is in no service here", "real_servers": []}),
    "broken": "Segmentation fault",
}
DEAD = {"ansible_connection": "ssh", "ansible_ssh_common_args": "-F none -o ProxyCommand=false"}
PLAYBOOKS = [
    pytest.param("drain", False),
    pytest.param("weight", False),
    pytest.param("drain", True, marks=needs_oldest_ansible),
]


def play(folder, name, oldest, *directors):
    """Return the output, and the directors that got the module a second time, after they were asked."""
    hosts = {}
    for director in directors:
        python = folder / director
        python.write_text(f"#!/bin/sh\ncat >/dev/null; echo >>{python}.calls; echo '{RESULTS.get(director)}'\n")
        python.chmod(0o755)
        local = {"ansible_connection": "local", "ansible_python_interpreter": str(python)}
        hosts[director] = DEAD if director == "dead" else local
    (folder / "inventory.json").write_text(json.dumps({"directors": {"hosts": hosts}}))
    command = [*build_playbook_command(oldest=oldest), "-i", str(folder / "inventory.json"), f"playbooks/{name}.yml"]
    done = subprocess.run(
        [*command, "-e", f"{name}_server=192.0.2.11 weight_value=5 {name}_reason={{{{x}}}}"], cwd=ROOT, stdin=subprocess.DEVNULL,
        env=dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_STRATEGY="free"), capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode != 0
    changed = [path.stem for path in folder.glob("*.calls") if path.read_text().startswith("\n\n")]
    return " ".join((done.stdout + done.stderr).split()), changed


@pytest.mark.parametrize(("name", "oldest"), PLAYBOOKS)
def test_a_dead_or_broken_director_stops_no_other(tmp_path, name, oldest):
    output, changed = play(tmp_path, name, oldest, "dead", "broken", "foreign", "willing")
    assert changed == ["willing"], output
    assert ("will get new clients by the weight 5" if name == "weight" else "will get no new clients") in output
    assert name == "weight" or "is drained on willing, and no connection is left" in output


@pytest.mark.parametrize(("name", "oldest"), PLAYBOOKS)
def test_a_refusal_stops_all_directors(tmp_path, name, oldest):
    output, changed = play(tmp_path, name, oldest, "foreign", "willing", "refusing", "dead")
    assert changed == [], output
    assert "refusing: too few would be left; nothing was changed" in output


@pytest.mark.parametrize("module", [real_server_state, real_server_weight])
def test_an_agent_before_1_5_is_a_refusal(monkeypatch, module):
    """The peer link would carry the other directors' drain or weight to it."""
    fail_json = Mock(side_effect=SystemExit)
    monkeypatch.setattr(module, "AnsibleModule", Mock(return_value=Mock(fail_json=fail_json)))
    monkeypatch.setattr(systemd_io, "ask_agent", lambda _command: {"ok": True, "version": "1.4.0"})
    with pytest.raises(SystemExit):
        module.main()
    assert fail_json.call_args.kwargs.get("refused")
