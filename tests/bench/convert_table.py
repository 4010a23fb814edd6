# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""convert_table.py: `ipvs save` of 10,000 real servers, then `convert --prove`, with the agent as a play installs it.

In a guest with real ip_vs, where programs are slower. `convert` alone needs no ip_vs, so it is timed on this machine too.
"""

from __future__ import annotations

import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import packaged

TABLE = "".join(
    f"-A -t 10.1.{service}.1:80 -s wlc -p 3600\n"
    + "".join(f"-a -t 10.1.{service}.1:80 -r 10.2.{service}.{n + 1}:80 -g -w {n % 3 + 1}\n" for n in range(100))
    for service in range(100)
)


def timed(what: str, *command: str) -> str:
    """Print the median of five runs, and return the output."""
    taken = []
    for _run in range(5):
        begun = time.monotonic()
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        taken.append(time.monotonic() - begun)
    print(f"{what}: {statistics.median(taken):.2f} s", flush=True)
    return done.stdout


def in_guest(agent: str) -> None:
    """The round trip."""
    subprocess.run(["modprobe", "ip_vs"], check=True)
    subprocess.run(["ipvsadm", "-R"], input=TABLE, text=True, check=True)
    Path("/run/saved").write_text(timed("guest, ipvs save", agent, "ipvs", "save"))
    timed("guest, convert", agent, "convert", "/run/saved")
    print(timed("guest, convert --prove", agent, "convert", "--prove", "/run/saved"), end="")


def main() -> None:
    """Install the agent, time it here, and start the guest."""
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})  # a guest is much slower when it is spread over processors
    with tempfile.TemporaryDirectory() as folder:
        agent, saved = packaged.agent(Path(folder)), Path(folder, "saved")
        saved.write_text(TABLE)
        timed("this machine, convert", agent, "convert", str(saved))
        subprocess.run([packaged.ROOT / "tests/lab/uml/uml-run", "--", sys.executable, __file__, agent], check=True)


if __name__ == "__main__":
    if "LAB" in os.environ:
        in_guest(sys.argv[1])
    else:
        main()
