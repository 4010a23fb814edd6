# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A split brain is in the status while it lasts, and no planned move looks like one."""

from __future__ import annotations

import pytest

from .cluster import faults
from .cluster.world import World


@pytest.fixture(params=[False, True], ids=["plain", "linked"])
def world(request):
    with World(1, 2, linked=request.param) as cluster:
        cluster.run(20)
        yield cluster


def list_reports(director):
    return [row["text"] for row in director.read_status()["problems"] if row["code"] == "two-masters"]


def split(world):
    for director in world.directors:
        director.dropped.add("adverts")
    world.run(15)


def test_both_masters_report_it_until_it_is_healed(world):
    split(world)
    for director in world.directors:
        (report,) = list_reports(director)
        assert "no advert arrives from it" in report
        assert ("is MASTER of" in report) == world.site.linked
    for director in world.directors:
        director.dropped.clear()
    world.run(6)
    for director in world.directors:
        assert list_reports(director) == []


def test_a_reload_keeps_the_report(world):
    split(world)
    world.nodes["d1"].edit_file(instance_lines="garp_master_refresh 0")
    for _second in range(10):
        world.run(1)
        assert list_reports(world.nodes["d1"])


def test_the_master_that_still_hears_names_the_direction(world):
    world.nodes["d2"].dropped.add("adverts")
    world.run(15)
    (report,) = list_reports(world.nodes["d1"])
    assert "lost one way" in report


@pytest.mark.parametrize(("move", "name"), [(faults.standby, "d1"), (faults.takeover, "d2")])
def test_a_handover_and_its_end_raise_no_alarm(world, move, name):
    end = move(world, name, "")
    masters = set()
    for second in range(30):
        if second == 15:
            end()
        world.run(1)
        masters.update(world.list_masters())
        for director in world.directors:
            assert list_reports(director) == []
    assert masters == {"d1", "d2"}
