# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits the attempts that run at once to the descriptors that the process may open. The others wait in order. Pure."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Callable

RESERVED_DESCRIPTORS = 64
"""Descriptors that checks leave to the rest of the process: netlink, pipes, the journal of drains."""


class Slots:
    """The running attempts and the waiting ones."""

    def __init__(self, open_files: int) -> None:
        """open_files: the limit of the process."""
        self.open_files = open_files
        self.capacity = max(1, open_files - min(RESERVED_DESCRIPTORS, open_files // 2))
        self._running: set[Hashable] = set()
        self.waiting: dict[Hashable, Callable[[], None]] = {}

    def acquire(self, task: Hashable, on_turn: Callable[[], None]) -> bool:
        """Whether the task may run now. If not, `on_turn` is called when a slot is reserved for it."""
        if task in self._running or len(self._running) < self.capacity:
            self._running.add(task)
            return True
        self.waiting[task] = on_turn
        return False

    def release(self, task: Hashable) -> None:
        """Take back the task's slot or its place in the queue, if it has one."""
        if task not in self._running:
            self.waiting.pop(task, None)
            return
        self._running.remove(task)
        if self.waiting:
            successor = next(iter(self.waiting))
            self._running.add(successor)
            self.waiting.pop(successor)()
