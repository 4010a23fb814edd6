# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned switches between busy directors, whose answers and packet filters take seconds, in virtual time."""

from __future__ import annotations

import itertools

import pytest

from lvs_agent.peers import takeover

from .cluster import defects, faults
from .cluster.world import World
from .directors.files import VIP

TICK = 0.1


class Busy:
    """Two directors, and clients whose connections are idle, so that only the link transfers them."""

    def __init__(self, world):
        self.world, self.opened, self.unprotected, self._numbers = world, set(), [], itertools.count()
        world.run(15)

    @property
    def requests(self):
        return [when for director in self.world.directors for when in director.table_reads]

    def slow_down(self, answer_seconds, nft_seconds):
        for director in self.world.directors:
            director.table_seconds, director.nft_seconds = answer_seconds, nft_seconds

    def ask(self, name, kind):
        self.world.nodes[name].send_request(kind, seconds=3600)

    def is_filtering(self, name):
        return self.world.nodes[name].kernel.has_takeover_filter(VIP)

    def run(self, seconds, until=bool):
        """Open a connection at each tick, and note when the serving director would reset one."""
        for _tick in range(round(seconds / TICK)):
            self.world.run(TICK)
            kernel, number = self.world.machines[self.world.neighbour].kernel, next(self._numbers)
            kernel.connections.add(number)
            self.opened.add(number)
            if self.opened - kernel.connections and not self.is_filtering(self.world.neighbour):
                self.unprotected.append(self.world.now)
            if until():
                return

    def count_missing(self, name):
        return len(self.opened - self.world.machines[name].kernel.connections)


@pytest.fixture
def busy():
    with World(1, 2) as world:
        yield Busy(world)


def return_slowly(busy, answer_seconds, nft_seconds):
    busy.ask("d1", "standby")
    busy.run(10)
    busy.slow_down(answer_seconds, nft_seconds)
    busy.ask("d1", "end")
    busy.run(60, until=lambda: busy.world.neighbour == "d1")
    assert busy.world.neighbour == "d1"


@pytest.mark.parametrize("nft_seconds", [0.02, 1.5])
@pytest.mark.parametrize("answer_seconds", [0.0, 0.7, 2.8, 4.0, 8.0])
def test_a_return_gets_and_protects_every_connection(busy, answer_seconds, nft_seconds):
    return_slowly(busy, answer_seconds, nft_seconds)
    # nft renews the filter, and removes it and the guard of the backup
    busy.run(2 * answer_seconds + 3 * nft_seconds + takeover.SWITCH_DURATION + 0.5)
    assert not busy.count_missing("d1")
    assert not busy.unprotected
    assert not busy.world.machines["d1"].kernel.filters


def test_a_large_table_is_requested_once_more_and_does_not_keep_the_filter(busy):
    return_slowly(busy, 40.0, 0.02)
    moved_at = busy.world.now
    busy.run(takeover.MAX_SWITCH_DURATION + 4)
    assert not busy.world.machines["d1"].kernel.filters
    busy.run(150)
    assert not busy.count_missing("d1")
    assert len([when for when in busy.requests if when > moved_at]) == 1


def test_the_filter_does_not_wait_for_a_director_that_has_failed(busy):
    return_slowly(busy, 8.0, 0.02)
    busy.world.nodes["d2"].cut_power()
    busy.run(5)
    assert not busy.is_filtering("d1")


def stand_by(busy, seconds):
    busy.run(5)
    busy.ask("d1", "standby")
    busy.run(seconds, until=lambda: busy.world.neighbour == "d2")
    assert busy.world.neighbour == "d2"


@pytest.mark.parametrize("nft_seconds", [0.02, 1.5, 4.0])
@pytest.mark.parametrize("answer_seconds", [0.0, 1.2, 2.2, 2.8, 4.0])
def test_a_standby_waits_for_the_filter_and_shows_until_when_its_table_is_needed(busy, answer_seconds, nft_seconds):
    busy.slow_down(answer_seconds, nft_seconds)
    stand_by(busy, takeover.STANDBY_FETCH_TIMEOUT + 1)
    busy.run(0.2)
    busy.run(takeover.MAX_SWITCH_DURATION - 1, until=lambda: not list_fetching(busy))
    assert not list_fetching(busy)
    assert not busy.count_missing("d2")
    assert not busy.unprotected


def list_fetching(busy):
    return busy.world.nodes["d1"].peek("peers")["handing_over_to"]


def test_a_standby_between_idle_directors_takes_the_skew_time(busy):
    stand_by(busy, 0.7)


def test_a_director_that_does_not_fetch_delays_a_standby_only_for_a_while(busy):
    with defects.ignore_requests_to_fetch():
        stand_by(busy, takeover.STANDBY_FETCH_TIMEOUT + 1)
        busy.run(takeover.MAX_SWITCH_DURATION + 1)
    assert not list_fetching(busy)


@pytest.mark.parametrize(("name", "seconds"), [("d1", takeover.STANDBY_FETCH_TIMEOUT + 1), ("d2", 1)])
def test_a_standby_needs_no_peers_process(busy, name, seconds):
    faults.dead_peers(busy.world, name, "")
    stand_by(busy, seconds)


def test_the_end_of_a_delayed_standby_comes_after_it(busy):
    busy.slow_down(2.8, 1.5)
    busy.ask("d1", "standby")
    busy.run(1)
    busy.ask("d1", "end")
    busy.run(40)
    assert not busy.world.machines["d1"].asked
    assert busy.world.neighbour == "d1"
