# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Weights that follow the load: every limit holds, and nothing swings."""

from __future__ import annotations

import random
import sys

import load_model
import pytest

from lvs_agent.pool.weights import Load, LoadEffect, LoadSettings, after_answer, after_timeout


def follow(following, load, share, times, **words):
    for _time in range(times):
        load = after_answer(
            following, load, share, load.answered_at + 2, **{"drain": False, "max_connections": None, **words}
        )
    return load


def test_each_answer_goes_a_part_of_the_way():
    following = LoadSettings(damping=50, step=100, threshold=1)
    assert [follow(following, Load(), 20, times).applied for times in (1, 2, 3, 20)] == [60, 40, 30, 20]


def test_no_answer_moves_more_than_a_step():
    assert follow(LoadSettings(damping=0, step=10), Load(), 0, 1).applied == 90


@pytest.mark.parametrize("share", [0, -50, 5, 10**9])
def test_the_limits_hold_whatever_is_said(share):
    load = Load()
    for _time in range(200):
        load = follow(LoadSettings(floor=10), load, share, 1)
        assert 10 <= load.applied <= 100


def test_small_changes_are_not_made():
    following = LoadSettings(damping=0, step=100, threshold=5)
    load = follow(following, Load(), 50, 1)
    assert [follow(following, load, share, 1).applied for share in (46, 45, 55, 61, 62)] == [50, 45, 50, 50, 62]


def test_a_silent_agent_holds_and_then_the_files_weight_comes_back():
    following = LoadSettings(hold=10, step=10, damping=0)
    load = follow(following, Load(), 50, 5, drain=True, max_connections=9)
    assert after_timeout(following, load, load.answered_at + 9.9) == load
    later = after_timeout(following, load, load.answered_at + 10)
    assert (later.applied, later.drain, later.max_connections) == (60, False, None)
    for _time in range(4):
        later = after_timeout(following, later, load.answered_at + 20)
    assert later.applied == 100


@pytest.mark.parametrize(
    ("applied", "configured", "weight"),
    [
        (LoadEffect(), 100, 100),
        (LoadEffect(50), 100, 50),
        (LoadEffect(10), 1, 1),
        (LoadEffect(50), 0, 0),
        (LoadEffect(50, drain=True), 100, 0),
    ],
)
def test_the_weight_in_the_table(applied, configured, weight):
    assert applied.weight(configured) == weight


SETTLED, STEADY = 200, LoadSettings().threshold
"""Answers until the shares stand, and the percent by which they may still move."""


def simulated(seed, answers=250):
    """The shares that servers of random speed come to under a random load."""
    chance = random.Random(seed)
    speeds = [chance.choice((1, 1, 2, 3)) * chance.uniform(0.5, 1.5) for _server in range(chance.randint(2, 12))]
    load = chance.uniform(0.05, 1.2) * sum(speeds)
    delay, lasting = chance.randint(0, 3), chance.uniform(0, 0.8)
    return load_model.shares(speeds, load, delay, lasting, LoadSettings(), answers)


def restless(seeds):
    """(seed, percent) of the loads under which a share still moves by more than STEADY after it had time to settle."""
    for seed in seeds:
        moves = max(max(column) - min(column) for column in zip(*simulated(seed)[SETTLED:]))
        if moves > STEADY:
            yield seed, moves


def test_nothing_swings():
    assert list(restless(range(100))) == []


def test_the_manuals_picture_is_of_this_code():
    assert load_model.PICTURE.read_text() == load_model.picture()
    settled = {damping: load_model.slow_server(damping)[50:] for damping in (0, 90)}
    assert max(settled[0]) - min(settled[0]) > 15
    assert max(settled[90]) - min(settled[90]) <= LoadSettings().threshold


if __name__ == "__main__":  # python tests/unit/pool/test_load.py 10000
    unstable = list(restless(range(int(sys.argv[1]))))
    print(f"{len(unstable)} of {sys.argv[1]} loads swing: {unstable[:20]}")
