# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real server under systemd and NetworkManager: its settings come back by themselves, and `absent` leaves no unit."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from cluster import Cluster
from netns import wait
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

ROOT = Path(__file__).parents[3]
ONE = Topology(hosts=(HostSpec("r1", (("lan", "10.7.0.1/24"),)),), client=(("lan", "10.7.0.10/24"),), memory="256M")
SERVICES = [
    {"virtual_ipaddress": ["10.7.0.80"]},
    {"lvs_method": "TUN", "virtual_ipaddress": ["10.7.0.82"], "address": "10.7.0.1"},
    {"lvs_method": "NAT", "address": "10.7.0.1", "port": 80, "gateway": "10.7.0.254"},
]
IS_PREPARED = (
    "ip -br address | grep -c '^lo .*10.7.0.80/\\|^tunl0.*10.7.0.82/' | grep 2 && "
    "grep 1 /proc/sys/net/ipv4/conf/all/arp_ignore && iptables-legacy -t mangle -S | grep 'set-mss 1440' && "
    "ip route get 198.51.100.1 from 10.7.0.1 ipproto tcp sport 80 | grep 'via 10.7.0.254 dev eth0'"
)
# NetworkManager leaves eth0 alone, which carries the test's ssh.
MANAGER = (
    "printf '[keyfile]\\nunmanaged-devices=interface-name:eth0\\n' >/etc/NetworkManager/conf.d/lab.conf; "
    "systemctl unmask NetworkManager; systemctl start NetworkManager"
)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("units") / "lab", ONE)
    yield cluster
    cluster.down()


def run_module(cluster, name, module, **options):
    """Whether the module changed the host. A failure or a warning fails the test."""
    words = [sys.executable, "-m", "ansible", "adhoc", name, "-i", f"{cluster.folder}/inventory.ini", "-T", "120"]
    words += ["-m", f"lvs.cluster.{module}", "-a", json.dumps(options)]
    environment = dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_PIPELINING="1")
    done = subprocess.run(cluster.inside(words), cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert (done.returncode, "[WARNING]" in done.stderr) == (0, False), done.stdout + done.stderr
    return "CHANGED" in done.stdout


def is_soon_prepared(cluster):
    return wait(lambda: cluster.ssh("r1", IS_PREPARED, check=False).returncode == 0, 30, 1) is not None


def test_the_settings_come_back(cluster):
    assert run_module(cluster, "r1", "real_server", clusters=[{"services": SERVICES}])
    assert is_soon_prepared(cluster)
    for damage in (
        "ip address del 10.7.0.80/32 dev lo; rmmod ipip; echo 0 >/proc/sys/net/ipv4/conf/all/arp_ignore",
        f"{MANAGER}; nmcli networking off; nmcli networking on; systemctl mask --now NetworkManager",
    ):
        cluster.ssh("r1", damage)
        assert is_soon_prepared(cluster), damage


def test_absent_after_a_reboot_leaves_no_unit(cluster):
    cluster.ssh("r1", "sync")
    cluster.kill("r1")
    cluster.boot("r1")
    assert is_soon_prepared(cluster)
    assert run_module(cluster, "r1", "real_server", clusters=[], state="absent")
    left = "systemctl list-units --all --no-legend 'lvs*'; find /etc /var/lib -name '*lvs*'; ip -br address | grep 7.0.8; :"
    assert cluster.ssh("r1", left).stdout == ""
