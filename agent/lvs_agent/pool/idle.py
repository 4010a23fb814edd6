# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from packet counters when the routers have stopped sending clients to a withdrawn director. Pure."""

from __future__ import annotations

from typing import NamedTuple

IDLE_TIME = 1.0
"""Seconds without a packet after which the flows have moved to other directors."""
ESTIMATOR_INTERVAL = 2.0
"""Seconds between two updates of a service's counters by the kernel (ip_vs_est.c)."""


class Packets(NamedTuple):
    """Incoming packets so far.

    own: those of our clients, up to ESTIMATOR_INTERVAL ago.
    total: all of IPVS up to now, including data_path checks and services of other programs; None if unknown.
    """

    own: int
    total: int | None


class IdleWatch:
    """Either counter can prove that no client sends."""

    def __init__(self, packets: Packets, now: float) -> None:
        self._packets = packets
        self._own_changed_at = self._total_changed_at = now

    def is_idle(self, packets: Packets, now: float) -> bool:
        """Take a reading, and return whether no packet of a client has come for IDLE_TIME."""
        if packets.own != self._packets.own:
            self._own_changed_at = now
        if packets.total is None or packets.total != self._packets.total:
            self._total_changed_at = now
        self._packets = packets
        return now >= min(self._total_changed_at, self._own_changed_at + ESTIMATOR_INTERVAL) + IDLE_TIME
