# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors without a peer link get missed drains and weights from the plays: `make safe`. Tests follow one another."""

from __future__ import annotations

import json

import pytest
from cluster import Cluster
from director_plays import DIRECTORS, VIP, Load, serve
from netns import becomes
from transactions import RATE, Site

pytestmark = pytest.mark.hosts


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("missed") / "lab", DIRECTORS)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        site = Site(cluster)
        site.change()
        becomes(lambda: has_checked_all(site), True, 60)  # until then, a drain may be refused
        yield site
    finally:
        cluster.down()


def has_checked_all(site):
    for text in site.run("lvs-agent status --json"):
        (service,) = json.loads(text)["checker"]["services"]
        if not all(check["has_run"] for server in service["servers"] for check in server["checks"]):
            return False
    return True


def play(site, name, *arguments, **variables):
    done = site.start(name, *arguments, **variables)
    assert done.good, done.output + site.journals()


def list_drained(site):
    return [[line.split()[0] for line in text.splitlines()] for text in site.run("lvs-agent drain")]


def test_site_gives_a_director_with_an_empty_disk_the_drains_before_it_starts(site, tmp_path):
    assert not any(site.run("grep -w peer /etc/keepalived/keepalived.conf"))
    play(site, "drain", drain_server="r1", drain_state="maintenance")
    site.cluster.ssh("d1", "systemctl stop lvs-agent && rm -r /var/lib/lvs-agent")
    site.wait_for_holder("d2")
    load = Load(site.cluster, tmp_path / "load.json", RATE, VIP)
    try:
        play(site, "site", "--limit", "d1")
        site.wait_for_holder("d1")
    finally:
        figures = load.stop()
    assert set(figures["names"]) == {"r2"}
    assert list_drained(site) == [["192.168.140.137"]] * 2


def test_an_undrain_that_one_director_has_missed_wins_at_the_next_play(site):
    site.cluster.ssh("d2", "lvs-agent undrain 192.168.140.137")
    play(site, "weight", weight_server="r2", weight_value=5)
    assert list_drained(site) == [[], []]
    assert [text.split()[:4] for text in site.run("lvs-agent weight")] == [["192.168.140.139", "weight", "5", "by"]] * 2
