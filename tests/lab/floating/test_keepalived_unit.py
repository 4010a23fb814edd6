# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived.service is the agent while the agent is the engine: for systemctl, drop-ins, other units and dpkg."""

from __future__ import annotations

import json
import shlex
import subprocess
import tempfile
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine import alias, commands
from cluster import Cluster
from director_plays import KEEPALIVED_PACKAGE, ROOT, STATE, engine
from netns import wait
from topology import HostSpec, Topology

from lvs_agent.ipc.handover_file import ORPHAN_TIME

pytestmark = pytest.mark.hosts

CONFIG = """vrrp_instance VI {
  state MASTER
  interface eth0
  virtual_router_id 51
  priority 255
  virtual_ipaddress {
    10.7.0.100/24
  }
}
"""
DROP_IN = "[Unit]\nWants=web.service\nAfter=web.service\n[Service]\nEnvironment=SITE_NAME=east\n"
SLOW_GENERATOR = "/run/systemd/system-generators/slow"  # each daemon-reload waits for it
FOLLOWER = "[Unit]\nBindsTo=keepalived.service\nAfter=keepalived.service\n[Service]\nExecStart=/bin/sleep 1d\n"


class Host:
    def __init__(self, cluster, folder):
        self.cluster, self.folder = cluster, folder

    def sh(self, command, check=True):
        return self.cluster.ssh("d1", command, check=check).stdout.strip()

    def write(self, path, text):
        self.sh(f"mkdir -p {Path(path).parent}; printf %s {shlex.quote(text)} >{path}")

    def play(self, *tasks):
        book = self.folder / "book.json"
        book.write_text(json.dumps([{"hosts": "d1", "gather_facts": False, "tasks": list(tasks)}]))
        words = ["env", "-C", str(ROOT), "ansible-playbook", "-i", f"{self.cluster.folder}/inventory.ini", str(book)]
        done = self.cluster.run(words)
        return done.stdout + done.stderr

    def use(self, name):
        install = [{"lvs.cluster.agent_package": {}}] if name == "agent" else []
        return self.play(*install, {"lvs.cluster.director_engine": {"engine": name}})

    def pid(self):
        return self.sh("systemctl show -p MainPID --value lvs-agent")

    def holds(self):
        return " 10.7.0.100/" in self.sh("ip -o address")


@pytest.fixture(scope="module")
def host():
    with tempfile.TemporaryDirectory(prefix="unit") as name:
        topology = Topology((HostSpec("d1", (("lan", "10.7.0.1/24"),)),), (("lan", "10.7.0.10/24"),))
        cluster = Cluster.up(Path(name, "lab"), topology)
        try:
            host = Host(cluster, Path(name))
            host.write("/etc/keepalived/keepalived.conf", CONFIG)
            host.write(f"{alias.DROP_IN_FOLDER}/override.conf", DROP_IN)
            host.write("/etc/systemd/system/follower.service", FOLLOWER)
            host.sh("systemctl daemon-reload; systemctl enable --now keepalived")
            host.original = host.sh(STATE).splitlines()
            host.use("agent")
            yield host
        finally:
            cluster.down()


def test_systemctl_acts_on_the_agent(host):
    first = host.pid()
    assert host.sh("systemctl is-active keepalived", check=False) == "active"
    assert "lvs-agent.service" in host.sh("systemctl status keepalived")
    host.sh("systemctl reload keepalived")
    assert host.pid() == first
    host.sh("systemctl restart keepalived")
    assert host.pid() not in (first, "0")
    host.sh("systemctl disable --now keepalived")
    assert (host.pid(), host.holds()) == ("0", False)
    assert host.sh("systemctl is-enabled lvs-agent", check=False) == "disabled"
    host.sh("systemctl enable --now keepalived")
    assert (engine(host.cluster, "d1"), host.sh("systemctl is-enabled lvs-agent")) == ("agent", "enabled")
    assert wait(host.holds, 20, 0.3) is not None


