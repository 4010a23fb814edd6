# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients are divided by weight, and only those of a director that leaves or returns move."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.shares.agreement import CELLS, divide

THREE = {"10.0.0.1": 1, "10.0.0.2": 1, "10.0.0.3": 1}


@pytest.mark.parametrize(
    "weights",
    [THREE, {"10.0.0.1": 3, "10.0.0.2": 1}, {f"192.0.2.{last}": 1 for last in range(8)}, {"a": 10, "b": 5, "c": 5}],
)
def test_everybody_has_its_part(weights: dict[str, int]) -> None:
    parts, total = divide(weights), sum(weights.values())
    assert sum(map(len, parts.values())) == CELLS
    assert len(frozenset().union(*parts.values())) == CELLS
    for name, weight in weights.items():
        assert len(parts[name]) * total == pytest.approx(CELLS * weight, rel=0.1)


def test_a_director_without_weight_has_no_clients() -> None:
    assert divide({**THREE, "10.0.0.4": 0}) == divide(THREE)
    assert divide({}) == {}


@given(st.dictionaries(st.sampled_from([f"10.0.0.{n}" for n in range(9)]), st.integers(1, 4), min_size=2), st.data())
def test_only_the_clients_of_the_one_that_leaves_move(weights: dict[str, int], data: st.DataObject) -> None:
    gone = data.draw(st.sampled_from(sorted(weights)))
    before, after = divide(weights), divide({name: weight for name, weight in weights.items() if name != gone})
    assert all(before[name] <= after[name] for name in after)
