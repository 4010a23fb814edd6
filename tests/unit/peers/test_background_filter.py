# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A packet filter is changed in a thread: the loop goes on, and a failed change is tried again."""

from __future__ import annotations

import queue

import pytest

from lvs_agent.loop import Loop
from lvs_agent.peers.takeover_filter import TakeoverFilter
from lvs_agent.peers_process import background_filter
from lvs_agent.worker_io import Worker

FIRST, SECOND, THIRD = (TakeoverFilter((f"192.0.2.{last}",)) for last in (1, 2, 3))


class Bench:
    """Rules whose changes last until the test gives their result."""

    def __init__(self) -> None:
        self.loop, self.results, self.changes = Loop(), queue.Queue(), []
        self.worker = Worker(self.loop)
        self.filter = background_filter.BackgroundFilter(self.loop, self.worker, self)

    def set(self, wanted) -> bool:
        self.changes.append(wanted)
        return self.results.get(timeout=60)

    def remove(self) -> bool:
        return self.set(None)

    def finish(self, *results: bool) -> None:
        for result in results:
            self.results.put(result)
        deadline = self.loop.now() + 60
        while not self.results.empty() and self.loop.now() < deadline:
            self.loop.turn(0.01)
        self.worker.close()


@pytest.fixture
def bench():
    bench = Bench()
    yield bench
    bench.loop.close()


def test_only_the_last_of_the_waiting_changes_is_made(bench):
    seen = []
    for wanted in (FIRST, SECOND, THIRD):
        bench.filter.set(wanted)
    bench.filter.when_applied(lambda: seen.extend(bench.changes))
    bench.loop.turn(0)
    assert not seen
    bench.finish(True, True)
    assert seen == [FIRST, THIRD]


@pytest.mark.parametrize("wanted", [FIRST, None])
def test_a_failed_change_is_tried_again(bench, monkeypatch, wanted):
    monkeypatch.setattr(background_filter, "RETRY_INTERVAL", 0.0)
    bench.filter.set(wanted)
    bench.finish(False, False, True)
    assert bench.changes == [wanted] * 3


def test_an_end_waits_for_the_removal(bench):
    bench.filter.set(FIRST)
    bench.filter.close()
    bench.results.put(True)
    bench.results.put(True)
    bench.worker.close()
    assert bench.changes == [FIRST, None]
