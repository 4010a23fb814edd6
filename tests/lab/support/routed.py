# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors behind two routers that spread the connections (ECMP), real servers, and a client behind each router.

    c1 -- r1 --+            10.1.0.0/24, 10.2.0.0/24: the clients' networks
               +-- lan      10.7.0.0/24, fd07::/64: routers .1 .2, directors .11 ..., real servers .21 ...
    c2 -- r2 --+

Routers and directors run BIRD. The directors' bird.conf is the one that the collection writes; the routers accept every
director of the network, so that a new one needs no change there.
"""

from __future__ import annotations

import json
import os
import re
import signal
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce, bird_config
from netns import Host, bridge, plug, wait
from speaker import ENVIRONMENT

ROOT = Path(__file__).parents[3]
LOAD, HELD = str(ROOT / "tests/lab/hosts/load"), str(ROOT / "tests/lab/support/held_connections.py")
PYTHON = (sys.executable, "-I", "-S")
"""Starts sooner, for programs that need only the standard library."""
DIRECTORS, SERVERS, DOWNLOADS, RATE = map(int, os.environ.get("ROUTED", "2 3 200 40").split())
"""How many there are, and how many new requests a second; another size: ROUTED="4 6 2000 500"."""
EVERY = max(0.5, DOWNLOADS / 400)
"""Seconds between two bytes of a download, so that all of them cost the guest 400 bytes a second at most."""
MODULES = "bridge veth ip_vs ip_vs_mh ip_vs_wlc ipip ip6_tunnel dummy"
VIPS = {"10.99.0.1": "DR", "10.99.0.2": "TUN", "fd99::1": "DR", "fd99::2": "TUN"}
"""The virtual addresses and how they are forwarded."""
HOLD_TIME = 6
"""Seconds; a busy machine that runs the lab can be late by more than the usual 3."""


def router_conf(number: int) -> str:
    """A router that accepts the virtual addresses from every director, and spreads connections over all equal ones."""
    return "\n".join(
        f"""\
