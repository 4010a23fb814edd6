# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preflight and the verdict as plays, on a namespace that is the only director of a floating address."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from netns import Host, bridge, plug

pytestmark = pytest.mark.netns(limit=240)

PLAYBOOKS = Path(__file__).parents[3] / "playbooks"
VIP = "10.8.0.80"


@pytest.fixture(scope="module")
def director():
    host = Host("d1")
    bridge("lan")
    plug(host, "eth0", "lan", "10.8.0.1/24", f"{VIP}/24")
    host.web(VIP, 80)
    yield host
    host.close()


def play(host, folder, playbook, *arguments, interface="eth0"):
    """(exit status, output in one line)."""
    instance = {"name": "V", "interface": interface, "virtual_router_id": 51, "virtual_ipaddress": [f"{VIP}/24"]}
    variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "lvs_address": "10.8.0.1"}
    inventory = {"directors": {"hosts": {"d1": {**variables, "lvs_cluster": {"vrrp_instances": [instance]}}}}}
    (folder / "inventory.json").write_text(json.dumps(inventory))
    command = [sys.executable, "-m", "ansible", "playbook", "-i", str(folder / "inventory.json"), str(playbook)]
    environment = dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_HOME=str(folder), ANSIBLE_REMOTE_TMP=str(folder))
    with host:
        done = subprocess.run(
            [*command, *arguments], cwd=PLAYBOOKS.parent, env=environment, capture_output=True, text=True, check=False
        )
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def test_check_mode_stops_at_an_interface_that_the_host_lacks(director, tmp_path):
    status, output = play(director, tmp_path, PLAYBOOKS / "site.yml", "--check", interface="ens3")
    assert status == 2
    assert "d1: error[no-such-interface]: this host has no interface ens3" in output, output
    assert "Look at the directors" not in output


def test_verify_passes_for_an_address_whose_port_is_served(director, tmp_path):
    status, output = play(director, tmp_path, PLAYBOOKS / "verify.yml", "-e", "lvs_verify_ports=80")
    assert status == 0, output
    assert f"{VIP}: held by d1" in output


@pytest.mark.parametrize(("is_required", "expected"), [(False, 0), (True, 2)])
def test_an_unchanged_play_examines_once_and_fails_only_if_serving_is_required(
    director, tmp_path, is_required, expected
):
    check = {**yaml.safe_load((PLAYBOOKS / "site.yml").read_text())[0]}
    check["tasks"] = check["tasks"][-1:]
    steps = [{"import_playbook": str(PLAYBOOKS / "plays" / name)} for name in ("preflight.yml", "verdict.yml")]
    (tmp_path / "play.yml").write_text(json.dumps([check, *steps]))
    variables = json.dumps({"lvs_verify_ports": [5432], "lvs_require_serving": is_required})
    status, output = play(director, tmp_path, tmp_path / "play.yml", "-e", variables)
    assert status == expected, output
    assert "[WARNING]: the cluster DOES NOT SERVE: d1: error[no-listener]" in output
    assert output.count("TASK [Examine the host]") == 1
