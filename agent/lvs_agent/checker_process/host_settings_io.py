# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what the role has set for the clients' packets, and the kernel has lost since. Health checks do not need it, so
they go on succeeding. The role's files say what this host needs; `lvs-agent doctor` also works without them.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils import paths
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.health import forwarding_io
from ansible_collections.lvs.cluster.plugins.module_utils.optional_io import read_text
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..ipvs.table import Forward
from ..plan.checks import service_name
from ..system.namespaces_io import inside
from ..system.nftables_io import INET, lacks_rules

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan.checks import Service
    from ..pool.state import State

_CONNTRACK = Path("/proc/sys/net/ipv4/vs/conntrack")
_RUN_SITE = "run lvs.cluster.site; see lvs-agent doctor"
_UNTRACKED = "lvs_untracked"
_LOADING_FILES = (f"{paths.SETTINGS_FOLDER}/{_UNTRACKED}.nft", f"{paths.SETTINGS_FOLDER}/firewall-director")
"""The table's rules and the script that loads them. The loss of one of them may be the cause."""
_NO_WAY_BACK = ("forwarding-off", "no response of a NAT server reaches its client", paths.DIRECTOR_SYSCTL_FILE)
_SYSCTLS = {
    "net.ipv4.ip_forward": _NO_WAY_BACK,
    "net.ipv6.conf.all.forwarding": _NO_WAY_BACK,
    "net.ipv4.vs.conntrack": ("answers-blocked", "the responses of NAT servers are lost", paths.FIREWALL_SYSCTL_FILE),
}
"""The code of the problem, its effect, and the file that switches the sysctl on."""


def find_lost_rules(document: model.Document, services: Iterable[Service]) -> frozenset[str]:
    """Return the services that pass their checks and serve no client, because this host has lost a rule or a sysctl.

    The marks of nftables_ipvs do not count: each member of a group serves without them. A master that reported such a
    service as failed could yield to a director on which it does fail.
    """
    codes = {finding.code for finding in (*list_missing_rules(document), *list_lost_settings(document))}
    if not codes:
        return frozenset()
    return frozenset(service.name for service in services if _is_broken(service, codes))


def _is_broken(service: Service, codes: set[str]) -> bool:
    if service.block.snat and "snat-missing" in codes:
        return True
    if service.block.ports and "mark-not-set" in codes:
        return True
    methods = {service.destinations[key].forward for key in service.real_servers}
    if Forward.MASQ not in methods:
        return "conntrack" in codes
    return len(methods) == 1 and "answers-blocked" in codes


def list_missing_rules(document: model.Document) -> list[Finding]:
    """List each service whose table for `snat` or `ports` the kernel lacks. What cannot be read is no problem."""
    if any(server.snat or server.ports for server in document.virtual_servers):
        with contextlib.suppress(OSError), inside(document.net_namespace_ipvs):
            return list(_check_rules(document))
    return []


def _check_rules(document: model.Document) -> Iterator[Finding]:
    marked = [server for server in document.virtual_servers if server.ports]
    if marked and lacks_rules(INET, "lvs_ports", 1):
        for server in marked:
            name, ports = service_name(server), f"the {server.ports_protocol} ports of {server.ports_address}"
            yield make_finding("mark-not-set", name, f"{name}: no rule sets the mark for {ports}", _RUN_SITE)
    translated = [server for server in document.virtual_servers if server.snat]
    if not translated:
        return
    cause = "nftables has no rule in lvs_snat" if lacks_rules(INET, "lvs_snat", 1) else _check_tracking()
    if cause:
        for server in translated:
            name, source = service_name(server), server.snat_address or "this director's address"
            yield make_finding("snat-missing", name, f"{name}: snat to {source} does not work: {cause}", _RUN_SITE)


def _check_tracking() -> str:
    return "net.ipv4.vs.conntrack is 0" if read_text(_CONNTRACK) == "0" else ""


def list_lost_settings(
    document: model.Document, root: Path = Path("/"), services: Iterable[Service] = ()
) -> Iterator[Finding]:
    """List the lost sysctls, and the lost rule for DR and TUN. The role sets nothing in another network namespace."""
    if document.net_namespace or document.net_namespace_ipvs:
        return
    lost = set()
    for name, (code, effect, file) in _SYSCTLS.items():
        if _read(root, f"/proc/sys/{name.replace('.', '/')}") == ["0"] and f"{name} = 1" in _read(root, file):
            lost.add(code)
            yield make_finding(code, name, f"{name} is 0, so {effect}", f"sysctl -w {name}=1")
    if "forwarding-off" not in lost and (root / "proc/net/ip_vs").exists():
        yield from _check_forwarding(services, root)
    is_needed = any(f"inet {_UNTRACKED} " in line for file in _LOADING_FILES for line in _read(root, file))
    if is_needed and lacks_rules(INET, _UNTRACKED, 1):
        text = f"nftables has no rule in {_UNTRACKED}, so the firewall drops packets of DR and TUN as invalid"
        remedy = "run systemctl restart lvs-firewall@director; if that does not help, run lvs.cluster.site"
        yield make_finding("conntrack", _UNTRACKED, text, remedy)


def _check_forwarding(services: Iterable[Service], root: Path) -> Iterator[Finding]:
    """Check the interface of each NAT server, also on a host that the role has not set up."""
    destinations = (destination for service in services for destination in service.destinations.values())
    servers = (destination.address for destination in destinations if destination.forward is Forward.MASQ)
    reported = set()
    for address, name in forwarding_io.list_blocked(servers, root):
        if name not in reported and forwarding_io.is_remote(address):
            reported.add(name)
            text = f"{name} is 0, so no response of the NAT server {address} reaches its client"
            yield make_finding("forwarding-off", name, text, f"sysctl -w {name}=1")


def find_blocked_servers(servers: Iterable[str]) -> frozenset[str]:
    """Return those of these NAT servers whose responses are lost because IP forwarding is off."""
    return frozenset(
        address for address, _name in forwarding_io.list_blocked(servers) if forwarding_io.is_remote(address)
    )


def list_stuck_clients(
    document: model.Document, services: Mapping[str, Service], states: Mapping[str, State], root: Path = Path("/")
) -> Iterator[Finding]:
    """Report each service whose persistent clients IPVS keeps sending to a failed server of weight 0."""
    if effective.global_defs(document).sticky_drain:  # such a server leaves the table
        return
    if document.net_namespace_ipvs or _read(root, "/proc/sys/net/ipv4/vs/expire_quiescent_template") != ["0"]:
        return
    for name, service in services.items():
        if not any(place.timeout for place in service.services):
            continue
        state = states[name]
        for server in service.pool.servers:
            if server.inhibit and not state.server_states[server.key].up and server.key not in state.held:
                text = f"{name}: the persistent clients of the failed server {server.key} reach no other server"
                remedy = "run sysctl -w net.ipv4.vs.expire_quiescent_template=1"
                yield make_finding("persistent-clients-stuck", name, text, remedy)
                break


def _read(root: Path, path: str) -> list[str]:
    return read_text(root / path.lstrip("/")).splitlines()
