# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that the first version set up goes on with this one, and is undone by it: `make safe`. Tests follow one another."""

from __future__ import annotations

import plays
import previous_release
import pytest
from netns import wait

pytestmark = [pytest.mark.hosts, pytest.mark.needs("history")]


@pytest.fixture(scope="module")
def case(tmp_path_factory, request):
    """(cluster, inventory, the hosts before anybody set them up), set up by the earlier version."""
    root = previous_release.checkout(tmp_path_factory.mktemp("earlier"), previous_release.COMMITS["format-1"])
    cluster = previous_release.up(tmp_path_factory.mktemp("kept") / "lab")
    request.addfinalizer(cluster.down)  # noqa: PT021 - also if the earlier version fails
    before = {name: plays.state(cluster, name) for name in cluster.hosts}
    path = plays.inventory(tmp_path_factory.mktemp("inventory"), plays.description(previous_release.METHODS))
    previous_release.set_up(cluster, path, root)
    return cluster, path, before


def drained(cluster):
    """Whether each director's kernel sends nothing new to the server that was taken out."""
    tables = [cluster.ssh(name, f"ipvsadm -Ln | grep -F '{previous_release.DRAINED}:'").stdout for name in ("d1", "d2")]
    return all(line.split()[3] == "0" for table in tables for line in table.splitlines())


def test_the_first_play_keeps_what_operators_asked_for(case):
    cluster, path, _before = case
    play = plays.Play(cluster, path)
    assert play.good, play.output
    assert wait(lambda: drained(cluster), previous_release.SETTLED, 0.5) is not None
    assert wait(lambda: previous_release.holders(cluster) == ["d2"], previous_release.SETTLED, 0.5) is not None
    assert previous_release.DRAINED in cluster.ssh("d1", "lvs-agent drain").stdout.split()


def test_the_second_play_changes_nothing(case):
    cluster, path, _before = case
    play = plays.Play(cluster, path)
    assert play.good, play.output
    assert set(play.changes.values()) == {0}, play.output


def test_absent_puts_every_host_back(case):
    cluster, path, before = case
    play = plays.Play(cluster, path, director_state="absent", real_server_state="absent")
    assert play.good, play.output
    assert wait(lambda: plays.differences(cluster, before) == {}, 20, 1) is not None, plays.differences(cluster, before)
