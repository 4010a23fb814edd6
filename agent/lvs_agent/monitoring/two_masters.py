# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the agent's problem `two-masters`, once for each virtual router. Pure.

The processes only put into the status what they see: the VRRP process a rival on the network, and the peers process the
linked directors that say that they are MASTER too.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    list_names,
    lower_to_warning,
    make_finding,
)

from .status_parts import read_instances

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

CODE = "two-masters"


def list_problems(status: Status) -> Iterator[Finding]:
    """Report each virtual router that has a second master, with the best evidence that there is."""
    linked_masters = _find_linked_masters(status)
    signs = {name: instance["rival"] for name, instance in read_instances(status).items() if "rival" in instance}
    for router in {**signs, **linked_masters}:
        cause = signs.get(router, "adverts do not arrive")
        if names := linked_masters.get(router):
            who = f"the directors {list_names(names)} are" if names[1:] else f"the director {names[0]} is"
            cause = f"{who} MASTER of {router} too: {cause}"
        yield make_finding(CODE, router, cause)

    peers = status.get("peers")
    for share in peers.get("shares", {}).values() if peers else ():
        if "other_masters" in share:
            others = ", ".join(share["other_masters"])
            cause = f"{share['instance']} is MASTER on {others} too: adverts are lost or discarded"
            yield lower_to_warning(make_finding(CODE, share["instance"], cause))  # they still divide the clients


def _find_linked_masters(status: Status) -> dict[str, list[str]]:
    """Return, by virtual router, the linked directors that are its MASTER beside this one."""
    peers = status.get("peers")
    directors = peers.get("directors", {}) if peers else {}
    masters: dict[str, list[str]] = {}
    for name, director in directors.items():
        for router in director.get("both_master", ()):
            masters.setdefault(router, []).append(name)
    return masters
