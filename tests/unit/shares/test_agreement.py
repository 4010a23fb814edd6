# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors that tell one another their stands, in any order: no client is ever accepted by two, and in the end each by one."""

from __future__ import annotations

from typing import Optional

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.shares.agreement import CELLS, Share, ShareState, decide, parse_state

NAMES = ("a", "b", "c")
PATIENCE = 5.0


class Directors:
    """Three directors and what each last heard of the others."""

    def __init__(self) -> None:
        self.shares = {name: Share() for name in NAMES}
        self.weights = dict.fromkeys(NAMES, 1)
        self.master: Optional[str] = "a"
        self.heard: dict[str, dict[str, ShareState]] = {name: {} for name in NAMES}
        self.now = 0.0

    def look(self, name: str) -> None:
        own = ShareState(self.weights[name], master=name == self.master)
        self.shares[name] = decide(self.shares[name], name, own, self.heard[name], self.now, PATIENCE)

    def tell(self, teller: str, hearer: str) -> None:
        self.heard[hearer][teller] = self.shares[teller].stand
        self.look(hearer)

    def talk(self) -> None:
        """Until nobody has news."""
        for _turn in range(4):
            for teller in self.shares:
                self.look(teller)
                for hearer in self.shares:
                    if hearer != teller:
                        self.tell(teller, hearer)

    def lose(self, name: str) -> Share:
        lost = self.shares.pop(name)
        for heard in self.heard.values():
            heard.pop(name, None)
        return lost

    def counts(self) -> dict[str, int]:
        return {name: len(share.cells) for name, share in self.shares.items()}


def test_all_clients_are_served_by_one_each() -> None:
    directors = Directors()
    directors.talk()
    assert sum(directors.counts().values()) == CELLS
    assert all(share.agreed and share.cells for share in directors.shares.values())


def test_those_of_a_dead_one_are_taken_and_the_others_stay() -> None:
    directors = Directors()
    directors.talk()
    before = dict(directors.shares)
    directors.lose("a")  # the MASTER: the others go on while they elect another one
    directors.master = None
    directors.talk()
    assert sum(directors.counts().values()) == CELLS
    assert all(before[name].cells < share.cells for name, share in directors.shares.items())


def test_a_drained_one_gives_its_clients_away() -> None:
    directors = Directors()
    directors.talk()
    directors.weights["b"] = 0
    directors.look("b")
    assert not directors.shares["b"].cells  # before anybody else takes them
    assert sum(directors.counts().values()) < CELLS
    directors.talk()
    assert sum(directors.counts().values()) == CELLS


def test_one_that_is_cut_off_serves_nobody() -> None:
    directors = Directors()
    directors.talk()
    directors.heard["c"] = {}
    directors.look("c")
    assert directors.shares["c"].present  # it may be an election
    directors.now += PATIENCE
    directors.look("c")
    assert not directors.shares["c"].present
    assert not directors.shares["c"].cells


@given(st.lists(st.tuples(st.sampled_from(NAMES), st.sampled_from(NAMES), st.integers(0, 2)), max_size=40))
def test_never_two_for_one_client(news: list[tuple[str, str, int]]) -> None:
    """Each step: one director tells another one, which then may get another weight. What is told is heard at once."""
    directors = Directors()
    for teller, hearer, weight in news:
        if teller == hearer:
            directors.weights[teller] = weight
            directors.look(teller)
            for other in NAMES:
                if other != teller:
                    directors.heard[other][teller] = directors.shares[teller].stand
        else:
            directors.tell(teller, hearer)
        shares = [share.cells for share in directors.shares.values()]
        assert len(frozenset().union(*shares)) == sum(map(len, shares))


@pytest.mark.parametrize(
    "told", [None, [], {"weight": "1"}, {"weight": 11}, {"weight": True}, {"view": 1}, {"master": 1}]
)
def test_a_stand_of_another_form_is_refused(told: object) -> None:
    with pytest.raises(ValueError, match="share"):
        parse_state(told)


def test_a_stand_is_read_as_it_was_told() -> None:
    assert parse_state(ShareState(3, "x", master=True).told()) == ShareState(3, "x", master=True)
    assert parse_state({"weight": 2, "of a newer version": 1}) == ShareState(2)
