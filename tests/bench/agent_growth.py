#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Idle CPU time, memory, start and failover of clusters that grow in VIPs, directors or servers, beside keepalived.

    python tests/bench/agent_growth.py [--vips 1,20,200] [--directors 3,8] [--servers 100,1000] [--seconds 6]

In namespaces of this machine, so without ip_vs: both engines check the servers, and fill no table. The agent is installed
as a play installs it, and has the short form. The engines take turns in each row.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import re
import signal
import socket
import subprocess
import time
from pathlib import Path
from typing import NamedTuple

import ipvs_scale
import stage
from report.figures import Headline, Target, format_number, show
from stage import ENGINES, Director, Host, Timing, Witness

# isort: split
import unpacked_servers
from floating import files

PRIORITY = 200
ROUTER = stage.configuration(Timing(3, 0.1), PRIORITY, extra="script_user root\n @lvs_agent ipvs_optional")
"""Without ipvs_optional, a director that lacks ip_vs keeps offering its VIP to others."""
FIRST_PORT, SERVERS_NETWORK, SERVERS_HOST = 9000, "10.20.0.0/16", "10.9.0.240"
SETTLE_TIME, TIME_LIMIT = 6.0, 120.0
"""The first covers the second round of gratuitous ARP."""
PROXY = "global\n nbthread 1\n maxconn 4000\ndefaults\n mode http\n timeout client 9s\nfrontend f\n bind :{ports}\n http-request return status 200\n"
PRIVATE_STATE = ("unshare", "--mount", "sh", "-c", 'mount -t tmpfs tmpfs /var/lib && exec "$@"', "sh")
SHIM, SCRIPT = "/run/no_ipvs.so", Path("/run/request-page")
REQUEST_PAGE = """#!/bin/bash
exec 3<>"/dev/tcp/127.0.0.1/$1" && printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3 && read -r _ status _ <&3 && [ "$status" = 200 ]
"""
"""For keepalived. With the usual curl, 200 scripts can starve it."""


class Size(NamedTuple):
    """A floating IP whose VIPs each track a port of their own; with servers, a load balancer."""

    vips: int = 1
    directors: int = 2
    servers: int = 0

    def __str__(self) -> str:
        if self.servers:
            return f"{self.servers:,} servers"
        return f"{self.vips} tracked VIP{'s' * (self.vips > 1)}, {self.directors} directors"


class Costs(NamedTuple):
    """Those of the master. idle: percent of a core. The times are seconds."""

    idle: float
    megabytes: float
    start: float
    start_cpu: float
    failover: float
    failover_cpu: float
    """That of all directors together."""


def asked(path: str) -> bytes:
    """The status as it comes over the socket, not looked into."""
    with socket.socket(socket.AF_UNIX) as sock:
        sock.connect(path)
        sock.sendall(b'{"command":"status"}\n')
        answer = bytearray()
        while not answer.endswith(b"\n"):
            answer += sock.recv(1 << 20)
        return bytes(answer)


def gaps(witness: Witness, source: str) -> list[float]:
    """Milliseconds between adverts since the last time."""
    adverts = [seen for seen in witness.take() if seen.kind == "advert" and seen.who == source]
    if any(advert.priority != PRIORITY for advert in adverts):
        raise RuntimeError("the director is impaired, so these are not the advert intervals of a healthy master")
    times = [advert.at for advert in adverts]
    return [(after - before) * 1000 for before, after in zip(times, times[1:])]


def start(director: Director, content: str) -> float:
    """Start the agent with VRRP and checks; milliseconds until every part of it serves."""
    conf, path = director.folder / "keepalived.conf", str(director.folder / "control.sock")
    conf.write_text(content)
    words = [*ipvs_scale.AGENT, "run", "-n", "-l", "-f", str(conf), "--socket", path]
    begun = time.perf_counter()
    director.program = director.host.start(*words, log=str(director.folder / "log"))

    def ready() -> bool:
        try:
            status = json.loads(asked(path))["status"]
        except (OSError, ValueError):
            return False
        return all(each["ready"] for each in status["processes"].values()) and "checker" in status

    if not stage.until(ready, 60, 0.05):
        raise RuntimeError(director.log())
    return (time.perf_counter() - begun) * 1000


