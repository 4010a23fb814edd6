# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`floor` as a count and in percent: in the file, in YAML, and in a pool whose size changes."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.scalars import IntOrPercent
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import value_of
from hypothesis import given
from hypothesis import strategies as st
from pool_entries import table_entries

from lvs_agent.plan import checks as plan_checks
from lvs_agent.pool import state


def read(floor):
    servers = "".join(f"real_server 10.0.0.{number} 80 {{\n}}\n" for number in range(1, 6))
    backup = "@lvs_agent backup_real_server 10.0.0.9 80 {\n@lvs_agent }\n"
    text = f"virtual_server 192.0.2.80 80 {{\nprotocol TCP\n@lvs_agent floor {floor}\n{servers}{backup}}}\n"
    return conf.read(text, "keepalived.conf")


@pytest.mark.parametrize(("floor", "count"), [("2", 2), ("0%", 0), ("1%", 1), ("40%", 2), ("50%", 3), ("100%", 5)])
def test_a_percentage_of_the_primary_servers_is_rounded_up(floor, count):
    document = read(floor).document
    (service,) = plan_checks.plan(document).services.values()
    assert service.pool.floor_count == count
    assert value_of(IntOrPercent(0, 9), floor) == document.virtual_servers[0].floor


@pytest.mark.parametrize(
    ("floor", "code"),
    [("101%", "out-of-range"), ("-1%", "out-of-range"), *((text, "not-a-number") for text in ("50 %", "%", "0.5%"))],
)
def test_a_wrong_percentage_is_refused(floor, code):
    assert [finding.code for finding in read(floor).findings if finding.level == "error"] == [code]


KEYS = st.sampled_from("abcdef")
EVENTS = st.lists(st.tuples(KEYS, st.booleans()) | st.frozensets(KEYS, min_size=1), max_size=30)


@given(st.integers(1, 100), EVENTS)
def test_neither_checks_nor_a_new_size_take_a_pool_below_its_floor(percent, events):
    def make_pool(keys):
        servers = tuple(state.Server(key, checks=frozenset({"check"})) for key in sorted(keys))
        return state.Pool(servers, floor_percent=percent)

    pool = make_pool("abcd")
    now, _effects = state.initial_state(pool, {})
    for event in events:
        if isinstance(event, frozenset):
            pool = make_pool(event)
            now, _effects = state.reload(now, pool, {key: one.failed for key, one in now.server_states.items()})
        elif event[0] in pool.by_key:
            now, _effects = state.step(pool, now, [state.Verdict(event[0], "check", event[1])])
        up = sum(one.up for one in now.server_states.values())
        assert len(table_entries(pool, now)) == now.sum == max(up, pool.floor_count)


@pytest.mark.parametrize(("floor", "warns"), [("50", True), ("5", False), ("50%", False)])
def test_a_floor_above_the_number_of_servers_gets_a_warning(floor, warns):
    assert any(finding.code == "floor-out-of-reach" for finding in read(floor).findings) is warns
