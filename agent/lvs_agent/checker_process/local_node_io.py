# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What local_node.py reads and writes on this host."""

from __future__ import annotations

import contextlib
import socket

from ..checks.route_io import look_up_route
from ..system import nftables_io
from ..system.addresses_io import list_addresses
from .local_node import Kernel
from .sync_daemons import backup_only


def accepts(address: str) -> bool:
    """Return whether packets to an address are delivered locally, also by a route of the type `local`."""
    return look_up_route(address).interface_index == socket.if_nametoindex("lo")


def set_backup_only(value: bool) -> None:
    """Set the sysctl. Raises OSError."""
    with open("/proc/sys/net/ipv4/vs/backup_only", "w", encoding="ascii") as file:
        file.write(str(int(value)))


def has_nat_chain() -> bool:
    """Return whether iptables or nftables has one. Reading the rules would block."""
    for family in ("ip", "ip6"):
        with contextlib.suppress(OSError), open(f"/proc/net/{family}_tables_names", "rb") as file:
            if b"nat" in file.read().split():
                return True
    return nftables_io.has_nat_chain()


KERNEL = Kernel(list_addresses, accepts, backup_only, set_backup_only, has_nat_chain)
