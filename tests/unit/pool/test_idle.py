# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a withdrawn director counts as idle, although the kernel updates a service's counters only every 2 s."""

from __future__ import annotations

import pytest

from lvs_agent.checker_process.packets_io import sum_incoming
from lvs_agent.pool.idle import IdleWatch, Packets


@pytest.mark.parametrize(
    ("clients_until", "total", "idle_at"),
    [(0, "clients", 1), (5, "clients", 6), (99, "clients", None), (0, "checks", 3), (5, "checks", 9), (99, "", None)],
)
def test_a_director_is_idle_only_after_the_last_packet(clients_until, total, idle_at):
    def read(now):
        totals = {"clients": int(20 * min(now, clients_until)), "checks": int(20 * now)}
        return Packets(int(20 * min(now - now % 2, clients_until)), totals.get(total))

    watch = IdleWatch(read(0), 0)
    moments = (step / 4 for step in range(80))
    assert next((now for now in moments if watch.is_idle(read(now), now)), None) == idle_at


@pytest.mark.parametrize(
    ("rows", "expected"),
    [("  0 1 A 0 9 0\n  1 1 10 0 9 0\n  ~ 1 3 0 9 0\n\n rates\n", 26), ("", None), ("0 1\n", None)],
)
def test_the_packets_of_all_cpus_are_added(rows, expected):
    assert sum_incoming(f"Total Incoming\nCPU Conns Packets\n{rows}") == expected
