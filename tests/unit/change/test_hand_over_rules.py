# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a planned move of VIPs from d1 to d2."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.hand_over import (
    TURN_TIME,
    Departure,
    Maintenance,
    Results,
    Return,
    decide_steps,
)

TAKEOVER = {"host": "d2", "command": "takeover", "instances": ["V"], "successor": "d2"}
STANDBY = {"host": "d1", "command": "standby", "instances": ["V"], "successor": "d2"}
MOVED = [{"item": {"host": "d1"}, "linked": [], "had_clients": True, "mastered": ["V"]}]
LOST = [{"item": {"host": "d1"}, "unreachable": True, "msg": "no route to host"}]
MAINTENANCE = Maintenance("d1", ["d1", "d2"], known_faults=["old"])


def decide(hand_over, *, is_check_mode=False, **results):
    return decide_steps(hand_over, Results(**results), is_check_mode=is_check_mode)


def list_requests(requests):
    return [f"{request['host']} {request['state']}" for request in requests]


def judge(*faults):
    return {"maintenance": {"d1": {"faults": faults}}, "lines": ["the verdict"]}


@pytest.mark.parametrize(
    ("move", "there", "back"), [(TAKEOVER, "d2 master", "d2 standby"), (STANDBY, "d1 standby", "d1 master")]
)
def test_a_departure_asks_the_side_with_the_agent_and_is_undone_if_clients_fail(move, there, back):
    departure = Departure([move], ["d1", "d2"], {"d2": {}, "client": {}})
    steps = decide(departure, moved=MOVED, judged={"rejections": {}})
    assert list_requests(steps["moves"]) == [there]
    assert steps["examined"] == ["d1", "d2", "client"]
    assert (steps["undo"], steps["failure"]) == ([], "")
    steps = decide(departure, moved=MOVED, judged={"rejections": {"d1": "web fails"}})
    assert list_requests(steps["undo"]) == [back]
    assert steps["failure"] == "it keeps its engine, because clients failed at d2: web fails"


@pytest.mark.parametrize("move", [TAKEOVER, STANDBY])
def test_an_interrupted_upgrade_leaves_no_lasting_request(move):
    steps = decide(Departure([move], [], {}), moved=MOVED, judged={"rejections": {"d1": "web fails"}})
    for request in [*steps["moves"], *steps["undo"]]:
        assert request.get("timeout", 0) < request["duration"] <= TURN_TIME


@pytest.mark.parametrize("hand_over", [Departure([TAKEOVER], [], {}), Return("d1", [TAKEOVER], {"d2": {}}, "agent")])
def test_an_undo_that_fails_is_reported(hand_over):
    (warning,) = decide(hand_over, moved=MOVED, undone=LOST)["warnings"]
    assert warning.endswith("d1 did not move them back: no route to host")


def test_the_successor_gets_the_vips_again_if_the_new_engine_fails_the_clients():
    steps = decide(Return("d1", [TAKEOVER], {"d2": {}}, "agent"), probed=[{"failures": {"web": "web fails"}}])
    assert list_requests(steps["moves"]) == ["d1 elected", "d2 elected"]
    assert list_requests(steps["undo"]) == ["d2 master"]
    assert steps["failure"] == "web fails"


@pytest.mark.parametrize(
    ("hand_over", "results"),
    [
        (Return("d1", [TAKEOVER], {"d2": {}}, ""), {}),
        (Return("d1", [STANDBY], {"d2": {}}, "keepalived"), {}),
        (MAINTENANCE, {"moved": [{**MOVED[0], "had_clients": False}]}),
        (MAINTENANCE, {"moved": LOST}),
        (MAINTENANCE, {"moved": MOVED, "is_check_mode": True}),
    ],
)
def test_nothing_is_judged_if_the_play_gives_no_director_new_clients(hand_over, results):
    steps = decide(hand_over, **results)
    assert (steps["examined"], steps["verdict"]) == ([], "")


def test_a_maintenance_is_undone_only_for_a_new_fault():
    assert decide(MAINTENANCE, moved=MOVED, judged=judge("old"))["undo"] == []
    steps = decide(MAINTENANCE, moved=MOVED, judged=judge("old", "new"))
    assert steps["undo"] == [{"host": "d1", "state": "serving", "reclaim": ["V"]}]
    assert "It has taken them back" in steps["failure"]


def test_a_failed_undo_is_not_reported_as_done():
    steps = decide(MAINTENANCE, moved=MOVED, judged={"maintenance": {}}, undone=LOST)
    assert "Now no route to host" in steps["failure"]
    assert "d1 could not be examined" in steps["failure"]
