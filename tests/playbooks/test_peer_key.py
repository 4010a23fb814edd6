# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's tasks for the key of the peer link, with the real module. Each host is a private /var/lib."""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest
from test_change_plays import ROOT, VERSIONS

from testrun.oldest_ansible import build_playbook_command

pytestmark = pytest.mark.needs("netns")
HOSTS = ("a1", "a2", "b1", "b2", "b3")
PLAY = """
- hosts: lbs
  vars: {lvs_directors_group: lbs}
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: lvs.cluster.director, tasks_from: peer_key}
    - ansible.builtin.debug: {var: "hostvars[inventory_hostname]"}
"""


def write_script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return str(path)


@pytest.mark.parametrize("oldest", VERSIONS)
def test_each_cluster_gets_one_key_also_if_a_director_is_dead(tmp_path, oldest):
    hosts = {}
    for host in HOSTS:
        (tmp_path / host).mkdir()
        enter = f"""exec unshare -m sh -c 'mount --bind {tmp_path / host} /var/lib && exec {sys.executable} "$@"' sh "$@" """
        write_script(tmp_path / f"{host}.sh", enter)
        python = str(tmp_path / "{{ inventory_hostname }}.sh")
        hosts[host] = {"lvs_cluster_name": host[0], "ansible_connection": "local", "ansible_python_interpreter": python}
    ssh = write_script(tmp_path / "ssh", f'echo "$@" >>{tmp_path}/asked; exit 255')
    hosts["b1"].update(
        ansible_connection="ssh", ansible_ssh_executable=ssh, ansible_host="{{ inventory_hostname }}.invalid"
    )
    (tmp_path / "inventory.json").write_text(json.dumps({"lbs": {"hosts": hosts}}))
    (tmp_path / "play.yml").write_text(PLAY)
    done = subprocess.run(
        [*build_playbook_command(oldest=oldest), "-i", "inventory.json", "play.yml", "-vvv", "--diff", "--limit=!b1"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/.ansible/collections", "PYTHONPATH": ""},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout[-5000:]
    a1, a2, b2, b3 = ((tmp_path / host / "lvs-cluster/peer.key").read_text().strip() for host in HOSTS if host != "b1")
    assert a1 == a2 != b2 == b3
    assert (a1 in done.stdout, b2 in done.stdout) == (False, False)
    assert "b2 has a new key. b1 could not be asked" in done.stdout
    assert "b1.invalid" in (tmp_path / "asked").read_text()
