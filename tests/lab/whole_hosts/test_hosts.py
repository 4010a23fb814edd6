# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole hosts: real systemd, sshd and ip_vs, a power cut, and the units that the modules install.

The tests share one cluster. Those of the lab itself come first; then h1 becomes a real server, and h2 gets a
director's firewall.
"""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from cluster import Cluster, LabError
from netns import wait
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

ROOT = Path(__file__).parents[3]
TWO = Topology(
    hosts=(
        HostSpec("h1", (("lan", "10.7.0.1/24"), ("back", "10.8.0.1/24"))),
        HostSpec("h2", (("lan", "10.7.0.2/24"), ("back", "10.8.0.2/24"))),
    ),
    client=(("lan", "10.7.0.10/24"),),
)
TIED = """
import os, signal, sys
from pathlib import Path
sys.path.insert(0, sys.argv[1])
from cluster import Cluster
from topology import HostSpec, Topology
cluster = Cluster.up(Path(sys.argv[2]), Topology(hosts=(HostSpec("h3", (("lan", "10.7.0.3/24"),)),), client=(("lan", "10.7.0.9/24"),)))
"""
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
# NetworkManager leaves the lab's devices alone; eth0 carries the test's ssh.
MANAGER = (
    "printf '[keyfile]\\nunmanaged-devices=interface-name:eth*\\n' >/etc/NetworkManager/conf.d/lab.conf; "
    "systemctl unmask NetworkManager; systemctl start NetworkManager"
)
NEEDS = {"peers": ["10.7.0.1"], "routers": [{"interface": "eth0", "family": 4, "peers": [], "ah": False}], "sync": None}
NFT = """#!/bin/sh
case "$*" in
"list table inet lvs_director") cat /run/table ;;
"delete table inet lvs_director") rm /run/table ;;
"-f /etc/lvs-cluster/director.nft") cp /etc/lvs-cluster/director.nft /run/table ;;
"list chains") ;; # no ruleset of the operator
*) rm -f /run/table ;; # nftables.service: flush ruleset
esac
"""
FILES = "find /etc/systemd /etc/lvs-cluster /var/lib/lvs-cluster 2>/dev/null | sort"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    links = os.listdir("/sys/class/net")
    cluster = Cluster.up(tmp_path_factory.mktemp("hosts") / "lab", TWO)
    assert os.listdir("/sys/class/net") == links
    yield cluster
    cluster.down()


def guests(folder: Path) -> list[str]:
    """Kernels that run from a disk in this folder."""
    pids = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        try:
            words = path.read_bytes().decode(errors="replace").split("\0")
        except OSError:
            continue
        if any(word.startswith(f"ubd0={folder}/") for word in words):
            pids.append(path.parent.name)
    return pids


def test_system_is_up_with_nothing_failed(cluster):
    for name in cluster.hosts:
        assert wait(
            lambda n=name: cluster.ssh(n, "systemctl is-system-running", check=False).stdout == "running\n", 30, 0.5
        )
        assert cluster.ssh(name, "hostname").stdout == f"{name}\n"


def test_every_device_has_its_address_and_network(cluster):
    printed = cluster.ssh("h1", "ip -br -4 address").stdout.split()
    assert [word for word in printed if word.startswith(("eth", "10."))] == [
        "eth0",
        "10.7.0.1/24",
        "eth1",
        "10.8.0.1/24",
    ]
    cluster.ssh("h1", "ping -c 1 -W 2 10.7.0.2 && ping -c 1 -W 2 10.8.0.2")


def test_client_asks_a_web_server(cluster):
    cluster.ssh("h2", "systemctl start web")
    asked = f"import sys; sys.path.insert(0, {str(Path(__file__).parents[1] / 'support')!r}); from netns import *; print(wait(lambda: get('10.7.0.2') == 'h2', 10))"
    assert float(cluster.run([sys.executable, "-c", asked]).stdout) > 0
    own = subprocess.run(["ip", "-o", "address"], capture_output=True, text=True, check=True).stdout
    assert " 10.7.0.10/" not in own, "the client is in the lab's namespace, not in the machine's"


def test_real_ipvs(cluster):
    cluster.ssh("h2", "modprobe -a ip_vs ip_vs_wrr && ipvsadm -A -t 10.7.0.100:80 -s wrr")
    assert cluster.ssh("h2", "ipvsadm -Sn").stdout == "-A -t 10.7.0.100:80 -s wrr\n"


def test_ansible_gets_a_noisy_login_in_french_and_tests_a_quiet_one(cluster):
    command = "id -un; sudo ls /absent"
    login = subprocess.run(
        ["ssh", "-F", f"{cluster.folder}/ssh_config", "ops@h1", command], capture_output=True, text=True, check=False
    )
    assert login.stdout.splitlines()[1:] == ["ops"]
    _noise, warning, error = login.stderr.splitlines()
    assert warning.startswith("sudo: ")
    assert "Aucun fichier" in error
    assert "LANG=fr_FR.UTF-8" in cluster.ssh("h1", "systemctl show-environment").stdout
    root = cluster.ssh("h1", "ls /absent", check=False)
    assert (root.stdout, root.stderr) == ("", "ls: cannot access '/absent': No such file or directory\n")


def test_wrong_names_are_said(cluster):
    with pytest.raises(LabError, match="no host h9 here, but h1 h2"):
        cluster.kill("h9")
    with pytest.raises(LabError, match="h2 is running already"):
        cluster.boot("h2")


def test_nothing_is_left_when_its_owner_dies(tmp_path):
    hosts = Path(__file__).parents[1] / "hosts"
    script = TIED + "print(len(os.listdir('/proc')), flush=True); os.kill(os.getpid(), signal.SIGKILL)"
    done = subprocess.run(
        [sys.executable, "-c", script, str(hosts), str(tmp_path / "lab")], capture_output=True, check=False
    )
    assert done.returncode == -9
    assert done.stdout, done.stderr
    assert (tmp_path / "lab" / "h3" / "disk.cow").exists()
    assert wait(lambda: not guests(tmp_path / "lab"), 5) is not None


def run_module(cluster, name, module, **options):
    """Whether the module changed the host. A failure or a warning fails the test."""
    words = [sys.executable, "-m", "ansible", "adhoc", name, "-i", f"{cluster.folder}/inventory.ini", "-T", "120"]
    words += ["-m", f"lvs.cluster.{module}", "-a", json.dumps(options)]
    environment = dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_PIPELINING="1")
    done = subprocess.run(cluster.inside(words), cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert (done.returncode, "[WARNING]" in done.stderr) == (0, False), done.stdout + done.stderr
    return "CHANGED" in done.stdout


def is_soon_prepared(cluster):
    return wait(lambda: cluster.ssh("h1", IS_PREPARED, check=False).returncode == 0, 30, 1) is not None


@pytest.fixture(scope="module")
def real_server(cluster):
    assert run_module(cluster, "h1", "real_server", clusters=[{"services": SERVICES}])
    assert is_soon_prepared(cluster)


def test_the_settings_of_a_real_server_come_back(cluster, real_server):
    for damage in (
        "ip address del 10.7.0.80/32 dev lo; rmmod ipip; echo 0 >/proc/sys/net/ipv4/conf/all/arp_ignore",
        f"{MANAGER}; nmcli networking off; nmcli networking on; systemctl mask --now NetworkManager",
    ):
        cluster.ssh("h1", damage)
        assert is_soon_prepared(cluster), damage


def test_a_power_cut_keeps_the_disk_and_absent_then_leaves_no_unit(cluster, real_server):
    cluster.ssh("h1", "echo kept > /root/file && sync && echo lost > /run/file")
    cluster.kill("h1")
    assert len(guests(cluster.folder / "h1")) == 0
    assert cluster.run(["ping", "-c", "1", "-W", "1", "10.7.0.1"], check=False).returncode == 1
    cluster.boot("h1")
    assert cluster.ssh("h1", "cat /root/file; ls /run/file", check=False).stdout == "kept\n"
    assert is_soon_prepared(cluster)
    assert run_module(cluster, "h1", "real_server", clusters=[], state="absent")
    left = "systemctl list-units --all --no-legend 'lvs*'; find /etc /var/lib -name '*lvs*'; ip -br address | grep 7.0.8; :"
    assert cluster.ssh("h1", left).stdout == ""


def test_the_table_outlives_whatever_becomes_of_nftables(cluster):
    """director_firewall's own unit beside Debian's nftables.service, without a boot in between.

    A guest's kernel has no family inet, so a script stands for nft and keeps the one table as a file; what a kernel
    makes of the table is in test_director_firewall.py.
    """

    def changes(**options):
        return run_module(cluster, "h2", "director_firewall", needs=NEEDS, **options)

    program = base64.b64encode(NFT.encode()).decode()
    cluster.ssh("h2", f"echo {program} | base64 -d >/usr/sbin/nft; systemctl start nftables")
    before = cluster.ssh("h2", FILES).stdout
    assert changes(backend="nftables")
    assert not changes(backend="nftables")
    for order in ("reload", "restart", "stop", "start"):
        cluster.ssh("h2", f"systemctl {order} nftables")
        there = wait(lambda: cluster.ssh("h2", "test -e /run/table", check=False).returncode == 0, 5, 0.2) is not None
        assert there == (order != "stop"), f"after systemctl {order} nftables"
    assert not changes(backend="nftables"), "the unit is active again too"
    assert changes(state="absent")
    assert cluster.ssh("h2", FILES).stdout == before
    assert cluster.ssh("h2", "systemctl is-active lvs-firewall; test -e /run/table", check=False).returncode
    assert not changes(state="absent")
