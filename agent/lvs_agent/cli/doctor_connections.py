# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells, for `lvs-agent doctor`, of the connections that clients still have open to failed servers."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..checker_process.stranded import find_open_server, list_endpoints
from ..measure.host_io import read_first_connections
from ..plan import checks as plan_checks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status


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
