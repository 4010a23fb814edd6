# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the modules set on a host is right after others did their work there: who manages the network, udev, hardening.

Debian 12 and Debian 13. The client is also the real servers' way back: its far address is in a network that they know
no other way to, so that an answer proves the routes and rules of NAT.
"""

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
NUMBERS = {"bookworm": 1, "trixie": 2}
HOSTS = Topology(
    hosts=tuple(
        HostSpec(name, (("lan", f"10.7.0.{number}/24"), ("back", f"10.8.0.{number}/24")), name)
        for name, number in NUMBERS.items()
    ),
    client=(("lan", "10.7.0.10/24"), ("back", "10.8.0.10/24"), ("back", "172.20.0.10/32")),
    memory="256M",
)
SOON = 40  # s
UDEV = "systemctl unmask systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket 2>/dev/null; "
UDEV += "systemctl start systemd-udevd; udevadm trigger --action=add --subsystem-match=net; udevadm settle"
NETWORKD = "printf '[Match]\\nName=eth1\\n[Network]\\nAddress=10.8.0.{n}/24\\n' >/etc/systemd/network/eth1.network"
NETPLAN = '{{"network": {{"version": 2, "ethernets": {{"eth1": {{"addresses": ["10.8.0.{n}/24"]}}}}}}}}'
NM = "systemctl unmask NetworkManager; systemctl start NetworkManager; nmcli connection add type ethernet ifname eth1 "
NM += "con-name back ip4 10.8.0.{n}/24; nmcli connection up back"
# Each takes the routes or rules of others away, or brings the link up anew. The first word: what to start before.
ACTS = {
    "a link that went": (":", "ip link set eth1 down; ip link set eth1 up"),
    "rules that went": (":", "ip rule del pref 18480; ip rule del pref 18481"),
    "systemd-networkd": (f"{NETWORKD}; systemctl restart systemd-networkd", "systemctl restart systemd-networkd"),
    "netplan": (
        f"rm /etc/systemd/network/eth1.network; umask 077; echo '{NETPLAN}' >/etc/netplan/1.yaml; netplan apply",
        "netplan apply",
    ),
    "NetworkManager": (
        f"rm /etc/netplan/1.yaml; netplan generate; systemctl disable --now systemd-networkd.socket systemd-networkd; {NM}",
        "systemctl restart NetworkManager; nmcli connection up back",
    ),
}
CLOUD_INIT = ROOT / ".cache" / "cloudinit" / "tree.tar"
# It reads its data from a folder, asks no metadata service, and does nothing but set the network.
CLOUD_FILES = {
    "/etc/cloud/cloud.cfg": {
        "datasource_list": ["NoCloud"],
        "preserve_hostname": True,
        "cloud_init_modules": [],
        "system_info": {"distro": "debian", "network": {"renderers": ["netplan"], "activators": ["netplan"]}},
    },
    "/var/lib/cloud/seed/nocloud/meta-data": {"instance-id": "lab"},
    "/var/lib/cloud/seed/nocloud/user-data": {},
    "/var/lib/cloud/seed/nocloud/network-config": {"version": 2, "ethernets": {"eth1": {"addresses": ["10.8.0.1/24"]}}},
}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("lasting") / "lab", HOSTS)
    for name in NUMBERS:
        cluster.ssh(name, f"systemctl start web; {UDEV}")
    yield cluster
    cluster.down()


def run(cluster, module, on="all", **options):
    """One module on both hosts, or on one: what Ansible said."""
    words = [sys.executable, "-m", "ansible", "adhoc", on, "-i", f"{cluster.folder}/inventory.ini"]
    words += ["-m", f"lvs.cluster.{module}", "-a", json.dumps(options)]
    environment = dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_LOAD_CALLBACK_PLUGINS="0")
    done = subprocess.run(words, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return " ".join((done.stdout + done.stderr).split())  # warnings are broken into lines


def answered(cluster, name):
    """Whether a server's answer finds its way back."""
    asked = ["curl", "-s", "-m", "1", "--interface", "172.20.0.10", f"http://10.8.0.{NUMBERS[name]}/"]
    return cluster.run(asked, check=False).stdout.strip() == name


