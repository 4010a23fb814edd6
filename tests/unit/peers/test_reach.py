# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who reaches fewer nodes outside gives way, after a while, and back again."""

from __future__ import annotations

import pytest

from lvs_agent.peers.reach import STEADY, Reach, judge


def after(looks: list[tuple[float, int, tuple[int, ...]]], reach: Reach = Reach()) -> list[bool]:  # noqa: B008 - frozen
    decisions = []
    for now, ours, others in looks:
        reach = judge(reach, ours, others, now)
        decisions.append(reach.gives_way)
    return decisions


@pytest.mark.parametrize(
    ("looks", "expected"),
    [
        ([(0, 1, (2,)), (1, 1, (2,)), (STEADY, 1, (2,))], [False, False, True]),
        ([(0, 1, (2,)), (1, 2, (2,)), (STEADY, 1, (2,)), (5, 1, (2,))], [False] * 4),  # a break begins anew
        ([(0, 0, (0,)), (9, 0, (0,))], [False, False]),  # all lose the gateway: nobody moves
        ([(0, 0, ()), (9, 0, ())], [False, False]),  # nobody answers: nobody has a say
        ([(0, 2, (1,)), (9, 2, (1, 0))], [False, False]),
        ([(0, 1, (1, 2)), (9, 1, (1, 2))], [False, True]),
    ],
)
def test_who_gives_way(looks: list[tuple[float, int, tuple[int, ...]]], expected: list[bool]) -> None:
    assert after(looks) == expected


def test_and_takes_back() -> None:
    gave = Reach(gives_way=True)
    assert after([(0, 2, (2,)), (1, 2, (2,)), (STEADY, 2, (2,))], gave) == [True, True, False]
    assert after([(0, 1, (2,)), (9, 1, (2,))], gave) == [True, True]
