# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One play moves a running cluster from the quick start of version 1.1 to the present one. The tests follow one another."""

from __future__ import annotations

import json

import pages
import pytest
from cluster import Cluster
from director_plays import Load, masters, serve
from netns import becomes

pytestmark = pytest.mark.hosts

SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"
DIRECTORS = ("d1", "d2")
RATE = 20  # requests a second
EARLIER = """\
lvs_cluster:
  peer_link: true
  vrrp_instances:
    - {name: VI_1, interface: eth0, virtual_router_id: 51, virtual_ipaddress: [192.168.140.140/24]}
  virtual_servers:
    - address: 192.168.140.140
      port: 80
      protocol: TCP
      lvs_sched: rr
      lvs_method: DR
      delay_loop: 5
      real_servers: real_servers
      TCP_CHECK: {connect_timeout: 3}
lvs_require_serving: true
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("timers") / "lab")
    yield cluster
    for name in DIRECTORS:
        print(cluster.ssh(name, "journalctl -u lvs-agent -o short-precise", check=False).stdout)
    cluster.down()


@pytest.fixture(scope="module")
def user(cluster, tmp_path_factory):
    for name in ("r1", "r2"):
        serve(cluster, name)
    user = pages.installed(cluster, tmp_path_factory.mktemp("user"), "")
    user.paste(pages.QUICK_START)
    (user.folder / "group_vars/all.yml").write_text(EARLIER)
    user.type(SITE)
    return user


def read_sysctls(cluster):
    return [cluster.ssh(name, "sysctl -n net.ipv4.vs.expire_nodest_conn").stdout.strip() for name in DIRECTORS]


def list_problems(cluster, name):
    return json.loads(cluster.ssh(name, "lvs-agent status --json", check=False).stdout)["problems"]


def test_one_play_loses_no_request(cluster, user):
    assert read_sysctls(cluster) == ["0", "0"]
    user.paste(pages.QUICK_START)
    with (user.folder / "group_vars/all.yml").open("a") as variables:
        variables.write("  virtual_router_id: 51\n")
    load = Load(cluster, user.home / "load.json", RATE)
    try:
        output = user.type(SITE)
    finally:
        figures = load.stop()
        print({name: figures[name] for name in ("asked", "failed", "slow", "longest", "names")})
    print(output)
    assert figures["asked"] > RATE
    assert figures["failed"] == {}
    assert read_sysctls(cluster) == ["1", "1"]
    assert "the cluster serves" in output
    assert "warning[" not in output


@pytest.mark.parametrize("name", DIRECTORS)
def test_the_example_raises_no_alarm(cluster, user, name):
    becomes(lambda: masters(cluster), ["d1"])
    becomes(lambda: list_problems(cluster, name), [])
    result = cluster.ssh(name, "lvs-agent status && lvs-agent doctor", check=False)
    print(result.stdout)
    assert result.returncode == 0


def test_the_next_play_changes_nothing(user):
    assert set(pages.changes(user.type(SITE)).values()) == {0}
