# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m parity.search SEED...`, from tests/, as root. See ../README.md."""

from __future__ import annotations

import argparse
import compileall
import json
import os
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path

from .. import ROOT, guest
from ..__main__ import private
from ..engine import make_agent
from .run import Result, generate, play

PER_GUEST = 2
"""Cases that share a guest, and run there at the same time."""


def parse_seeds(word: str) -> range:
    """Parse `7` or `0-199`."""
    first, _dash, last = word.partition("-")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise argparse.ArgumentTypeError(f"{word}: put the lower seed first")
    return seeds


def report(result: Result, directory: Path) -> Result:
    """Print a result, and save it with the file and the logs of both engines."""
    (directory / f"{result.seed}.json").write_text(json.dumps(asdict(result)))
    (directory / f"{result.seed}.log").write_text(result.logs)
    lines = [f"{'WRONG' if result.fault else 'ok'} {result.seed} {' '.join(sorted(set(result.intended)))}"]
    if result.fault:
        lines.append(result.fault)
    if result.unconfirmed:
        lines += ["  only in the first attempt:", result.unconfirmed]
    print("\n".join(lines), flush=True)
    return result


def play_here(seed: int, options: argparse.Namespace) -> list[Result]:
    """Play a case on this kernel."""
    return [report(play(generate(seed), make_agent(options.checkout), again=not options.once), options.out)]


def play_in_guest(seeds: Sequence[int], options: argparse.Namespace) -> list[Result]:
    """Run this program in a guest with ip_vs. A case that the guest does not finish is a fault."""
    with tempfile.TemporaryDirectory() as out:
        command = [str(ROOT / "tests/lab/uml/uml-run"), "-t", str(guest.LIMIT), "-m", "768M", "-o", out]
        command += ["-C", str(ROOT / "tests"), "--", sys.executable, "-m", "parity.search", *map(str, seeds)]
        command += ["--out", "/out", "--checkout", str(options.checkout)]
        if options.once:
            command.append("--once")
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        results = []
        for seed in seeds:
            path = Path(out, f"{seed}.json")
            if path.exists():
                results.append(Result(**json.loads(path.read_text())))
            else:
                results.append(Result(seed, fault=f"the guest exited with {done.returncode}: {done.stdout[-3000:]}"))
    return [report(result, options.out) for result in results]


def main(arguments: Sequence[str]) -> int:
    """Return 0 if all cases are clean."""
    parser = argparse.ArgumentParser(prog="parity.search", description="generated cases on keepalived and the agent")
    parser.add_argument("seeds", nargs="+", type=parse_seeds, metavar="SEED", help="a number, or FIRST-LAST")
    parser.add_argument("--at-once", type=int, default=16, help="cases in namespaces at the same time")
    parser.add_argument("--guests", type=int, default=2, help="guests at the same time")
    parser.add_argument("--once", action="store_true", help="do not confirm a fault by a second attempt")
    parser.add_argument("--checkout", type=Path, default=ROOT, help="absolute path of the checkout whose agent runs")
    parser.add_argument("--out", type=Path, default=ROOT / ".cache/differential", help="directory for the logs")
    options = parser.parse_args(arguments)
    if "LAB" not in os.environ:
        for directory in ("agent", "plugins/module_utils"):  # or every case would compile the agent
            compileall.compile_dir(options.checkout / directory, quiet=1)
        private("parity.search")
    guest.prepare()
    options.out.mkdir(parents=True, exist_ok=True)
    seeds = [seed for part in options.seeds for seed in part]
    in_guest = [seed for seed in seeds if generate(seed).guest and os.environ["LAB"] != "uml"]
    with ThreadPoolExecutor(options.at_once) as pool, ThreadPoolExecutor(options.guests) as guests:
        starts = range(0, len(in_guest), PER_GUEST)
        jobs = [guests.submit(play_in_guest, in_guest[start : start + PER_GUEST], options) for start in starts]
        jobs += [pool.submit(play_here, seed, options) for seed in seeds if seed not in in_guest]
        results = [result for job in jobs for result in job.result()]
    faults = sorted(result.seed for result in results if result.fault)
    print(f"{len(results)} cases, {sum(result.steps for result in results)} steps; seeds with a fault: {faults}")
    print(f"clean only in the second attempt: {sorted(result.seed for result in results if result.unconfirmed)}")
    for name, count in Counter(name for result in results for name in result.intended).most_common():
        print(f"{name}: {count} steps")
    return int(bool(faults))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
