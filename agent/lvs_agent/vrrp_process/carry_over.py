# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a virtual router keeps across a reload or a new process. Pure.

Matches running virtual routers with those of a reloaded file.

Finds out which routers were MASTER in the previous process, from the addresses it left in the kernel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from ..vrrp.router import State

if TYPE_CHECKING:
    from ..link import state as link
    from ..plan.vrrp import Instance
    from .instance import VirtualRouter


def goes_on(running: Mapping[str, Instance], wanted: Mapping[str, Instance]) -> dict[str, str]:
    """Present name -> name in the new file, for the routers that continue. As in keepalived a new name alone does not
    make a different virtual router; where several match, the one of the same name is chosen.
    """
    old_names = {
        name: name for name, each in running.items() if name in wanted and wanted[name].identity == each.identity
    }
    free: dict[object, str] = {}
    for name, each in wanted.items():
        if name not in old_names:
            free.setdefault(each.identity, name)
    for name, each in running.items():
        if name not in old_names and each.identity in free:
            old_names[name] = free.pop(each.identity)
    return old_names


def resumed_masters(
    routers: Mapping[str, VirtualRouter], last_states: Mapping[str, str], links: link.Links
) -> dict[str, str]:
    """The states to resume. The last reported state counts only for an instance without virtual addresses."""
    states = {name: last_states[name] for name, router in routers.items() if name in last_states and not router.virtual}
    masters = (name for name, router in routers.items() if router.virtual and not router.missing(links))
    return {**states, **dict.fromkeys(masters, State.MASTER.value)}
