# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair of NAT routers with conntrack_sync and a large table: the time of a planned move, and the cost at rest.

    python tests/bench/router_tables.py [--entries 10000 100000] [--rounds 3]

The routers are namespaces of this kernel. The move lasts from the request for a standby until the other router has the
VIP; the pause is the longest time without a packet on any download or UDP flow. The CPU time is that of conntrackd
on each router, over two of the rounds in which the master sends all entries again.
"""

from __future__ import annotations

import argparse
import os
import statistics
import time
from pathlib import Path

import stage

# isort: split
import unpacked_servers
from netns import becomes
from router_pair import ask, count_entries, find_conntrackd, routers

from lvs_agent.conntrackd.copying import ROUND_INTERVAL


def read_cpu_time(router) -> float:
    fields = Path(f"/proc/{find_conntrackd(router)}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(pair, entries: int, rounds: int) -> str:
    """Return the table's row."""
    master, backup = pair.await_health()
    pair.fill(entries - count_entries(master))
    becomes(lambda: count_entries(backup) >= 0.99 * entries, expected=True, limit=60)
    before = [read_cpu_time(router) for router in (master, backup)]
    time.sleep(2 * ROUND_INTERVAL)
    shares = [(read_cpu_time(one) - was) / (2 * ROUND_INTERVAL) for one, was in zip((master, backup), before)]
    moves, pauses, broken = [], [], 0
    with pair.open_flows(10) as flows:
        for _round in range(rounds):
            master, backup = pair.await_health()
            flows.count_broken()
            began = time.monotonic()
            ask(master, "standby")
            becomes(lambda backup=backup: backup.has(pair.vip), expected=True)
            moves.append(time.monotonic() - began)
            broken += sum(flows.count_broken().values())
            pauses.append(flows.longest_pause)
            ask(master, "end")
    times = f"{statistics.median(moves):.1f} s | {max(pauses):.2f} s"
    return f"| {entries:,} | {times} | {broken} of {60 * rounds} | {shares[0]:.1%} | {shares[1]:.1%} |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--entries", type=int, nargs="+", default=[10_000, 100_000])
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    stage.inside()
    unpacked_servers.mount()  # conntrackd
    print("| entries | planned move | longest pause | broken flows | CPU of the master | of the backup |")
    print("|---|---|---|---|---|---|")
    with routers() as pair:
        pair.install(pair.describe())
        for router in pair.directors:
            pair.start(router)
        for entries in options.entries:
            print(measure(pair, entries, options.rounds), flush=True)
    print(f"\nThe machine's load was {os.getloadavg()[0]:.1f}.")


if __name__ == "__main__":
    main()
