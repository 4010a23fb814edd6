# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors whose reports arrive in any order: no client is ever accepted by two, and in the end each by one."""

from __future__ import annotations

import collections
import itertools

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.peers import gate, hold, takeover
from lvs_agent.shares import beacon, fallback, machine
from lvs_agent.shares.agreement import CELLS, ShareState
from lvs_agent.shares.fallback import Election
from lvs_agent.shares.machine import Inputs, Phase, Share

NAMES = ("a", "b", "c")
TIMEOUT = 5.0


class Directors:
    """Three directors, what each last heard of the others, and the reports on their way."""

    def __init__(self) -> None:
        self.shares = {name: Share() for name in NAMES}
        self.weights, self.master, self.now = dict.fromkeys(NAMES, 1), "a", 0.0
        self.heard = {name: {} for name in NAMES}
        self.queues = collections.defaultdict(collections.deque)

    def decide(self, name: str) -> None:
        election = Election("MASTER" if name == self.master else "BACKUP")
        flags = {"willing": True, "unlinked_claim": False, "unlinked_master": False}
        heard = {"others": self.heard[name], "leader_at": 0.0, "election_timeout": TIMEOUT}
        inputs = Inputs(name, name, election, self.weights[name], **flags, **heard)
        self.shares[name] = machine.step(self.shares[name], inputs, self.now)
        for other in self.shares.keys() - {name}:
            self.queues[name, other].append(self.shares[name].report)
        cells = [share.cells for share in self.shares.values()]
        assert len(frozenset().union(*cells)) == sum(map(len, cells))

    def deliver(self, sender: str, receiver: str) -> None:
        if self.queues[sender, receiver]:
            self.heard[receiver][sender] = self.queues[sender, receiver].popleft()
            self.decide(receiver)

    def settle(self) -> None:
        for _turn in range(5):
            for sender, receiver in itertools.permutations(self.shares, 2):
                self.decide(sender)
                self.heard[receiver][sender] = self.shares[sender].report
        self.queues.clear()

    def count(self) -> int:
        return sum(len(share.cells) for share in self.shares.values())


@pytest.fixture
def directors() -> Directors:
    return start()


def start() -> Directors:
    cluster = Directors()
    for name in NAMES:
        cluster.heard[name] = {other: ShareState(1, proposal="") for other in NAMES if other != name}
    cluster.settle()
    return cluster


def test_all_clients_are_served_by_one_each(directors) -> None:
    assert directors.count() == CELLS
    assert all(share.agreed and share.cells for share in directors.shares.values())


def test_those_of_a_dead_one_are_taken_and_the_others_stay(directors) -> None:
    before, directors.master = dict(directors.shares), "b"
    del directors.shares["a"], directors.heard["b"]["a"], directors.heard["c"]["a"]
    directors.settle()
    assert directors.count() == CELLS
    assert all(before[name].cells < share.cells for name, share in directors.shares.items())


def test_a_drained_one_gives_its_clients_away(directors) -> None:
    directors.weights["b"] = 0
    directors.decide("b")
    assert not directors.shares["b"].cells  # before anybody else takes them
    directors.settle()
    assert directors.count() == CELLS


def test_one_that_is_cut_off_takes_no_more_and_then_serves_nobody(directors) -> None:
    before, directors.heard["c"] = directors.shares["c"].cells, {}
    directors.decide("c")
    assert directors.shares["c"].cells == before  # it may be an election
    directors.now += TIMEOUT
    directors.decide("c")
    assert (directors.shares["c"].phase, directors.shares["c"].cells) == (Phase.ABSENT, frozenset())


@given(st.lists(st.tuples(st.sampled_from(NAMES), st.sampled_from(NAMES), st.integers(0, 3)), max_size=60))
def test_never_two_for_one_client(steps: list[tuple[str, str, int]]) -> None:
    """Each step delivers the oldest report of one director to another, or changes a weight or the master."""
    directors = start()
    for sender, receiver, weight in steps:
        if sender != receiver:
            directors.deliver(sender, receiver)
        elif weight == 3:
            directors.master = sender
        else:
            directors.weights[sender] = weight
        directors.decide(sender)


@pytest.mark.parametrize(
    ("table", "states", "events"),
    [
        (machine.TABLE, Phase, machine.Situation),
        (fallback.TABLE, fallback.State, fallback.Input),
        (gate.TABLE, gate.State, gate.Event),
        (hold.TABLE, hold.State, hold.Event),
        (takeover.TABLE, takeover.State, takeover.Event),
    ],
)
def test_the_tables_of_the_link_are_complete(table, states, events) -> None:
    assert set(table) == set(itertools.product(states, events))


def test_beacons() -> None:
    sent = beacon.Beacon("192.168.100.100", "2001:db8:1111:2222:3333:4444:5555:6666", claims=True, has_key=True)
    assert beacon.decode(beacon.encode(sent)) == sent
    assert beacon.decode(b"10.0.0.100".ljust(46, b"\0")) == beacon.Beacon("10.0.0.100")
    assert beacon.decode(b"") == beacon.Beacon("")
