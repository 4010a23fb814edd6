# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One check: its schedule, state, last attempt, and its timer on the event loop.

Subclasses run the attempts (stream_io.py, script_io.py and others); scheduler.py evaluates the outcomes.

Equal checks run once, in two ways. Those that also have the same schedule and state are one task with several keys, so
that they cost no more than one. Tasks that differ in schedule or state are siblings: each evaluates for itself, but
waits for a sibling's running attempt instead of starting another, and takes an outcome that comes shortly before it is
due. No outcome is kept for later use.
"""

from __future__ import annotations

import math
from functools import partial
from typing import TYPE_CHECKING, Generic, NamedTuple, Protocol, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind, classify_errno

from .outcome import OUTRANKED, TOO_MANY_REQUESTS, Outcome
from .protocols.tcp import CONNECTED
from .scheduler import Schedule, State, extend_pause, extend_retries, may_run_early, next_state, postpone, slow_down

if TYPE_CHECKING:
    from .context_io import Context, Key

STEPS_PER_SECOND = 64
"""Start times are rounded up to this many steps per second, so that one wake-up serves all checks of a step."""


class LastAttempt(NamedTuple):
    """The last attempt of a check, for the status. at: when it ended, in monotonic seconds; duration: in seconds."""

    outcome: Outcome
    at: float
    duration: float


_last = partial(tuple.__new__, LastAttempt)


class NamedCheck(Protocol):
    """What a task needs of every check."""

    @property
    def name(self) -> str:
        """The check's keyword."""


CheckT_co = TypeVar("CheckT_co", bound=NamedCheck, covariant=True)


