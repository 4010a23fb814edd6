# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A joint change is interrupted at each of its steps, and the play is run again at once: `make safe`."""

from __future__ import annotations

import itertools

import pytest
from cluster import Cluster
from director_plays import serve
from topology import DEMO
from transactions import Site

pytestmark = pytest.mark.hosts

STEPS = {
    "backup watches": [("d2", "watching")],
    "backup is held": [("d2", "good")],
    "holder watches": [("d1", "watching")],
    "holder has confirmed": [("d1", "watching"), ("d1", "confirmed")],
}
ROUTER_IDS = itertools.count(52)


@pytest.fixture(scope="module")
def new_site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("interrupted") / "lab", DEMO)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        yield Site(cluster)
    finally:
        cluster.down()


@pytest.fixture(scope="module")
def site(new_site):
    new_site.change()
    return new_site


def start_change(site, step):
    """Start a change of the VRID, and return its play and its variables when it has reached the step."""
    change = {"instance": {"virtual_router_id": next(ROUTER_IDS)}}
    play = site.start(**change)
    for name, state in STEPS[step]:
        site.wait_for_state(name, state)
    return play, change


def rerun(site, change):
    assert "the cluster serves" in site.change(**change)
    line = f"virtual_router_id {change['instance']['virtual_router_id']}"
    assert all(line in text for text in site.read("/etc/keepalived/keepalived.conf"))
    site.revision()


def test_a_rejected_first_install_leaves_the_real_servers_as_they_were(new_site):
    assert new_site.start("site", "--tags", "real_servers", "--limit", "directors:r1").good
    play = new_site.start(director_sysctls={"net.ipv4.no_such_setting": 1})
    assert "d2 rejected the change" in play.output, play.output
    assert new_site.prepared() == ["r1"], play.output


@pytest.mark.parametrize("step", STEPS)
@pytest.mark.parametrize("interruption", ["kill", "interrupt"])
def test_the_controller_ends(site, interruption, step):
    with site.undisturbed():
        play, change = start_change(site, step)
        getattr(play, interruption)()
        rerun(site, change)


@pytest.mark.parametrize("step", STEPS)
@pytest.mark.parametrize("name", ["d2", "d1"])
def test_a_director_loses_power(site, name, step):
    play, change = start_change(site, step)
    site.cluster.kill(name)
    site.cluster.boot(name)
    print(play.output)
    rerun(site, change)
    site.wait_for_holder("d1")
