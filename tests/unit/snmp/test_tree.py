# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tree of values: GET, GETNEXT and GETBULK as a plain sorted list would answer them."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.snmp.agentx import Kind, Oid, Pdu, Range
from lvs_agent.snmp.tree import Column, Tree, keyed, nested, numbered, scalar

TREE = Tree(
    [
        ((1, 1), (Column(1, Kind.OCTETS, lambda v: v), Column(4, Kind.INTEGER, lambda _v: True)), scalar("héllo")),
        ((1, 1, 3, 1), (Column(2, Kind.INTEGER, lambda v: v),), numbered([7, 8])),
        (
            (1, 2, 1),
            (Column(2, Kind.GAUGE, lambda v: v or None), Column(3, Kind.GAUGE, lambda v: v)),
            numbered([0, 5, 0]),
        ),
        ((1, 2, 2), (Column(1, Kind.GAUGE, lambda v: v),), nested([[1], [], [2, 3]], first=0)),
    ]
)
FLAT = {
    (1, 1, 1, 0): "héllo".encode(),
    (1, 1, 3, 1, 2, 1): 7,
    (1, 1, 3, 1, 2, 2): 8,
    (1, 1, 4, 0): 1,
    (1, 2, 1, 2, 2): 5,
    (1, 2, 1, 3, 1): 0,
    (1, 2, 1, 3, 2): 5,
    (1, 2, 1, 3, 3): 0,
    (1, 2, 2, 1, 0, 1): 1,
    (1, 2, 2, 1, 2, 1): 2,
    (1, 2, 2, 1, 2, 2): 3,
}


def following(start: Oid, end: Oid = (), *, include: bool = False) -> Oid | None:
    binding = TREE.following(Range(start, include, end))
    return None if binding.kind is Kind.END else binding.name


def test_a_walk_gives_everything_in_order() -> None:
    at: Oid = (1,)
    seen: dict[Oid, object] = {}
    while (binding := TREE.following(Range(at, False, ()))).kind is not Kind.END:
        seen[binding.name] = binding.value
        at = binding.name
    assert list(seen.items()) == list(FLAT.items())


@given(
    st.lists(st.integers(0, 5), max_size=7).map(tuple),
    st.booleans(),
    st.lists(st.integers(0, 5), max_size=7).map(tuple),
)
def test_what_follows_is_what_a_sorted_list_has(start: Oid, include: bool, end: Oid) -> None:
    wanted = next((name for name in FLAT if name > start or (include and name == start)), None)
    if wanted is not None and end and wanted >= end:
        wanted = None
    assert following(start, end, include=include) == wanted


@given(st.sampled_from(list(FLAT)) | st.lists(st.integers(0, 5), max_size=7).map(tuple))
def test_get_has_the_value_or_says_what_is_missing(name: Oid) -> None:
    binding = TREE.get(name)
    assert binding.name == name
    if name in FLAT:
        assert binding.value == FLAT[name]
    else:
        assert binding.kind in (Kind.NO_OBJECT, Kind.NO_INSTANCE)


def test_bulk_repeats_all_but_the_first_and_ends_with_the_view() -> None:
    asked = [Range((1, 1), False, ()), Range((1, 2, 1, 3), False, (1, 2, 2)), Range((1, 2, 2), False, ())]
    bindings = TREE.answer(Pdu.GET_BULK, 1, 9, asked)
    assert [each.name for each in bindings[:3]] == [(1, 1, 1, 0), (1, 2, 1, 3, 1), (1, 2, 2, 1, 0, 1)]
    assert len(bindings) == 1 + 2 * 4
    assert {each.kind for each in bindings[-2:]} == {Kind.END}


def test_an_empty_table_has_no_instance() -> None:
    tree = Tree([((1,), (Column(1, Kind.GAUGE, lambda v: v),), keyed({}))])
    assert tree.get((1, 1, 1)).kind is Kind.NO_INSTANCE
    assert tree.following(Range((1,), False, ())).kind is Kind.END


@pytest.mark.parametrize("value", [True, False])
def test_a_truth_is_one_or_two(value: bool) -> None:
    tree = Tree([((1,), (Column(1, Kind.INTEGER, lambda v: v),), scalar(value))])
    assert tree.get((1, 1, 0)).value == (1 if value else 2)