class Task(Generic[CheckT_co]):
    """One check. Subclasses implement the attempts: `start`, `on_timeout` and `abandon`.

    keys: the owner's keys that it stands for. siblings: the tasks with an equal check, this one among them.
    """

    __slots__ = ("check", "context", "keys", "last", "loop", "schedule", "siblings", "started", "state")

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: CheckT_co, state: State) -> None:
        self.context = context
        self.loop = context.loop
        self.keys = [key]
        self.siblings: list[Task[CheckT_co]] = [self]
        self.schedule = schedule
        self.check = check
        self.state = state
        self.last: LastAttempt | None = None
        self.started: float | None = None
        context.tasks[key] = self
        self.wait()

    def start(self, now: float) -> None:
        """Start an attempt."""
        raise NotImplementedError

    def on_timeout(self, now: float) -> None:
        """Handle the time limit of the running attempt."""
        raise NotImplementedError

    def abandon(self) -> None:
        """End the running attempt, if any, without an outcome."""
        raise NotImplementedError

    def wait(self) -> None:
        """Set the timer for the next attempt."""
        self.started = None
        self.context.slots.release(self)
        self.loop.wake(self, math.ceil(self.state.due * STEPS_PER_SECOND) / STEPS_PER_SECOND, self._on_due)

    def _on_due(self, now: float) -> None:
        suspended = self.context.suspended
        if suspended is not None:
            resting = [key for key in self.keys if suspended(key)]
            if resting:
                task = self.split(resting)
                self.context.repeating.discard(task)
                task.state = postpone(task.schedule, task.state, now)
                task.wait()
                if task is self:
                    return
        if len(self.siblings) > 1 and any(each.started is not None and self._can_use(each) for each in self.siblings):
            self.context.slots.release(self)  # the sibling passes its outcome on, or calls `wake_siblings`
        elif self.context.slots.acquire(self, self._on_slot_free):
            self.start(now)

    def _on_slot_free(self) -> None:
        self.loop.wake(self, self.loop.now(), self._on_due)

    def resume(self) -> None:
        """Run the check at once after a suspension, because its verdict may be out of date."""
        if self.started is None:
            self.state = self.state._replace(due=self.loop.now())
            self.wait()

    def hasten(self, pause: float) -> None:
        """Let the next attempt begin so many seconds after the last one, unless a retry or `rise` needs its time."""
        if self.started is None and self.last is not None and may_run_early(self.schedule, self.state):
            due = max(self.loop.now(), self.last.at + pause)
            if due < self.state.due:
                self.state = self.state._replace(due=due)
                self.wait()

    def is_in_long_pause(self) -> bool:
        """Whether the next attempt waits for longer than delay_loop, because the last response was slow."""
        if not self.schedule.max_delay_loop or self.started is not None or self.last is None:
            return False
        return self.last.outcome.ok and self.state.due > self.last.at + self.schedule.delay_loop

    def end(self, outcome: Outcome) -> None:
        """Evaluate a finished attempt, schedule the next one, and report changes."""
        now = self.loop.now()
        last = _last((outcome, now, 0.0 if self.started is None else now - self.started))
        self.context.runs += 1
        if len(self.siblings) == 1:
            self._evaluate(last)
        else:
            self._share(last)

    def _evaluate(self, last: LastAttempt) -> None:
        if last.outcome.is_read_only and self.context.outranked.issuperset(self.keys):
            last = last._replace(outcome=OUTRANKED)
        outcome, now, duration = self.last = last
        context, before = self.context, self.state
        after = next_state(self.schedule, before, outcome.ok, now - duration, now)
        if before.up and not after.up and self.schedule.grace and outcome.kind is FailureKind.BAD_RESPONSE:
            after = extend_retries(self.schedule, before, now) or after
        elif self.schedule.max_delay_loop and outcome.ok:
            after = extend_pause(self.schedule, after, duration, now)
        if self.schedule.grace and outcome.status == TOO_MANY_REQUESTS:  # without a grace time, as keepalived
            after = slow_down(self.schedule, after, now)
        self.state = after
        if outcome.expiry is not None or (context.certificates and not after.up):
            for key in self.keys:
                context.note_certificate(key, before.step, outcome.expiry, is_up=after.up)
        if context.failing:
            for key in self.keys:
                context.failing.pop(key, None)
        if context.repeating and self in context.repeating:
            if outcome.ok and not after.up:  # HTTP_GET needs a run for each url
                after = self.state = after._replace(due=now)
            else:
                context.repeating.discard(self)
        self.wait()
        if context.on_attempt is not None:
            for key in self.keys:
                context.on_attempt(key, after, outcome)
        if outcome is CONNECTED and before.up and before.has_run:
            return  # nothing changed
        if outcome.warning:
            for key in self.keys:
                context.warn(key, self.check.name, outcome.warning)
        has_weight = outcome.weight is not None or outcome.delta is not None or outcome.answer is not None
        has_weight = has_weight or (self.schedule.log_all_failures and not outcome.ok and before.up)
        if after.up is not before.up or after.has_run is not before.has_run or has_weight:
            for key in self.keys:
                context.on_result(key, before, after, outcome)

    def fail_to_start(self, error: OSError, server_fault: str) -> None:
        """End an attempt that sent nothing. server_fault: why the server is down, or '' for an error of this host."""
        if server_fault:
            self.started = self.loop.now()
            self.end(Outcome(False, server_fault, kind=classify_errno(error.errno)))
        else:
            self.postpone(error)

    def postpone(self, error: OSError) -> None:
        """Handle an attempt that could not be made because of this host."""
        if self.context.needs_verdicts:
            self.end(Outcome(False, f"cannot be made on this host: {error}", kind=FailureKind.NOT_ASKED))
            return
        self.context.repeating.discard(self)
        self.context.count_local_error(self.check.name, error)
        self.context.failing.update(dict.fromkeys(self.keys, f"{self.check.name}: {error}"))
        if self.context.on_postponed is not None:
            for key in self.keys:
                self.context.on_postponed(key, error)
        self.state = postpone(self.schedule, self.state, self.loop.now())
        self.wait()

    def retire(self) -> None:
        """Remove the check."""
        self.abandon()
        self.context.repeating.discard(self)
        self.context.slots.release(self)
        self.loop.cancel(self)
        self.siblings.remove(self)
        if self.started is not None:
            self.wake_siblings()

    # -- equal checks ----------------------------------------------------------

    def add_keys(self, keys: list[Key]) -> None:
        """Stand for these keys too."""
        self.keys += keys
        self.context.tasks.update(dict.fromkeys(keys, self))

    def add_sibling(self, key: Key, schedule: Schedule, state: State) -> Task[CheckT_co]:
        """Make a task with the same check."""
        task = type(self)(self.context, key, schedule, self.check, state)
        task.siblings = self.siblings
        self.siblings.append(task)
        return task

    def split(self, keys: list[Key]) -> Task[CheckT_co]:
        """The task for exactly these of its keys: a new sibling in the same state, or itself if they are all."""
        if len(keys) == len(self.keys):
            return self
        task = self.add_sibling(keys[0], self.schedule, self.state)
        task.add_keys(keys[1:])
        task.last = self.last
        if self in self.context.repeating:
            self.context.repeating.add(task)
        self.keys = [key for key in self.keys if self.context.tasks[key] is self]
        return task

    def wake_siblings(self) -> None:
        """Let the siblings that waited for this task's attempt, and got no outcome, make their own."""
        now = self.loop.now()
        for task in self.siblings:
            if task.started is None and task.state.due <= now and task not in self.context.slots.waiting:
                task.wait()

    def _can_use(self, source: Task[CheckT_co]) -> bool:
        """Whether the present attempt of `source` asks what this task would ask now."""
        repeating, suspended = self.context.repeating, self.context.suspended
        return (
            self.started is None
            and self.state.step == source.state.step
            and (self not in repeating or source in repeating)  # else it may have begun while this host was cut off
            and (suspended is None or not any(map(suspended, self.keys)))
        )

    def _share(self, last: LastAttempt) -> None:
        """Evaluate an attempt here, and in each sibling that is due or would be due before the next attempt."""
        others = [task for task in self.siblings if task is not self and task._can_use(self)]  # noqa: SLF001
        self._evaluate(last)
        next_attempt = self.state.due
        alike = {(self.schedule, self.state, self in self.context.repeating): self}
        for task in sorted(others, key=lambda each: each.state.due):
            due = task.state.due
            if due <= last.at or (due < next_attempt and may_run_early(task.schedule, task.state)):
                task._evaluate(last)  # noqa: SLF001
                first = alike.setdefault((task.schedule, task.state, task in self.context.repeating), task)
                if first is not task:
                    first.add_keys(task.keys)
                    task.retire()
            next_attempt = min(next_attempt, task.state.due)
        self.wake_siblings()
