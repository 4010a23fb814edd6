# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how many connections a failure would lose now, from a sample of the serving director's connections."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice
from typing import TYPE_CHECKING, Callable, TextIO

from .. import slices
from ..ipvs import connections, transfer
from .transfer_io import read_lines

if TYPE_CHECKING:
    from ..loop import Loop

EVERY = 60.0
"""Seconds from one sample to the next."""
MOST = 500
"""The size of a sample. The kernel lists connections in hash order, so the first ones are a random sample."""
LATER = 5.0
"""Seconds to wait before the comparison, because the sync daemon sends connections in batches."""
REST = 20
"""After a comparison, samples are ignored for so many times its duration: a large table takes long to read."""
MIN_MISSING, MIN_MISSING_SHARE = 10, 0.5
"""From how many missing connections of a sample, and from which part of it, the sync daemons count as not working."""
_STEP = 50


def sample(file: TextIO) -> tuple[transfer.Key, ...]:
    """The keys of some established connections."""
    with file:
        established = (
            one for one in connections.read(islice(file, connections.MAX_QUICK_LINES)) if one.state == "ESTABLISHED"
        )
        return tuple(map(transfer.key, islice(established, MOST)))


class SyncSampler:
    """Compares samples with this kernel's connections. `share`: the missing part of the last sample, None at first."""

    def __init__(self, loop: Loop, table: Callable[[], TextIO]) -> None:
        self._loop, self._table = loop, table
        self.share: float | None = None
        self.is_failing = False
        """Whether so much of the last sample is missing that the sync daemons cannot be working."""
        self._next = float("-inf")

    def compare_later(self, keys: Sequence[transfer.Key]) -> None:
        """Compare with a sample from the serving director."""
        wanted = set(keys[:MOST])
        if not wanted:
            self.is_failing = False
        elif self._loop.now() >= self._next:
            self._next = float("inf")
            self._loop.wake(self, self._loop.now() + LATER, lambda _now: self._compare(wanted))

    def _compare(self, wanted: set[transfer.Key]) -> None:
        count, begun = len(wanted), self._loop.now()

        def steps() -> Iterator[bool]:
            for number, one in enumerate(connections.read(read_lines(self._table))):
                wanted.discard(transfer.key(one))
                if number % _STEP == 0:
                    yield False

        def done() -> None:
            self.share = len(wanted) / count
            self.is_failing = len(wanted) >= MIN_MISSING and self.share >= MIN_MISSING_SHARE
            self._next = self._loop.now() + REST * (self._loop.now() - begun)

        slices.work(self._loop, self, steps(), done)
