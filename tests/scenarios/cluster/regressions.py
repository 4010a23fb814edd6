# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules that have each revealed a fault. A seed would not do: it draws another one when a kind of fault is added."""

from __future__ import annotations

from .schedule import Fault, Schedule

REGRESSIONS = {
    "mixed faults 486": Schedule(486, 2, (Fault(8.0, 4.0, "pause", "d1", "d2"),), shared=True, keeps_connections=True),
    "mixed faults 589": Schedule(
        589,
        2,
        (Fault(8.0, 1.99, "stop", "d1", "d2"), Fault(21.99, 4.02, "restart", "d2", "d1")),
        shared=True,
        advert_int=0.5,
        keeps_connections=True,
    ),
    "mixed faults 702": Schedule(
        702,
        2,
        (
            Fault(6.66, 4.76, "pause", "d2", "d1"),
            Fault(9.64, 20.52, "one_link_cut", "d2", "d1"),
            Fault(9.66, 5.61, "stuck_parent", "d1", "d2"),
        ),
        shared=True,
        advert_int=0.5,
    ),
    "mixed faults 717": Schedule(
        717,
        3,
        (
            Fault(4.75, 0.36, "stop", "d1", "d3"),
            Fault(7.03, 0.44, "slow_nft", "d3", "d2"),
            Fault(7.43, 6.05, "takeover", "d3", "d2"),
            Fault(7.45, 19.43, "takeover", "d1", "d2"),
            Fault(8.75, 2.57, "loss", "d1", "d2"),
        ),
    ),
    "mixed faults 2779": Schedule(
        2779,
        3,
        (
            Fault(6.54, 3.25, "stuck_peers", "d3", "d2"),
            Fault(6.97, 14.25, "missing_key", "d2", "d1"),
            Fault(6.99, 7.98, "killed_peers", "d1", "d3"),
            Fault(13.0, 1.75, "one_link_cut", "d1", "d3"),
            Fault(13.01, 0.59, "delay", "d2", "d3"),
        ),
        shared=True,
        advert_int=0.5,
    ),
    "the link ends while the switch does not flood": Schedule(
        945,
        3,
        (Fault(1.56, 1.98, "no_flooding", "d1", ""), Fault(3.25, 0.4, "other_key", "d2", "")),
        shared=True,
        advert_int=0.5,
    ),
    "a master without a link, and no flooding": Schedule(
        3503, 2, (Fault(6.47, 18.76, "no_flooding", "d1", ""), Fault(8.09, 12.43, "other_key", "d1", "")), shared=True
    ),
    "the link is cut while the switch does not flood": Schedule(
        859,
        3,
        (Fault(4.95, 15.6, "link_cut", "d1"), Fault(4.99, 2.88, "no_flooding", "d3")),
        shared=True,
        advert_int=0.5,
    ),
}
