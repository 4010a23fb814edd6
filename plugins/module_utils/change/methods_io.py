# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds and removes the routes of host/dr_routes_io.py around a change, for an engine that does not do so itself."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..health import expectations
from ..health.records import identify_service
from ..host import dr_routes_io
from . import present_io

if TYPE_CHECKING:
    from ..service_key import ServiceKey
    from .revision import Revision


def prepare_routes(before: Revision, wanted: Revision) -> list[str]:
    """Add a route for each server that changes to DR, by the change or by its revert. Return warnings."""
    is_same_agent = before.engine == wanted.engine == "agent" and before.program == wanted.program
    if is_same_agent or before.data == wanted.data or not before.data:
        return []
    old, new = _list_methods(before), _list_methods(wanted)
    changed = [place for place in old.keys() & new.keys() if (old[place] == "DR") != (new[place] == "DR")]
    error = dr_routes_io.add_routes({address for _service, address in changed})
    return [f"servers that change to DR may lose clients, because they got no host route: {error}"] if error else []


def prune_routes(running: Revision) -> None:
    """Remove the routes of the servers that do not use DR in the revision that stays."""
    routed = dr_routes_io.list_servers()
    if routed:
        direct = {address for (_service, address), method in _list_methods(running).items() if method == "DR"}
        dr_routes_io.remove_routes(routed - direct)


def _list_methods(revision: Revision) -> dict[tuple[ServiceKey, str], str]:
    """Return the forwarding method by service and server address, for a table in this network namespace."""
    document = present_io.parse(revision.path, revision.data)
    if document is None or document.net_namespace or document.net_namespace_ipvs:
        return {}
    return {
        (identify_service(service), server["address"]): server["method"]
        for service in expectations.derive(document)["services"]
        for server in service["servers"]
    }
