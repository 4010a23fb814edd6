# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when notify scripts may start. Pure.

The scripts of one subject (an instance, sync group, service or real server) run one at a time, in the order of its
events. A subject that a reload adds may be one that the reload removes, under another name or port. Its first script
therefore waits for the scripts of the removed subjects. A job only ever waits for older jobs, so none can deadlock.
"""

from __future__ import annotations

import heapq
import itertools
from collections import deque
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from .job import Job


class _Entry(NamedTuple):
    position: int
    job: Job


class Queues:
    """All queues of one helper. Above `limit` waiting jobs, a queue drops its oldest one for each new one."""

    def __init__(self, limit: int) -> None:
        self.dropped = 0
        """The number of jobs dropped since no job was waiting."""
        self._limit = limit
        self._positions = itertools.count()
        self._queues: dict[str, deque[_Entry]] = {}  # the first entry is running, ready or blocked
        self._waiting = 0  # entries behind the first ones
        self._ready: deque[Job] = deque()
        self._blocked: list[_Entry] = []  # a heap
        self._retirements: dict[int, None] = {}  # positions of the queued jobs with `retires`, oldest first

    def add(self, job: Job) -> None:
        """Append a job to its queue."""
        entry = _Entry(next(self._positions), job)
        if job.retires:
            self._retirements[entry.position] = None
        queue = self._queues.setdefault(job.queue, deque())
        queue.append(entry)
        if len(queue) == 1:
            self._admit(entry)
        elif len(queue) > 2 and self._waiting >= self._limit and not job.retires:
            self._forget(queue[1])  # the latest state has to be notified, earlier ones may be skipped
            del queue[1]
            self.dropped += 1
        else:
            self._waiting += 1

    def take_ready(self) -> Job | None:
        """Return a job that may start now, if there is one. The caller reports its end with `finish`."""
        return self._ready.popleft() if self._ready else None

    def finish(self, name: str) -> None:
        """Record that the running job of a queue has ended."""
        queue = self._queues[name]
        self._forget(queue.popleft())
        if queue:
            self._waiting -= 1
            self._admit(queue[0])
        else:
            del self._queues[name]
        if not self._waiting:
            self.dropped = 0

    def has_waiting(self, name: str) -> bool:
        """Return whether a job waits for the running job of a queue."""
        return len(self._queues.get(name, ())) > 1

    def take_same_event(self, name: str) -> Job | None:
        """Remove and return the waiting job of a queue, if it is the only one and has `same_event`."""
        queue = self._queues[name]
        if len(queue) != 2 or not queue[1].job.same_event:
            return None
        self._waiting -= 1
        return queue.pop().job

    def _is_blocked(self, entry: _Entry) -> bool:
        oldest_retirement = next(iter(self._retirements), entry.position)
        return entry.job.after_retired and oldest_retirement < entry.position

    def _admit(self, entry: _Entry) -> None:
        if self._is_blocked(entry):
            heapq.heappush(self._blocked, entry)
        else:
            self._ready.append(entry.job)

    def _forget(self, entry: _Entry) -> None:
        self._retirements.pop(entry.position, None)
        while self._blocked and not self._is_blocked(self._blocked[0]):
            self._ready.append(heapq.heappop(self._blocked).job)