def describe_cluster(size: Size, engine: str) -> dict:
    """The short form."""
    if not size.servers:
        tracks = [{"port": FIRST_PORT + number, "path": "/health", "fail_open": True} for number in range(size.vips)]
        return {"vip": [{"address": f"{stage.address(n)}/16", "track": track} for n, track in enumerate(tracks)]}
    servers = [f"10.20.{number // 250}.{number % 250 + 1}" for number in range(size.servers)]
    service = {"type": "http", "lvs_method": "NAT"}
    services = [
        {**service, "port": 1000 + n, "real_servers": [f"{one}:80" for one in servers[n : n + 10]]}
        for n in range(0, size.servers, 10)
    ]
    optional = {"global_defs": {"ipvs_optional": True}} if engine != "keepalived" else {}
    return {"vip": f"{stage.VIP}/16", "services": services, **optional}


def write_file(size: Size, engine: str, director: Director, directors: list[Director]) -> str:
    """For a floating IP, keepalived gets its usual hand-written file with a script for each VIP."""
    if engine == "keepalived" and not size.servers:
        rank = directors.index(director)
        routers = (
            files.write_usual_router(n, f"{SCRIPT} {FIRST_PORT + n}", f"{stage.address(n)}/16", rank)
            for n in range(size.vips)
        )
        return files.USUAL_GLOBALS + "".join(routers)
    addresses = {each.host.name: each.source for each in directors}
    name = files.KEEPALIVED if engine == "keepalived" else files.AGENT
    return files.render_file(describe_cluster(size, engine), director.host.name, addresses, name, prefix=16)


def start_proxy(host: Host, ports: str) -> subprocess.Popen[bytes]:
    file = Path("/run", f"{host.name}-haproxy.conf")
    file.write_text(PROXY.format(ports=ports))
    return host.start("haproxy", "-db", "-q", "-f", str(file), log="/run/haproxy.log")


def time_announcements(witness: Witness, size: Size, began: float, director: Director) -> float:
    """Seconds until each VIP has been announced."""
    first: dict[str, float] = {}

    def have_all_come() -> bool:
        for seen in witness.take():
            if seen.kind == "announce" and seen.at > began:
                first.setdefault(seen.who, seen.at)
        return len(first) == size.vips

    if not stage.until(have_all_come, TIME_LIMIT, 0.2):
        raise RuntimeError(f"{size}: only {len(first)} VIPs were announced: {director.log()}")
    return max(first.values()) - began


def read_megabytes(director: Director) -> float:
    """The anonymous Pss of its processes, and their mapped files once. The whole Pss would share these with the backups."""
    anonymous, mapped = 0, [0]
    for folder in director.list_processes():
        with contextlib.suppress(OSError, KeyError):  # a script has ended
            sizes = dict(re.findall(r"^(\w+): +(\d+)", (folder / "smaps_rollup").read_text(), re.MULTILINE))
            anonymous += int(sizes["Pss_Anon"])
            mapped.append(int(sizes["Rss"]) - int(sizes["Anonymous"]))
    return (anonymous + max(mapped)) / 1024


def count_vips(director: Director) -> int:
    return director.host.run("ip", "-4", "-o", "address", "show", "dev", "eth0").count("inet 10.9.100.")


