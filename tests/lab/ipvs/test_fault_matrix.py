# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A few cells of the fault matrix (tests/bench/matrix), for the agent with the recommended keywords."""

from __future__ import annotations

import functools
import sys
from pathlib import Path

import pytest
from netns import becomes

sys.path.append(str(Path(__file__).parents[2]))
from bench.matrix.clients import WORKLOADS
from bench.matrix.contenders import OURS, merge, read_contenders
from bench.matrix.faults import FAULTS
from bench.matrix.trial import Conditions, run_trial

pytestmark = pytest.mark.uml(limit=300)

PATIENCE = 40
CELLS = [
    # The fault, the workload, and the share of it that may be lost. Each fault takes about 20 s, a further cell nothing.
    ("slow3", "pages", 0.03),  # a hash loses 5 to 15%, because the slow server can do only half of its share
    ("slow3", "sessions", 0.03),
    ("checks", "requests", 0),
    ("checks", "downloads", 0),
    ("slow", "requests", 0),
    ("slow", "downloads", 0),
    ("crash", "heartbeats", 0),
    ("crash", "quiet", 0),
]
CRASH_WORKLOADS = ("requests", "downloads", "heartbeats", "quiet")


def run(fault, contender, workloads):
    """The directors have only the services that these workloads need."""
    kinds = sorted({WORKLOADS[workload].kind for workload in workloads})
    conditions = Conditions(kinds=tuple(kinds), patience=PATIENCE, is_young=True)
    logs = {}
    rounds = run_trial(fault, {OURS: contender}, conditions, logs.__setitem__)
    return rounds[OURS], logs[OURS]


@functools.cache
def measure(fault):
    workloads = CRASH_WORKLOADS if fault == "crash" else [workload for name, workload, _share in CELLS if name == fault]
    return run(FAULTS[fault], read_contenders()[OURS], workloads)


@pytest.mark.parametrize(("fault", "workload", "share"), CELLS)
def test_a_cell(fault, workload, share):
    result, log = measure(fault)
    print(log, result)
    assert result.cells[workload].total > 0
    assert result.cells[workload].lost <= share * result.cells[workload].total


def test_a_crash_costs_at_most_the_newest_connection():
    result, log = measure("crash")
    print(log, result)
    assert sum(result.cells[workload].lost for workload in CRASH_WORKLOADS) <= 1


def test_without_multicast_the_peer_link_saves_open_connections_from_a_crash():
    """The sync daemons run on `lo`, so their messages reach no other director."""
    ours, workloads = read_contenders()[OURS], ("heartbeats", "quiet")
    overrides = {
        "instance": {"unicast_peer": "directors"},
        "cluster": {"global_defs": {"lvs_sync_daemon": {"interface": "lo", "instance": "VI_1"}}},
    }
    open_connections = sum(WORKLOADS[workload].clients for workload in workloads)

    def crash_when_copied(trial):
        backup = trial.pairs[0].backup
        becomes(lambda: backup.read("/proc/thread-self/net/ip_vs_conn").count("ESTABLISHED"), open_connections)
        FAULTS["crash"].cause(trial)

    contender = ours._replace(settings=merge(ours.settings, overrides))
    result, log = run(FAULTS["crash"]._replace(cause=crash_when_copied), contender, workloads)
    print(log, result)
    assert [result.cells[workload].lost for workload in workloads] == [0, 0]
