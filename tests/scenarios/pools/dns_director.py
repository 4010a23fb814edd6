# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director with a dns_pool: its file, what DNS lists, and clients' connections."""

from __future__ import annotations

import pathlib

from lvs_agent.dns_pool.records import Record, Response

from .cases import INTERVAL, VIP
from .director import Director

ADDRESSES = tuple(f"10.0.0.{number}" for number in (1, 2, 3, 10, 20, 100))
STATIC, SORRY, OUTSIDE = ADDRESSES[2], "10.0.0.9", "10.9.9.9"
LOOKUP_INTERVAL, DRAIN_TIMEOUT, MAX_SERVERS = 2, 600, 5
SERVICE_LINES = {
    "quorum": "quorum 20",
    "sorry_server": f"sorry_server {SORRY} 80",
    "floor": "@lvs_agent floor 1",
    "floor%": "@lvs_agent floor 50%",
    "inhibit_on_failure": "inhibit_on_failure",
    "persistence_timeout": "persistence_timeout 300",
    "rise": "@lvs_agent rise 2",
    "slow_start": "@lvs_agent slow_start 4",
    "alpha": "alpha",
    "failover_threshold": "@lvs_agent failover_threshold 50",
}
FEATURES = (*SERVICE_LINES, "SRV", "mh", "sh", "static", "data_path", "HTTP_GET", "hold_time")


def write_file(features, edits):
    """edits: `other` changes nothing for the pool; the other names say what they change."""
    check = ["HTTP_GET {", "url {", "path /", "}"] if "HTTP_GET" in features else ["TCP_CHECK {"]
    check += [f"connect_timeout {2 if 'check' in edits else 3}", *["@lvs_agent data_path"] * ("data_path" in features)]
    check.append("}")
    pool = [f"dns_pool {'other' if 'name' in edits else 'web'}.example {{", *check, "weight 10"]
    pool += [f"network 10.0.0.0/{28 if 'network' in edits else 24}", f"type {'SRV' if 'SRV' in features else 'A'}"]
    pool.append(f"hold_time {LOOKUP_INTERVAL if 'hold_time' in features else 0}")
    pool += [f"interval {LOOKUP_INTERVAL}", f"drain_timeout {DRAIN_TIMEOUT}", f"max_servers {MAX_SERVERS}", "}"]
    scheduler = next((name for name in ("mh", "sh") if name in features), "wrr")
    lines = [f"global_defs {{\nrouter_id {'b' if 'other' in edits else 'a'}\n}}"]
    lines += [f"virtual_server {VIP} {81 if 'port' in edits else 80} {{", "protocol TCP", f"lvs_sched {scheduler}"]
    lines += [f"lvs_method {'DR' if 'data_path' in features else 'NAT'}", f"delay_loop {INTERVAL}", "retry 1"]
    lines += [line for feature, line in SERVICE_LINES.items() if feature in features]
    if ("static" in features) is not ("static" in edits):
        lines += [f"real_server {STATIC} 80 {{", "weight 10", *check, "}"]
    if "pool" not in edits:
        lines += [f"@lvs_agent {line.removeprefix('@lvs_agent ')}" for line in pool]
    return "\n".join([*lines, "}\n"])


class DnsDirector(Director):
    """passed: the addresses that have passed a check. cut: those that left the table with a connection."""

    def __init__(self, features):
        super().__init__(features)
        self.host_files["/proc/sys/net/ipv4/vs/expire_nodest_conn"] = "0"
        self.journal = pathlib.Path(self.disk, "dns-pools.json")
        self.response = Response(error="timeout")
        self.passed, self.cut, self.unchecked, self.outages = set(), [], [], 0

    @property
    def response(self):
        return self.cluster.dns["web.example"]

    @response.setter
    def response(self, response):
        self.cluster.dns = dict.fromkeys(("web.example", "other.example"), response)

    def write_file(self):
        return write_file(self.features, self.edits)

    def probe(self, subject):
        fault = super().probe(subject)
        if not fault:
            self.passed.add(subject)
        return fault

    def on_kernel_changed(self):
        had_server = bool(self.list_serving())
        super().on_kernel_changed()
        self.cut += self.kernel.busy_servers - self.weights.keys()
        self.kernel.busy_servers &= self.weights.keys()
        self.unchecked += set(self.list_serving()) - self.passed - {STATIC}
        self.outages += had_server and not self.list_serving()

    def list_serving(self):
        """Return the addresses that get new clients, without the sorry server."""
        return [address for address in (*ADDRESSES, OUTSIDE) if self.weights.get(address)]

    def list_problems(self):
        problems = [*self.find_problems("checker", "dns"), *self.find_problems("checker", "state-not-saved")]
        return [problem.code for problem in problems]

    def publish(self, *addresses, backups=(), failed=()):
        """Let DNS list these servers."""
        if "SRV" in self.features:
            records = [Record(each, int(each in backups), 1, 80, f"host-{each}") for each in (*addresses, *backups)]
        else:
            records = [Record(address) for address in addresses]
        self.response = Response(tuple(records), tuple(failed))

    def connect(self):
        """Open a connection to each server that gets clients."""
        self.kernel.busy_servers |= set(self.list_serving())

    def reboot(self):
        self.cut_power()
        self.weights = {}
        self.start()

    def settle(self):
        self.clock.advance(LOOKUP_INTERVAL + 4 * INTERVAL)