def test_drop_ins_and_dependencies_hold(host):
    assert "SITE_NAME=east" in host.sh(f"tr '\\0' ' ' </proc/{host.pid()}/environ")
    host.sh("systemctl start follower; systemctl stop web lvs-agent")
    assert host.sh("systemctl is-active follower", check=False) == "inactive"
    host.sh("systemctl start follower")
    assert host.sh("systemctl is-active lvs-agent web").split() == ["active", "active"]


def test_the_package_is_upgraded_removed_and_installed_beside_the_running_agent(host):
    subprocess.run(
        ["scp", "-q", "-F", f"{host.cluster.folder}/ssh_config", KEEPALIVED_PACKAGE, "d1:/root/k.deb"], check=True
    )
    first = host.pid()
    for command in ("dpkg -i /root/k.deb", "dpkg --remove keepalived", "dpkg -i /root/k.deb"):
        host.sh(command)
        assert (host.pid(), host.sh("pgrep -x keepalived", check=False)) == (first, ""), command


def test_a_running_agent_of_an_earlier_version_gets_the_alias_and_keeps_the_address(host):
    host.sh("systemctl stop lvs-agent\n" + "\n".join(alias.remove_script()) + "\nsystemctl start lvs-agent")
    assert wait(host.holds, 20, 0.3) is not None
    host.sh("systemd-run --unit=addresses -p StandardOutput=file:/run/addresses ip -o monitor address")
    host.write(SLOW_GENERATOR, f"#!/bin/sh\nsleep {2 * ORPHAN_TIME:g}\n")
    host.sh(f"chmod +x {SLOW_GENERATOR}")
    try:
        assert "changed=1" in host.use("agent")
    finally:
        host.sh(f"rm {SLOW_GENERATOR}")
    assert host.sh("systemctl is-active keepalived") == "active"
    assert "Deleted" not in host.sh("systemctl stop addresses; cat /run/addresses")
    assert "changed=0" in host.use("agent")


def test_an_own_unit_and_a_drop_in_with_another_program_apply_only_to_keepalived(host):
    host.use("keepalived")
    host.sh(f"cp /lib/systemd/system/keepalived.service {alias.LOCAL_UNIT}")
    host.write(f"{alias.DROP_IN_FOLDER}/program.conf", "[Service]\nExecStart=\nExecStart=/usr/sbin/keepalived -n -D\n")
    assert "program.conf sets ExecStart" in " ".join(host.use("agent").split())
    assert (engine(host.cluster, "d1"), host.sh("pgrep -x keepalived", check=False)) == ("agent", "")
    host.use("keepalived")
    assert host.sh("systemctl show -p FragmentPath --value keepalived") == alias.LOCAL_UNIT
    host.sh(f"rm {alias.LOCAL_UNIT} {alias.DROP_IN_FOLDER}/program.conf; systemctl daemon-reload")
    host.sh("systemctl reenable keepalived")


@pytest.mark.parametrize(("new", "old"), [("keepalived", "agent"), ("agent", "keepalived")])
def test_the_script_of_a_revert_switches_back_and_can_be_repeated(host, new, old):
    lines = ["set -e", *commands.switch_back_script(new, old), f"systemctl start {commands.ENGINES[old]}"]
    for _run in range(2):
        host.sh("\n".join(lines))
        assert engine(host.cluster, "d1") == old


def test_absent_puts_everything_back(host):
    host.use("agent")
    host.play(
        {"lvs.cluster.director_engine": {"state": "absent"}},
        {"lvs.cluster.agent_package": {"state": "absent"}},
        {"lvs.cluster.director_engine": {"state": "restored"}},
    )
    assert engine(host.cluster, "d1") == "keepalived"
    assert wait(host.holds, 20, 0.3) is not None
    changes = set(host.original) ^ set(host.sh(STATE).splitlines())
    assert sorted(line for line in changes if "/var/lib/dpkg" not in line and "/etc/ld.so" not in line) == []
