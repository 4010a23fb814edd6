# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs long work in short slices, so that the event loop keeps running."""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from .loop import Loop

SLICE = 0.005
"""The length of a slice in seconds."""
REST = 0.002
"""Seconds between two slices, to leave CPU time to other processes."""


def work(loop: Loop, key: Hashable, steps: Iterator[bool], done: Callable[[], None]) -> None:
    """Run all steps, then call `done`. A step that yields True ends its slice."""

    def turn(_now: float = 0.0) -> None:
        until = loop.now() + SLICE
        for enough in steps:
            if enough or loop.now() >= until:
                loop.wake(key, loop.now() + REST, turn)
                return
        done()

    turn()
