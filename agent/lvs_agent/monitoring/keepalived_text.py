# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interfaces, addresses, scripts and servers as keepalived shows them in its dumps and tables. Pure.

A virtual router with use_vmac or use_ipvlan is shown on its own interface, not on the one below.
"""

from __future__ import annotations

from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import read_weight_as_master

from ..plan import devices

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import ServerStatus

    from ..link.state import Address


class AddressEntry(NamedTuple):
    """A line of the file, its address for the kernel, and the interface below the address's own (else the same)."""

    line: model.VirtualAddress
    address: Address
    base: str


def interface(own: devices.Own, block: model.VrrpInstance) -> str:
    """The interface of a virtual router."""
    base = block.interface or block.vrf or ""
    return dict(own.by_place).get((base, 0), base)


def addresses(own: devices.Own, block: model.VrrpInstance, *, excluded: bool) -> list[AddressEntry]:
    """The advertised or the excluded addresses of a virtual router."""
    base = block.interface or block.vrf or ""
    lines = []
    declared = block.virtual_ipaddress_excluded if excluded else block.virtual_ipaddress
    for line in declared:
        planned = devices.place_address(own, line, base)
        lines.append(AddressEntry(line, planned, line.dev or base))
    return lines


def script_command(script: model.Script | None) -> str | None:
    """A script with quoted arguments as in keepalived; a first word that begins with < or > is not quoted."""
    if script is None or not script.argv:
        return None
    first, *rest = script.argv
    return " ".join([first if first[:1] in ("<", ">") else f"'{first}'", *(f"'{word}'" for word in rest)])


def script_path(script: model.Script | None) -> str | None:
    """The program of a script."""
    return script.argv[0] if script is not None and script.argv else None


def weight(now: ServerStatus) -> int:
    """A real server's weight. A failed one is without it in the kernel, which keepalived does not show."""
    weight = read_weight_as_master(now)
    return weight if now["alive"] and weight is not None else now["configured_weight"]


def last_address(m: model.GroupMember) -> bytes | None:
    """The last address of a range in a virtual_server_group, None for other members."""
    if m.address is None or m.end is None:
        return None
    if ":" in m.end or "." in m.end:
        return ip_address(m.end).packed
    first = ip_address(m.address).packed
    last = int(m.end, 16 if ":" in m.address else 10)
    return first[:-2] + last.to_bytes(2, "big") if ":" in m.address else first[:-1] + bytes((last,))
