#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""10,000 servers beside Debian's keepalived, in turns, in one guest with real ip_vs.

    tests/bench/ipvs_scale.py [--sizes 1000,10000] [--rounds 1] [--reloads 5] [--deaths 2]

Ten servers to a virtual server, each with a TCP_CHECK that answers. For each engine and size, in a namespace of its own:
start to full table, one changed weight by HUP to the kernel, a server's death to its removal, the stop, and a second
start, for which the agent has a stored table. The agent is installed as a play installs it.
"""

from __future__ import annotations

import argparse
import itertools
import signal
import socket
import statistics
import subprocess
import sys
import threading
import time
from pathlib import Path

import stage
from report.figures import Headline, Target, show
from stage import ENGINES, ROOT

AGENT = ("env", f"PYTHONPATH={ROOT / 'agent'}:{ROOT / '.ansible' / 'collections'}", sys.executable, "-m", "lvs_agent")
RELOAD = "one changed weight by HUP"
RELOAD_PATIENCE = 15
"""Seconds after which no further reload is begun."""


def place(number: int) -> str:
    return f"127.{1 + number // 62500}.{number // 250 % 250}.{number % 250 + 1}"


def configuration(servers: int, weight: int = 1, delay: int = 60) -> str:
    """The last virtual server is checked every second: one of its servers dies. weight: of the first server."""
    text = "global_defs {\n script_user root\n}\n"
    for start in range(0, servers, 10):
        each = 1 if start + 10 >= servers else delay
        text += (
            f"virtual_server 10.{start // 2500}.{start // 10 % 250}.1 80 {{\n delay_loop {each}\n retry 1\n warmup 0\n"
        )
        text += " delay_before_retry 1\n protocol TCP\n lvs_sched wrr\n lvs_method NAT\n"
        for number in range(start, start + 10):
            port = 81 if number == servers - 1 else 80
            text += f" real_server {place(number)} {port} {{\n  weight {weight if number == 0 else 1}\n"
            text += "  TCP_CHECK {\n   connect_timeout 3\n  }\n }\n"
        text += "}\n"
    return text


def listen(host, port: int) -> socket.socket:
    """A server on every loopback address that accepts and closes."""
    with host:
        listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("0.0.0.0", port))
    listener.listen(1024)

    def serve() -> None:
        while True:
            try:
                listener.accept()[0].close()
            except OSError:
                return

    threading.Thread(target=serve, daemon=True).start()
    return listener


def until(condition, limit: float = 120.0, every: float = 0.005) -> float:
    start = time.monotonic()
    while time.monotonic() - start < limit:
        if condition():
            return (time.monotonic() - start) * 1000
        time.sleep(every)
    raise RuntimeError("never happened")


def command(engine: str, folder: Path) -> tuple[str, ...]:
    """How an engine is started on the file in its folder."""
    conf = str(folder / "keepalived.conf")
    if engine == "keepalived":
        return ("keepalived", "-C", "-n", "-f", conf, "-p", f"{folder}/1", "-c", f"{folder}/2")
    return (stage.installed(engine), "run", "-C", "-n", "-f", conf, "--socket", f"{folder}/control.sock")


def one(engine: str, servers: int, options: argparse.Namespace, times: stage.Figures, run: int) -> None:
    from lvs_agent.ipvs.netlink_io import Ipvs
    from lvs_agent.ipvs.table import ServiceKey

    host = stage.Host(f"{engine[:4] if engine in ENGINES else 'tree'}{servers}x{run}")
    folder = Path("/run") / host.name
    folder.mkdir()
    conf = folder / "keepalived.conf"
    conf.write_text(configuration(servers))
    listen(host, 80)
    dying = listen(host, 81)
    with host:
        ipvs = Ipvs()
    first = ServiceKey(2, 6, "10.0.0.1", 80)
    last = (servers - 10) // 10
    final = ServiceKey(2, 6, f"10.{last // 250}.{last % 250}.1", 80)

    def note(what: str, value: float) -> None:
        times.setdefault((what, servers, engine), []).append(value)

    def weights(key: ServiceKey) -> dict[str, int]:
        return {d.address: d.weight for entry in ipvs.dump([key]).values() for d in entry.destinations}

    begun = time.monotonic()
    program = host.start(*command(engine, folder), log=f"{folder}/log")
    until(lambda: weights(first))
    filling = time.monotonic()
    until(lambda: len(weights(final)) == 10)
    full = time.monotonic()
    note("start to full table, new file", (full - begun) * 1000)
    note("first service to full table, new file", (full - filling) * 1000)
    time.sleep(4)
    end = time.monotonic() + RELOAD_PATIENCE
    for weight in itertools.takewhile(lambda _weight: time.monotonic() < end, range(5, 5 + options.reloads)):
        conf.write_text(configuration(servers, weight))
        program.send_signal(signal.SIGHUP)
        note(RELOAD, until(lambda weight=weight: weights(first)[place(0)] == weight))
        time.sleep(2)
    for _death in range(options.deaths):
        dying.shutdown(socket.SHUT_RDWR)
        dying.close()
        note("a server's death to its removal", until(lambda: len(weights(final)) == 9, 30))
        dying = listen(host, 81)
        until(lambda: len(weights(final)) == 10, 30)
    start = time.monotonic()
    host.stop(program, limit=60)
    note("stop", (time.monotonic() - start) * 1000)
    note("start to full table, unchanged file", again(host, engine, folder, lambda: len(weights(final)) == 10))
    ipvs.close()
    host.close()


def again(host, engine: str, folder: Path, full) -> float:
    """Start an engine once more on its file; milliseconds until the table is full."""
    begun = time.monotonic()
    program = host.start(*command(engine, folder), log=f"{folder}/log")
    until(full)
    taken = (time.monotonic() - begun) * 1000
    time.sleep(2)
    host.stop(program, limit=60)
    return taken


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sizes", type=stage.parse_numbers, default=[1000, 10_000], help="an ordinary and a large one")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--reloads", type=int, default=5)
    parser.add_argument("--deaths", type=int, default=2)
    options = parser.parse_args()
    stage.in_guest(60 + 500 * options.rounds, "1G")
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_wrr"], check=True)
    stage.installed("lvs-agent")  # not within the first start
    times: stage.Figures = {}
    for run, size, engine in itertools.product(range(options.rounds), options.sizes, ENGINES):
        one(engine, size, options, times, run)
    medians = {
        (what, size): [statistics.median(times[what, size, engine]) for engine in ENGINES]
        for what in dict.fromkeys(key[0] for key in times)
        for size in options.sizes
    }
    rows = [
        (what, f"{size:,}", f"{ours:,.0f}", f"{theirs:,.0f}", f"{ours / theirs:.2f}")
        for (what, size), (ours, theirs) in medians.items()
    ]
    print(stage.table(("time", "servers", "lvs-agent, ms", "keepalived, ms", "agent / keepalived"), rows))
    for size, limit in ((options.sizes[0], 1.5), (options.sizes[-1], 1)):
        what, (ours, theirs) = f"a changed weight with {size:,} servers", medians[RELOAD, size]
        show(Headline(what, ours, theirs, "ms"))
        show(Target(what, ours / theirs, limit, "times keepalived's", strict=limit == 1))


if __name__ == "__main__":
    main()
