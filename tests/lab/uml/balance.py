# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves a guest to an idle processor when it has to share its own. The scheduler cannot: uml-jail ties it to one.

    balance.py LOCK PROCESSOR...

It runs in the guest's pid namespace, with that namespace's /proc. LOCK is a descriptor of a file that all guests share.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import sys
import time
from pathlib import Path

INTERVAL = 0.15  # s
# Shares of one processor.
FULL_BELOW_IDLE, FREE_ABOVE_IDLE = 0.15, 0.5
LEAST_USE, MOST_USE = 0.1, 0.8
NICE, IDLE = 2, 4  # columns of /proc/stat


def find_free_processor(idle, own):
    """The processor to move to, if the guest's own is full and another mostly idle. idle: the share of each."""
    best = max(idle, key=idle.get)
    return best if idle[own] < FULL_BELOW_IDLE and idle[best] > FREE_ABOVE_IDLE else None


def read_idle_seconds(processors):
    """Time at a low priority counts as idle: such work gives way to a guest."""
    rows = {words[0]: words for words in map(str.split, Path("/proc/stat").read_text().splitlines())}
    ticks = {number: int(rows[f"cpu{number}"][NICE]) + int(rows[f"cpu{number}"][IDLE]) for number in processors}
    return {number: count / os.sysconf("SC_CLK_TCK") for number, count in ticks.items()}


def list_threads():
    threads = []
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            threads += map(int, os.listdir(f"/proc/{name}/task"))
    return threads


def read_used_seconds():
    used = {}
    for thread in list_threads():
        with contextlib.suppress(OSError):
            used[thread] = int(Path(f"/proc/{thread}/schedstat").read_text().split()[0]) / 1e9
    return used


def measure_shares(*readers):
    """For each reader, how fast its counters grow in one interval."""
    begin, before = time.monotonic(), [read() for read in readers]
    time.sleep(INTERVAL)
    after, seconds = [read() for read in readers], time.monotonic() - begin
    return [{key: (new[key] - old.get(key, 0)) / seconds for key in new} for old, new in zip(before, after)]


def move_guest(lock, processor):
    """One guest in each interval, or all would go to the same processor."""
    with contextlib.suppress(BlockingIOError):
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        for _round in range(2):  # the second finds what started during the first
            for thread in list_threads():
                with contextlib.suppress(ProcessLookupError):
                    os.sched_setaffinity(thread, {processor})
        time.sleep(INTERVAL)
        fcntl.flock(lock, fcntl.LOCK_UN)


def main():
    lock, *processors = map(int, sys.argv[1:])
    while True:  # until the namespace ends
        (own,) = os.sched_getaffinity(0)
        if find_free_processor(*measure_shares(lambda: read_idle_seconds(processors)), own) is None:
            continue
        idle, used = measure_shares(lambda: read_idle_seconds(processors), read_used_seconds)
        free = find_free_processor(idle, own)
        if free is not None and LEAST_USE < sum(used.values()) < MOST_USE:  # neither idle nor alone
            move_guest(lock, free)


if __name__ == "__main__":
    main()
