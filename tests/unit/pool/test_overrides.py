# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Weights at run time: requests, and what they do to the table."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.drain.commands import apply_changes, plan_changes
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import WEIGHT, Key
from hypothesis import given
from hypothesis import strategies as st
from pool_entries import table_entries

from lvs_agent.checker_process.ledger_keeper import select_weights
from lvs_agent.control import requests
from lvs_agent.plan import checks as plan_checks
from lvs_agent.plan import table_diff
from lvs_agent.plan.requested import with_weights
from lvs_agent.pool import state
from lvs_agent.pool.weights import LoadEffect

TEXT = """virtual_server 192.0.2.1 80 {
 protocol TCP
 lvs_sched wrr
 quorum 20
 sorry_server 10.0.0.9 80
 @lvs_agent agent_check 3333
 real_server 10.0.0.1 80 {
  weight 10
 }
 real_server 10.0.0.2 80 {
  weight 10
 }
}
virtual_server 192.0.2.1 443 {
 protocol TCP
 lvs_sched rr
 real_server 10.0.0.1 443 {
 }
}
"""
DOCUMENT = conf.read(TEXT, "x").document
PLAN = plan_checks.plan(DOCUMENT)
WEB = "[192.0.2.1]:tcp:80"
FILE_WEIGHTS = {("10.0.0.1", 80): 10, ("10.0.0.2", 80): 10, ("10.0.0.1", 443): 1}
TARGETS = st.tuples(st.sampled_from(["10.0.0.1", "10.0.0.2", "10.0.0.9"]), st.sampled_from([None, 80, 443]))


def table_of(planned):
    return plan_checks.build_table(planned, plan_checks.starting_states(planned))


def weights_of(planned):
    return {each.key: each.weight for entry in table_of(planned).values() for each in entry.destinations}


@given(st.lists(st.tuples(TARGETS, st.none() | st.integers(1, state.MAX_WEIGHT)), max_size=8))
def test_each_server_has_the_weight_of_the_last_request_that_named_it(history):
    """The quorum of 20 is never lost by that, and the sorry server never gets a weight."""
    kept, planned, expected = {}, PLAN, dict(FILE_WEIGHTS)
    for (address, port), weight in history:
        ports = [number for server, number in FILE_WEIGHTS if server == address]
        command = kept, Key(WEIGHT, address, port or 0), weight, ports
        if weight is None and port not in (None, *ports) and Key(WEIGHT, address) in kept:
            with pytest.raises(ValueError, match="reset it without a port"):
                plan_changes(*command)
            continue
        kept = apply_changes(kept, plan_changes(*command))
        planned = with_weights(planned, select_weights(kept))
        named = [key for key in expected if key[0] == address and port in (None, key[1])]
        expected.update({key: weight or FILE_WEIGHTS[key] for key in named})
        assert weights_of(planned) == expected
    assert with_weights(planned, {}) == PLAN


@pytest.mark.parametrize(
    ("verdict", "share", "expected"),
    [
        ({"up": True}, 100, [40]),
        ({"up": True}, 50, [20]),
        ({"up": True, "weight": 3}, 100, [40]),
        ({"up": True, "weight": 0}, 100, [0]),
        ({"up": True, "delta": -10}, 100, [0]),
        ({"up": False}, 100, []),
    ],
)
def test_checks_and_load_agents_still_count(verdict, share, expected):
    pool = state.Pool((state.Server("a", 10, override=40),))
    before = state.with_load(state.initial_state(pool, {})[0], "a", LoadEffect(share))
    after, _effects = state.step(pool, before, [state.Verdict("a", "check", **verdict)])
    assert [entry.weight for entry in table_entries(pool, after)] == expected


def test_a_restart_and_diff_take_the_weight_for_neither_load_nor_drift():
    planned = with_weights(PLAN, {("10.0.0.2", None): 4})
    assert plan_checks.known_shares(planned.services[WEB], table_of(planned)) == {}
    running = table_diff.Running.of(table_diff.places(DOCUMENT))
    rows = [{"server": "10.0.0.2", "weight": 4}]
    assert table_diff.changes(DOCUMENT, table_of(planned), running, weights=rows) == []
    assert len(table_diff.changes(DOCUMENT, table_of(planned), running)) == 1


@pytest.mark.parametrize("fields", [{}, *({"weight": each} for each in (0, -1, 1 << 31, 1.5, True, "5"))])
def test_a_wrong_weight_is_refused(fields):
    with pytest.raises(ValueError, match="from 1 to 2147483647; to send a server no connections, drain it"):
        requests.CHILDREN["weight"][1]({"server": "10.0.0.1", **fields})
