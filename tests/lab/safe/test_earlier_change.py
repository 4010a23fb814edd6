# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A serving cluster of a version without revisions is taken over in the middle of a change: `make safe`.

The tests follow one another.
"""

from __future__ import annotations

import previous_release
import pytest
from cluster import Cluster
from director_plays import INVENTORY, ROOT, STATE, serve, table
from netns import wait
from topology import DEMO
from transactions import SETTLED, Site

pytestmark = [pytest.mark.hosts, pytest.mark.needs("history")]


@pytest.fixture(scope="module", params=previous_release.COMMITS.values(), ids=previous_release.COMMITS)
def case(request, tmp_path_factory):
    """The site, and the state of its hosts before it was set up."""
    cluster = Cluster.up(tmp_path_factory.mktemp("taken") / "lab", DEMO)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        before = read_hosts(cluster)
        site = Site(cluster, INVENTORY)
        site.root = previous_release.checkout(tmp_path_factory.mktemp("earlier"), request.param)
        site.change(persistence_timeout=50)
        yield site, before
    finally:
        cluster.down()


def read_hosts(cluster):
    return {(name, line) for name in cluster.hosts for line in cluster.ssh(name, STATE).stdout.splitlines()}


def has_persistence(site, seconds):
    return all(f"-p {seconds}" in table(site.cluster, name) for name in site.directors)


def test_an_unconfirmed_change_ends_and_the_cluster_is_taken_over(case):
    site, _before = case
    with site.undisturbed():
        play = site.start(persistence_timeout=60, director_confirm_within=60)
        site.wait_for_state("d2", "watching")
        play.kill()
        site.root = ROOT
        assert "the cluster serves" in site.change(persistence_timeout=70)
    assert has_persistence(site, 70)
    site.revision()


def test_a_rollback_goes_to_the_file_of_the_earlier_version(case):
    site, _before = case
    with site.undisturbed():
        play = site.start("rollback")
        assert play.good, play.output + site.journals()
    assert has_persistence(site, 50)


def test_absent_puts_every_host_back(case):
    site, before = case
    site.change(director_state="absent", real_server_state="absent")
    assert wait(lambda: read_hosts(site.cluster) == before, SETTLED, 1) is not None, read_hosts(site.cluster) ^ before
