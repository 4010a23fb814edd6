#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long requests take with wrr and wlc, each with and without agent_check, before three servers of equal weight of
which one has a third of the others' speed.

    python tests/bench/load_feedback.py [--settling 80] [--seconds 150] [--picture tests/bench/load-times.svg]

One guest with real ip_vs, DR, the agent and an lvs-load-agent for each server. The four kinds are four ports of the same
servers and get the same requests at the same moments. A server's processor is simulated, so that the guest's own one
decides nothing: it works on one request at a time, for 120 ms on average, the slow one for 360 ms. Its lvs-load-agent reads
how busy it was. The part of the requests that the servers could answer together is first 40, then 60 percent.
"""

from __future__ import annotations

import argparse
import heapq
import json
import os
import random
import select
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, Callable

import stage

sys.path.insert(0, str(stage.ROOT / "tests" / "unit" / "pool"))

VIP = "10.9.0.100"
SERVERS = {"10.9.0.11": 1.0, "10.9.0.12": 1.0, "10.9.0.13": 3.0}
"""How many times as long each needs for a request."""
SLOW = "10.9.0.13"
WORK = 0.12
"""Seconds that a request takes on average."""
KINDS = {8001: ("wrr", 0), 8002: ("wrr with agent_check", 3331), 8003: ("wlc", 0), 8004: ("wlc with agent_check", 3332)}
"""By port: the kind, and the port of its agents."""
COLOURS = ("#c33", "#b80", "#37c", "#283")
PARTS = (0.4, 0.6)
LIMIT = 10.0
"""Seconds after which a request is given up."""
SAMPLE = 2.0
PROGRAM = stage.ROOT / "plugins" / "module_utils" / "load_agent" / "program_io.py"


class Processor:
    """Works on one request after the other."""

    def __init__(self, slowness: float) -> None:
        self.slowness = slowness
        self.free = self.given = self.seen = 0.0

    def take(self, now: float, work: float) -> float:
        """When this request is done."""
        self.given += work * self.slowness
        self.free = max(self.free, now) + work * self.slowness
        return self.free

    def busy(self, now: float) -> float:
        """The seconds that it worked since the last time."""
        worked = self.given - max(0.0, self.free - now)
        worked, self.seen = worked - self.seen, worked
        return worked


class World:
    """The servers and the client: one loop over all sockets and everything that is due."""

    def __init__(self) -> None:
        self.poll = select.epoll()
        self.handlers: dict[int, Callable[[int], None]] = {}
        self.due: list[tuple[float, int, Callable[[], None]]] = []
        self.count = 0
        self.late: list[float] = []
        """How late what was due was done, in seconds: whether the guest keeps up."""

    def at(self, when: float, work: Callable[[], None]) -> None:
        self.count += 1
        heapq.heappush(self.due, (when, self.count, work))

    def watch(self, sock: socket.socket, bits: int, handler: Callable[[int], None]) -> None:
        self.handlers[sock.fileno()] = handler
        self.poll.register(sock.fileno(), bits)

    def close(self, sock: socket.socket) -> None:
        if sock.fileno() >= 0:
            self.handlers.pop(sock.fileno(), None)
            sock.close()

    def run(self, until: float) -> None:
        while time.monotonic() < until:
            while self.due and self.due[0][0] <= time.monotonic():
                when, _count, work = heapq.heappop(self.due)
                self.late.append(time.monotonic() - when)
                work()
            wait = min(until, self.due[0][0] if self.due else until) - time.monotonic()
            for descriptor, bits in self.poll.poll(max(0.0, wait)):
                handler = self.handlers.get(descriptor)
                if handler is not None:
                    handler(bits)

    def serve(self, host: stage.Host, port: int, processor: Processor) -> None:
        """Answer requests, each after the time that it says times the server's slowness."""
        with host:
            listener = socket.socket()
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listener.bind(("0.0.0.0", port))
        listener.listen(1024)

        def accept(_bits: int) -> None:
            client = listener.accept()[0]
            self.watch(client, select.EPOLLIN, lambda _bits: read(client))

        def read(client: socket.socket) -> None:
            try:
                asked = client.recv(100)
            except OSError:
                asked = b""
            self.poll.unregister(client.fileno())
            self.handlers.pop(client.fileno())
            if asked:
                self.at(processor.take(time.monotonic(), float(asked)), lambda: answer(client))
            else:
                client.close()  # a health check

        def answer(client: socket.socket) -> None:
            try:
                client.sendall(b"ok")
            except OSError:
                pass
            client.close()

        self.watch(listener, select.EPOLLIN, accept)

    def ask(self, host: stage.Host, port: int, work: float, latencies: list[float]) -> None:
        """One request; the seconds until its answer, at most LIMIT, are added to `latencies`."""
        with host:
            sock = socket.socket(socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        begun = time.monotonic()
        sock.connect_ex((VIP, port))
        sent = False

        def ready(bits: int) -> None:
            nonlocal sent
            if not sent and bits & select.EPOLLOUT:
                sent = True
                sock.send(b"%.6f" % work)
                self.poll.modify(sock.fileno(), select.EPOLLIN)
            elif bits & ~select.EPOLLOUT:
                end()

        def end() -> None:
            if sock.fileno() >= 0:
                latencies.append(min(LIMIT, time.monotonic() - begun))
                self.close(sock)

        self.watch(sock, select.EPOLLIN | select.EPOLLOUT, ready)
        self.at(begun + LIMIT, end)


def configuration() -> str:
    """A virtual server for each kind."""
    text = ""
    for port, (kind, agents) in KINDS.items():
        text += (
            f"virtual_server {VIP} {port} {{\n protocol TCP\n lvs_sched {kind[:3]}\n lvs_method DR\n delay_loop 10\n"
        )
        text += f" warmup 0\n @lvs_agent agent_check {agents}\n" if agents else " warmup 0\n"
        for server in SERVERS:
            text += f" real_server {server} {port} {{\n  weight 100\n  TCP_CHECK {{\n   connect_timeout 3\n  }}\n }}\n"
        text += "}\n"
    return text


def lab(world: World) -> tuple[Any, stage.Host]:
    """The director and the client; servers and agents run."""
    from agent_cluster import Director

    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_wrr", "ip_vs_wlc"], check=True)
    stage.bridge("br0")
    client = stage.Host("client")
    stage.plug(client, "eth0", "br0", "10.9.0.250/24")
    for number, (address, slowness) in enumerate(SERVERS.items()):
        host = stage.Host(f"rs{number + 1}")
        stage.plug(host, "eth0", "br0", f"{address}/24")
        host.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        host.batch(f"addr add {VIP}/32 dev lo")
        for port, (_kind, agents) in KINDS.items():
            processor = Processor(slowness)
            world.serve(host, port, processor)
            if agents:
                sample(world, processor, Path(f"/run/busy-{address}-{agents}"))
                words = ("--allow", "10.9.0.0/24", "--port", str(agents), "--figure", "command")
                run = f"run=cat /run/busy-{address}-{agents}"
                host.start(sys.executable, str(PROGRAM), *words, run, log=f"/run/agent-{address}.log")
    director = Director("d1", "10.9.0.1/24", "MASTER", 101)
    director.batch(f"addr add {VIP}/32 dev eth0")
    Path(director.conf).write_text(configuration())
    director.up()
    return director, client


def sample(world: World, processor: Processor, path: Path) -> None:
    """Write how busy a processor was, in percent, every SAMPLE seconds."""
    busy = processor.busy(time.monotonic()) / SAMPLE
    path.write_text(f"{100 * min(1.0, max(0.0, busy)):.0f}\n")
    world.at(time.monotonic() + SAMPLE, lambda: sample(world, processor, path))


def weights(director: Any) -> dict[int, int]:
    """The slow server's weight, by kind."""
    weights_by_port = {}
    for name, servers in director.ipvs().items():
        port = int(name.split()[1].rpartition(":")[2])
        weights_by_port[port] = servers.get(f"{SLOW}:{port}", 0)
    return weights_by_port


def measure(settling: float, seconds: float) -> dict[str, Any]:
    """The times of all requests by part of the whole load and kind, and the slow server's weights at the end."""
    world = World()
    director, client = lab(world)
    while len(director.ipvs()) < len(KINDS) or min(map(len, director.ipvs().values())) < len(SERVERS):
        world.run(time.monotonic() + 0.5)
    chance = random.Random(1)
    result: dict[str, Any] = {}
    for part in PARTS:
        rate = part * sum(1 / (WORK * slowness) for slowness in SERVERS.values())
        for phase, lasting in (("settling", settling), ("measured", seconds)):
            latencies: dict[int, list[float]] = {port: [] for port in KINDS}
            begun = when = time.monotonic()
            while when < begun + lasting:
                when += chance.expovariate(rate)
                work = chance.expovariate(1 / WORK)
                for port in KINDS:
                    ask = lambda port=port, work=work, out=latencies: world.ask(client, port, work, out[port])  # noqa: E731
                    world.at(when, ask)
            world.run(begun + lasting)
            late = sorted(world.late)[int(0.99 * len(world.late))]
            world.late = []
            print(f"{part:.0%}, {phase}: slow server's weights {weights(director)}", end="; ")
            print(f"99 percent of all events less than {1000 * late:.0f} ms late", flush=True)
        final = weights(director)
        world.run(time.monotonic() + LIMIT)
        result[str(part)] = {port: {"times": latencies[port], "weight": final[port]} for port in KINDS}
    return result


def rows(result: dict[str, Any]) -> list[tuple[str, ...]]:
    """One row for each part and kind."""
    rows = []
    for part, kinds in result.items():
        for port, (kind, _agents) in KINDS.items():
            times = sorted(kinds[str(port)]["times"])
            median, high = statistics.median(times), times[int(0.99 * len(times))]
            late = sum(each >= LIMIT for each in times)
            figures = (f"{1000 * median:.0f}", f"{1000 * high:.0f}" if high < LIMIT else f"over {1000 * LIMIT:.0f}")
            cells = (
                f"{float(part):.0%}",
                kind,
                *figures,
                f"{100 * late / len(times):.1f}",
                str(kinds[str(port)]["weight"]),
            )
            rows.append((*cells, str(len(times))))
    return rows


def picture(result: dict[str, Any]) -> str:
    """How many of the requests were answered in which time, at the smaller load."""
    from load_model import drawn

    lines = {}
    for (port, (kind, _agents)), colour in zip(KINDS.items(), COLOURS):
        times = result[str(PARTS[0])][str(port)]["times"]
        lines[kind, colour] = [round(100 * sum(each <= n / 25 for each in times) / len(times), 1) for n in range(100)]
    return drawn(lines, "Requests that are answered within a time, by scheduler", "4 s", low=True)


def main() -> int:
    """On the machine start a guest and show its figures, in the guest measure."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=150.0)
    parser.add_argument("--settling", type=float, default=80.0, help="seconds before anything is measured")
    parser.add_argument("--picture", type=Path)
    options = parser.parse_args()
    if "LAB" in os.environ:
        Path("/out/result.json").write_text(json.dumps(measure(options.settling, options.seconds)))
        return 0
    print(stage.machine(), flush=True)
    os.nice(-10)  # a guest that has to wait for the processor measures that
    with tempfile.TemporaryDirectory() as folder:
        limit = str(int(300 + len(PARTS) * 2 * (options.settling + options.seconds)))
        runner = [
            str(stage.ROOT / "tests" / "lab" / "uml" / "uml-run"),
            "-t",
            limit,
            "-o",
            folder,
            "-C",
            str(stage.ROOT),
        ]
        words = ["--settling", str(options.settling), "--seconds", str(options.seconds)]
        status = subprocess.call([*runner, "--", sys.executable, __file__, *words])
        if status:
            return status
        result = json.loads(Path(folder, "result.json").read_text())
    head = (
        "load",
        "scheduler",
        "median, ms",
        "99th percentile, ms",
        "over 10 s, percent",
        "slow server's weight",
        "requests",
    )
    print(stage.table(head, rows(result)))
    if options.picture:
        options.picture.write_text(picture(result))
    return 0


if __name__ == "__main__":
    sys.exit(main())
