# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A planned stop of the master under load: linked agents beside keepalived, in turns, in one guest.

    python tests/bench/planned_stop.py [--rounds 5] [--rate 500]

DR, advert_int 1, and the kernel's sync daemons for both engines. The master gets SIGTERM, as from `systemctl stop`.
The pause is the longest time between two answers from then until the backup has served for a second. No request is
tried again, but the client's kernel repeats a lost packet: such a request counts as delayed.
"""

from __future__ import annotations

import argparse
import contextlib
import io
import os
import statistics
import time

import stage
from report.figures import Headline, Target, show

# isort: split
from agent_cluster import Load
from failover_pair import VIP, Lab
from netns import wait

ENGINES = ("agent", "keepalived")
SHORTEST_PAUSE = 0.005
"""The load notes no shorter one."""


def prefer(pid: int) -> None:
    """Clients and servers are other machines elsewhere: here they come before all of the directors but VRRP itself."""
    os.sched_setscheduler(pid, os.SCHED_FIFO, os.sched_param(5))


def stop_master(lab: Lab, engine: str, rate: int) -> dict:
    """The figures of the load, with the pause."""
    with contextlib.redirect_stdout(io.StringIO()), lab.pair("DR", engine) as (d1, d2):
        if engine == "agent":
            assert wait(lambda: "are here" in d2.log() and not d2.status()["vrrp"]["returning"], 60, 0.5) is not None
        for director in (d1, d2):
            director.sysctl(**{"net/ipv4/vs/conn_reuse_mode": 3})  # as the role sets it
        time.sleep(4)  # the filter of the backup's return is gone, and the stored table is written
        lab.client.batch("neigh flush dev eth0")
        load = Load(lab.client, VIP, rate, 8080)
        prefer(load.program.pid)
        time.sleep(1.5)
        begin = time.monotonic()
        d1.program.terminate()
        time.sleep(2)  # polling would take CPU time from the handover
        assert wait(lambda: d2.has(VIP), 10, 0.5) is not None, d1.log()
        time.sleep(1)
        until = time.monotonic()
        figures = load.stop()
    pauses = [pause for end, pause in figures["pauses"] if begin <= end <= until]
    return {**figures, "pause": max(pauses, default=SHORTEST_PAUSE) * 1000}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--rate", type=int, default=500, help="requests a second")
    options = parser.parse_args()
    stage.in_guest(120 + 180 * options.rounds)
    lab = Lab(advert_int=1)
    for server in lab.servers:
        prefer(server.programs[0].pid)
    stops: dict[str, list[dict]] = {engine: [] for engine in ENGINES}
    for _round in range(options.rounds):
        for engine in ENGINES:
            stops[engine].append(stop_master(lab, engine, options.rate))
    rows, medians = [], []
    for name, each in zip(("lvs-agent, linked", "keepalived"), stops.values()):
        pauses = [one["pause"] for one in each]
        medians.append(statistics.median(pauses))
        counts = [sum(one["asked"] for one in each), sum(sum(one["failed"].values()) for one in each)]
        counts += [sum(one["slow"] for one in each), len(each)]
        rows.append((name, f"{medians[-1]:.0f} / {max(pauses):.0f}", *(f"{count:,}" for count in counts)))
    for engine, each in stops.items():
        print(engine, "failed requests by cause:", [one["failed"] for one in each])
    head = ("engine", "pause, ms: median / maximum", "requests", "failed", "delayed by over 0.5 s", "stops")
    print(stage.table(head, rows))
    show(Headline("pause at a planned stop, with the peer link", *medians, "ms"))
    failed = sum(sum(one["failed"].values()) for one in stops["agent"])
    show(Target(f"requests lost by planned stops, at {options.rate} a second", failed, 0))
    show(Target("pause at a planned stop", medians[0] / medians[1], 0.05, "times keepalived's", strict=True))


if __name__ == "__main__":
    main()
