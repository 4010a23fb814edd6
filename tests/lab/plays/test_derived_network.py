# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form on hosts whose VIP is not on eth0, beside another router. The tests follow one another."""

from __future__ import annotations

import pages
import pytest
from cluster import Cluster
from director_plays import Load, serve
from existing_pair import write
from netns import becomes
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

VIP, SECOND = "192.168.140.140", "192.168.140.7"
HOSTS = Topology(
    hosts=tuple(
        HostSpec(name, (("lan", f"10.7.0.{last}/24"), ("front", f"192.168.141.{last}/22")))
        for name, last in (("d1", 1), ("d2", 2), ("r1", 11))
    ),
    client=(("lan", "10.7.0.10/24"), ("front", "192.168.140.10/22")),
)
INVENTORY = """\
directors:
  hosts:
    d1: {ansible_host: 10.7.0.1}
    d2: {ansible_host: 10.7.0.2}
web:
  hosts:
    r1: {ansible_host: 10.7.0.11, lvs_address: 192.168.141.11}
"""
STRANGER = "vrrp_instance X {\n interface eth1\n virtual_router_id 140\n virtual_ipaddress {\n 192.168.142.9\n }\n}\n"


@pytest.fixture(scope="module")
def user(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("derived") / "lab", HOSTS)
    try:
        serve(cluster, "r1")
        yield pages.installed(cluster, tmp_path_factory.mktemp("user"), INVENTORY)
    finally:
        cluster.down()


def play(user, vip, playbook="lvs.cluster.site", check=True):
    text = f"lvs_cluster:\n  vip: {vip}\n  services:\n    - {{type: http, real_servers: web}}\n"
    (user.folder / "group_vars/all.yml").write_text(text)
    return user.type(f"ansible-playbook -i inventory.yml {playbook}", check)


def show_addresses(user, host):
    return user.cluster.ssh(host, "ip -o address show dev eth1").stdout


def test_a_vrid_in_use_stops_the_play(user):
    write(user.cluster, "r1", {"/etc/keepalived/keepalived.conf": STRANGER})
    user.cluster.ssh("r1", "systemctl start keepalived")
    becomes(lambda: "192.168.142.9" in show_addresses(user, "r1"), True, 20)
    output = play(user, VIP, check=False)
    user.cluster.ssh("r1", "systemctl stop keepalived")
    assert "add the line `virtual_router_id: 255` beside `vip`" in output
    assert not any(pages.changes(output).values())


def test_the_hosts_tell_interface_and_prefix(user):
    output = play(user, VIP)
    assert "the cluster serves" in output
    assert "warning[" not in output
    assert f"{VIP}/22" in show_addresses(user, "d1")


def test_the_role_alone_derives_the_same(user):
    (user.folder / "own.yml").write_text("- {hosts: d2, gather_facts: false, roles: [lvs.cluster.director]}\n")
    assert pages.changes(play(user, VIP, "own.yml")) == {"d2": 0}


def test_another_vip_does_not_disturb_the_first(user):
    load = Load(user.cluster, user.home / "load.json", 20)
    try:
        play(user, [SECOND, VIP])
    finally:
        figures = load.stop()
        print({name: figures[name] for name in ("asked", "failed", "slow", "longest")})
        print(user.cluster.ssh("d1", "journalctl -u lvs-agent -o short-precise").stdout)
    assert figures["failed"] == {}
    assert f"{SECOND}/22" in show_addresses(user, "d1")


def test_a_rollback_reaches_the_servers_without_their_group(user):
    play(user, [SECOND, VIP], f"""lvs.cluster.rollback -e '{{"lvs_accept_regressions": ["{SECOND}"]}}'""")
    assert SECOND not in user.cluster.ssh("r1", "ip -o address").stdout


def test_a_dead_director_changes_nothing(user):
    user.cluster.kill("d2")
    output = play(user, VIP, check=False)
    print(output)
    assert "the cluster serves" in output
    assert not any(pages.changes(output).values())
