# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A play names the privilege that the check's account lacks on a real database, and is silent once it is granted."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import counted_databases as databases
import pytest
import shipped_redis
from mortal_agents import Agents, Installation
from netns import Host, becomes, bridge, plug
from shipped_databases import PASSWORD
from speaker import ROOT

pytestmark = pytest.mark.netns(limit=900)

VIP = "10.0.0.100"
WITH_OWN_SYSFS = """unshare --mount sh -ec 'mount -t sysfs sysfs /sys; exec "$0" "$@"'"""
"""Ansible finds a host's interfaces there."""


class Mariadb(databases.MariadbWithoutGrant):
    words = ("role-unchecked", "GRANT SLAVE MONITOR ON *.* TO")

    def permit(self):
        self.ask(self.first, "grant slave monitor on *.* to lvs")


class Mysql(databases.MysqlWithoutGrant):
    words = ("role-unchecked", "GRANT REPLICATION CLIENT ON *.* TO")

    def permit(self):
        self.ask(self.first, "grant replication client on *.* to lvs")


class Postgresql(databases.Postgresql):
    """Every account may connect, unless that is revoked."""

    words = ("tracked-unchecked", "does not have CONNECT privilege")

    def add_accounts(self, host):
        super().add_accounts(host)
        self.ask(host, "revoke connect on database postgres from public")

    def permit(self):
        self.ask(self.first, "grant connect on database postgres to lvs")


class Redis(shipped_redis.Redis):
    words = ("tracked-unchecked", "no permissions to run the 'info' command")
    client_options, server_options = (), ("--protected-mode", "no", "--user", "lvs", "on", f">{PASSWORD}")
    short_form = {"type": "redis", "login": "lvs", "password": PASSWORD}  # noqa: RUF012

    def permit(self):
        for host in self.hosts:
            assert self.ask(host, "127.0.0.1", "acl", "setuser", "lvs", "+info") == "OK"


def start_group(stack, kind):
    bridge("br0")
    stack.callback(subprocess.run, ["ip", "link", "del", "br0"], check=True)
    subprocess.run(["sh", "-ec", "ip link set br0 address 02:00:00:00:00:09; ip address add 10.0.0.9/24 dev br0"], check=True)  # fmt: skip
    hosts = {stack.enter_context(contextlib.closing(Host(f"db{n}"))): f"10.0.0.1{n}" for n in (1, 2)}
    for host, address in hosts.items():
        plug(host, "eth0", "br0", f"{address}/24")
    group = kind(hosts, Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/run", ignore_cleanup_errors=True))))
    group.create()
    return group


def start_agents(stack, group, description):
    addresses = {host.name: address for host, address in group.addresses.items()}
    path = subprocess.check_output([sys.executable, ROOT / "conftest.py", "--agent-path"], text=True).strip()
    program = ["env", f"PYTHONPATH={path}", sys.executable, ROOT / "tests/lab/support/render_short_form.py"]
    files = json.loads(subprocess.check_output(program, input=json.dumps([description, {"directors": addresses}]), text=True))  # fmt: skip
    installations = {name: Installation(addresses[name], *file, path) for name, file in files.items()}
    agents = Agents(VIP, installations, {host.name: host for host in group.hosts})
    agents.boot()
    stack.callback(subprocess.run, ["rm", "-r", f"/run/agents-{VIP}"], check=True)
    stack.callback(agents.cut_power)
    becomes(agents.are_up, True, 60)
    return agents


def verify(agents, description, folder):
    """Return the output of the playbook in one line. Each host's Python starts in the namespaces of its agent."""
    hosts = {}
    for name, program in agents.programs.items():
        namespaces = f"--target {program.pid} --net --mount --pid=/proc/{program.pid}/ns/pid_for_children"
        python = folder / f"python-{name}"
        python.write_text(f'#!/bin/sh\nexec nsenter {namespaces} {WITH_OWN_SYSFS} {sys.executable} "$@"\n')
        python.chmod(0o755)
        hosts[name] = {"ansible_python_interpreter": str(python), "lvs_address": agents.installations[name].address}
    variables = {"ansible_connection": "local", "lvs_cluster": description}
    (folder / "inventory.json").write_text(json.dumps({"directors": {"hosts": hosts, "vars": variables}}))
    command = [sys.executable, "-m", "ansible", "playbook", "-i", folder / "inventory.json", "lvs.cluster.verify"]
    environment = dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_HOME=str(folder), ANSIBLE_REMOTE_TMP=str(folder))
    done = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    print(done.stdout, done.stderr)
    return " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize("kind", [Mariadb, Mysql, Postgresql, Redis])
def test_the_play_names_the_missing_grant_until_it_is_given(kind, tmp_path):
    with contextlib.ExitStack() as stack:
        group = start_group(stack, kind)
        description = {"vip": VIP, "track": group.short_form}
        agents = start_agents(stack, group, description)
        code, grant = kind.words
        becomes(lambda: any(agents.list_problems()), True, 30)
        output = verify(agents, description, tmp_path)
        assert f"[{code}]" in output
        assert grant in output
        assert not [part for part in PASSWORD.split() if part in output]

        group.permit()
        becomes(lambda: (agents.list_masters(), agents.list_problems()), ([group.hosts[0].name], []), 30)
        output = verify(agents, description, tmp_path)
        assert "the cluster serves" in output
        assert ("unchecked" in output, grant in output) == (False, False)
