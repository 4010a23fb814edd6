# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two cells of the floating IP's fault matrix (tests/bench/floating), with real HAProxy."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from failover_pair import AGENT as COMMAND

sys.path.append(str(Path(__file__).parents[2]))
from bench.floating.clients import CONNECTIONS, REQUESTS, TLS_REQUESTS
from bench.floating.files import AGENT
from bench.floating.trial import run_trials

pytestmark = pytest.mark.netns(limit=120)

PROBLEMS = {"shared": set(), "multicast": {"adverts-relayed"}}
"""By fault: what `status` says at the end."""


@pytest.fixture(scope="module")
def results():
    finished = list(run_trials([(fault, AGENT) for fault in PROBLEMS], COMMAND, len(PROBLEMS)))
    return dict(zip(PROBLEMS, finished))


@pytest.mark.parametrize("fault", PROBLEMS)
def test_a_fault_that_spares_the_clients_costs_none_of_them(results, fault):
    result = results[fault]
    print(result.log)
    assert set(result.total) == {REQUESTS, TLS_REQUESTS, CONNECTIONS}
    assert sum(result.lost.values()) == 0
    assert (result.moves, result.without_holder, result.with_two_holders) == (0, 0, 0)
    assert result.problems >= PROBLEMS[fault]
