# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The roles on the hosts of the scenario `default`, with a container's limits: no CAP_NET_ADMIN, no sysctls."""

from __future__ import annotations

import subprocess

import pytest
from user_project import ROOT, Project

pytestmark = pytest.mark.netns(limit=600)

HOSTS = ROOT / "extensions/molecule/default/hosts.sh"
RESTRICT = """#!/bin/sh
exec nsenter --target "$(cat {host}/pid)" --mount --net unshare --mount sh -ec 'mount --bind -o ro /proc/sys /proc/sys
  exec setpriv --bounding-set=-net_admin,-sys_admin,-sys_module /usr/bin/python3 "$@"' sh "$@"
"""
PLAY = ("ansible-playbook", "-i", "inventory.yml", "play.yml")


@pytest.fixture
def project(tmp_path):
    """Only d1 and r1 exist."""
    made = Project(tmp_path, "readme")
    del made.cluster["peer_link"], made.cluster["global_defs"]["lvs_sync_daemon"]
    made.variables.update(
        ansible_connection="local",
        ansible_pipelining=True,
        ansible_remote_tmp=f"{tmp_path}/tmp",
        ansible_python_interpreter=f"{tmp_path}/{{{{ inventory_hostname }}}}.sh",
    )
    for name in ("d1", "r1"):
        (tmp_path / f"{name}.sh").write_text(RESTRICT.format(host=tmp_path / "hosts" / name))
        (tmp_path / f"{name}.sh").chmod(0o755)
    made.files["play.yml"] = [
        {"hosts": host, "gather_facts": False, "roles": [f"lvs.cluster.{role}"]}
        for host, role in (("d1", "director"), ("r1", "real_server"))
    ]
    subprocess.run([HOSTS, "up", tmp_path / "hosts", "d1=192.168.140.141/24", "r1=192.168.140.137/24"], check=True)
    yield made
    subprocess.run([HOSTS, "down", tmp_path / "hosts"], check=True)


def test_one_variable_lets_them_converge(project):
    project.variables.update(lvs_container=True, real_server_load_agent=True, director_firewall="firewalld")
    project.files["play.yml"] *= 2
    assert project.run(PLAY) == 0
    assert "left out in this container" in project.output
    assert "changed: " not in project.output.rpartition("PLAY [d1]")[2]


def test_without_it_the_error_names_it(project):
    project.variables.update(director_service_manager="none", director_kernel_modules=[])
    assert project.run(PLAY) == 2
    assert "set lvs_container: true" in project.output
