# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the clients of a floating IP feel of each fault and planned move: the agent beside keepalived's usual file.

    python tests/bench/floating_matrix.py --faults dies,standby --rounds 3

Each fault gets new hosts in namespaces, for both engines at the same time. It needs root, and no ip_vs.
`make bench BENCH="--update floating"` runs all faults, and writes their table into results.md.
"""

from __future__ import annotations

import argparse
import itertools
import os
from collections import Counter
from pathlib import Path

import stage

# isort: split
import unpacked_servers
from floating.clients import CONNECTIONS, QUERIES, REQUESTS, TLS_REQUESTS
from floating.faults import FAULTS
from floating.files import AGENT, KEEPALIVED, PROXY, RESOLVER
from floating.trial import Result, run_trials
from report.figures import Headline, Target, show

TITLES = {AGENT: "lvs-agent", KEEPALIVED: "keepalived"}
WORKLOADS = {PROXY: (REQUESTS, TLS_REQUESTS, CONNECTIONS), RESOLVER: (QUERIES,)}
CHANCE = 2
"""By so many losses in a round two runs differ, depending on which clients are under way when the fault begins."""

Results = dict[tuple[str, str], list[Result]]
"""The rounds, by fault and engine."""


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--faults", default=",".join(FAULTS), help=f"some of {', '.join(FAULTS)}")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=4, help="how many faults run at the same time (4)")
    parser.add_argument("--logs", type=Path, default=stage.ROOT / ".cache/bench/floating", help="the folder for logs")
    options = parser.parse_args()
    options.faults = options.faults.split(",")
    if unknown := [name for name in options.faults if name not in FAULTS]:
        parser.error(f"--faults: {', '.join(unknown)} is unknown; there are: {', '.join(FAULTS)}")
    if min(options.rounds, options.jobs) < 1:
        parser.error("--rounds and --jobs must be at least 1")
    return options


def measure(options: argparse.Namespace) -> Results:
    agent, results = (stage.installed("lvs-agent"),), {}
    trials = list(itertools.product(options.faults, range(1, options.rounds + 1), TITLES))
    options.logs.mkdir(parents=True, exist_ok=True)
    finished = run_trials([(fault, engine) for fault, _number, engine in trials], agent, len(TITLES) * options.jobs)
    for result, (fault, number, engine) in zip(finished, trials):
        (options.logs / f"{fault}_{engine}_{number}.log").write_text(result.log)
        results.setdefault((fault, engine), []).append(result)
    return results


def count_losses(rounds: list[Result]) -> Counter[str]:
    return sum((result.lost for result in rounds), Counter())


def format_row(fault: str, engine: str, rounds: list[Result]) -> tuple[str, ...]:
    lost, total = count_losses(rounds), sum((result.total for result in rounds), Counter())
    title = FAULTS[fault].title + (f", {len(rounds)} times" if len(rounds) > 1 else "")
    codes = ", ".join(f"`{code}`" for code in sorted({code for result in rounds for code in result.problems}))
    return (
        title if engine == AGENT else "",
        TITLES[engine],
        *(f"{f'**{lost[name]}**' if lost[name] else 0}/{total[name]}" for name in WORKLOADS[FAULTS[fault].application]),
        str(sum(result.moves for result in rounds)),
        f"{sum(result.without_holder for result in rounds):.1f} s",
        f"{sum(result.with_two_holders for result in rounds):.1f} s",
        (codes or "no problem") if engine == AGENT else "",
    )


def print_tables(results: Results) -> None:
    for application, workloads in WORKLOADS.items():
        rows = [format_row(*key, one) for key, one in results.items() if FAULTS[key[0]].application == application]
        head = (application, "engine", *workloads, "moves", "no holder", "two holders", "`status` at the end")
        print(stage.table(head, rows) + "\n\n" if rows else "", end="")
    worse = []
    for fault in dict.fromkeys(fault for fault, _engine in results):
        ours, theirs = (count_losses(results[fault, engine]) for engine in TITLES)
        for name, lost in ours.items():
            if lost > theirs[name] + CHANCE * len(results[fault, AGENT]):
                worse.append((FAULTS[fault].title, name, str(lost), str(theirs[name])))
        if fault == "dies":
            show(Headline("lost when a floating IP's proxy dies", ours[REQUESTS], theirs[REQUESTS], "requests"))
    print(stage.table(("worse than keepalived", "workload", *TITLES.values()), worse or [("no cell", "", "", "")]))
    show(Target("cells of a floating IP worse than keepalived's usual file", len(worse), 0))


def main() -> None:
    options = parse_options()
    if "LAB" not in os.environ:
        unpacked_servers.mount()  # HAProxy and Unbound
    stage.inside()
    print_tables(measure(options))


if __name__ == "__main__":
    main()
