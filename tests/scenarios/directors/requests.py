# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A model of the client probe's packets. A request ends at once, and fares as a client's would."""

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import records
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Outcome
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from .kernel import find_interface
from .processes import running

_SERVED, _LOST = Outcome(records.SERVED), Outcome(records.TIMEOUT, records.NO_RESPONSE, kind=FailureKind.UNREACHABLE)


def read_links():
    addresses = running.process.director.addresses
    return {name: {"up": True, "addresses": [f"{address}/24"]} for name, address in addresses.items()}


def measure(targets, _open_transport, _patience):
    sender = running.process.director
    source = f"{sender.addresses['eth0']}/24"
    return [records.summarize(target, source, [_send(sender, target)] * target["count"]) for target in targets]


def _send(sender, target):
    cluster, address = sender.cluster, target["address"]
    if not target["interface"]:  # to a NAT server's own address, or a checker's handshake with a DR server
        return _ask_server(sender, next(iter(target["servers"]), address))
    if sender.holds(address) and target["servers"]:
        return _ask_server(sender, target["servers"][0])
    master = cluster.find_receiver(address)
    if master is None or not cluster.can_send(sender, master, find_interface(address)):
        return Outcome(records.NO_MASTER, "no host has the VIP")
    if target["request"]["kind"] in (records.HTTP, records.PAGE) and master.listens() and master.page_status >= 500:
        return Outcome(records.BAD_RESPONSE, f"HTTP status {master.page_status}", status=master.page_status)
    if not target["port"] or master.listens():
        return _SERVED
    key = master.find_service(f"{address}:{target['port']}")
    servers = [server for server in master.kernel.destinations.get(key, {}).values() if server.weight]
    if not servers:
        return Outcome(records.REFUSED, records.ICMP_ERROR)
    # The least helpful scheduler leads all requests to one server.
    return _SERVED if cluster.responds(master, key, servers[0]) else _LOST


def _ask_server(sender, server):
    cluster = sender.cluster
    works = server not in cluster.dead_servers | cluster.broken_paths and sender.reaches(server)
    return _SERVED if works else _LOST
