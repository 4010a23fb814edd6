# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with the quick start of version 1.2 moves to the short form. The tests follow one another."""

from __future__ import annotations

import pages
import pytest
from cluster import Cluster
from director_plays import Load, masters, serve

pytestmark = pytest.mark.hosts

SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"
RATE = 20  # requests a second
EARLIER = """\
lvs_cluster:
  peer_link: true
  vrrp_instances:
    - {name: VI_1, interface: eth0, virtual_router_id: 51, version: 3, advert_int: 0.2,
       virtual_ipaddress: [192.168.140.140/24]}
  virtual_servers:
    - address: 192.168.140.140
      port: 80
      protocol: TCP
      lvs_sched: wlc
      lvs_method: DR
      real_servers: real_servers
      delay_loop: 1
      HTTP_GET: {url: [{path: /}], connect_timeout: 1, delay_before_retry: 1}
      inhibit_on_failure: true
      redispatch: true
lvs_require_serving: true
lvs_protect_services: true
"""
SHORT = pages.blocks(pages.QUICK_START)[1].text
KEPT = SHORT + "  virtual_router_id: 51\n"


@pytest.fixture(scope="module")
def user(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("short") / "lab")
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        user = pages.installed(cluster, tmp_path_factory.mktemp("user"), "")
        user.paste(pages.QUICK_START)
        play(user, EARLIER)
        yield user
        print(cluster.ssh("d1", "journalctl -u lvs-agent -o short-precise").stdout)
    finally:
        cluster.down()


def play(user, variables, check=True):
    (user.folder / "group_vars/all.yml").write_text(variables)
    return user.type(SITE, check)


def test_without_the_vrid_the_play_names_the_line(user):
    output = play(user, SHORT, check=False)
    assert "add the line `virtual_router_id: 51` beside `vip`" in output
    assert not any(pages.changes(output).values())


def test_the_move_loses_no_request(user):
    load = Load(user.cluster, user.home / "load.json", RATE)
    try:
        output = play(user, KEPT)
    finally:
        figures = load.stop()
        print({name: figures[name] for name in ("asked", "failed", "slow", "longest")})
    assert figures["asked"] > RATE
    assert figures["failed"] == {}
    assert "warning[" not in output
    assert masters(user.cluster) == ["d1"]
    assert "vrid 51" in user.cluster.ssh("d1", "lvs-agent status -v").stdout


def test_the_written_long_form_changes_nothing(user):
    user.type("ansible-playbook -i inventory.yml lvs.cluster.check -e check_dest=review")
    output = play(user, (user.folder / "review/d1/long-form.yml").read_text())
    assert pages.changes(output) == {"d1": 0, "d2": 0, "r1": 0, "r2": 0}


def test_a_lost_service_is_refused(user):
    output = play(user, "lvs_cluster: {vip: 192.168.140.140, virtual_router_id: 51}", check=False)
    assert "the change removes or replaces something that works now" in output
