# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies to this host, for `lvs-agent doctor`, the rules for which a play uses its inventory or the real servers."""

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

from ..checker_process.sync_daemons import backup_only
from ..checks.route_io import look_up_route

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import Facts
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Requirements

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
