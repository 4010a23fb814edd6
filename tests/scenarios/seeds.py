# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line and the shrinking of the simulators that compare two runs of a generated schedule.

A schedule is a named tuple with `site` and `faults`, and its site has `features`. A violation is a text whose first word
names the rule.
"""

import argparse
import gc
import sys
import time
import traceback

PROGRESS_INTERVAL = 100


def make_parser(name, description):
    parser = argparse.ArgumentParser(prog=f"tools/simulate {name}", description=description)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    limit = parser.add_mutually_exclusive_group()
    limit.add_argument("--count", type=int, default=100, help="the number of seeds (100); 1 replays one")
    limit.add_argument("--minutes", type=float, help="run seeds for so long")
    parser.add_argument("--failures", type=int, default=1, help="stop after so many failing seeds (1)")
    parser.add_argument("--no-shrink", action="store_true", help="print failing schedules as they were drawn")
    parser.add_argument("--log", action="store_true", help="print the logs of both runs of a failing schedule")
    return parser


def run(options, draw, find_violation, shrink_schedule, list_log_lines):
    """Try the seeds that the options name, print those that fail, and return the exit status."""

    def judge(schedule):
        try:
            return find_violation(schedule)
        except Exception:
            return f"crash: {traceback.format_exc(-3)}"

    def passes(seed):
        drawn = draw(seed)
        violation = judge(drawn)
        if not violation:
            return True
        if not options.no_shrink:
            rule = violation.split()[0]
            drawn = shrink_schedule(drawn, lambda smaller: judge(smaller).startswith(rule))
            violation = judge(drawn)
        print(f"seed {seed}: {violation}\n    {drawn}", flush=True)
        if options.log:
            print(*list_log_lines(drawn), sep="\n")
        return False

    if hasattr(gc, "set_threshold"):  # not in PyPy
        gc.set_threshold(50_000)
    began, failures = time.monotonic(), 0
    for done, seed in enumerate(range(options.first, sys.maxsize), 1):
        failures += not passes(seed)
        is_over = done >= options.count if options.minutes is None else time.monotonic() - began > 60 * options.minutes
        is_last = is_over or failures == options.failures
        if is_last or done % PROGRESS_INTERVAL == 0:
            print(f"{done} schedules in {time.process_time():.0f} s of CPU time: {failures} failed", flush=True)
        if is_last:
            break
    return int(failures > 0)


def shrink(schedule, fails, is_valid, simpler_sites):
    """Return a schedule that still fails, without the faults and features that it does not need.

    simpler_sites: the changes of the site's fields that are tried too.
    """
    edits = [(_remove_fault, fault) for fault in reversed(schedule.faults)]
    edits += [(_change_site, fields) for fields in (*simpler_sites, {"features": ()})]
    edits += [(_remove_feature, feature) for feature in schedule.site.features]
    for edit, subject in edits:
        smaller = edit(schedule, subject)
        if smaller != schedule and is_valid(smaller) and fails(smaller):
            schedule = smaller
    return schedule


def _remove_fault(schedule, fault):
    return schedule._replace(faults=tuple(each for each in schedule.faults if each != fault))


def _change_site(schedule, fields):
    return schedule._replace(site=schedule.site._replace(**fields))


def _remove_feature(schedule, feature):
    return _change_site(schedule, {"features": tuple(each for each in schedule.site.features if each != feature)})
