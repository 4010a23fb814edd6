# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the fault matrix compares, adds and stores its cells."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[2]))
from bench.matrix import results
from bench.matrix.results import Cell, Key, Round


@pytest.mark.parametrize(
    ("ours", "theirs", "is_worse"),
    [
        (Cell(10, 1), Cell(10, 0, wait=9), True),
        (Cell(10, 0, wait=9, moves=3), Cell(10, 1), False),
        (Cell(100, 10), Cell(10, 2), False),
        (Cell(10, wait=1.6), Cell(10, wait=1), True),
        (Cell(10, wait=1.4), Cell(10, wait=1), False),
        (Cell(4, 4, hung=7), Cell(4, 4), True),
        (Cell(10, moves=1), Cell(10), True),
        (Cell(10, 1, misdirected=1), Cell(10, 5), True),
    ],
)
def test_which_cell_is_worse(ours, theirs, is_worse):
    assert ours.is_worse(theirs) is is_worse


def test_rounds_add_counts_and_keep_the_longest_times():
    rounds = [Round({"writes": cell}, None, 0, 0) for cell in (Cell(10, 1, 2, 5, 1, 1), Cell(20, 2, 3, 4, 1, 0))]
    assert results.add_rounds(rounds) == {"writes": Cell(30, 3, 3, 5, 2, 1)}


def test_a_run_replaces_only_its_own_results(tmp_path):
    crash, power = (Key("new", "DR", fault, "agent") for fault in ("crash", "power"))
    old, new = ([Round({"quiet": Cell(8, lost)}, ["server-down"], 0.1, 0.5, [])] for lost in (8, 0))
    for key, rounds in ((crash, old), (power, old), (crash, new)):
        results.save(tmp_path, key, rounds)
    assert results.load(tmp_path) == {crash: new, power: old}
