# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the check of a running application rest, while the kernel is asked at each interval whether its port is open.

A *rest* is a pause of several intervals between two attempts, and a *look* is one such question to the kernel.
An application logs each connection, and may start a process for it. Whatever the kernel says, only a real attempt can
fail a check: any doubt just ends the rest. A host whose kernel cannot tell therefore has an attempt at each interval.
"""

from __future__ import annotations

import functools
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..checks.outcome import Outcome
from ..checks.protocols.tcp import TcpCheck
from ..checks.protocols.udp import trusts_silence
from . import ports_io

if TYPE_CHECKING:
    from ..checks.context_io import Key
    from ..checks.task import Task
    from ..loop import Loop


class _Rest(NamedTuple):
    """until: when the next attempt is due. is_fresh: there has been no look since the last attempt."""

    task: Task[Any]
    until: float
    is_fresh: bool = True


class Rests:
    """The checks that rest, by their keys in the runner."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._rests: dict[Key, _Rest] = {}

    def begin(self, key: Key, task: Task[Any], pause: float) -> None:
        """Put off the next attempt of a check until `pause` after the last began, unless the application is slow."""
        last, interval = task.last, task.schedule.delay_loop
        if last is None or last.duration >= interval or pause <= interval:
            return
        began = last.at - last.duration
        self._rests[key] = _Rest(task, began + pause - interval / 2)  # the look that is nearest to the end
        _move_attempt(task, began + pause + interval)  # in case no look ends the rest

    def look(self, key: Key, now: float) -> bool:
        """Ask the kernel about the port of a check that rests, or end its rest. Returns whether it still rests."""
        rest = self._rests.pop(key, None)
        if rest is None or rest.task.started is not None:
            return False
        check = rest.task.check
        # A server that hangs leaves each connection in its queue. A TCP_CHECK notices that only by filling the queue.
        may_hang = rest.is_fresh and isinstance(check, TcpCheck) and ports_io.has_waiting_clients(check)
        if now < rest.until and not may_hang and ports_io.is_open(check):
            self._rests[key] = rest._replace(is_fresh=False)
            return True
        self._ask_now(rest.task)
        return False

    def end_all(self) -> None:
        """Let all checks run at once, because their settings may change."""
        for rest in self._rests.values():
            if rest.task.started is None:
                _move_attempt(rest.task, self._loop.now())
        self._rests.clear()

    def _ask_now(self, task: Task[Any]) -> None:
        """Begin an attempt that times out as early as without the rest, in which the application may have hung."""
        _move_attempt(task, 0.0)
        last, interval = task.last, task.schedule.delay_loop
        needs_only_open_port = isinstance(task.check, TcpCheck) or trusts_silence(task.check)
        if last is None or needs_only_open_port:
            return
        deadline = last.at + interval + task.check.endpoint.timeout
        leaves_time_to_respond = deadline > self._loop.now() + interval  # not if this process has stalled
        if leaves_time_to_respond:
            self._loop.wake(("overdue", task), deadline, functools.partial(_give_up, task, last.at))


def _move_attempt(task: Task[Any], due: float) -> None:
    """Let the next attempt of a task begin at `due`."""
    task.state = task.state._replace(due=due)
    task.wait()


def _give_up(task: Task[Any], answered_at: float, now: float) -> None:
    """Fail the running attempt of a check that has had no result since `answered_at`."""
    is_retired = task not in task.siblings
    is_unanswered = task.last is not None and task.last.at == answered_at
    if is_unanswered and not is_retired and task.started is not None:
        text = f"silence within {now - task.started:.1f} s"
        task.abandon()
        task.end(Outcome(False, text, kind=FailureKind.SILENT))
