# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A number that YAML has changed is named with its file and line, as Ansible itself loads the variables."""

from __future__ import annotations

import os
import re
import subprocess
import sys

import pytest
from ansible.release import __version__

KNOWS_VALUES = tuple(map(int, __version__.split(".")[:2])) >= (2, 19)
INVENTORY = """\
all:
  vars: {ansible_connection: local}
  children:
    directors:
      hosts: {d1: {lvs_address: 192.0.2.1}, d2: {lvs_address: 192.0.2.2}}
    real_servers:
      hosts: {r1: {lvs_address: 192.0.2.11, lvs_real_server: {weight: 010}}}
"""
VARIABLES = """\
retries: 012
times: &times {connect_timeout: 011}
lvs_fwmarks: [{fwmark: 0x10, addresses: [192.0.2.80], ports: [0443]}]
lvs_cluster:
  vrrp_instances:
    - name: VI_1
      interface: eth0
      virtual_router_id: 051
      priority: {by_director: {d1: 0150, d2: 100}}
      advert_int: 1.0
      garp_master_delay: 007
      garp_master_refresh: "060"
      authentication: {auth_type: PASS, auth_pass: 01234567}
      notify_master: [/bin/echo, 1.10, 5]
      virtual_ipaddress: [192.0.2.80/24]
  virtual_servers:
    - fwmark: 0x10
      lvs_sched: wrr
      lvs_method: DR
      persistence_timeout:
        1:30
      real_servers: real_servers
      TCP_CHECK: {<<: *times, connect_port: 80, retry: "{{ retries }}"}
"""
IN_DESCRIPTION = {
    ("011", "all.yml:2", "9"),
    ("051", "all.yml:8", "41"),
    ("0150", "all.yml:9", "104"),
    ("1.10", "all.yml:14", "1.1"),
    ("1:30", "all.yml:21", "90"),
    *([("012", "all.yml:1", "10")] if KNOWS_VALUES else []),
}
BESIDE_IT = {("010", "inventory.yml:7", "8"), ("0443", "all.yml:3", "291")}


@pytest.mark.parametrize(
    ("task", "wanted"),
    [
        ("lvs.cluster.cluster_check: {}", IN_DESCRIPTION | BESIDE_IT),
        ("lvs.cluster.keepalived_config: {description: '{{ lvs_cluster }}', path: FOLDER/made.conf}", IN_DESCRIPTION),
    ],
)
def test_each_changed_number_is_named_and_no_other(tmp_path, task: str, wanted: set) -> None:
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "all.yml").write_text(VARIABLES)
    (tmp_path / "inventory.yml").write_text(INVENTORY)
    task = task.replace("FOLDER", str(tmp_path))
    (tmp_path / "play.yml").write_text(f"- hosts: d1\n  gather_facts: false\n  tasks:\n    - {task}\n")
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "--check", "-i", "inventory.yml", "play.yml"],
        cwd=tmp_path, env=dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_PYTHON_INTERPRETER=sys.executable),
        stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
    )  # fmt: skip
    output = " ".join((done.stdout + done.stderr).split())
    assert done.returncode == 0, output
    assert set(re.findall(r"YAML reads (\S+) in [^:]*/(\S+) as (\S+)", output)) == wanted
    assert "lvs_cluster.vrrp_instances[0].virtual_router_id: warning[" in output
    assert 'write "051", in quotes; or 41 if that is meant' in output
    assert re.search(r"YAML has changed the number in [^:]*/all.yml:13 ", output)
    assert "1234567" not in output
    assert "342391" not in output
