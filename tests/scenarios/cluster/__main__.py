# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs many seeds, and shrinks those that fail."""

from __future__ import annotations

import argparse
import contextlib
import sys
import time

from . import guarantees, schedule
from .defects import DEFECTS
from .world import BrokenGuaranteeError

PROGRESS_INTERVAL = 500


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/simulate", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument(
        "--count", type=int, default=1000, help="the number of seeds (1000); 1 replays one, with its log"
    )
    parser.add_argument("--defect", choices=sorted(DEFECTS), help="put this fault back into the agent")
    parser.add_argument(
        "--services", action="store_true", help="every seed has faults of the back end, not every third"
    )
    parser.add_argument("--failures", type=int, default=1, help="stop after so many failing seeds (1)")
    options = parser.parse_args()
    began, longest, failures = time.process_time(), 0.0, 0
    with DEFECTS[options.defect]() if options.defect else contextlib.nullcontext():
        for done, seed in enumerate(range(options.first, options.first + options.count), 1):
            drawn = schedule.draw(seed, services=options.services)
            try:
                longest = max(longest, guarantees.run(drawn, quiet=options.count > 1).longest_outage)
            except BrokenGuaranteeError as error:
                small = _shrink(drawn, str(error).split()[0])
                print(
                    f"seed {seed} fails, after {done} schedules: {guarantees.find_violation(small)}\n{small}",
                    flush=True,
                )
                failures += 1
                if failures == options.failures:
                    return 1
            if done % PROGRESS_INTERVAL == 0 or done == options.count:
                seconds, verdict = (
                    time.process_time() - began,
                    f"{failures} failed" if failures else "no guarantee broken",
                )
                print(
                    f"{done} schedules in {seconds:.0f} s: {verdict}; the longest outage was {longest:.1f} s",
                    flush=True,
                )
    return int(failures > 0)


def _shrink(drawn: schedule.Schedule, kind: str) -> schedule.Schedule:
    return schedule.shrink(drawn, lambda one: guarantees.find_violation(one).startswith(kind))


sys.exit(main())
