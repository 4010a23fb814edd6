# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manages all checks of a process on its event loop. Task subclasses run the attempts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Callable, Union, get_args

from .agent_io import AgentTask
from .context_io import Context, Key, OnResult
from .datagram_io import DatagramTask
from .fallback_io import FallbackCheck, FallbackTask
from .file_io import FileTask
from .ping_io import OptionalPingTask
from .protocols.bfd import BfdCheck, BfdTask
from .protocols.load_agent import AgentCheck
from .protocols.misc import MiscCheck
from .protocols.ping import OptionalPingCheck
from .protocols.redis import RedisCheck
from .protocols.track_file import FileCheck
from .protocols.udp import UdpCheck, trusts_silence
from .protocols.upstream import UpstreamCheck
from .refusal_queue import RefusalQueue
from .scheduler import Schedule, State, carry_over, initial_state
from .script_io import ScriptTask
from .session_io import SessionTask
from .stream_io import StreamTask
from .transports import DatagramCheck, StreamCheck
from .upstream_io import UpstreamTask

if TYPE_CHECKING:
    from ..loop import Loop
    from .task import LastAttempt, Task

Check = Union[StreamCheck, DatagramCheck, MiscCheck, FileCheck, BfdCheck]
TASKS: dict[type, type[Task[Any]]] = {
    **dict.fromkeys(get_args(StreamCheck), StreamTask),
    **dict.fromkeys(get_args(DatagramCheck), DatagramTask),
    **dict.fromkeys(get_args(FallbackCheck), FallbackTask),
    RedisCheck: SessionTask,
    AgentCheck: AgentTask,
    UpstreamCheck: UpstreamTask,
    OptionalPingCheck: OptionalPingTask,
    MiscCheck: ScriptTask,
    FileCheck: FileTask,
    BfdCheck: BfdTask,
}
_MERGED = frozenset((*get_args(StreamCheck), *get_args(DatagramCheck))) - {AgentCheck}
"""Not scripts, which may have effects; not load agents, whose task remembers the last refusal."""
REPEATS_PER_SECOND = 5000


class Runner:
    """All checks of one process."""

    def __init__(self, loop: Loop, on_result: OnResult, share: Callable[[], float], *, merge: bool = False) -> None:
        """share: returns a number from 0 to 1 for each new check, its position in the warmup. merge: equal checks over
        the network run once (see task.py).
        """
        self.loop = loop
        self.context = Context(loop, on_result)
        self._share = share
        self._merged = _MERGED if merge else frozenset()
        self._tasks: dict[Key, Task[Check]] = self.context.tasks
        self._siblings: dict[Check, list[Task[Check]]] = {}

    def load(
        self,
        checks: Mapping[Key, tuple[Schedule, Check]],
        known_verdict: Callable[[Key], bool | None],
        *,
        reloaded: bool = False,
    ) -> None:
        """Run exactly these checks. Existing ones keep their verdicts; known(key) gives that of a new one, if known."""
        now = self.loop.now()
        self._remove([key for key in self._tasks if key not in checks])
        self.context.forget_certificates()
        self.context.texts.configure(
            {check.path for _schedule, check in checks.values() if check.__class__ is FileCheck}
        )
        self._keep_refusal_queues(check for _schedule, check in checks.values())
        rescheduled: dict[tuple[Task[Check], Schedule], list[Key]] = {}
        for key, (schedule, check) in checks.items():
            task = self._tasks.get(key)
            if task is None:
                state = initial_state(schedule, now, self._share(), up=known_verdict(key), reloaded=reloaded)
                self._add(key, schedule, check, state, now)
            elif task.schedule is not schedule and task.schedule != schedule:
                rescheduled.setdefault((task, schedule), []).append(key)
        for (before, schedule), keys in rescheduled.items():
            task = before.split(keys)
            task.state = carry_over(schedule, task.state, now)
            task.schedule = schedule
            if task.started is None:
                task.wait()

    def _keep_refusal_queues(self, checks: Iterable[Check]) -> None:
        addresses = {
            check.endpoint.address for check in checks if isinstance(check, UdpCheck) and trusts_silence(check)
        }
        before = self.context.refusal_queues
        self.context.refusal_queues = {each: before.get(each) or RefusalQueue(self.loop) for each in addresses}
        for address in before.keys() - addresses:
            before[address].dissolve()

    def _add(self, key: Key, schedule: Schedule, check: Check, state: State, now: float) -> None:
        siblings = self._siblings.get(check) if check.__class__ in self._merged else None
        if siblings is None:
            task = TASKS[type(check)](self.context, key, schedule, check, state)
            if check.__class__ in self._merged:
                self._siblings[check] = task.siblings
            return
        # With a warmup for each key, the first of many would always be at its beginning, for all servers at once.
        state = state._replace(due=min(siblings[0].state.due, now + schedule.warmup))
        for task in siblings:
            if task.state == state and task.schedule == schedule and task not in self.context.repeating:
                task.add_keys([key])
                return
        siblings[0].add_sibling(key, schedule, state)

    def _remove(self, keys: list[Key]) -> None:
        tasks = dict.fromkeys([self._tasks.pop(key) for key in keys])
        for key in keys:
            self.context.forget(key)
        for task in tasks:
            task.keys = [key for key in task.keys if key in self._tasks]
            if not task.keys:
                task.retire()
                if not task.siblings and task.check.__class__ in self._merged:
                    del self._siblings[task.check]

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

    def repeat_failed(self, keys: Iterable[Key] | None = None) -> None:
        """Run the failed checks among `keys`, or among all, again now, because their verdicts may be out of date."""
        now, repeating = self.loop.now(), self.context.repeating
        for task in dict.fromkeys(self._tasks[key] for key in (self._tasks if keys is None else keys)):
            if task.state.up or task in repeating or isinstance(task, (FileTask, BfdTask)):
                continue
            if task.started is None or not isinstance(task, ScriptTask):  # a user's script is not killed for this
                task.abandon()
                task.state = task.state._replace(due=min(task.state.due, now + len(repeating) / REPEATS_PER_SECOND))
                task.wait()
                task.wake_siblings()
            repeating.add(task)

    def restart_attempts(self, keys: Iterable[Key]) -> None:
        """Begin the running attempts of these checks anew, because they may have lost packets in an outage."""
        for task in dict.fromkeys(self._tasks[key] for key in keys):
            if task.started is not None and not isinstance(task, ScriptTask):
                task.abandon()
                task.wait()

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
