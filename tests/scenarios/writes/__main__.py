# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`tools/simulate writes`: runs generated histories, and prints those that fail, without their needless events."""

import argparse
import contextlib
import io

from .histories import find_fault, generate, shrink


def main():
    parser = argparse.ArgumentParser(prog="tools/simulate writes", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--count", type=int, default=5000)
    parser.add_argument("--agents", action="store_true", help="run whole agents, and not only their elections")
    options = parser.parse_args()
    failures = 0
    for seed in range(options.first, options.first + options.count):
        history = generate(seed, count=2 if options.agents else None)
        with contextlib.redirect_stdout(io.StringIO()):  # the agents' logs
            if not find_fault(history, has_agents=options.agents):
                continue
            history = shrink(history, has_agents=options.agents)
            fault = find_fault(history, has_agents=options.agents)
        failures += 1
        print(f"seed {seed}: {history[:3]} {[tuple(event) for event in history.events]}: {fault}", flush=True)
    print(f"{failures} of {options.count} histories fail")
    return int(failures > 0)


if __name__ == "__main__":
    raise SystemExit(main())
