# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first install, in which the directors change at the same time. `make safe`. The tests follow one another."""

from __future__ import annotations

import pytest
from cluster import Cluster
from director_plays import serve
from netns import SLOWER
from topology import DEMO
from transactions import Site

pytestmark = pytest.mark.hosts


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("first") / "lab", DEMO, ttl=900 * SLOWER)
    for name in ("r1", "r2"):
        serve(cluster, name)
    yield Site(cluster, globals={"script_user": "checker"})
    cluster.down()


@pytest.mark.parametrize("accepter", ["d1", "d2"])
def test_if_one_director_rejects_it_none_keeps_it(site, accepter):
    site.run("userdel checker")
    site.cluster.ssh(accepter, "useradd checker")
    play = site.start()
    assert not play.good, play.output
    assert "d2 and d1" in play.output, play.output
    assert f"{accepter}: no engine (reverted)" in play.output, play.output
    assert site.run("systemctl is-active lvs-agent; ls /etc/keepalived/keepalived.conf") == ["inactive\n"] * 2
    assert (site.holders(), site.prepared()) == ([], [])


def test_the_corrected_play_serves_also_without_pipelining(site):
    site.run("useradd checker")
    site.change(ansible_pipelining=False)
    site.wait_for_holder("d1")
    site.revision()


def test_ctrl_c_while_both_change_and_a_rerun(site):
    site.change(director_state="absent")
    play = site.start(director_state="present", ansible_pipelining=True)
    for name in site.directors:
        site.wait_for_state(name, "watching")
    play.interrupt()
    assert "d2 and d1" in play.output, play.output
    assert "PLAY RECAP" not in play.output, play.output
    assert "the cluster serves" in site.change(director_state="present", ansible_pipelining=True)
    site.wait_for_holder("d1")
    site.revision()
