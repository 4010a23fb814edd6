# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs many seeds, and shrinks the first that fails."""

from __future__ import annotations

import argparse
import contextlib
import sys
import time

from . import guarantees, schedule
from .defects import DEFECTS
from .world import BrokenGuaranteeError


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/simulate", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--count", type=int, default=1000, help="the number of seeds (1000); 1 replays one")
    parser.add_argument("--defect", choices=sorted(DEFECTS), help="put this fault back into the agent")
    options = parser.parse_args()
    began, longest = time.process_time(), 0.0
    with DEFECTS[options.defect]() if options.defect else contextlib.nullcontext():
        for done, seed in enumerate(range(options.first, options.first + options.count), 1):
            try:
                longest = max(longest, guarantees.run(schedule.draw(seed)).longest_outage)
            except BrokenGuaranteeError as error:
                kind = str(error).split()[0]
                small = schedule.shrink(
                    schedule.draw(seed), lambda one, kind=kind: guarantees.find_violation(one).startswith(kind)
                )
                print(f"seed {seed} fails, after {done} schedules: {guarantees.find_violation(small)}\n{small}")
                return 1
    seconds = time.process_time() - began
    print(f"{options.count} schedules in {seconds:.0f} s: no guarantee broken; the longest outage was {longest:.1f} s")
    return 0


sys.exit(main())
