# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory of names, and hosts that fail. Each host's Python is a script that prints a prepared result."""

from __future__ import annotations

import json
import re

import pytest
from plugin_utils.inventories import make_facts
from test_change_plays import VERSIONS
from test_repositories import FIRST_STEPS, read_review, run, write

NUMBERS = {"d1": 1, "d2": 2, "r1": 11, "r2": 12}
CLUSTER = {"vip": "192.0.2.80", "services": [{"type": "http", "real_servers": "web"}]}
# The proxy reads ssh's banner before it ends. Otherwise ssh reports a broken pipe whenever the proxy is faster.
REFUSED = {"ansible_connection": "ssh", "ansible_ssh_common_args": "-F none -o 'ProxyCommand=sed -n q'"}
_CHECK, _COPY = FIRST_STEPS["tasks"]
PLAY = {**FIRST_STEPS, "tasks": [_CHECK, {**_COPY, "delegate_to": "localhost"}]}


def write_project(folder, records="", **faults):
    """records: the comments in the directors' files. faults: the variables of a host that does not work."""
    hosts = {}
    for host, number in NUMBERS.items():
        facts = {"hostname": host, **make_facts(mgmt=[f"10.9.0.{number}/24"], eth1=[f"192.0.2.{number}/24"])}
        result = {"ansible_facts": {f"ansible_{name}": value for name, value in facts.items()}, "stdout": records}
        write(
            folder, {f"{host}.json": json.dumps(result), host: f"#!/bin/sh\ncat >/dev/null; cat {folder / host}.json\n"}
        )
        (folder / host).chmod(0o755)
        hosts[host] = {
            "ansible_connection": "local",
            "ansible_python_interpreter": str(folder / host),
            **faults.get(host, {}),
        }
    groups = {"directors": ["d1", "d2"], "web": ["r1", "r2"]}
    inventory = {name: {"hosts": {host: hosts[host] for host in members}} for name, members in groups.items()}
    write(folder, {"hosts.yml": inventory, "group_vars/all.yml": {"lvs_cluster": CLUSTER}, "lb.yml": [PLAY]})


def read_checked(folder, *arguments, oldest):
    run(folder, "-ihosts.yml", "lb.yml", *arguments, oldest=oldest)
    return json.loads((folder / "checked").read_text())


@pytest.mark.parametrize("oldest", VERSIONS)
def test_dead_hosts_change_neither_the_file_nor_the_revision(tmp_path, oldest):
    write_project(tmp_path)
    alive = read_checked(tmp_path, oldest=oldest)
    (service,) = alive["expected"]["default"]["directors"]["d1"]["services"]
    assert [server["address"] for server in service["servers"]] == ["192.0.2.11", "192.0.2.12"]

    records = "".join(f"# lvs_address {host} 192.0.2.{number}\n" for host, number in NUMBERS.items())
    write_project(tmp_path, records, d2=REFUSED, r2={"ansible_python_interpreter": "/nowhere"})
    without = read_checked(tmp_path, "--limit=d1,r2", oldest=oldest)
    assert without["directors"]["d1"] == alive["directors"]["d1"]
    assert "Connection closed" in without["left_out"]["d2"]
    assert "/nowhere" in without["left_out"]["r2"]


@pytest.mark.parametrize("oldest", VERSIONS)
def test_one_task_gives_the_reason_of_ssh(tmp_path, oldest):
    write_project(tmp_path, d1=REFUSED, d2=REFUSED)
    output = run(tmp_path, "-ihosts.yml", "lvs.cluster.site", oldest=oldest, status=2)
    assert ["Connection closed" in task for task in output.split("TASK [")].count(True) == 1
    assert "censored" not in output


def test_check_lists_the_addresses_that_it_makes_up(tmp_path):
    write_project(tmp_path)
    output = run(tmp_path, "-ihosts.yml", "lvs.cluster.check")
    address = re.search(r"addresses are made up here.* r1 \((\S+)\)", output)[1]
    assert f"real_server {address} 80" in read_review(tmp_path)["review/d1/etc/keepalived/keepalived.conf"]
    assert "WARNING" not in output
