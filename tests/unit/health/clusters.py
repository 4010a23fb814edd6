# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters for the tests: a file for the directors, and reports of hosts on which everything works."""

from __future__ import annotations

import json

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import format_endpoint
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

VIP = "192.0.2.80"
WEB = f"TCP {VIP}:80"
ADDRESSES = {"d1": "192.0.2.1", "d2": "192.0.2.2", "d3": "192.0.2.3", "r1": "192.0.2.11", "r2": "192.0.2.12"}
MACS = {host: f"52:54:00:00:00:{address.rpartition('.')[2]:0>2}" for host, address in ADDRESSES.items()}
STRANGER = "52:54:00:99:99:99"
SCRIPT = "vrrp_script primary {\nscript /bin/true\nweight 50\n}\n"
TRACKING = "track_script {\nprimary\n}"


def router(extra="", address=f"{VIP}/24"):
    return (
        f"vrrp_instance V {{\ninterface eth0\nvirtual_router_id 51\nvirtual_ipaddress {{\n{address}\n}}\n{extra}\n}}\n"
    )


def service(method="DR", head=f"{VIP} 80", extra=""):
    servers = "".join(f"real_server {ADDRESSES[host]} 80 {{\nTCP_CHECK {{\n}}\n}}\n" for host in ("r1", "r2"))
    return f"virtual_server {head} {{\nprotocol TCP\nlvs_method {method}\n{extra}\n{servers}}}\n"


def expect(text):
    return expectations.derive(conf.read(text, "keepalived.conf").document)


def links(address, *more, mac="52:54:00:00:00:01", on_lo=()):
    return {
        "lo": {"mac": "00:00:00:00:00:00", "kind": "loopback", "up": True, "addresses": ["127.0.0.1/8", *on_lo]},
        "eth0": {"mac": mac, "kind": "ether", "up": True, "addresses": [address, *more]},
    }


class Cluster:
    """d1 holds the address, and all servers are up. A test changes the reports and then takes the survey."""

    def __init__(self, text=None, directors=("d1", "d2")):
        self.expected = expect(text or router() + service())
        self.directors = directors
        self.reports = {host: self._report(host) for host in (*directors, "r1", "r2")}
        self.give_address("d1")

    def _report(self, host):
        services = self.expected["services"]
        report = {"user": "root", "root": True, "director": None, "paths": {}}
        report["links"] = links(f"{ADDRESSES[host]}/24", mac=MACS[host])
        if host not in self.directors:
            has_nat = any(server["method"] == "NAT" for service in services for server in service["servers"])
            path = {"address": f"{ADDRESSES[host]}:80", "gateway": ADDRESSES["d1"] if has_nat else "", "routes": []}
            report["paths"] = {"default": [{**path, "service": one["name"], "findings": []} for one in services]}
            return report
        answers = {ADDRESSES[other]: [MACS[other]] if other != host else [] for other in self.directors}
        report["director"] = {
            "engine": "agent", "holds": [], "configured": [VIP], "local": [], "announced": [], "reasons": {},
            "instances": {"V": {"state": "BACKUP", "priority": 100, "faults": [], "failed": []}},
            "table": {
                one["name"]: {format_endpoint(each["address"], each["port"]): 1 for each in one["servers"]}
                for one in services
            },
            "neighbours": {"answers": answers, "adverts": []}, "masquerades": False, "revision": "r", "findings": [],
            "overrides": [], "drained": [], "sysctls": {},
        }  # fmt: skip
        return report

    def director(self, host):
        return self.reports[host]["director"]

    def instance(self, host):
        return self.director(host)["instances"]["V"]

    def path(self, host):
        return self.reports[host]["paths"]["default"][0]

    def give_address(self, *holders, others=()):
        """These directors hold the address, and the MAC addresses `others` answer for it too."""
        for host in self.directors:
            director = self.director(host)
            director["holds"] = [VIP] if host in holders else []
            director["neighbours"]["answers"][VIP] = [*(MACS[one] for one in holders if one != host), *others]
            self.instance(host)["state"] = "MASTER" if host in holders else "BACKUP"

    def survey(self, without=(), ignored=()):
        """without: the hosts that were not examined."""
        description = {
            "directors": dict.fromkeys(self.directors, self.expected),
            "addresses": {host: [ADDRESSES[host]] for host in self.directors},
        }
        reports = {host: report for host, report in self.reports.items() if host not in without}
        return Survey("default", description, json.loads(json.dumps(reports)), ignored)
