# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes when a check runs and its verdict: warmup, delay_loop, retries, up and down. Pure; times are arguments.

The rules are keepalived's (check_tcp, check_http, check_misc). At start one failure takes a server down; later it takes
`retry` more failures. One success brings it up again. HTTP_GET and SSL_GET check one url per delay_loop. After a
failure that url must succeed first, and then all urls, before the server is up again.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

PAUSE_FACTOR = 20
"""A check that pauses so many times as long as it took occupies a worker of its server for 5% of the time."""
QUICK_RUNS = 2
"""The first runs in a grace time, which come as soon as a retry does."""


@dataclass(frozen=True)
class Schedule:
    """The times of one check in seconds, and its rules.

    warmup: the first run starts after a random part of it. urls: the number of urls that one verdict needs, 0 for a
    check without urls. from_start: delay_loop counts from the start of a run, not from its end (MISC_CHECK).
    fast_recovery: a recovering server is checked again at once. log_all_failures: report every failure of a server that
    is up, not only the one that takes it down. connects: the number of runs that only connect between two full ones,
    counted by `step` from 1; after a failure the next run is a full one. always_retry: retries apply to every run,
    including the first and those of a server that is down (SMTP_CHECK). rise: the successes in a row that bring a
    server up again; with urls, each is a success of all of them.
    """

    delay_loop: float = 60.0
    delay_before_retry: float = 1.0
    retry: int = 1
    warmup: float = 60.0
    alpha: bool = False
    urls: int = 0
    fast_recovery: bool = False
    from_start: bool = False
    log_all_failures: bool = False
    connects: int = 0
    always_retry: bool = False
    rise: int = 1
    grace: float = 0.0
    """How long bad responses have to go on after the last retry before they take the server down."""
    max_delay_loop: float = 0.0
    """The longest pause after a slow response. 0: the pause is always delay_loop."""


class State(NamedTuple):
    """The state of a check between two runs.

    up: the present verdict. has_run: whether it is based on an outcome. failures: the retries used. step: the url of
    the next run. failed_step: the url that took the server down. due: when the next run starts (monotonic seconds).
    successes: those in a row of a server that is still down, for `rise`.
    """

    up: bool
    has_run: bool
    failures: int
    step: int
    failed_step: int | None
    due: float
    successes: int = 0


_make_state = partial(tuple.__new__, State)
"""Makes a State in a third of the time, because most runs make one."""


def initial_state(
    schedule: Schedule, now: float, share: float, *, up: bool | None = None, reloaded: bool = False
) -> State:
    """The state of a new check. share: from 0 to 1, when in the warmup it first runs.

    Until its first run it counts as up, with alpha as down. up: its verdict if it is known already (adopted table).
    reloaded: it was added by a reload; unlike at a start it then has all its retries. `rise` applies only to a
    server that is known to be down: otherwise the first result decides.
    """
    verdict = not schedule.alpha if up is None else up
    return State(
        verdict,
        False,
        0 if schedule.always_retry or (reloaded and up is not False) else schedule.retry,
        0,
        None,
        now + schedule.warmup * share,
        schedule.rise - 1 if up is None and not verdict else 0,
    )


def next_state(schedule: Schedule, state: State, ok: bool, started: float, now: float) -> State:
    """The state after a run from `started` to `now`. ok: whether it succeeded."""
    after = _next_state_without_rise(schedule, state, ok, started, now)
    return after if state.up or schedule.rise == 1 else _count_rise(schedule, state, after, ok)


def _count_rise(schedule: Schedule, before: State, after: State, ok: bool) -> State:
    if not ok:
        if schedule.urls and before.successes and before.has_run:  # as after the failure that took it down
            return after._replace(failed_step=before.step)
        return after
    # With one url, the run that repeats the failed one is a success of all urls too.
    successes = before.successes + (after.up or schedule.urls == 1)
    if not after.up:
        return after._replace(successes=successes)
    return after if successes >= schedule.rise else after._replace(up=False, step=0, successes=successes)


