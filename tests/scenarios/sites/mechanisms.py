# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns off one of the mechanisms that act by default, to see whether any site needs it.

docs/internals/mechanisms.md lists them all. Here are those that the faults of a site can set off.
"""

import contextlib
import functools
import math
import re
from collections import Counter
from types import SimpleNamespace
from typing import Callable, NamedTuple
from unittest import mock

from . import judge
from .runs import Run
from .sites import BALANCED, FLOATING


class Mechanism(NamedTuple):
    kind: str
    edit_file: Callable = str
    change_agent: Callable = contextlib.nullcontext


def _replace_line(kind, keyword, line=""):
    return Mechanism(kind, edit_file=functools.partial(re.sub, rf"(?m)^(@lvs_agent| )*{keyword}\b.*", line))


def _set(kind, name, value):
    return Mechanism(kind, change_agent=lambda: mock.patch(f"lvs_agent.{name}", value))


def _skip(kind, name, result=None):
    return _set(kind, name, lambda *_arguments, **_options: result)


MECHANISMS = {
    "fail-open": _replace_line(FLOATING, "yield_(on_failure|after)"),
    "yield-after": _replace_line(FLOATING, "yield_after"),
    "nopreempt": _replace_line(FLOATING, "nopreempt"),
    "finishing": _replace_line(FLOATING, "finish_timeout"),
    "withheld-refusals": _replace_line(FLOATING, "redispatch"),
    "crash-loop": _set(FLOATING, "vrrp.fitness.CRASH_LOOP", 0.0),
    "hurried-backup": _set(FLOATING, "vrrp.fitness.HURRIED_SKEW", 1.0),
    "hold": _skip(FLOATING, "tracker_process.verdicts.Verdicts.is_held", result=False),
    "end-of-hold": _skip(FLOATING, "tracker_process.hold.Hold.keeps_vip", result=True),
    "failure-at-the-vip": _set(FLOATING, "tracker_process.binding.MAX_MEMORY", 0.0),
    "reset-for-errors": _skip(FLOATING, "finishing.departure.find_end_of_errors", math.inf),
    "reset-for-other-failures": _set(FLOATING, "finishing.departure.FAILING_TIMEOUT", math.inf),
    "reset-for-a-hang": _skip(FLOATING, "finishing.departure._is_hung", result=False),
    "reset-for-silence": _set(FLOATING, "finishing.departure.SILENCE_TIMEOUT", math.inf),
    "inhibit-on-failure": _replace_line(BALANCED, "inhibit_on_failure"),
    "redispatch": _replace_line(BALANCED, "redispatch"),
    "fail-open-pool": _replace_line(BALANCED, "fail_open"),
    "check-first": _replace_line(BALANCED, "check_first"),
    "connection-sync": _replace_line(BALANCED, "lvs_sync_daemon"),
    "bad-response-grace": _replace_line(BALANCED, "bad_response_grace"),
    "bad-response-timeout": _skip(BALANCED, "checker_process.resets_io.Resets.free_clients"),
    "long-pause": _replace_line(BALANCED, "max_delay_loop"),
    "end-of-a-long-pause": _skip(BALANCED, "checker_process.watches.end_odd_pauses", result=False),
    "path-broken": _skip(BALANCED, "checker_process.path_watch._judge_trial", result=frozenset()),
    "wait-for-the-network": _skip(BALANCED, "checker_process.observations.Observations.note_failure"),
    "lease": _skip(BALANCED, "vrrp_process.link_reasons.LinkReasons.follow"),
}


def find_need(name, schedule):
    """Return what the clients of a schedule lose without a mechanism, or ''."""
    return judge.find_loss(_run_without(name, schedule), _record_clients(schedule), Counter())


def list_log_lines(name, schedule):
    return ["Without it:", *_run_without(name, schedule).network.log, "With it:", *Run(schedule).record().network.log]


def _run_without(name, schedule):
    with MECHANISMS[name].change_agent():
        return Run(schedule, edit_file=MECHANISMS[name].edit_file).record()


@functools.lru_cache(maxsize=1000)
def _record_clients(schedule):
    """Return what the judge needs of a run with all mechanisms, which is the same for each that is turned off."""
    clients = Run(schedule).record().clients
    return SimpleNamespace(
        site=schedule.site, clients=SimpleNamespace(requests=clients.requests, streams=clients.streams)
    )
