# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sandbox beside a stand-in for production, which has the inventory's address in this test's own namespace."""

from __future__ import annotations

import os
import select
import socket
import subprocess
from pathlib import Path

import pytest
from netns import wait
from user_project import PLAYBOOK, Project

pytestmark = pytest.mark.netns(limit=600)

REACH = """
import os, socket, sys
for family, address in (socket.AF_INET, ("10.7.0.1", 2222)), (socket.AF_UNIX, sys.argv[1] + "/control"):
    assert socket.socket(family).connect_ex(address)
os.makedirs(sys.argv[1], exist_ok=True)
open(sys.argv[1] + "/touched", "w").close()
assert not os.access("/proc/sys/vm/swappiness", os.W_OK)
"""


def list_networks():
    """The network namespaces that have a process."""
    links = (Path(process, "ns/net") for process in Path("/proc").glob("[0-9]*"))
    return {os.path.realpath(link).rpartition("/")[2] for link in links if link.exists()}


def test_a_floating_ip_fails_over_and_production_is_not_reached(tmp_path):
    subprocess.run(["ip", "-batch", "-"], input=b"link set lo up\naddress add 10.7.0.1/32 dev lo\n", check=True)
    project = Project(tmp_path, "haproxy")
    hosts = project.inventory["directors"]["hosts"]
    hosts["d1"].update(ansible_port=2222, ansible_control_path=f"{tmp_path}/control", ansible_become=True)
    hosts["d2"].update(ansible_connection="community.docker.docker", ansible_python_interpreter="/nowhere")
    project.cluster["vrrp_instances"][0].update(notify_master=["/usr/bin/touch", f"{tmp_path}/touched"], advert_int=0.3)
    (tmp_path / "reach.py").write_text(REACH)
    reach = {"script": {"cmd": f"reach.py {tmp_path}", "executable": "{{ ansible_python_interpreter }}"}}
    project.files["prepare.yml"] = [
        {"hosts": "d2", "gather_facts": False, "tasks": [reach, {**reach, "delegate_to": "localhost"}]}
    ]
    project.settings["lvs_sandbox_prepare"] = "prepare.yml"
    before = list_networks()
    with socket.create_server(("10.7.0.1", 2222)) as sshd, socket.socket(socket.AF_UNIX) as control:
        control.bind(f"{tmp_path}/control")
        control.listen()
        assert project.run() == 0
        assert select.select([sshd, control], [], [], 0)[0] == []
    assert not (tmp_path / "touched").exists()
    assert "replaced notify_master /usr/bin/touch" in project.output
    assert "ASSUMED: d1, d2: the interface eth0 is in 10.7.0.0/24" in project.output
    assert "NOT PROVED" not in project.output
    assert "kill the service on the master" in project.output
    assert "then served by" in project.output.partition("kill the master")[2]
    assert wait(lambda: list_networks() == before, 10) is not None


def test_a_killed_play_leaves_no_host(tmp_path):
    before = list_networks()
    with Project(tmp_path, "haproxy").start() as play:
        assert any("converge twice" in line for line in play.stdout)
        assert list_networks() > before
        play.kill()
        assert wait(lambda: list_networks() == before, 2) is not None


def test_in_a_user_namespace_it_says_what_is_not_proved(tmp_path):
    project = Project(tmp_path, "readme")
    assert project.run(["unshare", "--map-user=1", "--map-group=1", *PLAYBOOK]) == 0
    assert "NOT PROVED: that requests for TCP 192.168.140.140:80 reach the real servers" in project.output
    assert "then served by d2" in project.output


@pytest.mark.parametrize(("strict", "status"), [(False, 0), (True, 2)])
def test_without_namespaces_only_the_check_runs(tmp_path, strict, status):
    project = Project(tmp_path, "readme")
    project.settings["lvs_sandbox_strict"] = strict
    assert project.run(["setpriv", "--bounding-set=-sys_admin", *PLAYBOOK]) == status
    assert "anything but the check, as this machine allows no sandbox (unshare" in project.output


def test_a_setting_of_the_sandbox_in_the_inventory_is_refused(tmp_path):
    project = Project(tmp_path, "readme")
    project.variables["lvs_sandbox_strict"] = True
    assert project.run(["setpriv", "--bounding-set=-sys_admin", *PLAYBOOK]) == 2
    assert "lvs_sandbox_strict is set for d1 in the inventory" in project.output


def test_in_a_user_namespace_the_project_may_be_below_a_directory_of_another_user(tmp_path):
    project = Project(tmp_path / "theirs/ours", "haproxy")
    project.write()
    os.chown(tmp_path / "theirs", 2, 2)
    project.cluster["vrrp_instances"][0]["interface"] = f"{{{{ lookup('pipe', 'touch {project.folder}/x') }}}}eth0"
    with project.start(["unshare", "--map-user=1", "--map-group=1", *PLAYBOOK]) as play:
        assert any("build the hosts" in line for line in play.stdout)
        play.kill()
    assert not (project.folder / "x").exists()
