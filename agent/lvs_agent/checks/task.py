# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One check: its schedule, state, last attempt, and its timer on the event loop.

Subclasses run the attempts (stream_io.py, script_io.py and others); scheduler.py evaluates the outcomes.
"""

from __future__ import annotations

import math
from functools import partial
from typing import TYPE_CHECKING, Generic, NamedTuple, Protocol, TypeVar

from .protocols.tcp import CONNECTED
from .scheduler import Schedule, State, next_state, postpone

if TYPE_CHECKING:
    from .context_io import Context, Key
    from .outcome import Outcome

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
    """One check. Subclasses implement the attempts: `start`, `on_timeout` and `abandon`."""

    __slots__ = ("check", "context", "key", "last", "loop", "schedule", "started", "state")

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: CheckT_co, state: State) -> None:
        self.context = context
        self.loop = context.loop
        self.key = key
        self.schedule = schedule
        self.check = check
        self.state = state
        self.last: LastAttempt | None = None
        self.started: float | None = None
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
        if suspended is not None and suspended(self.key):
            self.context.repeating.discard(self.key)
            self.state = postpone(self.schedule, self.state, now)
            self.wait()
        elif self.context.slots.acquire(self, self._on_slot_free):
            self.start(now)

    def _on_slot_free(self) -> None:
        self.loop.wake(self, self.loop.now(), self._on_due)

    def resume(self) -> None:
        """Run the check at once after a suspension, because its verdict may be out of date."""
        if self.started is None:
            self.state = self.state._replace(due=self.loop.now())
            self.wait()

    def end(self, outcome: Outcome) -> None:
        """Evaluate a finished attempt, schedule the next one, and report changes."""
        now = self.loop.now()
        before, started = self.state, self.started if self.started is not None else now
        after = self.state = next_state(self.schedule, before, outcome.ok, started, now)
        self.last = _last((outcome, now, now - started))
        self.context.runs += 1
        if self.context.failing:
            self.context.failing.pop(self.key, None)
        if self.context.repeating and self.key in self.context.repeating:
            if outcome.ok and not after.up:  # HTTP_GET needs a run for each url
                after = self.state = after._replace(due=now)
            else:
                self.context.repeating.discard(self.key)
        self.wait()
        if self.context.on_attempt is not None:
            self.context.on_attempt(self.key, after, outcome)
        if outcome is CONNECTED and before.up and before.has_run:
            return  # nothing changed
        if outcome.warning:
            self.context.warn(self.key, self.check.name, outcome.warning)
        has_weight = outcome.weight is not None or outcome.delta is not None or outcome.answer is not None
        has_weight = has_weight or (self.schedule.log_all_failures and not outcome.ok and before.up)
        if after.up is not before.up or after.has_run is not before.has_run or has_weight:
            self.context.on_result(self.key, before, after, outcome)

    def postpone(self, error: OSError) -> None:
        """Handle an attempt that could not be made because of this host."""
        self.context.repeating.discard(self.key)
        self.context.count_local_error(self.check.name, error)
        self.context.failing[self.key] = f"{self.check.name}: {error}"
        self.state = postpone(self.schedule, self.state, self.loop.now())
        self.wait()

    def retire(self) -> None:
        """Remove the check."""
        self.abandon()
        self.context.repeating.discard(self.key)
        self.context.slots.release(self)
        self.loop.wake(self, None, self.start)
