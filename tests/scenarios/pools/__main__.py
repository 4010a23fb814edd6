# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs many seeds of the property test of pools and tracking, and shrinks those that fail."""

from __future__ import annotations

import argparse
import gc
import sys
import time
from collections import Counter

from . import cases, properties


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/simulate-pools", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument(
        "--count",
        type=int,
        default=len(cases.PAIRS) * cases.SEEDS_PER_FILE,
        help="the number of seeds (%(default)s: every pair of features); 1 replays one",
    )
    parser.add_argument("--stride", type=int, default=1, help="the distance between two seeds (1)")
    parser.add_argument("--examples", type=int, default=1, help="the cases to print for each kind of failure (1)")
    options = parser.parse_args()
    gc.freeze()  # the imported modules
    failures = Counter()
    for seed in range(options.first, options.first + options.count * options.stride, options.stride):
        kind = properties.find_violation(cases.draw(seed)).partition(":")[0]
        if kind:
            failures[kind] += 1
            if failures[kind] <= options.examples:
                _print_example(seed, kind)
    for kind, count in failures.items():
        print(f"{count} times: {kind}")
    print(f"{options.count} cases in {time.process_time():.0f} s of CPU: {sum(failures.values())} failed")
    return int(bool(failures))


def _print_example(seed: int, kind: str) -> None:
    small = cases.shrink(cases.draw(seed), lambda case: properties.find_violation(case).startswith(kind))
    steps = [tuple(step) if step.disturbance else step[:2] for step in small.steps]
    print(f"seed {seed}: {properties.find_violation(small)}\n    {small.features} {steps}", flush=True)


sys.exit(main())
