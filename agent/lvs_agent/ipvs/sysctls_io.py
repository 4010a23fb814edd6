# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the sysctls of IPVS (ipvs-sysctl.rst in the kernel's documentation)."""

from __future__ import annotations

from ..system.namespaces_io import inside


def read_switch(name: str, namespace: str | None = None) -> bool | None:
    """Return whether a sysctl of net.ipv4.vs is on; None if it cannot be read."""
    try:
        with inside(namespace), open(f"/proc/sys/net/ipv4/vs/{name}", encoding="ascii") as file:
            return file.read().strip() != "0"
    except OSError:
        return None


def schedules_any_segment(namespace: str | None) -> bool:
    """Return whether IPVS passes the segments of an unknown TCP connection to a server, and not to this host."""
    return bool(read_switch("sloppy_tcp", namespace)) and not read_switch("backup_only", namespace)
