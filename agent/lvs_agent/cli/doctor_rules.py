# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules that `lvs-agent doctor` applies to this host beside those of the preflight.

For most of them a play uses its inventory or the real servers. One looks at the open connections to failed servers.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.health import (
    file_rules,
    server_checks,
    server_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import list_addresses
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    lower_to_warning,
    make_finding,
)
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..checker_process.stranded import find_open_server, list_endpoints
from ..checker_process.sync_daemons import backup_only
from ..checks.route_io import look_up_route
from ..measure.host_io import read_first_connections
from ..plan import checks as plan_checks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import Facts
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Requirements
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

_REMEDIES_WITHOUT_PLAY = {
    "address-missing": "set arp_ignore=1 and arp_announce=2, then add the VIP to lo",
    "tunnel-down": "modprobe ipip, set tunl0 up, and add the VIP to it",
}


def apply_rules(document: model.Document, expected: Requirements, facts: Facts) -> list[Finding]:
    """Return the findings. Raises host_io.ProbeError."""
    findings = [*file_rules.check_accept_mode(document), *_check_routes(expected)]
    if methods := file_rules.list_local_methods(document, list_addresses(facts.links)):
        findings += _check_local_node(document, methods, has_keepalived="keepalived" in facts.engines)
    return [*findings, *_check_own_servers(expected, facts)]


def _check_local_node(document: model.Document, methods: set[str], *, has_keepalived: bool) -> list[Finding]:
    """Give only warnings: there may be no second director, or rules of the operator that prevent the loop."""
    findings = list(file_rules.check_local_node(document, methods, is_automatic=not has_keepalived))
    if has_keepalived and not findings and not backup_only():
        cause = "this director is a real server, and as a backup it balances the master's packets a second time"
        findings.append(make_finding("local-node-loop", "", cause, "sysctl -w net.ipv4.vs.backup_only=1"))
    return [lower_to_warning(finding) for finding in findings]


def _check_own_servers(expected: Requirements, facts: Facts) -> Iterator[Finding]:
    own = list_addresses(facts.links)
    roles = server_io.list_roles(expected["services"], own)
    if not roles:
        return
    host = server_io.read_host(facts.links, [service for service, _server in roles])
    for service, server in roles:
        # The other directors' files may each name their own host here, and send it nothing.
        is_shared = not server["sorry"] and any(other["address"] not in own for other in service["servers"])
        for finding in server_checks.check_server(host, service, server):
            if is_shared or finding.code not in _REMEDIES_WITHOUT_PLAY:
                named = finding._replace(
                    subject=service["name"],
                    cause=f"this host is the server {server['address']}, and {finding.cause}",
                    remedy=_REMEDIES_WITHOUT_PLAY.get(finding.code, finding.remedy),
                )
                is_idle = server["sorry"] or server["backup"] or (finding.code == "no-listener" and server["has_check"])
                yield lower_to_warning(named) if is_idle else named


def _check_routes(expected: Requirements) -> Iterator[Finding]:
    """DR hands a packet for the VIP to the next hop, and a router sends it back."""
    servers = (server for service in expected["services"] for server in service["servers"])
    for address in dict.fromkeys(server["address"] for server in servers if server["method"] == "DR"):
        try:
            is_routed = look_up_route(address).has_gateway
        except OSError:
            continue
        if is_routed:
            yield make_finding("other-network", address, f"the DR server {address} is behind a router")


def list_hanging_connections(document: model.Document, status: Status | None) -> Iterator[Finding]:
    """Yield a finding for each failed server of the file that has established connections."""
    checker = status.get("checker") if status else None
    if not checker:
        return
    failed: list[tuple[str, str]] = []
    for row in checker["services"]:
        failed += ((row["name"], one["name"]) for one in row["servers"] if not one["alive"] and not one["held"])
    if not failed:
        return
    services = plan_checks.plan(document, with_checks=False).services
    established = [connection for connection in read_first_connections() if connection.state == "ESTABLISHED"]
    for name, server in failed:
        service = services.get(name)
        if service is None or service.block.reset_connections or server not in service.destinations:
            continue
        own = [connection for connection in established if find_open_server(connection, [service.destinations[server]])]
        count = sum(endpoint.includes(connection) for endpoint in list_endpoints(service) for connection in own)
        if count:
            connections = format_count(count, "open connection")
            cause = f"{name}: the failed server {server} has {connections}, which will hang if it is dead"
            yield make_finding("connections-hang", name, cause)
