# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What traffic that is not the cluster's costs on its hosts: without the cluster, with keepalived, and with the agent.

    python tests/bench/bystanders.py [--rounds 500]                 a floating IP and a real server, on this kernel
    python tests/bench/bystanders.py --kernel new [--rounds 500]    a director and its real server, in a guest

Each contender has a network of its own, with running engines. One thread is both ends of each exchange, and does the
kernel's work for all hosts on its way. A round takes a millisecond or less, so few are interrupted, and the median is the
CPU time. The thread's own clock may leave out soft interrupts, where the rules run.
"""

from __future__ import annotations

import argparse
import faulthandler
import json
import os
import random
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Callable

import stage

# isort: split
from ansible_collections.lvs.cluster.plugins.module_utils.host import real_server, refusals, settings
from mortal_agents import Agents, Installation
from netns import Host, becomes, bridge, plug

PLAIN, CONTROL, KEEPALIVED, AGENT = "no cluster", "no cluster, again", "keepalived", "agent"
VIP, SERVER, PORT, OTHER_PORT = "10.0.0.100", "10.0.0.11", 443, 5000
DIRECTORS = {"d1": "10.0.0.1", "d2": "10.0.0.2"}
MAX_SECONDS = 280
EXCHANGES, CONNECTIONS = 20, 3
"""In one round."""
FLOATING = {"vip": VIP, "track": {"port": 80}}
BALANCED = {
    "vip": VIP,
    "services": [{"type": "tcp", "port": PORT, "real_servers": "real_servers", "TCP_CHECK": {"connect_port": 80}}],
}
ROUTER = f"""vrrp_instance VI_1 {{
 interface eth0\n virtual_router_id 51\n priority PRIORITY\n virtual_ipaddress {{\n {VIP}/24\n }}
}}
"""
SERVICE = f"""global_defs {{\n lvs_sync_daemon eth0 VI_1\n}}
virtual_server {VIP} {PORT} {{
 protocol TCP\n lvs_sched wlc\n lvs_method DR\n delay_loop 6
 real_server {SERVER} {PORT} {{\n TCP_CHECK {{\n connect_port 80\n }}\n }}
}}
"""
Exchange = Callable[[], None]


def render(description: dict) -> dict[str, Installation]:
    """Return what a play would put on each director."""
    path = subprocess.check_output([sys.executable, stage.ROOT / "conftest.py", "--agent-path"], text=True).strip()
    files = subprocess.check_output(
        [sys.executable, stage.ROOT / "tests/lab/support/render_short_form.py"],
        input=json.dumps([description, {"directors": DIRECTORS, "real_servers": {"r1": SERVER}}]),
        env={**os.environ, "PYTHONPATH": path},
        text=True,
    )
    return {name: Installation(DIRECTORS[name], *file, path) for name, file in json.loads(files).items()}


class Site:
    """A client, two directors and a real server. d1 and r1 each route to a further host, as to a container.

    With a floating IP, r1 is the real server of no director, and its clients reach the VIP through a route.
    """

    def __init__(self, number: int, contender: str, *, is_balanced: bool) -> None:
        self.number, self.is_balanced, self.switch = number, is_balanced, f"br{number}"
        bridge(self.switch)
        self.client, self.server = self._add_host("c", "10.0.0.9"), self._add_host("r", SERVER)
        self.directors = {name: self._add_host(name, address) for name, address in DIRECTORS.items()}
        self.master = self.directors["d1"]
        self.behind = {host: self._add_behind(host) for host in (self.master, self.server)}
        for host in (self.server,) if is_balanced else self.directors.values():
            host.web()
        self.served = VIP if is_balanced else "10.9.9.9"
        self._prepare_server(contender)
        if contender == AGENT:
            self._start_agents()
        elif contender == KEEPALIVED:
            self._start_keepalived()
        elif not is_balanced:
            self.master.batch(f"address add {VIP}/24 dev eth0")
        if contender in (AGENT, KEEPALIVED):
            becomes(lambda: [host.has(VIP) for host in self.directors.values()], [True, False], 30)
            becomes(lambda: not is_balanced or bool(self.master.real_servers()), True, 30)

    def _add_host(self, name: str, address: str) -> Host:
        host = Host(f"{name}-{self.number}")
        plug(host, "eth0", self.switch, f"{address}/24")
        return host

    def _add_behind(self, router: Host) -> tuple[Host, str]:
        network, gateway = ("10.1.0", DIRECTORS["d1"]) if router is self.master else ("10.2.0", SERVER)
        host = Host(f"b{router.name}")
        router.batch(f"link add eth1 type veth peer name eth0 netns {host.name}")
        router.batch(f"address add {network}.1/24 dev eth1", "link set eth1 up")
        router.sysctl(**{"net/ipv4/ip_forward": 1})
        host.batch(f"address add {network}.2/24 dev eth0", "link set eth0 up", f"route add default via {network}.1")
        self.client.batch(f"route add {network}.0/24 via {gateway}")
        return host, f"{network}.2"

    def _prepare_server(self, contender: str) -> None:
        """Without a cluster, the server itself responds to ARP for the VIP."""
        self.server.batch(f"address add {self.served}/32 dev lo")
        if not self.is_balanced:
            self.client.batch(f"route add {self.served} via {SERVER}")
        if contender in (AGENT, KEEPALIVED):
            wanted = real_server.live([{"virtual_ipaddress": [self.served]}]).items()
            sysctls = {one.name: value for one, value in wanted if one.kind is settings.Kind.SYSCTL}
            self.server.sysctl(**{name.replace(".", "/"): value for name, value in sysctls.items()})
        if contender == AGENT:
            commands = refusals.list_commands("refusals", [refusals.Port(self.served, str(PORT))], refusals.ON_SERVER)
            self.server.run("nft", "\n".join(("add table inet refusals", *commands)))

    def _start_agents(self) -> None:
        installations = render(BALANCED if self.is_balanced else FLOATING)
        for name, installation in installations.items():
            self.directors[name].sysctl(**{key.replace(".", "/"): one for key, one in installation.sysctls.items()})
        agents = Agents(VIP, installations, self.directors)
        agents.boot(1)
        becomes(agents.list_masters, ["d1"], 60)
        agents.boot()
        becomes(agents.are_up, True, 60)
        becomes(agents.list_problems, [], 5)
        print(f"The tables of the agent's master: {self.master.run('nft', 'list tables').split()[2::3]}")

    def _start_keepalived(self) -> None:
        for priority, (name, host) in zip((150, 100), self.directors.items()):
            file = Path(f"/run/{name}.conf")
            file.write_text(ROUTER.replace("PRIORITY", str(priority)) + SERVICE * self.is_balanced)
            pids = [word for option in "prc" for word in (f"-{option}", f"/run/{name}-{option}.pid")]
            host.start("keepalived", "-n", "-l", "--no-syslog", "-f", str(file), *pids, log=f"/run/{name}.log")

    def open_flows(self) -> dict[tuple[str, str], Exchange]:
        """Return an exchange for each host and kind of traffic."""
        flows = {}
        for role, host, address in (
            ("director" if self.is_balanced else "floating IP", self.master, DIRECTORS["d1"]),
            ("real server", self.server, SERVER),
        ):
            own, forwarded = Listener(host, address, OTHER_PORT), Listener(*self.behind[host], OTHER_PORT)
            flows[role, "own address, TCP exchange"] = own.keep_connection(self.client)
            flows[role, "own address, TCP connection"] = own.connect_anew
            flows[role, "own address, UDP exchange"] = open_udp(self.client, host, address)
            flows[role, "forwarded, TCP exchange"] = forwarded.keep_connection(self.client)
            flows[role, "forwarded, UDP exchange"] = open_udp(self.client, *self.behind[host])
            if host is self.server or not self.is_balanced:
                vip = Listener(host, self.served if host is self.server else VIP, PORT)
                way = "both" if self.is_balanced else role
                flows[way, "VIP, TCP exchange"] = vip.keep_connection(self.client)
                flows[way, "VIP, TCP connection"] = vip.connect_anew
        return flows


class Listener:
    def __init__(self, host: Host, address: str, port: int) -> None:
        self.address = (address, port)
        with host:
            self.socket = socket.create_server(("", port))

    def _connect(self) -> tuple[socket.socket, socket.socket]:
        client = socket.socket()
        client.connect(self.address)
        while True:
            server, (_address, port) = self.socket.accept()
            if port == client.getsockname()[1]:
                return client, server
            server.close()  # a test request of the backup

    def keep_connection(self, host: Host) -> Exchange:
        with host:
            ends = self._connect()
        return lambda: exchange(*ends)

    def connect_anew(self) -> None:
        client, server = self._connect()
        with client, server:
            exchange(client, server)


def open_udp(client_host: Host, host: Host, address: str) -> Exchange:
    with host:
        server = socket.socket(type=socket.SOCK_DGRAM)
    with client_host:
        client = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("", OTHER_PORT))
    client.connect((address, OTHER_PORT))
    server.connect(client.getsockname())
    return lambda: exchange(client, server)


def exchange(client: socket.socket, server: socket.socket) -> None:
    client.send(b"?")
    server.send(server.recv(1))
    client.recv(1)


def time_round(site: Site, flow: Exchange, count: int) -> float:
    """Return the microseconds of one exchange. The first one warms the caches."""
    with site.client:
        flow()
        begin = time.perf_counter()
        for _exchange in range(count):
            flow()
        return (time.perf_counter() - begin) / count * 1e6


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=500)
    parser.add_argument("--kernel", default="", help="a folder of .cache/kernels, for a load balancer in a guest")
    options = parser.parse_args()
    if not 0 < options.rounds <= 2000:
        parser.error("the client has ports for at most 2,000 rounds")
    if options.kernel:
        stage.in_guest(290, "1G", options.kernel)
        subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_wlc"], check=True)
    elif "LAB" not in os.environ:
        print(stage.machine(), flush=True)
        stage.inside()
    faulthandler.dump_traceback_later(MAX_SECONDS, exit=True)  # a lost packet would block for ever
    names = [PLAIN, CONTROL, KEEPALIVED, AGENT]
    sites = {name: Site(number, name, is_balanced=bool(options.kernel)) for number, name in enumerate(names)}
    flows = {name: site.open_flows() for name, site in sites.items()}
    times = {kind: {name: [] for name in names} for kind in flows[PLAIN]}
    for _round in range(options.rounds):
        for kind, by_name in times.items():
            count = CONNECTIONS if kind[1].endswith("connection") else EXCHANGES
            for name in random.sample(names, len(names)):
                by_name[name].append(time_round(sites[name], flows[name][kind], count))
    rows = []
    for kind, by_name in times.items():
        ratios = (statistics.median(a / b for a, b in zip(by_name[name], by_name[PLAIN])) for name in names[1:])
        rows.append((*kind, f"{statistics.median(by_name[PLAIN]):.1f}", *(f"{one - 1:+.1%}" for one in ratios)))
    print(stage.table(("host", "traffic", f"{PLAIN}, µs", *names[1:]), rows).replace("%", " %"))


if __name__ == "__main__":
    main()
