# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interfaces and addresses of virtual routers as keepalived shows them in its dumps and tables. Pure.

A virtual router with use_vmac or use_ipvlan is shown on its own interface, not on the one below.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, List, NamedTuple

from ..plan import address as plan_address
from ..plan import devices

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..link.state import Address


class Shown(NamedTuple):
    """A line of the file, its address for the kernel, and the interface below the address's own (else the same)."""

    line: model.VirtualAddress
    address: Address
    base: str


def interface(own: devices.Own, block: model.VrrpInstance) -> str:
    """The interface of a virtual router."""
    base = block.interface or block.vrf or ""
    return dict(own.by_place).get((base, 0), base)


def addresses(own: devices.Own, block: model.VrrpInstance, *, excluded: bool) -> List[Shown]:
    """The advertised or the excluded addresses of a virtual router."""
    base = block.interface or block.vrf or ""
    found = []
    for line in block.virtual_ipaddress_excluded if excluded else block.virtual_ipaddress:
        made = plan_address.address(line, devices.place(own, line, base))
        found.append(Shown(line, made, line.dev or base))
    return found
