# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Virtual and real servers as keepalived shows them in its dumps and tables. Pure."""

from __future__ import annotations

from ipaddress import ip_address
from typing import TYPE_CHECKING, Any, Mapping, Optional

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


def weight(now: Mapping[str, Any]) -> int:
    """A real server's weight. A failed one is without it in the kernel, which keepalived does not show."""
    found: int = now["weight"] if now["alive"] and now["weight"] is not None else now["configured_weight"]
    return found


def last_address(m: model.GroupMember) -> Optional[bytes]:
    """The last address of a range in a virtual_server_group, None for other members."""
    if m.address is None or m.end is None:
        return None
    if ":" in m.end or "." in m.end:
        return ip_address(m.end).packed
    first = ip_address(m.address).packed
    last = int(m.end, 16 if ":" in m.address else 10)
    return first[:-2] + last.to_bytes(2, "big") if ":" in m.address else first[:-1] + bytes((last,))
