# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the kernel's sync daemon costs at a high rate of short connections, with several settings.

    python tests/bench/sync_cost.py [--connections 1000] [--rounds 15] [--kernel new]

Each setting has its own master and backup, with a cable between them for the sync packets. They get their connections in
turns, by DR. No engine runs. One thread is both client and server, so that the kernel has as much of the work as possible.
"""

from __future__ import annotations

import argparse
import itertools
import socket
import statistics
import subprocess
import time
from pathlib import Path
from typing import NamedTuple

import stage

# isort: split
from netns import Host, bridge, plug

FLUSH = 3.5
"""Seconds after which the master's daemon has sent its last buffer."""
REFRESH = {"net/ipv4/vs/sync_threshold": "0 0", "net/ipv4/vs/sync_refresh_period": 1}


class Setting(NamedTuple):
    """options: of the daemons, or None without them."""

    options: tuple[str, ...] | None
    sysctls: dict


SETTINGS = {
    "no daemon": Setting(None, {}),
    "the kernel's defaults": Setting((), {}),
    "`sync_threshold` 0 0, `sync_refresh_period` 1": Setting((), REFRESH),
    "the same, and `maxlen` 44 (one record)": Setting(("--sync-maxlen", "44"), REFRESH),
}


class Pair:
    def __init__(self, number: int, setting: Setting, server: Host) -> None:
        self.vip = f"10.0.0.{100 + number}"
        self.master, self.backup = Host(f"master{number}"), Host(f"backup{number}")
        self.ports, self.rates = itertools.count(1024), []
        plug(self.master, "eth0", "br0", f"10.0.0.{20 + number}/24", f"{self.vip}/32")
        server.batch(f"address add {self.vip}/32 dev lo")
        self.master.batch(f"link add eth1 type veth peer name eth1 netns {self.backup.name}")
        for last, (role, host) in enumerate((("master", self.master), ("backup", self.backup)), 1):
            host.sysctl(**{"net/ipv6/conf/eth1/disable_ipv6": 1}, **setting.sysctls)
            host.batch(f"address add 10.1.0.{last}/24 dev eth1", "link set eth1 up")
            host.run("ipvsadm", "-A", "-t", f"{self.vip}:80", "-s", "rr")
            host.run("ipvsadm", "-a", "-t", f"{self.vip}:80", "-r", "10.0.0.11", "-g")
            host.run("ipvsadm", "--set", "900", "900", "0")  # so that the backup's entries can be counted at the end
            if setting.options is not None:
                host.run("ipvsadm", "--start-daemon", role, "--mcast-interface", "eth1", *setting.options)

    def make_connections(self, listener: socket.socket, count: int) -> None:
        begin = read_busy_time()
        for port in itertools.islice(self.ports, count):
            with socket.socket() as client:
                client.bind(("", port))
                client.connect((self.vip, 80))
                client.send(b"request")
                with listener.accept()[0] as server:
                    server.send(server.recv(100))
                client.recv(100)
        self.rates.append(count / (read_busy_time() - begin))

    def count_sent(self) -> tuple[int, int]:
        """The sync packets, and their bytes with Ethernet's header."""
        words = self.master.read("/proc/thread-self/net/dev").partition("eth1:")[2].split()
        return int(words[9]), int(words[8])

    def count_known(self) -> int:
        return sum(map(int, self.backup.run("ipvsadm", "-Ln").split()[-2:]))


def read_busy_time() -> float:
    return time.monotonic() - float(Path("/proc/uptime").read_text().split()[1])


def report(pairs: dict[str, Pair], total: int) -> None:
    rows = []
    for name, pair in pairs.items():
        packets, size = pair.count_sent()
        ratios = [rate / plain for rate, plain in zip(pair.rates, pairs["no daemon"].rates)]
        low, median, high = statistics.quantiles(ratios)
        traffic = (f"{packets / total:.3f}", f"{size / total:.0f}", f"{pair.count_known():,} of {total:,}")
        rows.append(
            (name, *traffic, f"{statistics.median(pair.rates):,.0f}", f"{median:.2f} ({low:.2f} to {high:.2f})")
        )
    head = ("sync daemon", "packets per connection", "bytes per connection", "known to the backup")
    print(stage.table((*head, "connections per CPU second", "ratio to no daemon: median (quartiles)"), rows))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--connections", type=int, default=1000, help="in each round")
    parser.add_argument("--rounds", type=int, default=15)
    parser.add_argument("--kernel", default="", help="a folder of .cache/kernels (default: Debian's)")
    options = parser.parse_args()
    total = options.connections * options.rounds
    if options.rounds < 2 or not 0 < total <= 64000:
        parser.error("it needs at least two rounds, and has ports for at most 64,000 connections in all")
    stage.in_guest(800, "1G", options.kernel)
    subprocess.run(["modprobe", "ip_vs", "conn_tab_bits=18"], check=True)
    subprocess.run(["modprobe", "ip_vs_rr"], check=True)
    bridge("br0")
    client, server = Host("client"), Host("server")
    plug(client, "eth0", "br0", "10.0.0.9/24")
    plug(server, "eth0", "br0", "10.0.0.11/24")
    server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
    pairs = {name: Pair(number, setting, server) for number, (name, setting) in enumerate(SETTINGS.items())}
    with server:
        listener = socket.create_server(("", 80))
    with client, listener:
        for _round in range(options.rounds):
            for pair in pairs.values():
                pair.make_connections(listener, options.connections)
    time.sleep(FLUSH)
    report(pairs, total)


if __name__ == "__main__":
    main()
