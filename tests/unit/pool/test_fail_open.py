# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`fail_open`: who gets clients while no server passes its checks. Here a check's key is its kind of failure."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pool_entries import table_entries

from lvs_agent.pool import events, state
from lvs_agent.pool.fail_open import Gravity

PAGE, PORT, FILE = Gravity


def make_pool(keys="abc", sorry=None, **of_c):
    servers = [state.Server(key, inhibit=True, checks=frozenset(Gravity)) for key in keys]
    servers[-1] = replace(servers[-1], **of_c)
    threshold = 100 if servers[-1].backup else None
    return state.Pool(tuple(servers), sorry=sorry, failover_threshold=threshold, classify_failure=Gravity)


def list_serving(pool, current):
    return "".join(entry.server for entry in table_entries(pool, current) if entry.weight)


@pytest.mark.parametrize(
    ("pool", "failures", "serving"),
    [
        (make_pool(), {"a": PAGE, "b": PAGE}, "c"),
        (make_pool(), {"a": PAGE, "b": PAGE, "c": PAGE}, "abc"),
        (make_pool(), {"a": PAGE, "b": PAGE, "c": PORT}, "ab"),
        (make_pool(), {"a": PORT, "b": PORT, "c": FILE}, "ab"),
        (make_pool(), {"a": FILE, "b": FILE, "c": FILE}, ""),
        (make_pool(weight=0), {"a": PAGE, "b": PAGE}, "ab"),
        (make_pool(drained=True), {"a": PORT, "b": PORT, "c": PAGE}, "ab"),
        (make_pool(joining=True), {"a": PAGE, "b": PAGE, "c": PAGE}, "ab"),
        (make_pool(backup=True), {"a": PAGE, "b": PAGE}, "c"),
        (make_pool(backup=True), {"a": PAGE, "b": PAGE, "c": PAGE}, "ab"),
        (make_pool(sorry="s"), {"a": PAGE, "b": PORT, "c": PORT}, "a"),
        (make_pool(sorry="s"), {"a": PORT, "b": PORT, "c": PORT}, "s"),
    ],
)
def test_the_servers_with_the_mildest_failure_serve(pool, failures, serving):
    current, _effects = state.initial_state(pool, {})
    for server, check in failures.items():
        current, _effects = state.step(pool, current, [state.Verdict(server, check, up=False)])
    assert list_serving(pool, current) == serving


VERDICTS = st.tuples(st.sampled_from("abc"), st.sampled_from([PAGE, PORT]), st.booleans())


@given(st.lists(st.lists(VERDICTS, max_size=4) | st.none(), max_size=25))
def test_somebody_always_serves_and_scripts_know_who(batches):
    """None is a reload."""
    pool, reported = make_pool(), set("abc")
    current, _effects = state.initial_state(pool, {})
    for batch in batches:
        if batch is None:
            current, effects = state.reload(
                current, pool, {key: one.failed for key, one in current.server_states.items()}
            )
            assert not effects
        else:
            current, effects = state.step(pool, current, [state.Verdict(*one) for one in batch])
        for effect in effects:
            assert not isinstance(effect, events.QuorumDown)
            if isinstance(effect, events.ServerUp):
                reported.add(effect.server)
            elif isinstance(effect, events.ServerDown):
                reported.remove(effect.server)
        assert set(list_serving(pool, current)) == reported
        assert current.sum == len(reported) > 0
