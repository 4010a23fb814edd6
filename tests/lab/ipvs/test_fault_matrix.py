# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A few cells of the fault matrix (tests/bench/matrix), for the agent with the recommended keywords."""

from __future__ import annotations

import functools
import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[2]))
from bench.matrix.clients import WORKLOADS
from bench.matrix.contenders import OURS, read_contenders
from bench.matrix.faults import FAULTS
from bench.matrix.trial import Conditions, run_trial

pytestmark = pytest.mark.uml(limit=300)

PATIENCE = 40
CELLS = [
    # The fault, the workload, a count of its cell, and the value. Each fault takes about 20 s, a further cell nothing.
    ("slow", "requests", "lost", 0),
    ("slow", "downloads", "lost", 0),
    ("checks", "requests", "lost", 0),
    ("checks", "downloads", "lost", 0),
    ("crash", "downloads", "lost", 0),
    ("crash", "heartbeats", "lost", 0),
    ("crash", "quiet", "lost", 0),
]


@functools.cache
def measure(fault):
    """The directors have only the services that the fault's cells need."""
    kinds = sorted({WORKLOADS[workload].kind for name, workload, _count, _value in CELLS if name == fault})
    conditions = Conditions(kinds=tuple(kinds), patience=PATIENCE, is_young=True)
    logs = {}
    rounds = run_trial(FAULTS[fault], {OURS: read_contenders()[OURS]}, conditions, logs.__setitem__)
    return rounds[OURS], logs[OURS]


@pytest.mark.parametrize(("fault", "workload", "count", "value"), CELLS)
def test_a_cell(fault, workload, count, value):
    result, log = measure(fault)
    print(log, result)
    assert result.cells[workload].total > 0
    assert getattr(result.cells[workload], count) == value
