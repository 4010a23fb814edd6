# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""100 services that share 10 servers: requests at the servers and processor time, beside keepalived, in turns.

    python tests/bench/checks_shared.py [--services 100] [--seconds 10] [--rounds 3]
    tests/lab/uml/uml-run -t 900 -m 512M -- $PWD/.venv/bin/python tests/bench/checks_shared.py    # with ip_vs

delay_loop is 1 s; HTTP_GET compares a digest. The time is that of all processes of an engine, the agent as a play
installs it. Without ip_vs it leaves out the agent's comparison with the kernel's table, every ten seconds.
"""

from __future__ import annotations

import argparse
import multiprocessing
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

import checks_tcp
import packaged
import stage

SERVERS = 10
KINDS = {"TCP_CHECK": (80, checks_tcp.TCP), "HTTP_GET": (81, checks_tcp.HTTP)}
MIN_RATE = 0.9
"""The part of its requests that each engine must have made. Below it, the engine was starting or lacked a processor."""


def configuration(kind: str, services: int) -> str:
    port, check = KINDS[kind]
    servers = "".join(f" real_server 127.1.0.{number + 1} {port} {{\n {check}\n }}\n" for number in range(SERVERS))
    settings = " delay_loop 1\n protocol TCP\n lb_algo rr\n lb_kind NAT\n"
    return "".join(
        f"virtual_server 192.0.2.1 {1000 + number} {{\n{settings}{servers}}}\n" for number in range(services)
    )


def processor_time(session: int) -> float:
    """Seconds of all processes of a session, by their clocks: ticks are too coarse for the agent."""
    total = 0.0
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if os.getsid(int(entry.name)) == session:
                total += time.clock_gettime(~int(entry.name) << 3 | 2)  # as clock_getcpuclockid(3)
    return total


def measure(command: list[str], home: Path, count, seconds: float) -> tuple[float, float]:
    """Requests and milliseconds of processor time, each for one second."""
    with open(home / "log", "wb") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, start_new_session=True)
    try:
        begun = count.value
        if not stage.until(lambda: count.value > begun, 120):
            raise RuntimeError((home / "log").read_text()[-2000:])
        time.sleep(checks_tcp.WARM)
        used, asked, start = processor_time(process.pid), count.value, time.monotonic()
        time.sleep(seconds)
        used, asked, took = processor_time(process.pid) - used, count.value - asked, time.monotonic() - start
    finally:
        process.send_signal(signal.SIGTERM)
        process.wait(60)
    return asked / took, 1000 * used / took


def commands(home: Path, has_ipvs: bool) -> dict[str, list[str]]:
    (home / "agent").mkdir()
    # Without a syslog daemon, keepalived's lines would go to the system console, which can cost more than its checks.
    words = ["-C", "-n", "-l", "--no-syslog", "-f", f"{home}/keepalived.conf"]
    keepalived = ["keepalived", *words, "-p", f"{home}/1", "-c", f"{home}/2"]
    if not has_ipvs:
        source = str(Path(__file__).with_name("no_ipvs.c"))
        subprocess.run(["cc", "-shared", "-fPIC", "-O2", "-o", f"{home}/no_ipvs.so", source, "-ldl"], check=True)
        keepalived = ["env", f"LD_PRELOAD={home}/no_ipvs.so", *keepalived]
    agent = [packaged.agent(home / "agent"), "run", *words, "--socket", f"{home}/control.sock"]
    return {"lvs-agent": agent, "keepalived": keepalived}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--services", type=int, default=100)
    parser.add_argument("--seconds", type=float, default=10.0)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    stage.inside()
    if os.environ["LAB"] == "uml":
        subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=True)
    has_ipvs = Path("/proc/net/ip_vs").exists()
    print(f"{stage.machine()}, {'with' if has_ipvs else 'without'} ip_vs", flush=True)
    counts = {kind: multiprocessing.Value("L", 0, lock=False) for kind in KINDS}
    for kind, (port, _check) in KINDS.items():
        multiprocessing.Process(target=checks_tcp.serve, args=(port, counts[kind]), daemon=True).start()
    figures: dict[tuple[str, str], list[tuple[float, float]]] = {}
    with tempfile.TemporaryDirectory() as folder:
        home = Path(folder)
        engines = commands(home, has_ipvs)
        for number in range(options.rounds):
            for kind in KINDS:
                (home / "keepalived.conf").write_text(configuration(kind, options.services))
                for engine, command in engines.items():
                    requests, used = figure = measure(command, home, counts[kind], options.seconds)
                    figures.setdefault((kind, engine), []).append(figure)
                    print(f"round {number + 1} {kind} {engine}: {requests:.1f} requests/s, {used:.2f} ms/s", flush=True)
    rows = []
    for kind in KINDS:
        ours, theirs = ([statistics.median(column) for column in zip(*figures[kind, engine])] for engine in engines)
        ratio = ours[1] / theirs[1]
        cells = f"{ours[0]:.0f}", f"{theirs[0]:.0f}", f"{ours[1]:.1f}", f"{theirs[1]:.1f}"
        is_valid = ours[0] >= MIN_RATE * SERVERS and theirs[0] >= MIN_RATE * SERVERS * options.services
        rows.append((kind, *cells, f"{ratio:.2f}" if is_valid else "too few requests"))
    head = ("check", "requests/s, agent", "keepalived", "ms/s, agent", "keepalived", "ratio")
    print(stage.table(head, rows))
    return 0


if __name__ == "__main__":
    sys.exit(main())
