# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Matches running virtual routers with those of a reloaded file. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING, Dict, Mapping

if TYPE_CHECKING:
    from ..plan.vrrp import Instance


def goes_on(running: Mapping[str, Instance], wanted: Mapping[str, Instance]) -> Dict[str, str]:
    """Present name -> name in the new file, for the routers that continue. As in keepalived a new name alone does not
    make a different virtual router; where several match, the one of the same name is chosen.
    """
    found = {name: name for name, each in running.items() if name in wanted and wanted[name].identity == each.identity}
    free: Dict[object, str] = {}
    for name, each in wanted.items():
        if name not in found:
            free.setdefault(each.identity, name)
    for name, each in running.items():
        if name not in found and each.identity in free:
            found[name] = free.pop(each.identity)
    return found
