# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which instances a standby and a quorum by `floor` apply to, through reloads and new processes."""

from __future__ import annotations

import pytest

from lvs_agent.peers_process.comparison import Comparison

from .cloud import Cloud, write_instance
from .directors import files
from .directors.instant import simulation

GROUP = "vrrp_sync_group G {\ngroup {\nV\nW\n}\n}\n"
CHECK = "@lvs_agent vrrp_track_check pool {\n@lvs_agent quorum_of 192.0.2.80 80\n@lvs_agent }\n"
CHECK += files.service(80, [files.R1], files.own("floor 1"))
TRACK = "@lvs_agent track_check {\n@lvs_agent pool\n@lvs_agent }"


@pytest.fixture(autouse=True)
def _simulate():
    with simulation():
        yield


def write_two(priority, lines=""):
    return write_instance(priority, lines) + write_instance(priority, "", "W", 81)


def set_quorum(director, *, by_floor):
    director.lost_servers = {files.R1} if by_floor else set()


@pytest.mark.parametrize(("group", "priorities"), [("", [1, 200]), (GROUP, [1, 1])], ids=["alone", "group"])
def test_a_quorum_by_floor_moves_only_the_instances_that_track_it(group, priorities):
    cloud = Cloud(CHECK + group + write_two(200, TRACK), group + write_two(100))
    d1, d2 = cloud.directors
    cloud.run(10)
    set_quorum(d1, by_floor=True)
    cloud.run_until(lambda: 1 in d1.list_priorities(), 10)
    assert (cloud.run(5), d1.list_priorities(), len(d2.vips)) == (["d2"], priorities, priorities.count(1))
    d1.reload(CHECK + group + write_two(200))
    assert (cloud.run(5), d1.list_priorities(), d1.find_problems("vrrp", "last-resort")) == (["d1"], [200, 200], [])


@pytest.mark.parametrize(("group", "concerned"), [("", ["V"]), (GROUP, ["V", "W"])], ids=["alone", "group"])
def test_the_peers_process_learns_which_instances_a_quorum_by_floor_concerns(monkeypatch, group, concerned):
    """It compares only their own failures with those of the new master, when it decides whom to reset."""
    received = []
    monkeypatch.setattr(Comparison, "on_standings", lambda _self, standings: received.append(standings))
    cloud = Cloud(CHECK + group + write_two(200, TRACK), group + write_two(100), linked=True)
    cloud.run(10)
    set_quorum(cloud.directors[0], by_floor=True)
    cloud.run_until(lambda: any(standings.failing for standings in received), 10)
    instances = next(standings.instances for standings in received if standings.failing)
    failing = {name: standing.failing for name, standing in instances.items() if standing.failing}
    assert failing == {name: {("check", "pool")} for name in concerned}


@pytest.mark.parametrize(
    ("names", "group", "priorities"), [([], "", [1, 1]), (["V"], "", [1, 200]), (["V"], GROUP, [1, 1])]
)
def test_an_instance_that_a_reload_adds_joins_the_standby(names, group, priorities):
    cloud = Cloud(write_instance(200, ""), write_instance(100, ""))
    d1, d2 = cloud.directors
    cloud.run(10)
    d1.ask("standby", 60, names=names)
    cloud.run(5)
    d2.reload(group + write_two(100))
    d1.reload(group + write_two(200))
    assert (cloud.run(20), d1.list_priorities(), len(d2.vips)) == (["d2"], priorities, priorities.count(1))
    assert (cloud.run(45), d1.list_priorities()) == (["d1"], [200, 200])


@pytest.mark.parametrize(("last", "priorities"), [("standby", [1, 1]), ("end", [200, 200])])
def test_an_instance_that_a_restart_adds_joins_the_standby(last, priorities):
    cloud = Cloud(write_instance(200, ""), write_two(100))
    d1, _d2 = cloud.directors
    cloud.run(10)
    for kind in ("standby", last):
        d1.ask(kind, None if kind == "standby" else 600)
        cloud.run(5)
    d1.restart(write_two(200))
    cloud.run(10)
    assert d1.list_priorities() == priorities


def test_a_new_process_keeps_the_standby_of_a_group_that_serves_as_the_last():
    cloud = Cloud(GROUP + write_two(200), GROUP + write_two(100))
    d1, d2 = cloud.directors
    cloud.run(10)
    d1.ask("standby")
    cloud.run(5)
    d2.cut_power()
    cloud.run(10)
    d1.replace_process("vrrp")
    assert (cloud.run(8), d1.list_priorities()) == (["d1"], [1, 1])


@pytest.mark.parametrize("version", ["", "version 3"])
def test_two_directors_in_standby_do_not_pass_the_vip_back_and_forth(version):
    cloud = Cloud(*(write_instance(each, f"nopreempt\n{version}") for each in (200, 100)))
    d1, d2 = cloud.directors
    cloud.run(10)
    d1.ask("standby")
    cloud.run(5)
    d2.cut_power()
    cloud.run(10)
    d2.start()
    d2.ask("standby")
    assert (cloud.run(100), len(cloud.takeovers)) == (["d1"], 3)
    d2.ask("end")
    assert cloud.run(11) == ["d2"]


@pytest.mark.parametrize("lines", ["", "nopreempt"])
def test_a_quorum_by_floor_on_all_directors_moves_nothing_until_the_master_is_impaired(lines):
    cloud = Cloud(*(CHECK + write_instance(each, f"{TRACK}\n{lines}") for each in (200, 100)))
    for by_floor in (False, True):
        for director in cloud.directors:
            set_quorum(director, by_floor=by_floor)
        cloud.run(30)
    assert (cloud.run(30), len(cloud.takeovers)) == (["d1"], 1)
    cloud.directors[0].set_ipvs(present=False)
    assert cloud.run(4) == ["d2"]


@pytest.mark.parametrize("lines", ["", "nopreempt", "version 3"])
@pytest.mark.parametrize(
    ("priority", "by_floor", "in_standby", "holder"),
    [
        (1, [], False, "d2"),
        (100, ["d1", "d2"], False, "d2"),
        (100, ["d2"], False, "d1"),
        (100, [], True, "d1"),
        (1, [], True, "d1"),
    ],
    ids=["configured", "all fail open", "it fails open", "in standby", "configured and in standby"],
)
def test_standby_fails_only_if_a_successor_with_priority_1_is_worse(lines, priority, by_floor, in_standby, holder):
    cloud = Cloud(*(CHECK + write_instance(each, f"{TRACK}\n{lines}") for each in (200, priority)))
    d1, d2 = cloud.directors
    cloud.run(10)
    for director in cloud.directors:
        set_quorum(director, by_floor=director.name in by_floor)
    if in_standby:
        d2.ask("standby")
    assert cloud.run(10) == ["d1"]
    answers = d1.ask("standby")
    assert (cloud.run(30), [answer["ok"] for answer in answers]) == ([holder], [holder == "d2"])


def test_standby_fails_towards_a_director_in_standby_that_has_a_longer_interval():
    cloud = Cloud(write_instance(200, "version 3"), write_instance(100, "version 3\nadvert_int 4"))
    d1, d2 = cloud.directors
    cloud.run(20)
    d2.ask("standby")
    cloud.run(1)
    answers = d1.ask("standby")
    assert (cloud.run(30), [answer["ok"] for answer in answers]) == (["d1"], [False])