protocol kernel {{ ipv{family} {{ import none; export where source = RTS_BGP; }}; merge paths on limit 16; }}
protocol bgp directors{family} {{
  local as 65000;
  neighbor range {lan} as 65010;
  hold time {HOLD_TIME};
  bfd on;
  ipv{family} {{ import where net ~ [ {vips} ]; export none; }};
}}
"""
        for family, lan, vips in ((4, "10.7.0.0/24", "10.99.0.0/16{32,32}"), (6, "fd07::/64", "fd99::/64{128,128}"))
    ).join((f"router id 10.7.0.{number};\nprotocol device {{ }}\nprotocol bfd {{ }}\n", ""))


class Routed:
    """The whole network. bfd: directors ask for BFD, else a dead one is found by the hold time. every: seconds between
    two bytes of a held download.
    """

    def __init__(
        self, directors: int, servers: int, vips: Sequence[str] = tuple(VIPS), *, bfd: bool = False, every: float = 0.5
    ) -> None:
        # all directors share one hash table of connections, and each packet searches it
        assert not os.system(f"modprobe ip_vs conn_tab_bits=17 && modprobe -a {MODULES}")
        self.vips, self.bfd, self.every = tuple(vips), bfd, every
        for name in ("lan", "net1", "net2"):
            bridge(name)
        self.routers = [self._router(number) for number in (1, 2)]
        self.clients = [self._client(number) for number in (1, 2)]
        self.servers: list[Host] = []
        self.directors: list[Host] = []
        self.listed: list[int] = list(range(1, servers + 1))
        """The numbers of the real servers in the directors' files."""
        for number in self.listed:
            self.add_server(number)
        for number in range(1, directors + 1):
            self.add_director(number)

    # hosts

    def _router(self, number: int) -> Host:
        host = Host(f"r{number}")
        plug(host, "eth0", "lan", f"10.7.0.{number}/24", f"fd07::{number}/64 nodad")
        plug(host, "eth1", f"net{number}", f"10.{number}.0.1/24", f"fd0{number}::1/64 nodad")
        host.sysctl(
            **{
                "net/ipv4/ip_forward": 1,
                "net/ipv6/conf/all/forwarding": 1,
                "net/ipv4/fib_multipath_hash_policy": 1,
                "net/ipv6/fib_multipath_hash_policy": 1,
            }
        )
        self._route_to_directors(host, number)
        return host

    def _route_to_directors(self, router: Host, number: int) -> None:
        self._bird(router, router_conf(number))

    def _client(self, number: int) -> Host:
        host = Host(f"c{number}")
        plug(host, "eth0", f"net{number}", f"10.{number}.0.10/24", f"fd0{number}::10/64 nodad")
        host.batch(f"route add default via 10.{number}.0.1", f"route add ::/0 via fd0{number}::1")
        return host

    @staticmethod
    def _routes(host: Host) -> None:
        """The way to the clients."""
        host.batch(*(f"route add 10.{each}.0.0/24 via 10.7.0.{each}" for each in (1, 2)))
        host.batch(*(f"route add fd0{each}::/64 via fd07::{each}" for each in (1, 2)))

    def _bird(self, host: Host, text: str) -> None:
        folder = Path("/run") / host.name
        folder.mkdir(exist_ok=True)
        (folder / "bird.conf").write_text(text)
        paths = ("-c", f"{folder}/bird.conf", "-s", f"{folder}/bird.ctl", "-P", f"{folder}/bird.pid")
        host.start("bird", "-f", *paths, log=f"{folder}/bird.log")

    def add_server(self, number: int) -> Host:
        """A real server for every method; it answers with its name on port 80, and has slow downloads on port 81."""
        host = Host(f"s{number}")
        host.sysctl(**{f"net/ipv4/conf/{each}/rp_filter": 0 for each in ("all", "default")})
        host.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        plug(host, "eth0", "lan", f"10.7.0.{20 + number}/24", f"fd07::{20 + number}/64 nodad")
        self._routes(host)
        host.batch(
            "link set tunl0 up",
            f"link add six type ip6tnl mode any local fd07::{20 + number} remote any",
            "link set six up",
            *(f"addr add {vip}/{128 if ':' in vip else 32} dev lo{' nodad' * (':' in vip)}" for vip in self.vips),
        )
        host.sysctl(**{"net/ipv4/conf/tunl0/rp_filter": 0})
        host.start(*PYTHON, LOAD, "serve", host.name, "::", "80", log=f"/run/{host.name}.log")
        host.start(*PYTHON, HELD, "serve", "::", "81", str(self.every), log=f"/run/{host.name}.log")
        listening = lambda: host.read("/proc/thread-self/net/tcp6").count(":0000 0A ") == 2  # noqa: E731
        assert wait(listening, 30, 0.2) is not None
        self.servers.append(host)
        return host

    def add_director(self, number: int) -> Host:
        """A director with the settings of the collection."""
        host = Host(f"d{number}")
        plug(host, "eth0", "lan", f"10.7.0.{10 + number}/24", f"fd07::{10 + number}/64 nodad")
        self._routes(host)
        host.sysctl(**{"net/ipv4/vs/sloppy_tcp": 1, "net/ipv4/vs/conn_reuse_mode": 3})
        routers = [{"address": f"{lan}{each}", "as": 65000} for lan in ("10.7.0.", "fd07::") for each in (1, 2)]
        settings = {"as": 65010, "hold_time": HOLD_TIME, "bfd": self.bfd, "routers": routers}
        read, findings = announce.read(settings, "announce")
        assert read is not None, findings
        self._bird(host, bird_config.render(read, announce.TABLE, [f"10.7.0.{10 + number}"]))
        self.directors.append(host)
        self.start_agent(host)
        return host

    # the agents

    def start_agent(self, host: Host) -> None:
        """Run the agent on a director, with state of its own."""
        folder = Path("/run") / host.name
        (folder / "state").mkdir(exist_ok=True)
        Path("/var/lib/lvs-agent").mkdir(parents=True, exist_ok=True)
        (folder / "conf").write_text(self.conf())
        own = f"mount --bind {folder}/state /var/lib/lvs-agent && exec env {ENVIRONMENT} {sys.executable} -m lvs_agent"
        words = f"run -n -l -D -f {folder}/conf --socket {folder}/control.sock"
        host.agent = host.start("unshare", "-m", "sh", "-c", f"{own} {words}", log=f"{folder}/log")  # type: ignore[attr-defined]

    def stop_agent(self, host: Host) -> None:
        """Stop the agent of a director as its service does, and wait for its end."""
        host.stop(host.agent, limit=60)  # type: ignore[attr-defined]

    @staticmethod
    def downloads(server: Host) -> int:
        """How many held connections a real server has."""
        listing = server.run("ss", "-Htn", "state", "established", "sport", "=", ":81")
        return len(listing.splitlines())

    def conf(self) -> str:
        """The file of every director."""
        services, pause = [], max(4, len(self.listed) * len(VIPS) // 2)
        for vip in self.vips:
            for port in (80, 81):
                reals = "".join(
                    f"  real_server {'fd07::' if ':' in vip else '10.7.0.'}{20 + each} {port} {{\n"
                    "    TCP_CHECK {\n      connect_timeout 3\n    }\n  }\n"
                    for each in self.listed
                )
                head = f"  protocol TCP\n  delay_loop {pause}\n  lvs_sched mh\n  mh-port\n  mh-fallback\n  inhibit_on_failure\n  lvs_method {VIPS[vip]}\n"
                services.append(f"virtual_server {vip} {port} {{\n{head}{reals}}}\n")
        return f"global_defs {{\n  @lvs_agent announce_table {announce.TABLE}\n}}\n" + "".join(services)

    def reload(self) -> None:
        """Give every director the present file."""
        for host in [host for host in self.directors if host.programs]:
            (Path("/run") / host.name / "conf").write_text(self.conf())
            self.ask(host, "reload")

    def ask(self, host: Host, *words: str) -> str:
        """A command of the agent on a director."""
        socket = ("--socket", f"/run/{host.name}/control.sock")
        return host.run("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words, *socket)

    def cut(self, host: Host) -> None:
        """A power cut: no packet comes from this host any more."""
        os.system(f"ip link set {host.name}-eth0 down")
        host.kill()

    # what is seen

    def hops(self) -> dict[tuple[str, str], list[int]]:
        """By router and virtual address, the numbers of the directors to which the router sends its packets."""
        next_hops: dict[tuple[str, str], list[int]] = {}
        for router in self.routers:
            vip = ""
            for line in router.run("ip", "route", "show", "table", "all", "protocol", "bird").splitlines():
                words = line.split()
                if words and words[0] != "nexthop":
                    vip = words[0]
                if vip in self.vips and "via" in words:
                    last = words[words.index("via") + 1].replace(":", ".").rpartition(".")[2]
                    next_hops.setdefault((router.name, vip), []).append(int(last) - 10)
        return next_hops

    def spread_over(self, numbers: Sequence[int], limit: float = 90) -> float:
        """Wait until both routers use exactly these directors for every address; the seconds that it took."""
        expected = {(router.name, vip): sorted(numbers) for router in self.routers for vip in self.vips}
        duration = wait(lambda: {key: sorted(each) for key, each in self.hops().items()} == expected, limit, 0.5)
        assert duration is not None, f"{self.hops()}\n{self.logs()}"
        return duration

    def wait_until_down(self, number: int) -> None:
        """Wait until the checks of every director have taken this real server out of all services."""
        used = re.compile(rf"-> (0A0700{20 + number:02X}|\[\S+:00{20 + number}\]):\S+ +\w+ +[1-9]")
        running = [host for host in self.directors if host.programs]
        out = wait(lambda: not any(used.search(host.read("/proc/thread-self/net/ip_vs")) for host in running), 60, 0.5)
        assert out is not None, self.logs()

    def logs(self) -> str:
        """The ends of the logs of the agents and BIRD."""
        return "\n".join(
            f"== {host.name} {name}\n{path.read_text()[-2500:]}"
            for host in (*self.directors, *self.routers)
            for name in ("log", "bird.log")
            for path in [Path("/run") / host.name / name]
            if path.exists()
        )

    def close(self) -> None:
        """End all programs."""
        for host in (*self.directors, *self.servers, *self.clients, *self.routers):
            host.kill()


class Traffic:
    """Held downloads and new requests from both clients to every virtual address."""

    def __init__(self, net: Routed, held: int, rate: int) -> None:
        self.net, self.rate = net, rate
        places = [(client, vip) for client in net.clients for vip in net.vips]
        self.places, each = places, max(1, held // len(places))
        self.held = each * len(places)
        self.renew()

    def renew(self) -> None:
        """Open all downloads anew, so that the next change can break as many as the first."""
        net, each = self.net, self.held // len(self.places)
        for client in net.clients:
            client.kill()
        for number, (client, vip) in enumerate(self.places):
            Path(f"/run/held{number}").unlink(missing_ok=True)
            words = (*PYTHON, HELD, str(each), vip, "81", f"/run/held{number}")
            client.start(*words, log=f"/run/{client.name}.log")
        programs = [each for client in net.clients for each in client.programs]
        wait(lambda: self.open() == self.held or any(each.poll() for each in programs), 300, 0.5)
        assert self.open() == self.held, ([Path(f"/run/{c.name}.log").read_text() for c in net.clients], net.logs())

    def _read(self) -> list[dict[str, Any]]:
        paths = [Path(f"/run/held{number}") for number in range(len(self.places))]
        return [json.loads(path.read_text()) for path in paths if path.exists()]

    def open(self) -> int:
        """Downloads that go on."""
        return sum(each["open"] for each in self._read())

    def broken(self) -> int:
        """Downloads that have ended."""
        return sum(count for each in self._read() for count in each["broken"].values())

    def during(self, title: str, change: Callable[[], object], seconds: float) -> tuple[int, int, int]:
        """Make a change under load, and go on for so long: broken downloads, failed requests, requests."""
        before, programs = self.broken(), []
        for number, (client, vip) in enumerate(self.places):
            path = Path(f"/run/load{number}")
            path.unlink(missing_ok=True)
            words = (*PYTHON, LOAD, str(self.rate / len(self.places)), vip, "80", str(path))
            programs.append((client, client.start(*words, log=f"/run/{client.name}.log"), path))
        assert wait(lambda: all(path.exists() for _client, _program, path in programs), 30) is not None
        start = time.monotonic()
        change()
        duration = time.monotonic() - start
        time.sleep(seconds)
        for _client, program, _path in programs:
            program.send_signal(signal.SIGTERM)
        for client, program, _path in programs:
            program.wait(60)
            client.programs.remove(program)
        reports = [json.loads(path.read_text()) for _client, _program, path in programs]
        failed = sum(count for each in reports for count in each["failed"].values())
        requests, slow = sum(each["asked"] for each in reports), sum(each["slow"] for each in reports)
        broken = self.broken() - before
        print(
            f"{title:<28} {broken:5} of {self.held} connections broken, {failed:4} of {requests} requests failed"
            f" ({slow} over 0.5 s), {duration:.1f} s {sorted({reason for each in reports for reason in each['failed']})}"
        )
        return broken, failed, requests