def _next_state_without_rise(schedule: Schedule, state: State, ok: bool, started: float, now: float) -> State:
    if schedule.urls:
        return _next_url_state(schedule, state, ok, now)
    since = started if schedule.from_start else now
    if ok:
        step = (state.step + 1) % (schedule.connects + 1) if schedule.connects else 0
        due = since + schedule.delay_loop
        return _make_state((True, True, 0, step, None, max(now, due), 0))
    if schedule.always_retry and state.failures < schedule.retry:
        due = max(now, since + schedule.delay_before_retry)
        return State(state.up, state.has_run, state.failures + 1, 0, None, due)
    if state.up or not state.has_run:
        if state.failures < schedule.retry:
            due = max(now, since + (schedule.delay_before_retry if state.up else schedule.delay_loop))
            return State(state.up, True, state.failures + 1, 0, None, due)
        return State(False, True, 0, 0, None, max(now, since + schedule.delay_loop))
    return State(
        False, True, 0 if schedule.always_retry else state.failures, 0, None, max(now, since + schedule.delay_loop)
    )


def _next_url_state(schedule: Schedule, state: State, ok: bool, now: float) -> State:
    if ok:
        return _after_good_url(schedule, state, now)
    failures, up, failed_step = state.failures, state.up, state.failed_step
    if up or not state.has_run:
        failures += 1
        if failures > schedule.retry:
            up, failed_step = False, state.step
    delay = schedule.delay_before_retry
    if failed_step is not None:
        delay = max(delay, schedule.delay_loop)
    return State(up, True, failures, state.step, failed_step, now + delay)


def _after_good_url(schedule: Schedule, state: State, now: float) -> State:
    up, has_run, step, failures = state.up, state.has_run, state.step + 1, 0
    if state.failed_step is not None:
        step = 0
    elif step == schedule.urls:
        up, has_run, step = True, True, 0
    if not has_run:
        failures = schedule.retry
    immediate = schedule.fast_recovery and not (up and has_run)
    return _make_state((up, has_run, failures, step, None, now if immediate else now + schedule.delay_loop, 0))


def extend_pause(schedule: Schedule, state: State, duration: float, now: float) -> State:
    """Return the state after a good response that took so long.

    The page is either expensive, or it had to wait in the server's queue. In both cases each check takes the place of a
    client, which a busy server then refuses. A server that is down has no clients, and should return promptly.
    Several urls share the longest pause, because each of them may be the one that fails.
    """
    due = now + min(PAUSE_FACTOR * duration, schedule.max_delay_loop / max(1, schedule.urls))
    return state._replace(due=due) if state.up and due > state.due else state


def extend_retries(schedule: Schedule, before: State, now: float) -> State | None:
    """Return the state after a bad response that would take the server down; None if its grace time is over.

    The server gets no new clients meanwhile. If its queue was only full for a moment, those would soon overflow the
    others, so the first further runs are quick. The rest come at the usual interval, because it may be overloaded.
    """
    runs, short_pause = before.failures - schedule.retry, min(schedule.delay_before_retry, schedule.delay_loop)
    left = schedule.grace - min(runs, QUICK_RUNS) * short_pause - max(0, runs - QUICK_RUNS) * schedule.delay_loop
    if not before.has_run or left <= 0:
        return None
    pause = short_pause if runs < QUICK_RUNS else schedule.delay_loop
    return before._replace(failures=before.failures + 1, due=now + min(pause, left))


def slow_down(schedule: Schedule, state: State, now: float) -> State:
    """Return the state after status 429. The server works, so the retry gains nothing by coming early."""
    return state._replace(due=max(state.due, now + schedule.delay_loop))


def is_in_grace(schedule: Schedule, state: State) -> bool:
    """Whether a check counts as passed only because of its grace time."""
    return state.up and state.failures > schedule.retry


def may_run_early(schedule: Schedule, state: State) -> bool:
    """Whether the next run may come before it is due. Retries and `rise` may not: they stand for a length of time."""
    if not state.has_run:
        return not (schedule.always_retry and state.failures)
    return not (state.successes or (state.failures and (state.up or schedule.always_retry)))


def postpone(schedule: Schedule, state: State, now: float) -> State:
    """The state after a run that could not be made (no descriptor or source address): the verdict is unchanged."""
    return state._replace(due=now + schedule.delay_loop)


def carry_over(schedule: Schedule, old: State, now: float) -> State:
    """The state under a reloaded schedule: verdict and position are kept, and it is due no later than a new check."""
    if not old.has_run:
        failures = min(old.failures, schedule.retry) if schedule.always_retry else schedule.retry
    elif schedule.urls and not old.up:
        failures = schedule.retry + 1
    elif schedule.grace and old.up:
        failures = old.failures
    else:
        failures = min(old.failures, schedule.retry)
    return old._replace(failures=failures, due=min(old.due, now + max(schedule.delay_loop, schedule.warmup)))
