# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The memory of all processes of an engine together: the agent as a play installs it, beside keepalived.

    python tests/bench/memory_total.py [--sizes 0,100,1000,10000]

One virtual router, and so many real servers with a TCP_CHECK each, in a guest with ip_vs. The figure is the sum of the
proportional set sizes (Pss), which counts shared pages once, after a start and after a reload.
"""

from __future__ import annotations

import argparse
import re
import signal
import subprocess
import time

import ipvs_scale
import stage
from stage import ENGINES, VIP, Director, Timing


def read_memory(director: Director) -> list[float]:
    """The megabytes of each process, when their number has settled: the agent stores its table in one that ends."""
    time.sleep(2)
    stage.until(lambda: all(fields[16] != "19" for fields in director.list_processes().values()), 120, 0.5)  # nice
    texts = [(folder / "smaps_rollup").read_text() for folder in director.list_processes()]
    return [int(re.findall(r"^Pss: +(\d+)", text, re.MULTILINE)[0]) / 1024 for text in texts]


def measure(engine: str, director: Director, servers: int) -> tuple[float, float, int]:
    """(megabytes after the start, after the reload, processes)."""

    def write(weight: int) -> str:
        router = stage.configuration(Timing(3, 0.1), 100, extra="script_user root")
        return router + ipvs_scale.configuration(servers, weight).partition("}\n")[2]

    def has_weight(weight: int) -> bool:
        table = director.host.ipvs()
        first = table.get("TCP 10.0.0.1:80 wrr", {}).get(f"{ipvs_scale.place(0)}:80")
        return not servers or (first == weight and sum(map(len, table.values())) == servers)

    director.start(engine, write(1), checks=True)
    assert stage.until(lambda: director.host.has(VIP) and has_weight(1), 120, 0.5), director.log()
    started = read_memory(director)
    (director.folder / "keepalived.conf").write_text(write(2))
    director.program.send_signal(signal.SIGHUP)
    assert stage.until(lambda: has_weight(2), 120, 0.5), director.log()
    reloaded = read_memory(director)
    director.stop()
    director.ended()
    return sum(started), sum(reloaded), len(started)


def prepare_director() -> Director:
    """In the guest: a director whose real servers answer."""
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_wrr"], check=True)
    stage.segment()
    director = Director("director", 1, "br0")
    director.host.sysctl(**{"net/core/somaxconn": 4096})
    for port in (80, 81):
        ipvs_scale.listen(director.host, port)
    return director


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sizes", type=stage.parse_numbers, default=[0, 100, 1000, 10_000])
    options = parser.parse_args()
    stage.in_guest(900, "1G")
    director, rows = prepare_director(), []
    for size in options.sizes:
        ours, theirs = (measure(engine, director, size) for engine in ENGINES)
        cells = [cell for one in (ours, theirs) for cell in (f"{one[0]:.1f} / {one[1]:.1f}", str(one[2]))]
        rows.append((f"{size:,}" if size else "a VIP alone", *cells, f"{max(ours[:2]) / max(theirs[:2]):.1f}"))
    head = ("real servers", "lvs-agent, MB: started / reloaded", "processes", "keepalived, MB", "processes")
    print(stage.table((*head, "agent / keepalived"), rows))


if __name__ == "__main__":
    main()
