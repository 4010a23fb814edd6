# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source address of data-path checks, and the sysctl that they need to receive answers.

A packet with the mark of a private IPVS service is forwarded to one real server like a client's packet (DR, TUN), with
the virtual server's address as destination. The answer comes from that address. If this host has the address too, as
the active director does, IPv4 drops the answer as a martian unless accept_local is set on the interface. IPv6 has no
such check.
"""

from __future__ import annotations

import logging
import socket
from ipaddress import ip_address
from typing import Callable

from .route_io import look_up_route

_DEPRECATED = 0x20
_ACCEPT_LOCAL_PATH = "/proc/sys/net/ipv4/conf/{}/accept_local"

_LOG = logging.getLogger("checks")


class Paths:
    """Finds source addresses, and sets accept_local on the interfaces that one process's checks use."""

    def __init__(self) -> None:
        self.original: dict[str, str] = {}
        """The original accept_local by interface, if this or an earlier process has changed it."""
        self.changed: Callable[[], None] = lambda: None
        """Called when an interface was added to `original`."""

    def source(self, toward: str, target: str) -> str:
        """The source address that this host uses toward a server, but not `target`. For IPv4 also set accept_local on
        the outgoing interface. Raises OSError.
        """
        family = socket.AF_INET6 if ":" in toward else socket.AF_INET
        with socket.socket(family, socket.SOCK_DGRAM) as sock:
            sock.connect((toward, 9))
            address: str = sock.getsockname()[0]
        if family == socket.AF_INET:
            self._enable_accept_local(interface(toward))
        if address == target:
            # The kernel prefers the virtual address if it has the longest prefix.
            with open("/proc/net/if_inet6", encoding="ascii") as table:
                address = find_other_address(table.read(), address)
        return address

    def restore(self) -> None:
        """Restore accept_local."""
        for name, before in self.original.items():
            _write(name, before)
        self.original.clear()

    def _enable_accept_local(self, name: str) -> None:
        if not name:
            return
        try:
            with open(_ACCEPT_LOCAL_PATH.format(name), encoding="ascii") as setting:
                before = setting.read().strip()
        except OSError:
            return
        # Checked every time, because another process may have reset it.
        if before == "0" and _write(name, "1"):
            self.original.setdefault(name, before)
            self.changed()
            _LOG.info(
                "%s: accept_local is set, because replies to data_path checks come from this host's own addresses", name
            )


def find_other_address(table: str, address: str) -> str:
    """Another IPv6 address with the same interface and scope, from /proc/net/if_inet6; the same one if there is none.
    Deprecated ones come last, because virtual addresses often are.
    """
    digits = ip_address(address).exploded.replace(":", "")
    rows = [line.split() for line in table.splitlines()]
    for digits_of, _index, _length, scope, _flags, name in rows:
        if digits_of == digits:
            others = [row for row in rows if row[3] == scope and row[5] == name and row[0] != digits]
            others.sort(key=lambda row: int(row[4], 16) & _DEPRECATED)
            return str(ip_address(int(others[0][0], 16).to_bytes(16, "big"))) if others else address
    return address


def _write(name: str, value: str) -> bool:
    try:
        with open(_ACCEPT_LOCAL_PATH.format(name), "w", encoding="ascii") as setting:
            setting.write(value)
    except OSError as error:
        _LOG.error("%s: accept_local cannot be set to %s: %s", name, value, error.strerror)
        return False
    return True


def interface(toward: str) -> str:
    """The outgoing interface for an IPv4 address (rtnetlink(7)); '' if there is none."""
    index = look_up_route(toward).interface_index
    return socket.if_indextoname(index) if index else ""
