# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the routes that a director learns from IPv6 router advertisements when it begins to forward.

With accept_ra=1, the kernel deletes these routes as soon as forwarding is switched on, and ignores further
advertisements. With accept_ra=2 it does neither (networking/ip-sysctl.rst).
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from . import linux_io
from .settings import Kind, Setting, is_ipv6_forwarding

_INTERFACES = Path("/proc/sys/net/ipv6/conf")
_ROUTES = Path("/proc/net/ipv6_route")
_RTF_ADDRCONF = 0x40000


def keep_learned_routes(sysctls: Mapping[str, str]) -> dict[str, str]:
    """Return a director's sysctls, with accept_ra=2 for each interface that needs it. The user's value wins.

    An interface that got the value in an earlier play keeps it, also while its router is silent.
    Raises linux_io.HostError and RecordError.
    """
    if not any(is_ipv6_forwarding(name) and value != "0" for name, value in sysctls.items()):
        return dict(sysctls)
    earlier = linux_io.read_record().owners.get("director", {})
    learning = _list_learning_interfaces()
    added = {}
    for file in _INTERFACES.glob("*/accept_ra"):
        interface = file.parent.name
        separator = "/" if "." in interface else "."
        name = separator.join(("net", "ipv6", "conf", interface, "accept_ra"))
        is_ours = earlier.get(Setting(Kind.SYSCTL, name)) == "2"
        if is_ours or (interface in learning and file.read_text(encoding="ascii").strip() == "1"):
            added[name] = "2"
    return {**added, **sysctls}


def _list_learning_interfaces() -> set[str]:
    """Return the interfaces with a route that the kernel itself has learned, and not a network manager."""
    try:
        rows = [line.split() for line in _ROUTES.read_text(encoding="utf-8", errors="replace").splitlines()]
    except FileNotFoundError:  # the kernel has no IPv6
        return set()
    return {row[9] for row in rows if len(row) > 9 and int(row[8], 16) & _RTF_ADDRCONF}
