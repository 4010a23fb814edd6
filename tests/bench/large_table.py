# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director returns to a linked one that has many connections: the time until it has all and takes over.

    python tests/bench/large_table.py [--sizes 10000,100000] [--rate 200] [--kernel new]

Idle connections beside new requests, in one guest, with the default peer_wait. `--kernel new` needs `tools/setup newkernel`.
"""

from __future__ import annotations

import argparse
import contextlib
import io
import os
import time
from typing import NamedTuple

import stage
from report.figures import Target, show

# isort: split
from agent_cluster import Load
from ansible_collections.lvs.cluster.plugins.module_utils.host import connection_table, connection_table_io
from failover_pair import VIP, Director, Lab, add_idle_connections, established, processor_time
from netns import wait

MAX_SECONDS = 30
MAX_GROWTH = 1.25
"""Linear: the time for each connection grows by no more than this factor."""


class Return(NamedTuple):
    """Times in seconds. listing: of one reading of the kernel's list; serving, returning: processor time of the link."""

    size: int
    listing: float
    took: float
    serving: float
    returning: float
    missing: int
    failed: int
    asked: int
    was_cut_off: bool


def time_listing(director: Director) -> float:
    begin = time.monotonic()
    with director, open("/proc/thread-self/net/ip_vs_conn", "rb", buffering=0) as file:
        while file.read(65536):
            pass
    return time.monotonic() - begin


def make_lab() -> Lab:
    """With the size of the connection table that the role chooses."""
    return Lab(table_bits=connection_table.compute_bits(connection_table_io.read_facts().memory), peer_wait=None)


def measure_return(lab: Lab, size: int, rate: int) -> Return:
    with contextlib.redirect_stdout(io.StringIO()), lab.pair("DR", "agent") as (_d1, d2):
        lab.cut("d1")
        assert wait(lambda: d2.has(VIP), 20) is not None
        add_idle_connections(d2, range(size))
        listing = time_listing(d2)
        lab.client.batch("neigh flush dev eth0")
        load, used, begin = Load(lab.client, VIP, rate, 8080), processor_time(d2), time.monotonic()
        d1 = lab.boot("d1")
        assert wait(lambda: "-> MASTER" in d1.log(), 300, 0.2) is not None, d1.log()
        times = (time.monotonic() - begin, processor_time(d2) - used, processor_time(d1))
        time.sleep(1)
        figures = load.stop()
        counts = (size - established(d1), sum(figures["failed"].values()), figures["asked"])
        return Return(size, listing, *times, *counts, "waited long enough" in d1.log())


def compute_growth(values: tuple[float, ...]) -> float:
    """The factor between the last two, each less the first."""
    return (values[-1] - values[0]) / max(0.01, values[-2] - values[0])


def show_targets(returns: list[Return], kernel: str, *, is_linear: bool) -> None:
    last = returns[-1]
    if is_linear and len(returns) > 2:  # beyond the smallest, whose time is that of the agent's start
        sizes, *times = zip(*((one.size, one.took, one.serving + one.returning) for one in returns))
        what = f"a return with {last.size:,} connections against {sizes[-2]:,}, {kernel}"
        show(Target(what, max(map(compute_growth, times)), MAX_GROWTH * compute_growth(sizes), "times"))
    else:
        show(Target(f"a return with {last.size:,} connections, {kernel}", last.took, MAX_SECONDS, "s", strict=True))
    show(Target(f"returns cut off by the default wait, {kernel}", sum(one.was_cut_off for one in returns), 0))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sizes", type=stage.parse_numbers, default=[10_000, 100_000])
    parser.add_argument("--rate", type=int, default=200, help="requests a second")
    parser.add_argument("--kernel", default="")
    options = parser.parse_args()
    stage.in_guest(900 * len(options.sizes), "1G" if max(options.sizes) <= 200_000 else "4G", options.kernel)
    lab = make_lab()
    returns = [measure_return(lab, size, options.rate) for size in options.sizes]
    kernel = "Linux " + ".".join(os.uname().release.split(".")[:2])
    rows = [
        (f"{one.size:,}", *(f"{each:.1f}" for each in one[1:5]), f"{one.missing:,}", f"{one.failed:,} of {one.asked:,}")
        for one in returns
    ]
    head = (f"connections, {kernel}", "one reading of the list, s", "start to takeover, s")
    head += ("CPU time: serving director, s", "returning director, s", "missing connections", "failed requests")
    print(stage.table(head, rows))
    show_targets(returns, kernel, is_linear=options.kernel == "new")


if __name__ == "__main__":
    main()
