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


def take_notices(director, kind="INSTANCE"):
    """Return the states that `notify` has got since the last call."""
    calls = [argv[1:] for _time, argv in director.scripts_run if argv[1:2] == (kind,)]
    director.scripts_run[:] = [run for run in director.scripts_run if run[1][1:2] != (kind,)]
    return [state for _kind, _name, state, _priority in calls]


NOTIFY = 'notify "/bin/true"'


@pytest.mark.parametrize("link", ["eth0", None])
def test_scripts_are_told_fault_unless_the_host_keeps_the_vip(link):
    fault = 'notify_fault "/bin/true paged"'
    with start("nopreempt", TRACK, NOTIFY, fault, rest=files.script("app", YIELD), link=link) as site:
        d1, d2 = site.directors

        def run_and_take():
            site.run(10)
            return take_notices(d1), take_notices(d2)

        run_and_take()
        d1.failing_scripts.add("app")
        assert run_and_take() == (["BACKUP", "FAULT"], ["MASTER"])
        assert [argv for _time, argv in d1.scripts_run].count(("/bin/true", "paged")) == 1
        d2.failing_scripts.add("app")
        assert run_and_take() == ([], [])
        d1.failing_scripts.clear()
        recovered, replaced = run_and_take()
        assert (recovered[-1], replaced) == ("MASTER", ["BACKUP", "FAULT"])
        d1.cut_power()
        assert run_and_take() == ([], ["MASTER"])
        d2.failing_scripts.clear()
        assert run_and_take() == ([], [])


@pytest.mark.parametrize("event", [lambda host: host.reload(), lambda host: host.kill("vrrp")], ids=["reload", "crash"])
def test_a_backup_is_told_once_of_a_lasting_failure_and_of_its_end(event):
    rest = files.script("app", YIELD, files.own("yield_after 3"))
    with start("nopreempt", TRACK, NOTIFY, rest=rest, link=None) as site:
        backup = site.directors[1]
        assert take_notices(backup) == ["BACKUP"]
        backup.failing_scripts.add("app")
        site.run(1.1)
        backup.failing_scripts.clear()
        site.run(10)
        assert take_notices(backup) == []
        backup.failing_scripts.add("app")
        site.run(10)
        event(backup)
        site.run(10)
        assert take_notices(backup) == ["FAULT"]
        backup.failing_scripts.clear()
        site.run(20)
        assert take_notices(backup) == ["BACKUP"]


def test_a_sync_group_and_all_its_members_are_told_fault():
    def write_rest(priority):
        gateway = files.instance(priority, "nopreempt", NOTIFY, name="GW", address=GATEWAY)
        group = files.block("vrrp_sync_group G", files.block("group", "V", "GW"), NOTIFY)
        return files.script("app", YIELD) + group + gateway

    with start("nopreempt", TRACK, rest=write_rest, link=None) as site:
        d1 = site.directors[0]
        for failing, notices in (({"app"}, ["BACKUP", "FAULT"]), (set(), ["BACKUP"])):
            d1.scripts_run.clear()
            d1.failing_scripts = failing
            site.run(10)
            assert (take_notices(d1), take_notices(d1, "GROUP")) == (notices, notices)
