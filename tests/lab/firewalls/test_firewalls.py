# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""NAT, DR and TUN in both families, with real firewalld or ufw on all hosts: `make firewalls`.

Only Debian's own kernel has ip_vs beside all of nftables, so the hosts run in QEMU. The tests follow one another.
"""

from __future__ import annotations

import json

import plays
import pytest
from netns import SLOWER, wait

pytestmark = pytest.mark.hosts

METHODS, SERVERS = ("DR", "NAT", "TUN"), ("r1",)
SETTLED = 90  # s
ENABLE = {
    "firewalld": "systemctl daemon-reload; systemctl reload dbus; systemctl enable --now firewalld",
    "ufw": "cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw; chmod 640 /etc/ufw/*.rules; "
    "systemctl enable ufw; ufw allow 22/tcp; ufw --force enable",
}
RELOAD = {"firewalld": "firewall-cmd --reload", "ufw": "ufw reload"}
RULES = {"firewalld": "firewall-cmd --permanent --list-all; nft list tables", "ufw": "ufw show added; nft list tables"}
# An emulated processor is slow.
SLOW_HOSTS = {"ansible_timeout": 120, "director_confirm_within": 300, "lvs_open_ports": True}
BFD = {
    "name": "other",
    "neighbor_ip": "{{ '10.9.0.2' if inventory_hostname == 'd1' else '10.9.0.1' }}",
    "min_rx": 1000,
    "min_tx": 1000,
    "multiplier": 10,
    "weight": 1,
}


class Site:
    def __init__(self, folder, firewall):
        self.firewall = firewall
        self.cluster = plays.up(folder / "lab", 1800 * SLOWER, ("d1", "d2", *SERVERS), SERVERS, qemu=True)
        description = plays.description(METHODS)
        description["vrrp_sync_groups"][0]["sync_group_tracking_weight"] = True
        for instance in description["vrrp_instances"]:
            instance.update(use_vmac=True, advert_int=3, track_bfd=["other"])
        for service in description["virtual_servers"]:
            service.update(delay_loop=10, TCP_CHECK={"connect_timeout": 10})
            if service["lvs_method"] == "NAT":
                del service["real_servers"][1:]
        self.inventory = plays.inventory(folder, {**description, "bfd_instances": [BFD]}, SERVERS)

    def run(self, command):
        return [self.cluster.ssh(name, command).stdout for name in self.cluster.hosts]

    def play(self, **variables):
        play = plays.Play(self.cluster, self.inventory, **SLOW_HOSTS, **variables)
        assert play.good, play.output
        return play

    def holders(self):
        addresses = {name: self.cluster.ssh(name, "ip -o address").stdout for name in ("d1", "d2")}
        return [
            name for name, text in addresses.items() if any(f" {vip}/" in text for vip in plays.VIPS["DR"].values())
        ]

    def list_dark(self):
        return [(one, family) for one in METHODS for family in (4, 6) if not plays.answers(self.cluster, one, family)]

    def wait_for_service(self, holder):
        assert wait(lambda: self.holders() == [holder], SETTLED, 2) is not None, self.holders()
        assert wait(lambda: not self.list_dark(), SETTLED, 2) is not None, self.list_dark()


@pytest.fixture(scope="module", params=ENABLE)
def site(request, tmp_path_factory):
    site = Site(tmp_path_factory.mktemp("wall"), request.param)
    try:
        for name in site.cluster.hosts:
            site.cluster.unpack(name, plays.ROOT / ".cache/firewalls/tree.tar")
        site.run(f"ldconfig; {ENABLE[site.firewall]}")
        site.rules = site.run(RULES[site.firewall])
        yield site
    finally:
        site.cluster.down()


def test_every_method_is_served(site):
    assert site.cluster.run(["curl", "-s", "-m", "5", "http://10.9.0.11/"], check=False).returncode, "no firewall runs"
    output = site.play().output
    assert "the cluster serves" in output, output
    site.wait_for_service("d1")


def test_closed_connections_leave_the_state_established(site):
    assert site.list_dark() == []
    assert wait(lambda: "ESTABLISHED" not in site.cluster.ssh("d1", "ipvsadm -Lnc").stdout, 10, 1) is not None


def test_bfd_passes(site):
    status = json.loads(site.cluster.ssh("d1", "lvs-agent status --json").stdout)
    assert [one["state"] for one in status["vrrp"]["instances"]["V4"]["tracked"] if one["kind"] == "bfd"] == ["up"]


def test_a_reload_of_the_firewall_keeps_the_rules(site):
    site.run(RELOAD[site.firewall])
    site.wait_for_service("d1")


def test_a_failover_and_a_reboot_keep_the_service(site):
    for name in ("d1", "r1"):
        site.cluster.ssh(name, "sync")
        site.cluster.kill(name)
    site.cluster.boot("r1")
    assert wait(lambda: not site.list_dark(), SETTLED, 2) is not None, site.list_dark()
    site.cluster.boot("d1")
    site.wait_for_service("d1")


def test_a_second_play_changes_nothing(site):
    play = site.play()
    assert set(play.changes.values()) == {0}, play.output


def test_absent_removes_the_rules(site):
    site.play(director_state="absent", real_server_state="absent")
    assert site.run(RULES[site.firewall]) == site.rules
