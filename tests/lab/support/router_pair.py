# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two NAT routers with a stateful firewall in namespaces, between a client and a server, and the flows through them."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import socket
import subprocess
import sys
from pathlib import Path

import routed_flows
from netns import Host, becomes, plug, private_state, wait
from quick_start import Cluster, Site

from lvs_agent.control import unix

SERVER = ("10.0.0.9", "fd00::9")
FLOWS_PER_PORT = 10
NONE_BROKEN = dict.fromkeys(routed_flows.PORTS, 0)
RULES = """table inet router {{
    chain forward {{
        type filter hook forward priority 0; policy drop
        ct state established,related accept
        iifname eth1 tcp flags syn accept
        iifname eth1 meta l4proto udp accept
    }}
    chain postrouting {{
        type nat hook postrouting priority 100
        oifname eth0 ip saddr 10.1.0.0/24 snat to {vip} random
    }}
}}
"""


class Flows:
    """The client of routed_flows.py. `enter` turns its command into one that runs on the client's host."""

    def __init__(self, enter, count, addresses):
        command = enter([sys.executable, routed_flows.__file__, str(count), *addresses])
        self._client = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
        assert self._client.stdout.readline() == "open\n"
        self.longest_pause = 0.0

    def count_broken(self):
        """Return, by kind, how many have broken since the last call."""
        self._client.stdin.write("\n")
        result = json.loads(self._client.stdout.readline())
        self.longest_pause = result["longest"]
        return result["broken"]

    def close(self):
        self._client.communicate()


class RouterPair(Cluster):
    """IPv4 is translated to the outside VIP. IPv6 is routed, by fe80::1 on both sides."""

    def __init__(self, site):
        super().__init__(site, "agent")
        self._ports = itertools.cycle(range(10_000, 65_536))
        self.inside = Host("inside")
        plug(self.inside, "eth0", "br1", "10.1.0.9/24")
        self.inside.batch("address add fd01::9/64 dev eth0 nodad", f"route add default via {self.gateway}")
        self.inside.batch("route add ::/0 via fe80::1 dev eth0")
        site.client.batch("address add fd00::9/64 dev eth0 nodad", "route add fd01::/64 via fe80::1 dev eth0")
        site.client.start(sys.executable, routed_flows.__file__, "serve", log="/run/flows.log")
        for router in self.directors:
            router.sysctl(**{"net/ipv6/conf/all/forwarding": 1})
            router.batch(*(f"address add fd0{number}::{router.last}/64 dev eth{number} nodad" for number in (0, 1)))
            (router.folder / "rules").write_text(RULES.format(vip=self.vip))
            router.run("nft", "-f", str(router.folder / "rules"))

    def describe(self, **keywords):
        gateways = [{"address": "fe80::1/64", "interface": name} for name in ("eth0", "eth1")]
        return {"vip": [self.vip, self.gateway, *gateways], "conntrack_sync": True, **keywords}

    def open_flows(self, count=3):
        return contextlib.closing(Flows(lambda command: ["ip", "netns", "exec", "inside", *command], count, SERVER))

    def list_masters(self):
        return [router for router in self.directors if router.has(self.vip)]

    def list_problems(self):
        try:
            return [[row["code"] for row in router.status()["problems"]] for router in self.directors]
        except OSError as error:
            return error

    def await_health(self):
        """Return the master and the backup, once the latter could take over."""
        becomes(lambda: len(self.list_masters()), 1)
        (master,) = self.list_masters()
        (backup,) = set(self.directors) - {master}
        becomes(self.list_problems, [[], []], 30)
        becomes(lambda: any(one["returning"] for one in master.status()["peers"]["directors"].values()), expected=False)
        return master, backup

    def fill(self, count):
        """Let the master track so many more UDP flows, for an hour."""
        for router in self.directors:
            router.sysctl(**{"net/netfilter/nf_conntrack_udp_timeout": 3600})
        self.site.client.run("nft", "add table t; add chain t c { type filter hook input priority 0; }")
        self.site.client.run("nft", "add rule t c udp dport 10000-65535 drop")
        with self.inside:
            for _socket in range(0, count, FLOWS_PER_PORT):
                with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
                    for _flow in range(FLOWS_PER_PORT):
                        sender.sendto(b".", (SERVER[0], next(self._ports)))


def ask(router, command, **fields):
    """Repeat a request while it is refused."""
    path = f"{router.folder}/control.sock"
    assert wait(lambda: unix.ask({"command": command, **fields}, path, 60)["ok"], 10, 0.2) is not None


def count_entries(router):
    return int(router.read("/proc/sys/net/netfilter/nf_conntrack_count"))


def find_conntrackd(router):
    """Return the pid of the daemon, whose command line has no request, or None."""
    for pid in router.list_pids():
        with contextlib.suppress(OSError):
            words = Path(f"/proc/{pid}/cmdline").read_text().split("\0")[:-1]
            if words[:2] == ["conntrackd", "-C"] and len(words) == 3:
                return pid
    return None


def signal_conntrackd(router, number):
    assert wait(lambda: find_conntrackd(router), 10) is not None
    os.kill(find_conntrackd(router), number)


@contextlib.contextmanager
def routers():
    """Yield a pair whose engines have not started."""
    with private_state(), contextlib.closing(Site(servers={})) as site:
        pair = RouterPair(site)
        try:
            yield pair
        finally:
            for router in pair.directors:
                router.cut()
            pair.inside.close()
