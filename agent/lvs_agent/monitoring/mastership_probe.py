# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answer to /master/NAME: 200 only if the VRRP process has just said that it is MASTER. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..text import printable

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Group, Instance, Status


def judge(status: Status, name: str) -> tuple[bool, str]:
    """Whether this director is the master of an instance or sync group, and a line that says so or why not."""
    vrrp = status.get("vrrp")
    if not vrrp:
        return False, "the VRRP process does not respond" if "vrrp" in status["processes"] else "VRRP does not run"
    one: Instance | Group | None = vrrp["instances"].get(name) or vrrp["groups"].get(name)
    if one is None:
        return False, f"no vrrp_instance or vrrp_sync_group is named {printable(name)}"
    if one["state"] != "MASTER":
        return False, one["state"]
    # A refused route does not count: no other director would answer 200 instead, and the address is served.
    names = [name] if name in vrrp["instances"] else vrrp["groups"][name]["members"]
    for member in names:
        instance = vrrp["instances"][member]
        for address, error in instance.get("refused_addresses", {}).items():
            if address in instance["virtual_ipaddress"]:
                return False, f"not serving: ({printable(member)}) the kernel refuses {address}: {error}"
    return True, "MASTER"
