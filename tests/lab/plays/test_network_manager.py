# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts whose interfaces belong to NetworkManager, of Debian 12 on d1 and r1 and of Debian 13 on d2: `make plays`.

As on Enterprise Linux 9, udev gives each new link a strict rp_filter. IPv4 has a macvlan and IPv6 has none. The tests
follow one another.
"""

from __future__ import annotations

import plays
import pytest
from netns import becomes

pytestmark = pytest.mark.hosts

METHODS, SERVERS, DIRECTORS = ("DR", "NAT", "TUN"), ("r1",), ("d1", "d2")
SETTLED = 40  # s
# The profiles replace what the lab has set, also at boot.
MANAGE = """set -e
printf '[device]\\nkeep-configuration=no\\n' >/etc/NetworkManager/conf.d/lab.conf
printf 'net.ipv4.conf.*.rp_filter = 1\\n-net.ipv4.conf.all.rp_filter\\n' >/etc/sysctl.d/50-strict.conf
systemctl disable lab-net
systemctl unmask NetworkManager systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket \
  systemd-udev-trigger.service
systemctl start systemd-udevd; udevadm trigger --action=add --subsystem-match=net; udevadm settle
cd /etc/NetworkManager/system-connections; umask 077
nmcli --offline connection add type ethernet ifname eth0 con-name lan ip4 10.9.0.{n}/24 ip6 fd00:9::{n}/64 \
  {routes} >lan.nmconnection
nmcli --offline connection add type ethernet ifname eth1 con-name back ip4 10.9.1.{n}/24 ip6 fd00:91::{n}/64 >back.nmconnection
systemctl enable --now NetworkManager; nm-online -sq -t 120"""
ROUTES = "ipv4.routes '172.20.0.0/24 10.9.0.10' ipv6.routes 'fd00:99::/64 fd00:9::10'"
PROFILES = "nmcli -g NAME,DEVICE connection show --active | grep :eth | sort"
ACTS = {
    "restart": "systemctl restart NetworkManager; nm-online -sq -t 120",
    "reapply": "nmcli device reapply eth0; nmcli device reapply eth1",
    "up": "nmcli connection up lan; nmcli connection up back",
    "off-on": "nmcli networking off; nmcli networking on; nm-online -q -t 120",
}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    kinds = {"d1": {"release": "bookworm"}, "d2": {"release": "trixie"}, "r1": {"release": "bookworm"}}
    cluster = plays.up(tmp_path_factory.mktemp("manager") / "lab", (*DIRECTORS, *SERVERS), SERVERS, kinds)
    try:
        for name in cluster.hosts:
            cluster.ssh(name, MANAGE.format(n=plays.number_of(name), routes=ROUTES if name in DIRECTORS else ""))
        yield cluster
    finally:
        cluster.down()


@pytest.fixture(scope="module")
def inventory(tmp_path_factory):
    description = plays.description(METHODS, SERVERS)
    description["vrrp_instances"][0]["use_vmac"] = True
    return plays.inventory(tmp_path_factory.mktemp("inventory"), description, SERVERS)


def wait_for_service(cluster, running):
    """Until the first of these directors serves alone, and NetworkManager has its profiles on all."""

    def observe():
        profiles = {cluster.ssh(name, PROFILES).stdout for name in (*running, *SERVERS)}
        return profiles, plays.list_holders(cluster, running), plays.list_dark(cluster, METHODS)

    becomes(observe, ({"back:eth1\nlan:eth0\n"}, [running[0]], []), SETTLED)


def test_every_method_is_served(cluster, inventory):
    play = plays.Play(cluster, inventory)
    assert play.good, play.output
    wait_for_service(cluster, DIRECTORS)


@pytest.mark.parametrize("act", ACTS)
def test_the_master_serves_again(cluster, act):
    cluster.ssh("d1", ACTS[act])
    wait_for_service(cluster, DIRECTORS)


@pytest.mark.parametrize("act", ACTS)
def test_the_real_server_serves_again(cluster, act):
    cluster.ssh("r1", ACTS[act])
    wait_for_service(cluster, DIRECTORS)


def test_the_backup_takes_over(cluster):
    cluster.ssh("d1", "sync")
    cluster.kill("d1")
    wait_for_service(cluster, ["d2"])


@pytest.mark.parametrize("act", ACTS)
def test_the_only_director_serves_again(cluster, act):
    cluster.ssh("d2", ACTS[act])
    wait_for_service(cluster, ["d2"])


def test_hosts_serve_after_a_reboot_and_a_play_changes_nothing(cluster, inventory):
    plays.reboot(cluster, "r1")
    cluster.boot("d1")
    wait_for_service(cluster, DIRECTORS)
    play = plays.Play(cluster, inventory)
    assert (play.good, set(play.changes.values())) == (True, {0}), play.output
