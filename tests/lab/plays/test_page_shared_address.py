# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One VIP on all directors, from docs/scale-out.md, as pasted: `make plays`. Tests follow one another.

The hosts run the kernel `new`, because `active_active` needs ip_vs and the nftables families netdev and arp in one kernel.
"""

from __future__ import annotations

import json

import pages
import pytest
from cluster import Cluster
from netns import becomes
from pages import shown, typed
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

PAGE = "scale-out#one-vip-on-all-directors"
SETTLED = 60  # s
NUMBERS = {"d1": 1, "d2": 2, "r1": 11, "r2": 12}
CLIENTS = [f"192.0.2.{n}" for n in range(101, 121)]
HOSTS = Topology(
    hosts=tuple(HostSpec(name, (("lan", f"192.0.2.{n}/24"),), kernel="new") for name, n in NUMBERS.items()),
    client=tuple(("lan", f"{address}/24") for address in ("192.0.2.10", *CLIENTS)),
)
INVENTORY = """\
directors:
  hosts:
    d1: {ansible_host: 192.0.2.1}
    d2: {ansible_host: 192.0.2.2}
real_servers:
  hosts:
    r1: {ansible_host: 192.0.2.11}
    r2: {ansible_host: 192.0.2.12}
clients:
  hosts:
    client1: {ansible_connection: local}
"""
SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("shared") / "lab", HOSTS)
    for name in ("r1", "r2"):
        cluster.ssh(name, "systemctl start web")
    yield cluster
    print(cluster.ssh("d1", "journalctl -u lvs-agent", check=False).stdout)
    cluster.down()


@pytest.fixture(scope="module")
def user(cluster, tmp_path_factory):
    user = pages.installed(cluster, tmp_path_factory.mktemp("user"), INVENTORY)
    (user.folder / "group_vars/all.yml").write_text(shown(PAGE, "lvs_cluster:"))
    return user


def packets(cluster):
    """How many packets ip_vs has forwarded on each director. Connections would count those of the sync daemon too."""
    lines = {name: cluster.ssh(name, "cat /proc/net/ip_vs_stats_percpu").stdout.splitlines() for name in ("d1", "d2")}
    return {name: int(host_lines[2].split()[2], 16) for name, host_lines in lines.items()}


def serving(cluster):
    """The directors that forward one request of each client; None if one is lost."""
    before = packets(cluster)
    asked = " && ".join(f"curl -sf -m 5 --interface {address} http://192.0.2.80/" for address in CLIENTS)
    if cluster.run(["sh", "-c", asked], check=False).returncode:
        return None
    return {name for name, count in packets(cluster).items() if count > before[name]}


def test_both_directors_serve_the_address(cluster, user):
    user.type(SITE)
    becomes(lambda: serving(cluster), {"d1", "d2"}, SETTLED)
    assert "Shared with other directors" in cluster.ssh("d1", "lvs-agent status").stdout


def test_the_second_play_changes_nothing(user):
    assert set(pages.changes(user.type(SITE)).values()) == {0}


def test_a_director_is_taken_out_and_returns(cluster):
    (standby,) = typed(PAGE, "lvs-agent standby")
    cluster.ssh("d1", standby)
    becomes(lambda: serving(cluster), {"d2"}, SETTLED)
    cluster.ssh("d1", "lvs-agent standby --end")
    becomes(lambda: serving(cluster), {"d1", "d2"}, SETTLED)


def test_the_drill_writes_its_report_and_both_serve_again(cluster, user):
    (drill,) = typed(PAGE, "lvs.cluster.drill", "drill_probe_host=client1")
    print(user.type(f"{drill} -e drill_interval=0.25"))  # the usual rate leaves busy directors no time for the play
    assert [json.loads(path.read_text()) for path in user.folder.rglob("*.json")]
    becomes(lambda: serving(cluster), {"d1", "d2"}, SETTLED)


def test_absent_removes_the_rules(cluster, user):
    user.type(f"{SITE} -e director_state=absent --tags directors")
    for name in ("d1", "d2"):
        assert cluster.ssh(name, "nft list ruleset; ip address show to 192.0.2.80").stdout == ""
