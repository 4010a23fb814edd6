# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""New connections through a director, by each method, with the kernel's default table and with the role's.

    python tests/bench/data_path.py [--entries 1000,1000000] [--requests 200] [--rounds 5]

One client makes one short request after the other, each on a new connection. Client, director and server share the one
processor of a guest, so the rate is that of all three together. Beside IPVS, in turns: no director at all, and HAProxy
in TCP mode. System calls are slow in a guest, which costs HAProxy more than it would on hardware. No engine runs: it
takes no part in forwarding. The other entries are idle connections, and each request adds one.
"""

from __future__ import annotations

import argparse
import itertools
import os
import socket
import statistics
import subprocess
import time
from pathlib import Path

import stage
from report.figures import Headline, show

# isort: split
import unpacked_servers
from ansible_collections.lvs.cluster.plugins.module_utils.host import connection_table, connection_table_io
from failover_pair import VIP, add_idle_connections
from netns import Host, bridge, plug, wait

PATHS = {
    "no director": ("10.0.0.11", 81),
    "DR": (VIP, 82),
    "TUN": (VIP, 83),
    "NAT": (VIP, 84),
    "HAProxy": ("10.0.0.2", 85),
}
RULES = f"""-A -t {VIP}:80 -s rr
-a -t {VIP}:80 -r 10.0.0.11 -g
-a -t {VIP}:80 -r 10.0.0.12 -g
-A -t {VIP}:82 -s rr
-a -t {VIP}:82 -r 10.0.0.11 -g
-A -t {VIP}:83 -s rr
-a -t {VIP}:83 -r 10.0.0.11 -i
-A -t {VIP}:84 -s rr
-a -t {VIP}:84 -r 10.1.0.11 -m
"""
HAPROXY = """listen web
    mode tcp
    bind :85
    timeout connect 5s
    timeout client 5s
    timeout server 5s
    server one 10.0.0.11:85
"""


class Hosts:
    """The client, a director, a host with HAProxy, a server on their network, and one behind the director."""

    def __init__(self) -> None:
        subprocess.run(["modprobe", "ipip"], check=True)
        self.client, self.director, proxy, near, behind = map(Host, ("client", "director", "proxy", "near", "behind"))
        for name in ("br0", "br1"):
            bridge(name)
        near.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        for host, last in ((self.client, 9), (self.director, 1), (proxy, 2), (near, 11)):
            plug(host, "eth0", "br0", f"10.0.0.{last}/24")
        plug(self.director, "eth1", "br1", "10.1.0.1/24")
        plug(behind, "eth0", "br1", "10.1.0.11/24")
        self.director.batch(f"addr add {VIP}/32 dev eth0")
        self.director.sysctl(**{"net/ipv4/ip_forward": 1})
        near.batch("link set tunl0 up", f"addr add {VIP}/32 dev tunl0")
        near.sysctl(**{f"net/ipv4/conf/{name}/rp_filter": 0 for name in ("all", "tunl0")})
        behind.batch("route add default via 10.1.0.1")
        self._listeners = {}
        for name, (_address, port) in PATHS.items():
            with behind if name == "NAT" else near:
                self._listeners[name] = socket.create_server(("", port))
        Path("/run/haproxy.cfg").write_text(HAPROXY)
        proxy.start("haproxy", "-f", "/run/haproxy.cfg", log="/run/haproxy.log")
        assert wait(lambda: ":0055 " in proxy.read("/proc/thread-self/net/tcp"), 20) is not None
        self._ports = itertools.count(1024)  # one that is used again would find its old entry

    def load_module(self, bits: int) -> None:
        """Give the director an empty table of this size."""
        if Path("/proc/net/ip_vs").exists():
            self.director.run("ipvsadm", "--stop-daemon", "backup")
            self.director.run("ipvsadm", "-C")
            subprocess.run(["rmmod", "ip_vs_rr", "ip_vs"], check=True)
        subprocess.run(["modprobe", "ip_vs", f"conn_tab_bits={bits}"], check=True)
        subprocess.run(["modprobe", "ip_vs_rr"], check=True)
        with self.director:
            subprocess.run(["ipvsadm", "-R"], input=RULES, text=True, check=True)
        self.director.run("ipvsadm", "--start-daemon", "backup", "--mcast-interface", "eth0", "--syncid", "7")

    def request(self, name: str) -> float:
        """Play both ends of one request; its duration in seconds. Call it in the client's namespace."""
        source = ("", next(self._ports))
        begin = time.perf_counter()
        with socket.socket() as connection:
            connection.bind(source)
            connection.connect(PATHS[name])
            connection.sendall(b"?")
            with self._listeners[name].accept()[0] as accepted:
                accepted.sendall(accepted.recv(1))
            assert connection.recv(1) == b"?"
        return time.perf_counter() - begin

    def measure(self, requests: int, rounds: int) -> dict[str, list[float]]:
        """The durations of all requests, by path."""
        durations: dict[str, list[float]] = {name: [] for name in PATHS}
        with self.client:
            for name in PATHS:
                self.request(name)  # the neighbours are known afterwards
            for _round, name in itertools.product(range(rounds), PATHS):
                durations[name] += [self.request(name) for _request in range(requests)]
        return durations


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--entries", type=stage.parse_numbers, default=[1000, 1_000_000])
    parser.add_argument("--requests", type=int, default=200, help="on each path in a round")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    if "LAB" not in os.environ:
        unpacked_servers.mount()  # HAProxy
    stage.in_guest(900, "4G")
    hosts, rates, latencies = Hosts(), [], []
    for bits in (connection_table.DEFAULT_BITS, connection_table.compute_bits(connection_table_io.read_facts().memory)):
        hosts.load_module(bits)
        for present, entries in zip((0, *options.entries), options.entries):
            add_idle_connections(hosts.director, range(present, entries))
            timings, place = hosts.measure(options.requests, options.rounds).values(), (f"{2**bits:,}", f"{entries:,}")
            rates.append((*place, *(f"{len(each) / sum(each):,.0f}" for each in timings)))
            centiles = [statistics.quantiles(each, n=100) for each in timings]
            latencies.append((*place, *(f"{each[49] * 1e6:,.0f} / {each[98] * 1e6:,.0f}" for each in centiles)))
    print(stage.table(("new connections a second: buckets", "entries", *PATHS), rates), end="\n\n")
    print(stage.table(("µs for a request, median / 99th percentile: buckets", "entries", *PATHS), latencies))
    medians = {name: each[49] * 1e6 for name, each in zip(PATHS, centiles)}
    show(Headline(f"a request by NAT, with {entries:,} entries", medians["NAT"], medians["HAProxy"], "µs", "HAProxy"))


if __name__ == "__main__":
    main()