@pytest.fixture(scope="module")
def behind_nat(cluster):
    assert not answered(cluster, "bookworm")
    for name, number in NUMBERS.items():
        service = {"lvs_method": "NAT", "address": f"10.8.0.{number}", "port": 80, "gateway": "10.8.0.10"}
        run(cluster, "real_server", name, clusters=[{"name": name, "services": [service]}])
        assert answered(cluster, name)


def test_the_way_back_of_nat_is_there_after_cloud_init(cluster, behind_nat):
    """On Debian 12, whose package `tools/setup cloudinit` has. Without the service the same run takes the way back away."""
    name, again = "bookworm", "cloud-init clean && cloud-init init && grep -q eth1 /etc/netplan/50-cloud-init.yaml"
    cluster.unpack(name, CLOUD_INIT)
    for path, content in CLOUD_FILES.items():
        cluster.ssh(name, f"mkdir -p {Path(path).parent}; echo '{json.dumps(content)}' >{path}")
    cluster.ssh(name, again)
    assert wait(lambda: answered(cluster, name), SOON, 0.5) is not None
    cluster.ssh(name, f"systemctl stop lvs-way-back@{name}; {again}")
    assert wait(lambda: not answered(cluster, name), SOON, 0.5) is not None
    cluster.ssh(name, f"systemctl start lvs-way-back@{name}; rm /etc/netplan/50-cloud-init.yaml; netplan generate")
    assert wait(lambda: answered(cluster, name), SOON, 0.5) is not None


@pytest.mark.parametrize("act", ACTS)
def test_the_way_back_of_nat_is_there_again(cluster, behind_nat, act):
    before, does = ACTS[act]
    for name, number in NUMBERS.items():
        cluster.ssh(name, before.format(n=number))
        assert wait(lambda n=name: answered(cluster, n), SOON, 0.5) is not None, f"{name}: {act} for the first time"
        cluster.ssh(name, does)
        assert wait(lambda n=name: answered(cluster, n), SOON, 0.5) is not None, f"{name}: {act}"
        if act == "systemd-networkd":  # what happens to a host that nobody looks after
            cluster.ssh(name, f"systemctl stop lvs-way-back@{name}; {does}")
            assert wait(lambda n=name: not answered(cluster, n), SOON, 0.5) is not None
            cluster.ssh(name, f"systemctl start lvs-way-back@{name}")
            assert wait(lambda n=name: answered(cluster, n), SOON, 0.5) is not None


def test_a_new_tunnel_does_not_get_the_filter_that_udev_brings(cluster):
    for name in NUMBERS:
        cluster.ssh(name, "echo 'net.ipv4.conf.*.rp_filter = 1' >/etc/sysctl.d/50-strict.conf")
    run(cluster, "real_server", name="tunnels", lvs_method="TUN", virtual_ipaddress=["10.7.0.100"])
    for name in NUMBERS:
        for again in (":", "udevadm trigger --action=add /sys/class/net/tunl0", "systemctl restart systemd-sysctl"):
            cluster.ssh(name, f"{again}; udevadm settle")
            assert cluster.ssh(name, "sysctl -n net.ipv4.conf.tunl0.rp_filter").stdout == "2\n", (name, again)


def test_a_hardening_file_does_not_switch_forwarding_off(cluster):
    for name in NUMBERS:
        cluster.ssh(name, "echo 'net.ipv4.ip_forward = 0' >/etc/sysctl.d/60-netipv4_sysctl.conf")
    output = run(cluster, "director_kernel", sysctls={"net.ipv4.ip_forward": 1})
    assert "/etc/sysctl.d/60-netipv4_sysctl.conf sets net.ipv4.ip_forward = 0, and this cluster needs 1" in output
    for name in NUMBERS:
        forwards = cluster.ssh(name, "systemctl restart systemd-sysctl; cat /proc/sys/net/ipv4/ip_forward").stdout
        assert forwards == "1\n"


def test_absent_takes_all_of_it_away(cluster, behind_nat):
    run(cluster, "real_server", clusters=[], state="absent")
    run(cluster, "director_kernel", state="absent")
    for name in NUMBERS:
        left = "ip rule; systemctl list-units --no-legend 'lvs*'; find /etc /var/lib -name '*lvs*'"
        lines = cluster.ssh(name, left).stdout.splitlines()
        assert [line.split(":")[0] for line in lines] == ["0", "32766", "32767"], lines
        assert not answered(cluster, name)
