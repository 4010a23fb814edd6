#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The load agents of 1,000 real servers are asked every two seconds: processor time, and what adverts feel of it.

    python tests/bench/agent_polls.py [--servers 1000] [--rounds 3] [--seconds 20]

In namespaces of this machine, without ip_vs: the agent says so once and does everything else. The answers vary by a few
percent, as those of idle servers, so weights rest. The file also has a vrrp_instance at 0.1 s, whose adverts a witness at
real-time priority counts. Beside it the same servers without load agents, with a TCP_CHECK every two seconds or every hour.
"""

from __future__ import annotations

import argparse
import json
import random
import socket
import statistics
import sys
import threading
import time
from pathlib import Path

import agent_growth
import ipvs_scale
import stage
from stage import Director, Witness

AGENT_PORT = 3333
ASKED = " @lvs_agent agent_check 3333\n @lvs_agent agent_interval 2\n"
KINDS = {"TCP_CHECK every hour": (3600, ""), "TCP_CHECK every 2 s": (2, ""), "agent_check every 2 s": (3600, ASKED)}


def text(servers: int, delay: int, lines: str) -> str:
    """ipvs_scale's servers with a weight that can be reduced, and a virtual router."""
    checked = ipvs_scale.configuration(servers, delay=delay).partition("}\n")[2].replace(" 81 {", " 80 {")
    checked = checked.replace("delay_loop 1\n", f"delay_loop {delay}\n").replace("  weight 1\n", "  weight 100\n")
    return agent_growth.ROUTER + checked.replace(" lvs_sched wrr\n", f" lvs_sched wrr\n{lines}")


def answer(director: Director) -> None:
    """A load agent on every loopback address."""
    with director.host:
        listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("0.0.0.0", AGENT_PORT))
    listener.listen(4096)

    def serve() -> None:
        while True:
            with listener.accept()[0] as client:
                try:
                    client.sendall(b"%d%%\n" % random.randint(97, 100))
                except OSError:
                    continue

    threading.Thread(target=serve, daemon=True).start()


def counted(path: str) -> int:
    """How many checks have run."""
    return int(json.loads(agent_growth.asked(path))["status"]["checker"]["counters"]["checks"])


def one(content: str, seconds: float, director: Director, witness: Witness) -> dict[str, float]:
    """The figures of one file."""
    path = str(director.folder / "control.sock")
    agent_growth.start(director, content)
    time.sleep(5)
    witness.take()
    checks = counted(path)
    begun, cpu = time.monotonic(), director.cpu()
    time.sleep(seconds)
    used, took = director.cpu() - cpu, time.monotonic() - begun
    later = counted(path)
    adverts = agent_growth.gaps(witness, director.source)
    director.stop()
    director.ended()
    return {
        "checks a second": (later - checks) / took,
        "CPU, percent of one core": 100 * used / took,
        "advert interval, median ms": statistics.median(adverts),
        "advert interval, longest ms": max(adverts),
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--servers", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=20.0)
    options = parser.parse_args()
    stage.inside()
    print(stage.machine(), flush=True)
    Path("/proc/sys/net/core/somaxconn").write_text("4096")
    witness = Witness(stage.segment())
    director = Director("dir1", 11, "br0")
    ipvs_scale.listen(director.host, 80)
    answer(director)
    samples: dict[str, dict[str, list[float]]] = {kind: {} for kind in KINDS}
    for _round in range(options.rounds):
        for kind, (delay, lines) in KINDS.items():
            for what, value in one(text(options.servers, delay, lines), options.seconds, director, witness).items():
                samples[kind].setdefault(what, []).append(value)
    rows = []
    for what in samples["TCP_CHECK every 2 s"]:
        pick = max if "longest" in what else statistics.median
        rows.append((what, *(f"{pick(samples[kind][what]):.1f}" for kind in KINDS)))
    print(stage.table((f"{options.servers:,} servers", *KINDS), rows))
    witness.close()
    return 0


if __name__ == "__main__":
    sys.exit(main())
