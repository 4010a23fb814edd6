# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes of a floating IPv6 address on three directors that serve it themselves: `make safe`.

The tests follow one another.
"""

from __future__ import annotations

import pytest
from cluster import Cluster
from director_plays import engine, serve
from topology import HostSpec, Topology
from transactions import INVENTORY, Site

pytestmark = pytest.mark.hosts

ADDRESS, CLIENT = "fd00:7::100", "fd00:7::10"
TRIO = Topology(
    hosts=tuple(HostSpec(f"d{number}", (("lan", f"10.7.0.{number}/24"),)) for number in (1, 2, 3)),
    client=(("lan", "10.7.0.10/24"), ("lan", f"{CLIENT}/64")),
)
FILES = "cat /etc/keepalived/keepalived.conf /etc/keepalived/check.sh"


@pytest.fixture(scope="module", params=["agent", "keepalived"])
def site(request, tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("three") / "lab", TRIO)
    try:
        for name in cluster.hosts:
            cluster.ssh(name, f"ip address add fd00:7::{name[1]}/64 dev eth0 nodad")
            serve(cluster, name, "::")
        yield Site(cluster, INVENTORY.with_name("floating.yml"), ADDRESS, director_engine=request.param)
    finally:
        cluster.down()


def test_a_service_that_is_not_up_yet_is_reported_and_installed(site):
    output = site.change(check="test -e /run/up")
    assert "vrrp_instance V is in FAULT" in output
    assert "the cluster serves" not in output
    assert not site.start("verify").good
    site.run("touch /run/up")
    site.wait_for_holder("d1")
    verified = site.start("verify")
    assert verified.good, verified.output


def test_a_typo_in_a_tracked_script_is_reverted_on_the_first_backup(site):
    before = site.revision(), site.run(FILES)
    with site.undisturbed():
        play = site.start(check="tset -e /run/up")
        assert not play.good, play.output
    assert "d2 rejected the change" in play.output, play.output
    assert (site.revision(), site.run(FILES)) == before


def test_the_address_of_another_host_is_refused_before_any_change(site):
    play = site.start(address=CLIENT)
    assert not play.good, play.output
    assert CLIENT in play.output
    assert set(play.changes.values()) == {0}, play.output


def test_a_joint_change_loses_no_request(site):
    with site.undisturbed():
        assert "d2 (held), then d3 (held), then d1" in site.change(router_id=52)
    site.revision()


def test_a_joint_change_is_refused_without_one_of_the_directors(site):
    play = site.start("site", "--limit", "d1,d2", router_id=53)
    assert not play.good, play.output
    assert "director_force=true" in play.output
    assert set(play.changes.values()) == {0}, play.output


def test_an_upgrade_does_not_move_the_address_from_a_primary_to_a_standby(site):
    site.change(script={"weight": 50})
    for name in ("d2", "d3"):
        site.cluster.ssh(name, "rm /run/up")
    serving = site.variables["director_engine"]
    with site.undisturbed():
        play = site.start("upgrade", director_engine={"agent": "keepalived", "keepalived": "agent"}[serving])
        assert not play.good, play.output
    assert "no-successor" in play.output, play.output
    assert engine(site.cluster, "d1") == serving
