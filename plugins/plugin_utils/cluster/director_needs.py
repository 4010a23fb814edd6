# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a director's keepalived.conf on the controller, and finds out what it needs of the host; pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.placing import place
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import failover, redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.traps import (
    keeps_persistent_clients,
    keeps_udp_clients,
)
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.network import CONNTRACKD_MODULE, family_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    agent_only,
    bird_config,
    endpoints,
    firewall_needs,
    keepalived_only,
    peer_link,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


# Without it, a UDP client that keeps its port is sent to a removed server for as long as it sends.
EXPIRE_SYSCTL = "net.ipv4.vs.expire_nodest_conn"
# Without it, persistent clients stay with a failed server of weight 0, and never reach the backup servers.
QUIESCENT_SYSCTL = "net.ipv4.vs.expire_quiescent_template"
# The value for net.ipv4.vs.conn_reuse_mode. With DR and TUN, the last packet of a connection that the director sees is
# the client's FIN. With the kernel's default of 1, a client that reuses the port within two minutes gets the same real
# server, even if that server is drained (kernel documentation: networking/ipvs-sysctl.rst).
REUSE = "3"
# A NAT server that is also on the clients' network answers a backup's probe directly, and repeats its answer.
# A backup that boots meanwhile resets it, so that by default its first ARP request has the other network's address.
# If it has new MAC addresses, the server keeps the old one, and the checks fail for about 40 s.
ARP_SYSCTL = "net.ipv4.conf.all.arp_announce"
SLOPPY_SYSCTL = "net.ipv4.vs.sloppy_tcp"
# Any packet renews the backup's copy of its connection, at most once a second. By default only every 50th does, so the
# copy of a quiet connection expires. With a longer period, a backup that has just started would miss busy ones.
SYNC_BY_TIME = {"net.ipv4.vs.sync_refresh_period": "1", "net.ipv4.vs.sync_threshold": "0 0"}
# Behind routers, a connection may come to a director that did not see its beginning. It is accepted there
# (sloppy_tcp), and connections of a server that left the table go on as on the other directors.
ANNOUNCED = {
    SLOPPY_SYSCTL: "1",
    EXPIRE_SYSCTL: "0",
    QUIESCENT_SYSCTL: "0",
}


class CheckResult(NamedTuple):
    """The findings about a text, with secrets masked, and its document, which is None if there are errors."""

    errors: list[str]
    warnings: list[str]
    document: model.Document | None


class Needs(NamedTuple):
    """The kernel modules and sysctls that a director needs."""

    modules: list[str]
    sysctls: dict[str, str]


def check(
    text: str, file: str, config_id: str, engine: str, show: Callable[[Finding], str] | None = None
) -> CheckResult:
    """Check `text` as the file `file` of the host whose short name is `config_id`, for use with `engine`.

    engine: `any` checks only the language. show: renders a finding, by default with its line in the text.
    Mistakes that are tolerated in an existing file are errors here, because this text becomes a new file.
    """
    reading = conf.read(text, file, config_id=config_id)
    findings = list(conf.strictly(reading.findings))
    if engine == "agent" and not any(finding.level == conf.ERROR for finding in findings):
        findings += place(bridge.unsupported(reading.served, file), text, file, config_id=config_id)
    if engine == "agent" and not any(finding.level == conf.ERROR for finding in findings):
        notes = bridge.note_obstacles(reading.served, file, lambda notes: place(notes, text, file, config_id=config_id))
        findings += [replace(note, level=conf.WARNING) for note in notes]  # a play shows no notes
    by_level: dict[str, list[str]] = {"error": [], "warning": [], "note": []}
    for finding in conf.fold(findings):
        if rendered := show(finding) if show else finding.render():
            by_level[finding.level].append(output.masked_as_in(rendered, text))
    if engine == "keepalived" and not by_level["error"]:
        replaced = keepalived_only.find_replacements(text, file, config_id)
        for finding in agent_only.list_findings(reading.document, replaced, file):
            by_level[finding.level].append(finding.render())
    # The servers of a description share their check, so one mistake has the same place for each of them.
    errors, warnings = (list(dict.fromkeys(by_level[level])) for level in ("error", "warning"))
    return CheckResult(errors, warnings, None if errors else reading.document)


def all_needs(document: model.Document, host: str, inventory: Inventory) -> dict[str, object]:
    """Everything that a director needs for its file, in the format of the modules, and the file's virtual addresses."""
    kernel = find_kernel_needs(document, host, inventory)
    bird = bird_config.of_host(document, host, inventory)
    return {
        "modules": kernel.modules,
        "sysctls": kernel.sysctls,
        "firewall": firewall_needs.of_host(document, host, inventory),
        "addresses": document.list_vips(),
        "announce": None if bird is None else digest(bird.encode()),
        "peer_key": effective.global_defs(document).peer_key == peer_link.MANAGED_KEY,
    }


