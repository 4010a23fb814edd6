# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A split brain is in the status while it lasts, and no planned move looks like one."""

from __future__ import annotations

import pytest

from . import linked_site
from .cluster import faults
from .cluster.world import World
from .directors.kernel import BACK


@pytest.fixture(params=[False, True], ids=["plain", "linked"])
def world(request):
    with World(1, 2, linked=request.param) as cluster:
        cluster.run(20)
        yield cluster


@pytest.fixture(params=[None, BACK], ids=["plain", "linked"])
def site(request):
    """A link on the VIP's network would end the split brain: test_advert_relay.py."""
    with linked_site.start(link=request.param) as cluster:
        yield cluster


def list_reports(director):
    return [row["text"] for row in director.read_status()["problems"] if row["code"] == "two-masters"]


def split(site):
    for director in site.directors:
        director.dropped.add("adverts")
    site.run(15)


def test_both_masters_report_it_until_it_is_healed(site):
    split(site)
    for director in site.directors:
        (report,) = list_reports(director)
        assert "no advert arrives from it" in report
        assert ("is MASTER of" in report) == ("peer_key" in director.text)
    for director in site.directors:
        director.dropped.clear()
    site.run(6)
    for director in site.directors:
        assert list_reports(director) == []


def test_a_reload_keeps_the_report(site):
    split(site)
    master = site.directors[0]
    assert master.reload(master.text.replace("priority 200", "priority 200\ngarp_master_refresh 0"))["ok"]
    for _second in range(10):
        site.run(1)
        assert list_reports(master)


def test_the_master_that_still_hears_names_the_direction(site):
    site.directors[1].dropped.add("adverts")
    site.run(15)
    (report,) = list_reports(site.directors[0])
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
