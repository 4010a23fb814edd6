# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""yield_on_failure: a tracked object that moves the VIP with nopreempt, and keeps it served if all directors fail it."""

import pytest

from .directors import files
from .directors.files import GATEWAY, R1, R3, VIP
from .linked_site import BOUND, SERVICES, THREE, TRACK, lose, read_instance, start

YIELD = files.own("yield_on_failure")


@pytest.mark.parametrize("link", ["eth0", None])
@pytest.mark.parametrize("weight", ["", "weight -2", "weight 2"])
def test_the_vip_goes_to_a_director_that_passes_and_stays_if_none_does(link, weight):
    with start("nopreempt", TRACK, rest=files.script("app", YIELD, weight), link=link, priorities=(20, 10)) as site:
        d1, d2 = site.directors
        d1.failing_scripts.add("app")
        site.run(2.1)
        assert site.list_holders() == [d2]
        assert read_instance(d1)["why"].endswith("and this one 1: script app fails")
        d2.failing_scripts.add("app")
        site.run(36)
        assert site.list_holders() == [d2]
        assert "last-resort" in d2.list_problems()
        d1.failing_scripts.clear()
        site.run(2)
        assert site.list_holders() == [d1]
        d2.failing_scripts.clear()
        site.run(10)
        assert site.list_masters() == ["d2", "d1"]
        assert d2.list_problems() == []


def test_a_failing_backup_is_passed_over_but_serves_as_the_last():
    with start("nopreempt", TRACK, rest=files.script("app", YIELD), link=None, priorities=THREE) as site:
        d1, d2, d3 = site.directors
        d2.failing_scripts.add("app")
        site.run(1.1)
        d1.failing_scripts.add("app")
        site.run(5)
        d1.cut_power()
        d3.cut_power()
        site.run(5)
        assert site.list_masters() == ["d3", "d2"]


def test_a_check_with_a_weight_moves_its_sync_group():
    def write_rest(priority):
        check = files.block("vrrp_track_check pool", f"quorum_of {VIP} 80", "weight -5", "yield_on_failure")
        gateway = files.instance(priority, "nopreempt", name="GW", address=GATEWAY)
        return files.own(check) + SERVICES + files.sync_group("G", ["V", "GW"]) + gateway

    with start("nopreempt", files.own(files.block("track_check", "pool")), rest=write_rest, link=None) as site:
        d1, d2 = site.directors
        site.run(5)
        lose(d1, R1, R3)
        site.run(BOUND + 3)
        assert site.list_holders() == [d2]
        assert site.list_holders(GATEWAY) == [d2]


def test_the_address_owner_still_goes_to_fault():
    with start(TRACK, rest=files.script("app", YIELD), link=None, priorities=(255, 100)) as site:
        d1, _d2 = site.directors
        d1.failing_scripts.add("app")
        site.run(3)
        assert read_instance(d1)["state"] == "FAULT"


def test_a_failure_ends_a_takeover_but_a_later_takeover_overrides_it():
    with start("nopreempt", TRACK, rest=files.script("app", YIELD)) as site:
        d1, d2 = site.directors
        assert d2.request("takeover")["ok"]
        d2.failing_scripts.add("app")
        site.run(2)
        assert site.list_holders() == [d1]
        assert d2.read_status()["vrrp"]["mastership"] == {}
        assert d2.request("takeover")["ok"]
        site.run(5)
        assert site.list_holders() == [d2]
        assert d2.list_problems() == ["tracked-failing"]
