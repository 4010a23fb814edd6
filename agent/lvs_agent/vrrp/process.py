# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""track_process: matches processes, and decides whether there are enough of them for long enough. Pure."""

from __future__ import annotations

from dataclasses import dataclass

_COMM = 15  # the kernel keeps so many characters of a name


@dataclass(frozen=True)
class Pattern:
    """`command` is the program and its arguments. `match`: "", exact, initial or partial; only exact makes a
    command without arguments refuse a process that has some.
    `full`: compare the program with the command line, not with the kernel's short name.
    """

    command: tuple[str, ...]
    match: str = ""
    full: bool = False

    @property
    def by_name(self) -> bool:
        """Whether the kernel's short name is sufficient."""
        return not (self.full or self.match or len(self.command) > 1)

    def matches(self, name: str, command_line: tuple[str, ...]) -> bool:
        """Whether a process matches."""
        program, expected = self.command[0], self.command[1:]
        if self.by_name:
            return name == program[:_COMM]
        if not command_line or command_line[0] != program:
            return False
        if not expected and self.match != "exact":
            return True
        actual = command_line[1:]
        if self.match == "partial":
            return actual[: len(expected)] == expected
        if self.match == "initial":
            last = actual[len(expected) - 1] if len(actual) >= len(expected) else ""
            return actual[: len(expected) - 1] == expected[:-1] and last.startswith(expected[-1])
        return actual == expected


@dataclass(frozen=True)
class Quorum:
    """The required number of processes, and the seconds for which a change must last before it counts."""

    minimum: int = 1
    maximum: int | None = None
    fork_delay: float = 0.0
    terminate_delay: float = 0.0

    def is_met(self, count: int) -> bool:
        """Whether this number is in the required range."""
        return count >= self.minimum and (self.maximum is None or count <= self.maximum)


@dataclass(frozen=True)
class ProcessState:
    """The verdict in force (None: not known yet), and since when the count has contradicted it."""

    up: bool | None = None
    since: float | None = None

    def wake_at(self, quorum: Quorum) -> float | None:
        """When the pending change takes effect, or None."""
        if self.since is None:
            return None
        return self.since + (quorum.terminate_delay if self.up else quorum.fork_delay)


def after_count(before: ProcessState, quorum: Quorum, count: int, now: float) -> ProcessState:
    """The state after the processes were counted; the first result takes effect at once."""
    is_met = quorum.is_met(count)
    if before.up is None or before.up is is_met:
        return ProcessState(is_met)
    waiting = ProcessState(before.up, now if before.since is None else before.since)
    due = waiting.wake_at(quorum)
    return ProcessState(is_met) if due is None or now >= due else waiting
