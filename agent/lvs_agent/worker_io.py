# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for slow programs in a thread, so that the loop goes on with its own work."""

from __future__ import annotations

import collections
import os
import select
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TYPE_CHECKING, Any, Callable, TypeVar

if TYPE_CHECKING:
    from .loop import Loop

_T = TypeVar("_T")


class Worker:
    """Does one piece of work after the other. The work must not use anything that the loop uses."""

    def __init__(self, loop: Loop) -> None:
        self._loop, self._thread = loop, ThreadPoolExecutor(1)
        self._pending: collections.deque[tuple[Future[Any], Callable[[Any], object]]] = collections.deque()
        self._reader, self._writer = os.pipe()
        loop.watch(self._reader, select.EPOLLIN, self._on_readable)

    def run(self, work: Callable[[], _T], done: Callable[[_T], object]) -> None:
        """The loop calls `done` with the result. An exception of the work is raised there."""
        future = self._thread.submit(work)
        self._pending.append((future, done))
        future.add_done_callback(lambda _future: os.write(self._writer, b"."))

    def _on_readable(self, _events: int) -> None:
        os.read(self._reader, 4096)
        while self._pending and self._pending[0][0].done():
            self._finish_first()

    def _finish_first(self) -> None:
        future, done = self._pending.popleft()
        done(future.result())

    def close(self) -> None:
        """Wait for all work, also for that which `done` adds."""
        while self._pending:
            self._finish_first()
        self._thread.shutdown()
        self._loop.forget(self._reader)
        os.close(self._reader)
        os.close(self._writer)
