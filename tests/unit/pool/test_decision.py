# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the first server of a pool gets in each situation, and the reasons that it is given."""

from __future__ import annotations

from dataclasses import replace

import pages
import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason

from lvs_agent.pool.decision import RULES, Circumstances, Pin, decide
from lvs_agent.pool.drain import DrainState
from lvs_agent.pool.state import Pool, Server, Verdict, begin_slow_start, initial_state, step, with_load
from lvs_agent.pool.weights import LoadEffect

A, B, C = (Server(name, 100, checks=frozenset({"check"})) for name in "abc")
POOL, INHIBITING = Pool((A, B, C)), Pool((replace(A, inhibit=True), B, C))
LIGHT = Pool((replace(A, weight=1), replace(B, weight=3)), slow_start=60, has_relative_weights=True)
DRAINED, CUT_OFF = ({"a": state} for state in (DrainState.DRAINING, DrainState.CUT_OFF))


def decide_first(pool=POOL, failed="", load=None, check_weight=None, **circumstances):
    state = initial_state(pool, {})[0]
    verdicts = [Verdict(name, "check", up=False) for name in failed]
    state = step(pool, state, [Verdict("a", "check", up=True, weight=check_weight), *verdicts])[0]
    state = begin_slow_start(state, "a", now=0.0) if pool.slow_start else state
    state = with_load(state, "a", load) if load else state
    weight, limit, reasons = decide(pool, state, 15.0, Circumstances(**circumstances))["a"]
    return weight, limit, " ".join(reason.value for reason in reasons)


@pytest.mark.parametrize(
    ("situation", "weight", "limit", "reasons"),
    [
        ({}, 100, None, ""),
        ({"failed": "a"}, None, None, "down"),
        ({"failed": "a", "pool": INHIBITING}, 0, None, "down"),
        ({"failed": "a", "pool": replace(POOL, floor=3)}, 100, None, "kept"),
        ({"failed": "b", "pool": replace(POOL, quorum=300, sorry="s")}, None, None, "no-quorum"),
        ({"pool": Pool((B, replace(A, backup=True)), failover_threshold=100)}, None, None, "waits"),
        ({"check_weight": 7}, 7, None, "check-weight"),
        ({"pool": Pool((replace(A, override=40), B)), "load": LoadEffect(50)}, 20, None, "runtime-weight load"),
        ({"load": LoadEffect(drain=True)}, 0, None, "load-drain"),
        ({"load": LoadEffect(max_connections=9)}, 100, 9, "load-limit"),
        ({"pool": replace(POOL, slow_start=60)}, 25, None, "slow-start"),
        ({"pool": LIGHT}, 5, None, "scaled slow-start"),
        ({"pool": replace(LIGHT, has_relative_weights=False)}, 1, None, "slow-start"),
        ({"failed": "a", "left_dns": "a"}, 0, None, "down left-dns"),
        ({"drains": DRAINED}, 0, None, "drained"),
        ({"drains": DRAINED, "failed": "a"}, None, None, "down drained"),
        ({"drains": CUT_OFF}, None, None, "drained cut-off"),
        ({"broken_paths": "a"}, 0, None, "broken-path"),
        ({"broken_paths": "a", "failed": "bc"}, 100, None, ""),
        ({"stalled": "a"}, 100, 1, "stalled"),
        ({"stalled": "ab"}, 100, None, ""),
        ({"stalled": "a", "with_threshold": "b"}, 100, None, ""),
        ({"failed": "a", "pool": INHIBITING, "moves_flows": True}, None, None, "down flows-moved"),
        ({"failed": "abc", "pool": INHIBITING, "moves_flows": True}, 0, None, "down"),
        ({"failed": "a", "pool": INHIBITING, "giving_errors": "a"}, None, None, "down clients-moved"),
        ({"pool": INHIBITING, "giving_errors": "a"}, 100, None, ""),
        ({"pin": Pin("b")}, 0, None, "local-node"),
        ({"pin": Pin("b", removes_others=True)}, None, None, "local-node"),
        ({"pin": Pin("a"), "failed": "a", "drains": DRAINED}, 100, 0, "down drained local-node"),
        ({"pin": Pin("a", needs_weight=True), "failed": "a"}, None, None, "down"),
    ],
)
def test_a_situation_gives_its_weight_limit_and_reasons(situation, weight, limit, reasons):
    assert decide_first(**situation) == (weight, limit, reasons)


@pytest.mark.parametrize(("now", "weights"), [(0, [1, 60]), (30, [10, 60]), (60, [1, 3])])
def test_a_weight_of_1_starts_slowly_and_ends_with_the_weights_of_the_file(now, weights):
    state = begin_slow_start(initial_state(LIGHT, {})[0], "a", now=0.0)
    assert [decision.weight for decision in decide(LIGHT, state, now).values()] == weights


def test_every_reason_has_a_rule():
    assert {reason for reason, _rule in RULES} == set(ServerReason)


def test_the_manual_explains_every_reason():
    page = pages.read("troubleshooting#why-a-server-has-its-weight")
    assert [reason for reason in ServerReason if f"| `{reason.value}` |" not in page] == []
