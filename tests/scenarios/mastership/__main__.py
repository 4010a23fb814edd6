# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs generated files and faults with the peer link and without, and shrinks those in which the link does harm."""

import argparse
import gc
import sys
import time
import traceback

from . import judge, schedule
from .runs import Run
from .shortcuts import take_shortcuts

PROGRESS_INTERVAL = 100


def main():
    parser = argparse.ArgumentParser(prog="tools/simulate mastership", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    limit = parser.add_mutually_exclusive_group()
    limit.add_argument("--count", type=int, default=100, help="the number of seeds (100); 1 replays one")
    limit.add_argument("--minutes", type=float, help="run seeds for so long")
    parser.add_argument("--failures", type=int, default=1, help="stop after so many failing seeds (1)")
    parser.add_argument("--no-shrink", action="store_true", help="print failing schedules as they were drawn")
    parser.add_argument("--log", action="store_true", help="print the logs of both runs of a failing schedule")
    parser.add_argument("--units", action="store_true", help="draw only files with `run`")
    options = parser.parse_args()
    if hasattr(gc, "set_threshold"):  # not in PyPy
        gc.set_threshold(50_000)
    began, failures = time.monotonic(), 0
    for done, seed in enumerate(range(options.first, sys.maxsize), 1):
        failures += not _try_seed(seed, options)
        is_over = done >= options.count if options.minutes is None else time.monotonic() - began > 60 * options.minutes
        is_last = is_over or failures == options.failures
        if is_last or done % PROGRESS_INTERVAL == 0:
            print(f"{done} schedules in {time.process_time():.0f} s of CPU time: {failures} failed", flush=True)
        if is_last:
            break
    return int(failures > 0)


def _try_seed(seed, options):
    drawn = schedule.draw(seed, schedule.THEMES[-1:] if options.units else schedule.THEMES)
    violation = _find_violation(drawn)
    if not violation:
        return True
    if not options.no_shrink:
        rule = violation.split()[0]
        drawn = schedule.shrink(drawn, lambda smaller: _find_violation(smaller).startswith(rule))
        violation = _find_violation(drawn)
    print(f"seed {seed}: {violation}\n    {drawn}", flush=True)
    if options.log:
        linked = Run(drawn).record()
        print("With the link:", *linked.cluster.log, "Plain VRRP:", *Run(drawn, linked).record().cluster.log, sep="\n")
    return False


def _find_violation(drawn):
    try:
        return judge.find_violation(drawn)
    except Exception:
        return f"crash: {traceback.format_exc(-3)}"


with take_shortcuts():
    sys.exit(main())
