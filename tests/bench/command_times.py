# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a command takes: `lvs-agent check` beside `keepalived -t`, and commands that only ask, in turns, in one run.

    python tests/bench/command_times.py [--rounds 11]

A small file (one virtual router, one virtual server) and one with 10,000 real servers. The agent is as a play installs
it. `status` and `drain` find no agent, so that their time is that of the command alone. Milliseconds, medians.
"""

from __future__ import annotations

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import conf_read
import packaged
import stage
from report.figures import Headline, show

SMALL = stage.configuration(stage.Timing(3, 1.0), 100) + conf_read.text(2, 1).partition("}\n")[2]


def main() -> None:
    """All commands in turns."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=11)
    parser.add_argument("--servers", type=int, default=10_000, help="in the large file")
    options = parser.parse_args()
    if "BENCH_INSIDE" not in os.environ:
        os.environ["BENCH_INSIDE"] = "1"
        os.execvp("unshare", ["unshare", "--net", sys.executable, *sys.argv])
    print(stage.machine(), flush=True)
    with tempfile.TemporaryDirectory() as home:
        folder = Path(home)
        (folder / "agent").mkdir()
        agent = packaged.agent(folder / "agent")
        small, large = folder / "small.conf", folder / "large.conf"
        small.write_text(SMALL)
        large.write_text(conf_read.text(options.servers, options.servers // 10))
        nowhere = ("--socket", str(folder / "none.sock"))
        commands = {
            "check, small file": (agent, "check", str(small)),
            "keepalived -t, small file": ("keepalived", "-t", "-f", str(small)),
            f"check, {options.servers:,} real servers": (agent, "check", str(large)),
            f"keepalived -t, {options.servers:,} real servers": ("keepalived", "-t", "-f", str(large)),
            "status": (agent, "status", *nowhere),
            "drain": (agent, "drain", *nowhere),
            "ipvs list": (agent, "ipvs", "list"),
        }
        taken: dict[str, list[float]] = {name: [] for name in commands}
        for _round in range(options.rounds):
            for name, command in commands.items():
                begun = time.perf_counter()
                subprocess.run(command, capture_output=True, check=False)
                taken[name].append((time.perf_counter() - begun) * 1000)
    rows = [(name, f"{statistics.median(times):.0f}", f"{min(times):.0f}") for name, times in taken.items()]
    print(stage.table(("command", "median, ms", "least, ms"), rows))
    medians = (statistics.median(taken[f"{name}, small file"]) for name in ("check", "keepalived -t"))
    show(Headline("checking a small file", *medians, "ms"))


if __name__ == "__main__":
    main()
