# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the kernel's counters of packets that came to IPVS."""

from __future__ import annotations

import contextlib
from collections.abc import Container
from typing import TYPE_CHECKING

from ..pool.idle import Packets
from ..system.namespaces_io import inside

if TYPE_CHECKING:
    from ..ipvs.netlink_io import Ipvs
    from ..ipvs.table import ServiceKey

_BY_CPU = "/proc/thread-self/net/ip_vs_stats_percpu"


def count_packets(ipvs: Ipvs | None, keys: Container[ServiceKey], namespace: str | None) -> Packets:
    """Return the counters. keys: the services of our clients. namespace: that of the table, if it is another one."""
    own, total = 0, None
    if ipvs is not None:
        with contextlib.suppress(OSError):
            own = sum(stats.counters.inpkts for stats in ipvs.stats() if stats.service.key in keys)
    with contextlib.suppress(OSError), inside(namespace), open(_BY_CPU, encoding="ascii") as file:
        total = sum_incoming(file.read())
    return Packets(own, total)


def sum_incoming(text: str) -> int | None:
    """Add up the rows of the CPUs, which follow two lines of headings. The kernel's own sum, after `~`, lags behind."""
    rows = text.partition("~")[0].rstrip().splitlines()[2:]
    try:
        return sum(int(row.split()[2], 16) for row in rows) if rows else None
    except (ValueError, IndexError):
        return None
