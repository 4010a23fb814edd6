# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the IPVS counters for SNMP and metrics, without the checker process."""

from __future__ import annotations

from ..ipvs.netlink_io import Ipvs
from ..system.namespaces_io import inside
from .traffic import TableCounters, index_counters


class Statistics:
    """The kernel's IPVS counters, cached for as long as the caller allows."""

    def __init__(self) -> None:
        self._ipvs: Ipvs | None = None
        self._namespace: str | None = None
        self._at = float("-inf")
        self._counters = TableCounters({}, {})

    def read_counters(self, namespace: str | None, now: float = 0.0, oldest: float = 0.0) -> TableCounters:
        """Counters at most `oldest` seconds old. now: from any monotonic clock. Empty if IPVS cannot be accessed."""
        if now - self._at < oldest and namespace == self._namespace:
            return self._counters
        try:
            if self._ipvs is None or namespace != self._namespace:
                self.close()
                with inside(namespace):
                    self._ipvs = Ipvs(may_load=False)
            self._counters = index_counters(self._ipvs.stats())
        except OSError:
            self.close()
            self._counters = TableCounters({}, {})
        self._namespace, self._at = namespace, now
        return self._counters

    def close(self) -> None:
        """Close the netlink socket."""
        if self._ipvs is not None:
            self._ipvs.close()
            self._ipvs = None
