# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`run` and `track` with each kind of unit under a real systemd. Each unit has a virtual router of its own."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path

import pytest
from cluster import Cluster
from director_plays import ROOT
from existing_pair import write
from netns import wait
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

DETACH = "setsid sleep 1d </dev/null >/dev/null 2>&1 &"
ONE_SHOT = "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
SCRIPTS = {
    "script": ("{detach} echo $! >/run/$0.pid", "kill $(cat /run/$0.pid)"),
    "tracked": ("{detach} echo $! >/run/$0.pid", "kill $(cat /run/$0.pid)"),
    "refusing": ("{detach} echo $! >/run/$0.pid", "exit 1"),
    "lying": ("{detach} echo $! >/run/$0.pid", ":"),
    "bare": (":", ":"),
}
UNITS = {
    "umbrella": f"{ONE_SHOT}ExecStart=/bin/true\n[Unit]\nWants=umbrella@1.service\n",
    "umbrella@": f"[Unit]\nPartOf=umbrella.service\n[Service]\nType=forking\nExecStart=/bin/sh -c '{DETACH}'\n",
    "oneshot": f"{ONE_SHOT}ExecStart=/bin/touch /run/up\nExecStop=/bin/rm /run/up\n",
    "undone": f"{ONE_SHOT}ExecStart=/bin/touch /run/undone\nExecStop=/bin/false\n",
    "slow": "[Service]\nExecStart=/bin/sleep 1d\nKillSignal=SIGCONT\nTimeoutStopSec=1\nSendSIGKILL=no\n",
}
TRACKED, RUN = ("tracked", "umbrella"), ("script", "refusing", "lying", "bare", "oneshot", "undone", "slow")


def mark(*lines):
    return "".join(f"@lvs_agent {line}\n" for line in lines)


def write_config():
    text = "vrrp_track_file leave {\nfile /run/leave\n}\n"
    for number, name in enumerate((*TRACKED, *RUN), 100):
        lines = f"@lvs_agent run {name}\ntrack_file {{\nleave weight 0\n}}"
        if name in TRACKED:
            text += mark(f"vrrp_track_check {name} {{", f"unit {name}", "interval 0.2", "}")
            lines = mark("track_check {", name, "}")
        text += f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {number}\n{lines}\n"
        text += f"virtual_ipaddress {{\n10.7.0.{number}/24\n}}\n}}\n"
    return text


class Host:
    def __init__(self, cluster):
        self.cluster = cluster

    def sh(self, command):
        return self.cluster.ssh("d1", command, check=False).stdout.strip()

    def read_states(self):
        status = json.loads(self.sh("lvs-agent status --json") or "{}")
        vrrp = status.get("vrrp") or {"instances": {}, "units": {}}
        self.problems = {(row["code"], row["subject"]): row["cause"] for row in status.get("problems", ())}
        return {name: one["state"] for name, one in {**vrrp["instances"], **vrrp["units"]}.items()}

    def expect(self, **states):
        is_reached = wait(lambda: states.items() <= self.read_states().items(), 30, 0.5) is not None
        assert is_reached, f"{self.read_states()}\n{self.problems}\n{self.sh('journalctl -n 40')}"

    def kill(self, unit):
        assert wait(lambda: f"daemon-{unit}" in self.sh("ls /run/lvs-agent").split(), 20, 0.5) is not None
        self.sh(f"kill $(find /sys/fs/cgroup -path '*/{unit}/cgroup.procs' | xargs cat)")


@pytest.fixture(scope="module")
def host():
    files = {f"/etc/systemd/system/{name}.service": text for name, text in UNITS.items()}
    for name, (start, stop) in SCRIPTS.items():
        body = f"case $1 in\nstart) {start};;\nstop) {stop};;\nesac\n".format(detach=DETACH).replace("$0", name)
        files[f"/etc/init.d/{name}"] = f"#!/bin/sh\n{body}"
    tasks = [{"lvs.cluster.agent_package": {}}, {"lvs.cluster.director_engine": {"engine": "agent"}}]
    with tempfile.TemporaryDirectory(prefix="daemons") as name:
        topology = Topology((HostSpec("d1", (("lan", "10.7.0.1/24"),)),), (("lan", "10.7.0.10/24"),))
        cluster = Cluster.up(Path(name, "lab"), topology)
        try:
            host = Host(cluster)
            write(cluster, "d1", {**files, "/etc/keepalived/keepalived.conf": write_config(), "/run/leave": "0\n"})
            host.sh(f"chmod +x /etc/init.d/*; systemctl daemon-reload; systemctl start {' '.join(TRACKED)}")
            Path(name, "book.json").write_text(json.dumps([{"hosts": "d1", "gather_facts": False, "tasks": tasks}]))
            inventory = f"{cluster.folder}/inventory.ini"
            cluster.run(["env", "-C", str(ROOT), "ansible-playbook", "-i", inventory, f"{name}/book.json"])
            host.expect(**dict.fromkeys(TRACKED, "MASTER"), **dict.fromkeys(RUN, "running"))
            yield host
        finally:
            cluster.down()


def test_only_the_script_without_a_daemon_gets_a_warning(host):
    assert list(host.problems) == [("unit-unwatched", "bare.service")]
    doctor = host.sh("lvs-agent doctor")
    assert [name for name in (*TRACKED, *RUN) if f"{name}.service" in doctor] == ["bare"]


def test_a_tracked_unit_fails_with_its_daemon(host):
    host.kill("tracked.service")
    host.kill("umbrella@1.service")
    host.expect(tracked="FAULT", umbrella="FAULT")
    assert host.sh("systemctl is-active tracked umbrella").split() == ["active"] * 2
    host.sh("systemctl restart umbrella")
    host.expect(umbrella="MASTER")


def test_a_lone_master_starts_a_dead_daemon_again(host):
    before = host.sh("cat /run/script.pid")
    host.kill("script.service")
    assert wait(lambda: host.sh("cat /run/script.pid") != before, 30, 0.5) is not None
    host.expect(script="running")


def test_a_unit_has_stopped_only_when_its_daemon_has(host):
    stuck, stopped = ("refusing", "lying", "slow", "undone"), ("script", "bare", "oneshot")
    host.sh("echo 1 >/run/leave")
    host.expect(**dict.fromkeys(stuck, "stuck"), **dict.fromkeys(stopped, "stopped"))
    assert f"process {host.sh('cat /run/refusing.pid')} " in host.problems["unit-failed", "refusing"]
    for name in stuck[:3]:
        host.kill(f"{name}.service")
    host.sh("systemctl reset-failed undone")
    host.expect(**dict.fromkeys(stuck, "stopped"))
