# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answer to /master/NAME and to `is-master`, from what the VRRP process has just said. Pure."""

from __future__ import annotations

import enum
from ipaddress import ip_interface
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status, Vrrp

PROBE_TIMEOUT, PROBE_PAUSE = 1.0, 0.1
"""Seconds that a question waits for the VRRP process, and the least between two queries of it."""


class Verdict(enum.IntEnum):
    """The values are the exit statuses of `is-master`."""

    MASTER = 0
    NOT_MASTER = 1
    BAD_NAME = 2
    UNKNOWN = 3


def judge(status: Status, name: str | None) -> tuple[Verdict, str]:
    """Return whether this director is master, and a line that says so or why not.

    name: an instance, a sync group or a VIP; None for all instances.
    """
    vrrp = status.get("vrrp")
    if not vrrp:
        is_silent = "vrrp" in status["processes"]
        return Verdict.UNKNOWN, "the VRRP process does not respond" if is_silent else "VRRP does not run"
    names = _select_instances(vrrp, name)
    if not names:
        return (
            Verdict.BAD_NAME,
            f"no vrrp_instance or vrrp_sync_group is named {printable(name or '')}, or has that VIP",
        )
    are_in_one_group = any(set(names) <= set(group["members"]) for group in vrrp["groups"].values())
    if len(names) > 1 and not are_in_one_group:
        return Verdict.BAD_NAME, f"name one of {printable(', '.join(names))}: they may have different masters"
    for member in names:
        instance = vrrp["instances"][member]
        if instance["state"] != "MASTER":
            return Verdict.NOT_MASTER, instance["state"]
        # A refused route does not count: no other director would be master instead, and the address is served.
        for address, error in instance.get("refused_addresses", {}).items():
            if address in instance["virtual_ipaddress"]:
                return Verdict.NOT_MASTER, f"not serving: ({printable(member)}) the kernel refuses {address}: {error}"
    return Verdict.MASTER, "MASTER"


def _select_instances(vrrp: Vrrp, name: str | None) -> list[str]:
    """Return the instances that the name of an instance or sync group, or a VIP, stands for. None stands for all."""
    instances = vrrp["instances"]
    if name is None:
        return list(instances)
    if name in instances:
        return [name]
    if name in vrrp["groups"]:
        return vrrp["groups"][name]["members"]
    try:
        vip = str(ip_interface(name).ip)
    except ValueError:
        return []
    return [
        instance_name
        for instance_name, instance in instances.items()
        if vip in (*instance["virtual_ipaddress"], *instance["virtual_ipaddress_excluded"])
    ]
