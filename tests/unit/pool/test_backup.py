# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who serves in a pool with backup servers, after any history of checks, drains, loads and reloads."""

from __future__ import annotations

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pool_entries import table_entries

from lvs_agent.pool import events, state
from lvs_agent.pool.weights import LoadEffect, LoadSettings

KEYS = ("a", "b", "c", "x", "y")
CHECK = frozenset({"check"})


@st.composite
def pools(draw):
    primaries = draw(st.integers(1, len(KEYS)))
    inhibit = draw(st.booleans())
    servers = tuple(
        state.Server(key, draw(st.integers(0, 2)), inhibit, CHECK, backup=at >= primaries, drained=draw(st.booleans()))
        for at, key in enumerate(KEYS)
    )
    return state.Pool(
        servers,
        quorum=draw(st.integers(1, 3)),
        hysteresis=draw(st.integers(0, 1)),
        sorry=draw(st.sampled_from([None, "sorry"])),
        floor=draw(st.integers(0, 2)),
        load_settings=LoadSettings(),
        failover_threshold=draw(st.integers(1, 100)) if primaries < len(KEYS) else None,
    )


VERDICTS = st.builds(lambda key, up: state.Verdict(key, "check", up), st.sampled_from(KEYS), st.booleans())
AGENT_DRAINS = st.tuples(st.sampled_from(KEYS), st.booleans())


def play(pool, history):
    """(pool, state, effects) at the start and after each event."""
    now, effects = state.initial_state(pool, {})
    yield pool, now, effects
    for event in history:
        if isinstance(event, state.Pool):
            failed = {key: each.failed for key, each in now.server_states.items()}
            (now, effects), pool = state.reload(now, event, failed, pool), event
        elif isinstance(event, state.Verdict):
            now, effects = state.step(pool, now, [event])
        else:
            now, effects = state.step(pool, state.with_load(now, event[0], LoadEffect(drain=event[1])), [])
        yield pool, now, effects


def serving(pool, now):
    entries = table_entries(pool, now)
    return {each.server for each in entries if each.weight and (each.sorry or not pool.by_key[each.server].drained)}


@given(pools(), st.lists(VERDICTS | VERDICTS | AGENT_DRAINS | pools(), max_size=15))
def test_the_right_servers_serve_and_each_switch_is_reported_once(first, history):
    counts = {events.BackupIn: 0, events.BackupOut: 0, events.SorryIn: 0, events.SorryOut: 0}
    for pool, now, effects in play(first, history):
        primaries = {each.key for each in pool.servers if not each.backup}
        up = {key for key, each in now.server_states.items() if each.up}
        able = {key for key in up if pool.by_key[key].weight and not pool.by_key[key].drained}
        able -= {key for key, load in now.loads.items() if load.drain}
        reached = len(primaries - up) / len(primaries) * 100 + 1e-9 >= (pool.failover_threshold or 100)
        if able - primaries and (reached or not now.quorum_up or not able & primaries):
            assert serving(pool, now) == able - primaries
        elif pool.sorry and not now.quorum_up:
            assert serving(pool, now) == {"sorry"}
        else:
            assert able & primaries <= serving(pool, now) <= primaries
        for effect in effects:
            counts[type(effect)] = counts.get(type(effect), 0) + 1
        assert counts[events.BackupIn] - counts[events.BackupOut] == now.backup_in
        assert not (now.backup_in and any(isinstance(effect, events.SorryIn) for effect in effects))


@given(pools(), st.lists(VERDICTS, max_size=15))
def test_backup_servers_change_neither_quorum_nor_floor_nor_the_table_while_idle(pool, history):
    alone = replace(pool, servers=tuple(each for each in pool.servers if not each.backup), failover_threshold=None)
    *_earlier, (_pool, now, _effects) = play(pool, history)
    *_earlier, (_pool, plain, _effects) = play(alone, [each for each in history if each.server in alone.by_key])
    assert (now.sum, now.quorum_up, now.held) == (plain.sum, plain.quorum_up, plain.held)
    assert now.backup_in or serving(pool, now) == serving(alone, plain)


@pytest.mark.parametrize(("threshold", "failures"), [(1, 1), (33, 1), (34, 2), (50, 2), (67, 3), (100, 3)])
def test_the_threshold_counts_servers(threshold, failures):
    servers = tuple(state.Server(key, 9 if key == "a" else 1, checks=CHECK, backup=key > "c") for key in KEYS)
    pool = state.Pool(servers, omega=True, failover_threshold=threshold)
    steps = list(play(pool, [state.Verdict(key, "check", up=False) for key in "abc"]))
    assert [now.backup_in for _pool, now, _effects in steps].index(True) == failures
    assert events.BackupOut in map(type, state.stop(pool, steps[-1][1]))
