# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of verdict/test_sabotage.py as namespaces of a guest, with linked agents that no play has set up."""

from __future__ import annotations

import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from failover_pair import AGENT, is_listening
from netns import SLOWER, Host, becomes, bridge, plug
from plays import FAR, NUMBERS, VIPS

from lvs_agent.control import unix

MODULES = (
    "ip_vs",
    "ip_vs_rr",
    "ip_vs_wlc",
    "ipip",
    "ip6_tunnel",
    "iptable_filter",
    "iptable_mangle",
    "ip6table_filter",
)
ROUTES = ("route add 172.20.0.0/24 via 10.9.0.10", "route add fd00:99::/64 via fd00:9::10")
SERVICES = {
    f"TCP [{vip}]:80" if family == 6 else f"TCP {vip}:80": (vip, FAR[family])
    for vips in VIPS.values()
    for family, vip in vips.items()
}
PLAIN = ("lvs_sched rr;delay_loop 5", "TCP_CHECK {;connect_timeout 3;}")
RECOMMENDED = (
    (
        "lvs_sched wlc;delay_loop 1;delay_before_retry 0.2;inhibit_on_failure;@lvs_agent redispatch;"
        "@lvs_agent bad_response_grace 4;@lvs_agent max_delay_loop 10;@lvs_agent fail_open;@lvs_agent check_first"
    ),
    "TCP_CHECK {;connect_timeout 1;};HTTP_GET {;url {;path /;};}",
)
"""The lines of a service, and those of each server. The second pair is the README's."""


def write_file(number, methods, families, settings=PLAIN):
    keywords, checks = (text.split(";") for text in settings)
    lines = ["global_defs {", "lvs_sync_daemon eth0 V4", f"@lvs_agent peer 10.9.0.{3 - number}"]
    lines += [f"@lvs_agent peer_key {'k' * 40}", "}"]
    if len(families) > 1:
        lines += ["vrrp_sync_group G {", "group {", "V4", "V6", "}", "}"]
    for family in families:
        back, length = ("10.9.1.", 24) if family == 4 else ("fd00:91::", 64)
        lines += [f"vrrp_instance V{family} {{", "interface eth0", f"virtual_router_id {50 + family}"]
        lines += [f"priority {200 - 50 * number}", "virtual_ipaddress {", *(VIPS[method][family] for method in methods)]
        lines += [f"{back}254/{length} dev eth1", "}", "}"]
        for method in methods:
            lines += [f"virtual_server {VIPS[method][family]} 80 {{", "protocol TCP"]
            lines += [f"lvs_method {method}", *keywords]
            for last in (11, 12):
                lines += [f"real_server {back}{last} 80 {{", *checks, "}"]
            lines.append("}")
    return "\n".join([*lines, ""])


class Site:
    """hosts: by name; '' is the router, which has the clients' addresses."""

    def __init__(self, prefix, agent=AGENT):
        subprocess.run(["modprobe", "-a", *MODULES], check=True)
        self.prefix, self.agent = prefix, agent
        self.hosts = {name: Host(prefix + name) for name in ("", *NUMBERS)}
        for network in ("lan", "back"):
            bridge(prefix + network)
        for name, host in self.hosts.items():
            host.sysctl(**{"net/ipv6/conf/default/accept_dad": 0})
            host.sysctl(**{f"net/ipv4/conf/{link}/rp_filter": 0 for link in ("all", "default", "tunl0")})
            if name.startswith("r"):
                self._prepare_server(host, NUMBERS[name])
                continue
            last, devices = (NUMBERS[name], ("eth0", "eth1")) if name else (10, ("lan", "back"))
            plug(host, devices[0], f"{prefix}lan", f"10.9.0.{last}/24", f"fd00:9::{last}/64")
            plug(host, devices[1], f"{prefix}back", f"10.9.1.{last}/24", f"fd00:91::{last}/64")
            host.sysctl(**{"net/ipv4/ip_forward": 1, "net/ipv6/conf/all/forwarding": 1})
            if name:
                host.batch(*ROUTES)
        addresses = [f"addr add {address} dev lan" for address in FAR.values()]
        self.hosts[""].batch(*addresses, "rule add pref 9 lookup local", "rule del pref 0")

    def _prepare_server(self, host, last):
        plug(host, "eth0", f"{self.prefix}back", f"10.9.1.{last}/24", f"fd00:91::{last}/64")
        host.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        for family, back, length, tunnel in ((4, "10.9.1.", 24, "tunl0"), (6, "fd00:91::", 64, "ip6tnl0")):
            host.batch(
                f"link set {tunnel} up",
                f"addr add {VIPS['DR'][family]} dev lo",
                f"addr add {VIPS['TUN'][family]} dev {tunnel}",
                f"route add default via {back}10",
                f"route add {back}0/{length} dev eth0 table 7",
                f"route add default via {back}254 table 7",
            )
            host.run("ip", f"-{family}", "rule", "add", "pref", "7", "from", f"{back}{last}", "lookup", "7")
        host.web("::")

    def locate(self, name, file):
        return Path("/run", self.prefix + name, file)

    def start(self, name, methods=tuple(VIPS), families=(4, 6), settings=PLAIN):
        conf = self.locate(name, "conf")
        conf.parent.mkdir(exist_ok=True)
        conf.write_text(write_file(NUMBERS[name], methods, families, settings))
        words = ("run", "-n", "-l", "-f", str(conf), "--socket", str(self.locate(name, "control.sock")))
        self.hosts[name].start(*self.agent, *words, log=str(self.locate(name, "log")))

    def start_pair(self, **options):
        self.start("d1", **options)
        becomes(lambda: "MASTER" in self.locate("d1", "log").read_text(), True, 60)
        self.start("d2", **options)
        becomes(lambda: is_listening(self.locate("d2", "control.sock")), True, 60)

    def run(self, name, *words):
        """Run a command of the agent."""
        with self.hosts[name]:
            command = [*self.agent, *words, "--socket", str(self.locate(name, "control.sock"))]
            return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def read_status(self, name):
        return unix.ask({"command": "status"}, str(self.locate(name, "control.sock")), 30)["status"]

    def read_states(self, name):
        peers = self.read_status(name).get("peers")
        return {target: row["state"] for target, row in peers["probes"]["targets"].items()} if peers else {}

    def is_served(self, name):
        return self.read_states(name) == dict.fromkeys(SERVICES, "served")

    def list_problems(self, name, severity):
        return sorted({row["code"] for row in self.read_status(name)["problems"] if row["severity"] == severity})

    def list_critical(self, name):
        return self.list_problems(name, "critical")

    def request(self, service, timeout=SLOWER):
        """Return whether a client behind the router is served."""
        vip, source = SERVICES[service]
        try:
            with self.hosts[""], socket.create_connection((vip, 80), timeout, (source, 0)) as connection:
                connection.sendall(b"GET / HTTP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n")
                return connection.recv(4096).startswith(b"HTTP/1.1 200")
        except OSError:
            return False

    def list_failing(self):
        """The services that lose one of four requests."""
        with ThreadPoolExecutor(len(SERVICES)) as threads:
            served = threads.map(lambda service: all(self.request(service) for _ in range(4)), SERVICES)
        return [service for service, is_served in zip(SERVICES, served) if not is_served]

    def close(self):
        for host in self.hosts.values():
            host.close()