def measure(size: Size, engine: str, directors: list[Director], witness: Witness, seconds: float) -> Costs:
    """The first director starts alone. A floating IP then loses its proxy there, and a load balancer its power."""
    master = directors[0]
    texts = [write_file(size, engine, each, directors) for each in directors]
    ports = f"{FIRST_PORT}-{FIRST_PORT + size.vips}"
    proxies = [] if size.servers else [start_proxy(each.host, ports) for each in directors]
    prefix = ("env", f"LD_PRELOAD={SHIM}") if engine == "keepalived" and size.servers else PRIVATE_STATE
    time.sleep(0.5)

    began = time.time()
    master.start(engine, texts[0], checks=bool(size.servers), prefix=prefix)
    started, start_cpu = time_announcements(witness, size, began, master), master.cpu()
    for backup, text in zip(directors[1:], texts[1:]):
        backup.start(engine, text, checks=bool(size.servers), prefix=prefix)
    time.sleep(SETTLE_TIME + size.vips / 50 + size.directors / 2)

    began, used = time.time(), master.cpu()
    time.sleep(seconds)
    idle = 100 * (master.cpu() - used) / (time.time() - began)
    megabytes = read_megabytes(master)
    if [count_vips(each) for each in directors] != [size.vips] + [0] * (size.directors - 1):
        raise RuntimeError(f"{size}: VIPs of {engine} have moved without a fault: {master.log()}")

    used, began = sum(each.cpu() for each in directors), time.time()
    if size.servers:
        os.killpg(master.program.pid, signal.SIGSTOP)
    else:
        os.killpg(proxies[0].pid, signal.SIGKILL)
    failover = time_announcements(witness, size, began, directors[1])
    return Costs(idle, megabytes, started, start_cpu, failover, sum(each.cpu() for each in directors) - used)


def measure_on_new_hosts(size: Size, engine: str, witness: Witness, seconds: float, trial: int) -> Costs:
    with contextlib.ExitStack() as stack:
        directors = [Director(f"t{trial}d{n}", n, "br0") for n in range(1, size.directors + 1)]
        for director in directors:
            stack.callback(director.host.close)
            director.host.batch(f"route add {SERVERS_NETWORK} via {SERVERS_HOST}")
        return measure(size, engine, directors, witness, seconds)


def show_figures(costs: dict[Size, list[Costs]]) -> None:
    for size in costs.keys() & {Size(servers=100)}:
        what, (ours, theirs) = f"memory of all processes with {size}", costs[size]
        show(Headline(what, ours.megabytes, theirs.megabytes, "MB"))
        show(Target(what, ours.megabytes, 50, "MB", strict=True))
    if {Size(20), Size(200)} <= costs.keys():
        what, (ours, theirs) = "failover of 200 tracked VIPs", costs[Size(200)]
        show(Headline(what, ours.failover, theirs.failover, "s"))
        show(Target(f"{what}, against 20", ours.failover / costs[Size(20)][0].failover, 2))
        show(Target(f"{what}, against keepalived", ours.failover / theirs.failover, 0.5))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--vips", type=stage.parse_numbers, default=[1, 20, 200])
    parser.add_argument("--directors", type=stage.parse_numbers, default=[3, 8])
    parser.add_argument("--servers", type=stage.parse_numbers, default=[100, 1000])
    parser.add_argument("--seconds", type=float, default=6.0, help="for the idle CPU time")
    options = parser.parse_args()
    if "LAB" not in os.environ:
        unpacked_servers.mount()  # HAProxy
    stage.inside()
    print(stage.machine(), flush=True)
    stage.installed(ENGINES[0])
    SCRIPT.write_text(REQUEST_PAGE)
    SCRIPT.chmod(0o755)
    source = Path(__file__).with_name("no_ipvs.c")
    subprocess.run(["cc", "-shared", "-fPIC", "-O2", "-o", SHIM, source, "-ldl"], check=True)
    witness, servers = Witness(stage.segment()), Host("servers")
    stage.plug(servers, "eth0", "br0", f"{SERVERS_HOST}/16")
    servers.batch(f"route add local {SERVERS_NETWORK} dev lo")
    start_proxy(servers, "80")
    sizes = [Size(**{field: n}) for field in Size._fields for n in getattr(options, field) if n]
    costs, rows = {}, []
    for size in sizes:
        trials = enumerate(ENGINES, 2 * len(rows))
        costs[size] = [measure_on_new_hosts(size, engine, witness, options.seconds, n) for n, engine in trials]
        cells = (" / ".join(format_number(value, 2) for value in pair) for pair in zip(*costs[size]))
        rows.append((str(size), *cells, f"{os.getloadavg()[0]:.1f}"))
        print(*rows[-1], sep="; ", flush=True)
    head = ("idle CPU, %", "memory, MB", "start, s", "its CPU time, s", "failover, s", "its CPU time, s", "load")
    print(stage.table(("lvs-agent / keepalived", *head), rows))
    show_figures(costs)
    witness.close()


if __name__ == "__main__":
    main()
