# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: named_servers
short_description: List the real servers that a variable names (playbook step)
version_added: 1.6.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from collections.abc import Mapping, Sequence
from typing import Any, Callable

from ansible.errors import AnsibleFilterError


def named_servers(
    value: object,
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Any] | None = None,
    imported: Mapping[str, Any] | None = None,
) -> dict[str, list[str]]:
    """Return the addresses of each server in a list, or in a text with commas. A group stands for its hosts.

    What the inventory does not know stands for itself: an address, or a name in the agent's status.
    """
    entries = value if isinstance(value, (list, tuple)) else str(value).split(",")
    servers = {}
    for name in filter(None, (str(entry).strip() for entry in entries)):
        is_group = name in groups and name not in groups["all"]  # a host of the same name wins
        hosts = groups[name] if is_group else [name]
        if not hosts and hostvars is not None:
            raise AnsibleFilterError(f"the group {name} has no host; nothing was changed")
        for host in hosts:
            if hostvars and host in groups["all"]:
                servers[host] = _find_addresses(host, hostvars[host], imported or {})
            else:
                servers[host] = [host]
    return servers


def _find_addresses(host: str, variables: Mapping[str, Any], imported: Mapping[str, Any]) -> list[str]:
    """Return a host's addresses from the first variable that has any. imported: the importing playbook's, by host."""
    found = (
        imported.get(host, {}).get("lvs_address")
        or variables.get("lvs_address")
        or variables.get("lvs_found", {}).get("addresses")
        or variables.get("ansible_host")
        or host
    )
    return [str(address) for address in found] if isinstance(found, (list, tuple)) else [str(found)]


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"named_servers": named_servers}
