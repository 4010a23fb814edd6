# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends a request about a real server for each address that its name stands for."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Callable, Optional

from ansible_collections.lvs.cluster.plugins.module_utils.drain import named_servers
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey

from ..monitoring.status_parts import read_instances, read_services

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.drain.named_servers import Target
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

Response = Optional[dict[str, Any]]
Send = Callable[[Mapping[str, object]], Response]
"""Sends a request and prints its error. Returns None if the agent does not respond."""


def request_for_server(request: Mapping[str, object], text: str, send: Send) -> tuple[Response, list[Target]]:
    """Drain, undrain or weight the server that `text` names. Return the last response, and the targets.

    A refusal for one address leaves the others as they were. Raises ValueError if the text names no single server.
    """
    address = named_servers.parse_address(text)
    if address is not None:
        return send({**request, "server": named_servers.format_target(address)}), [address]
    response = send({"command": "status"})
    if response is None or not response["ok"]:
        return response, []
    checker = response["status"].get("checker")
    if checker is None and "checker" in response["status"]["processes"]:
        raise ValueError(f"the checker process does not respond, so the server {text!r} cannot be looked up; try again")
    servers = named_servers.list_servers(read_services(response["status"]))
    rows = [row for row in (checker or {}).get("drains", ()) if "maintenance" not in row]
    drains = [drain for row in rows if (drain := named_servers.parse_address(row["server"]))]
    if request["command"] == "undrain":
        targets = named_servers.find_drains(text, servers, drains)
    else:
        targets = named_servers.find_targets(text, servers)
    if len(targets) > 1:
        response = _send_each({**request, "dry_run": True}, targets, send)[0]
        if response is None or not response["ok"]:
            return response, targets
    # An existing drain is repeated last, because its earlier deadline could not be restored.
    response, done = _send_each(request, sorted(targets, key=drains.__contains__), send)
    if request["command"] == "drain" and len(done) < len(targets):
        _send_each({"command": "undrain"}, [target for target in done if target not in drains], send)
    return response, targets


def _send_each(request: Mapping[str, object], targets: list[Target], send: Send) -> tuple[Response, list[Target]]:
    """Send the request for each target until one fails. Return the last response, and the targets that succeeded."""
    response = None
    for count, target in enumerate(targets):
        response = send({**request, "server": named_servers.format_target(target)})
        if response is None or not response["ok"]:
            return response, targets[:count]
    return response, targets


def is_master_of(status: Status, targets: list[Target]) -> bool:
    """Return whether this director is master wherever these servers get clients. Other virtual routers do not count."""
    instances = list(read_instances(status).values())
    states = {}
    for instance in instances:
        for vip in (*instance["virtual_ipaddress"], *instance["virtual_ipaddress_excluded"]):
            states[vip.split()[0].partition("/")[0]] = instance["state"]
    # The name of a mark or a group has no address. Any router that takes part in an election may be theirs.
    in_election = {instance["state"] for instance in instances} - {"FAULT"}
    otherwise = "MASTER" if in_election == {"MASTER"} or not instances else "BACKUP"
    addresses = _list_service_addresses(status, targets) or [""]
    return all(states.get(address, otherwise) == "MASTER" for address in addresses)


def _list_service_addresses(status: Status, targets: list[Target]) -> list[str]:
    """Return the address of each service that has one of these servers; '' for a mark or a group."""
    addresses = []
    for service in read_services(status):
        servers = [ServerKey.parse(server["name"]) for server in service["servers"]]
        if any((key.address, None) in targets or (key.address, key.port) in targets for key in servers):
            try:
                addresses.append(ServerKey.parse(service["name"]).address)
            except ValueError:
                addresses.append("")
    return addresses
