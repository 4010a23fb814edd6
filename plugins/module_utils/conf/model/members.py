# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The addresses that a line of a virtual_server_group stands for."""

from __future__ import annotations

import ipaddress
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..kinds.values import GroupMember


def expand_member(member: GroupMember, limit: int) -> list[str]:
    """Return the first `limit` addresses of a member that is no firewall mark."""
    address = str(member.address)
    if member.prefixlen is not None:
        network = ipaddress.ip_network(f"{address}/{member.prefixlen}", strict=False)
        return [str(network[at]) for at in range(min(network.num_addresses, limit))]
    if member.end is None:
        return [address]
    first = ipaddress.ip_address(address)
    if any(sign in member.end for sign in ".:"):
        last = int(ipaddress.ip_address(member.end))
    else:
        part = int(member.end, 10 if first.version == 4 else 16)
        last = int(first) - int(first) % (256 if first.version == 4 else 65536) + part
    return [str(first + at) for at in range(min(last - int(first) + 1, limit))]