def find_kernel_needs(document: model.Document, host: str, inventory: Inventory) -> Needs:
    """Return the kernel modules and sysctls for a director's file, with its engine and its firewall marks."""
    engine = str(inventory.variables(host).get("director_engine", "agent"))
    return needs(document, engine, list_udp_marks(host, inventory))


def list_udp_marks(host: str, inventory: Inventory) -> set[int]:
    """Return the firewall marks of a director that lvs_fwmarks states for UDP."""
    return {mark.fwmark for mark in inventory.marks(host) if mark.protocol.upper() == "UDP"}


def needs(document: model.Document, engine: str = "agent", udp_marks: Collection[int] = ()) -> Needs:
    """Return the kernel modules and sysctls for the virtual servers and for conntrack_sync."""
    modules = {CONNTRACKD_MODULE} if effective.global_defs(document).conntrack_sync else set()
    if not document.virtual_servers:
        return Needs(sorted(modules), {})
    modules.add("ip_vs")
    sysctls: dict[str, str] = {}
    for virtual_server in document.virtual_servers:
        modules.add(f"ip_vs_{virtual_server.lvs_sched or 'wlc'}")
        if virtual_server.persistence_engine:
            modules.add(f"ip_vs_pe_{virtual_server.persistence_engine}")
        used = methods(virtual_server)
        if "TUN" in used:
            modules.add("ipip")
        if "NAT" in used:
            sysctls.update(_forwarding(document, virtual_server))
        if used - {"NAT"}:
            sysctls["net.ipv4.vs.conn_reuse_mode"] = REUSE
    settings = effective.global_defs(document)
    if "net.ipv4.ip_forward" in sysctls and settings.peer_key and settings.peer_probe is not False:
        sysctls[ARP_SYSCTL] = "2"
    if settings.announce_table is not None:
        sysctls.update(ANNOUNCED)
    sysctls.update(_choose_connection_sysctls(document, engine, udp_marks))
    return Needs(sorted(modules), sysctls)


def _choose_connection_sysctls(document: model.Document, engine: str, udp_marks: Collection[int]) -> dict[str, str]:
    """Return the sysctls that decide what happens to clients when a server or the master fails."""
    sysctls = {}
    if redispatch.needs_expiry(document, udp_marks):
        sysctls[EXPIRE_SYSCTL] = "1"
    if failover.needs_sloppy_tcp(document):
        sysctls[SLOPPY_SYSCTL] = "1"
    # Frequent messages leave a backup with UDP flows to a removed server, and only the agent repairs those.
    strands_flows = engine == "keepalived" and any(map(keeps_udp_clients, document.virtual_servers))
    if effective.sync_daemon(document) is not None and not strands_flows:
        sysctls.update(SYNC_BY_TIME)
    for virtual_server in document.virtual_servers:
        moves_clients = virtual_server.backup_real_servers or virtual_server.dns_pool or virtual_server.redispatch
        if moves_clients and keeps_persistent_clients(virtual_server, document):
            sysctls[QUIESCENT_SYSCTL] = "1"
    if engine != "keepalived" and effective.global_defs(document).sticky_drain:
        sysctls[QUIESCENT_SYSCTL] = "0"
    return sysctls


def masters(documents: Mapping[str, model.Document]) -> list[str]:
    """The directors that are master of at least one virtual router when all of them run, sorted.

    A virtual router is identified by its interface and ID. The highest priority wins (keepalived's default is 100);
    with equal priorities, the director with the state MASTER wins.
    """
    best: dict[tuple[str | None, int | None], tuple[tuple[int, bool], str]] = {}
    for host, document in sorted(documents.items()):
        for instance in document.vrrp_instances:
            key = (instance.interface, instance.virtual_router_id)
            rank = (100 if instance.priority is None else instance.priority, instance.state == "MASTER")
            if key not in best or rank > best[key][0]:
                best[key] = (rank, host)
    return sorted({host for _rank, host in best.values()})


def methods(virtual_server: model.VirtualServer) -> set[str]:
    """The forwarding methods of the real servers and the sorry server of this virtual server."""
    default = virtual_server.lvs_method
    each = [server.lvs_method or default for server in virtual_server.server_blocks]
    if virtual_server.sorry_server:
        each.append(virtual_server.sorry_server_lvs_method or default)
    return {forwarding.method if forwarding else "NAT" for forwarding in each}


def _forwarding(document: model.Document, virtual_server: model.VirtualServer) -> dict[str, str]:
    """The sysctls that enable IP forwarding for the address families of this service."""
    families = {family_of(one.address) for one in endpoints.list_stated_endpoints(document, virtual_server, ())}
    families |= {family for _mark, family in endpoints.marks_of(document, virtual_server)}
    names = {4: "net.ipv4.ip_forward", 6: "net.ipv6.conf.all.forwarding"}
    return {names[family]: "1" for family in sorted(families)}
