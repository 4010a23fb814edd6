# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The system calls and the memory of an idle master with one VIP and an advert each second. It needs strace.

python tests/bench/idle_calls.py [--seconds 10]
"""

from __future__ import annotations

import argparse
import collections
import re
import subprocess
import time

import memory_total
import stage
from stage import ENGINES, VIP, Director, Timing


def count_calls(director: Director, seconds: float) -> collections.Counter[str]:
    """The calls of all its processes by name."""
    trace = director.folder / "trace"
    trace.unlink(missing_ok=True)  # or the time would run before strace has attached
    pids = [f"--attach={folder.name}" for folder in director.list_processes()]
    with subprocess.Popen(["strace", "-qq", "-ttt", f"--output={trace}", "--follow-forks", *pids]) as strace:
        assert stage.until(lambda: trace.exists() and trace.stat().st_size, 60, 0.1)
        begin = time.time()
        time.sleep(seconds)
        strace.terminate()
    calls = re.findall(r"^\d+ +([\d.]+) (\w+)\(", trace.read_text(), re.MULTILINE)
    return collections.Counter(name for moment, name in calls if 0 <= float(moment) - begin < seconds)


def measure(engine: str, director: Director, seconds: float) -> tuple[float, collections.Counter[str]]:
    """(megabytes, calls by name) of an idle master."""
    director.start(engine, stage.configuration(Timing(3, 1.0), 100))
    assert stage.until(lambda: director.host.has(VIP), 120, 0.5), director.log()
    time.sleep(6)  # the second round of gratuitous ARP
    megabytes = sum(memory_total.read_memory(director))
    calls = count_calls(director, seconds)
    director.stop()
    director.ended()
    return megabytes, calls


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=10.0)
    seconds = parser.parse_args().seconds
    stage.inside()
    print(stage.machine(), flush=True)
    stage.segment()
    director, rows = Director("director", 1, "br0"), []
    for engine in ENGINES:
        megabytes, calls = measure(engine, director, seconds)
        most = ", ".join(f"{name} {count / seconds:.1f}" for name, count in calls.most_common(6))
        rows.append((engine, f"{megabytes:.1f}", f"{sum(calls.values()) / seconds:.1f}", most))
    print(stage.table(("engine", "Pss, MB", "system calls a second", "the most frequent"), rows))


if __name__ == "__main__":
    main()
