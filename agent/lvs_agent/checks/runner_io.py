# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manages all checks of a process on its event loop. Task subclasses run the attempts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any, Callable, Union, get_args

from .agent_io import AgentTask
from .context_io import Context, Key, OnResult
from .datagram_io import DatagramTask
from .file_io import FileTask
from .protocols.bfd import BfdCheck, BfdTask
from .protocols.load_agent import AgentCheck
from .protocols.misc import MiscCheck
from .protocols.track_file import FileCheck
from .scheduler import Schedule, State, carry_over, initial_state
from .script_io import ScriptTask
from .stream_io import StreamTask
from .transports import DatagramCheck, StreamCheck

if TYPE_CHECKING:
    from ..loop import Loop
    from .task import LastAttempt, Task

Check = Union[StreamCheck, DatagramCheck, MiscCheck, FileCheck, BfdCheck]
TASKS: dict[type, type[Task[Any]]] = {
    **dict.fromkeys(get_args(StreamCheck), StreamTask),
    **dict.fromkeys(get_args(DatagramCheck), DatagramTask),
    AgentCheck: AgentTask,
    MiscCheck: ScriptTask,
    FileCheck: FileTask,
    BfdCheck: BfdTask,
}
REPEATS_PER_SECOND = 5000


class Runner:
    """All checks of one process."""

    def __init__(self, loop: Loop, on_result: OnResult, share: Callable[[], float]) -> None:
        """share: returns a number from 0 to 1 for each new check, its position in the warmup."""
        self.loop = loop
        self.context = Context(loop, on_result)
        self._share = share
        self._tasks: dict[Key, Task[Check]] = {}

    def load(
        self,
        checks: Mapping[Key, tuple[Schedule, Check]],
        known_verdict: Callable[[Key], bool | None],
        *,
        reloaded: bool = False,
    ) -> None:
        """Run exactly these checks. Existing ones keep their verdicts; known(key) gives that of a new one, if known."""
        now = self.loop.now()
        for key in [key for key in self._tasks if key not in checks]:
            self._tasks.pop(key).retire()
            self.context.forget(key)
        self.context.forget_certificates()
        self.context.texts.configure(
            {check.path for _schedule, check in checks.values() if check.__class__ is FileCheck}
        )
        for key, (schedule, check) in checks.items():
            task = self._tasks.get(key)
            if task is None:
                state = initial_state(schedule, now, self._share(), up=known_verdict(key), reloaded=reloaded)
                self._tasks[key] = TASKS[type(check)](self.context, key, schedule, check, state)
            elif task.schedule is not schedule and task.schedule != schedule:
                task.state = carry_over(schedule, task.state, now)
                task.schedule = schedule
                if task.started is None:
                    task.wait()

    def stop(self) -> None:
        """End all checks and their running attempts."""
        self.load({}, lambda _key: None)
        self.context.paths.restore()
        self.context.texts.close()

    def resume(self, is_selected: Callable[[Key], bool]) -> None:
        """Run these checks again after a suspension."""
        for key, task in self._tasks.items():
            if is_selected(key):
                task.resume()

    def repeat_failed(self) -> None:
        """Run the checks that have failed again now, because this host may have been cut off from the servers."""
        now, repeating = self.loop.now(), self.context.repeating
        for key, task in self._tasks.items():
            if task.state.up or key in repeating or isinstance(task, (FileTask, BfdTask)):
                continue
            if task.started is None or not isinstance(task, ScriptTask):  # a user's script is not killed for this
                task.abandon()
                task.state = task.state._replace(due=min(task.state.due, now + len(repeating) / REPEATS_PER_SECOND))
                task.wait()
            repeating.add(key)

    def set_bfd_states(self, bfd_sessions: Mapping[str, int]) -> None:
        """Take new states of BFD sessions."""
        self.context.bfd_sessions = bfd_sessions
        for task in self._tasks.values():
            if task.check.__class__ is BfdCheck:
                task.start(self.loop.now())

    def state(self, key: Key) -> State | None:
        """The state of one check."""
        task = self._tasks.get(key)
        return task.state if task is not None else None

    def results(self) -> Iterator[tuple[Key, State, LastAttempt | None]]:
        """Every check with its state and its last attempt."""
        for key, task in self._tasks.items():
            yield key, task.state, task.last
