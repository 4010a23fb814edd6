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
    "the VRRP process dies before it ends a standby": Schedule(
        3438,
        2,
        (Fault(0.87, 2.95, "standby", "d1", "d2"), Fault(2.53, 2.59, "stopped_vrrp", "d1", "d2")),
        pings=True,
        advert_int=0.5,
        linked=False,
    ),
    "a return preempts a master whose peers process is stuck": Schedule(
        1467,
        3,
        (Fault(0.1, 80.0, "stuck_peers", "d2", "d1"), Fault(0.15, 0.4, "missing_key", "d1", "d3")),
        shared=True,
        pings=True,
        advert_int=0.5,
    ),
    "a deaf master misses another one": Schedule(
        7639,
        3,
        (Fault(7.58, 15.28, "one_way_loss", "d1", "d2"), Fault(11.19, 4.0, "one_way_loss", "d3", "d1")),
        preempt=False,
        linked=False,
    ),
    "a paused director reads the report of a dead leader": Schedule(
        8414, 3, (Fault(9.21, 4.18, "pause", "d3", "d2"), Fault(10.64, 4.56, "missing_key", "d1", "d3")), shared=True
    ),
    "both adverts of a short mastership are lost": Schedule(
        8465, 4, (Fault(6.32, 7.7, "loss", "d1", "d2"),), pings=True, advert_int=0.5, linked=False
    ),
    "a takeover ends as it begins": Schedule(
        9507,
        3,
        (
            Fault(2.87, 4.03, "standby", "d3", "d1"),
            Fault(5.77, 10.17, "stuck_vrrp", "d3", "d1"),
            Fault(5.79, 18.85, "takeover", "d3", "d1"),
        ),
        advert_int=0.5,
        linked=False,
    ),
    "a master without a key preempts one whose beacons are lost": Schedule(
        10369,
        2,
        (Fault(2.08, 14.14, "missing_key", "d1", "d3"), Fault(2.69, 3.61, "no_flooding_to_one", "d1", "d2")),
        shared=True,
        pings=True,
        advert_int=0.5,
    ),
    "a takeover ends beside a deaf master": Schedule(
        10791,
        3,
        (Fault(5.49, 8.24, "one_way_loss", "d2", "d3"), Fault(9.01, 4.83, "takeover", "d3", "d5")),
        preempt=False,
        pings=True,
        advert_int=0.5,
        linked=False,
    ),
    "a proposal and its agreement arrive late": Schedule(
        13949,
        3,
        (
            Fault(6.21, 10.13, "delay", "d1", "d3"),
            Fault(8.39, 9.89, "no_ipvs", "d3", "d1"),
            Fault(8.88, 2.9, "link_cut", "d1", "d3"),
        ),
        shared=True,
    ),
    "a director falls back on the last report of a dead leader": Schedule(
        14347,
        4,
        (
            Fault(1.78, 6.76, "no_flooding", "d2", "d1"),
            Fault(3.66, 2.25, "link_cut", "d4", "d2"),
            Fault(4.84, 6.52, "missing_key", "d1", "d3"),
        ),
        shared=True,
        advert_int=0.5,
    ),
    "two directors without link and flooding become master at once": Schedule(
        14948,
        3,
        (
            Fault(5.73, 19.73, "one_link_cut", "d3", "d2"),
            Fault(6.44, 4.28, "no_flooding", "d1", "d3"),
            Fault(6.46, 11.38, "missing_key", "d1", "d3"),
        ),
        shared=True,
        pings=True,
    ),
    "a master with another key preempts while the switch does not flood": Schedule(
        17654,
        2,
        (
            Fault(3.23, 16.26, "other_key", "d1", "d2"),
            Fault(7.2, 7.98, "no_flooding", "d1", "d2"),
            Fault(7.54, 0.64, "power_cut", "d1", "d2"),
        ),
        shared=True,
    ),
    "the clients look during the takeover at the end of peer_wait": Schedule(
        21419, 2, (Fault(0.74, 80.0, "stuck_parent", "d2", "d1"), Fault(1.23, 12.25, "stop", "d1", "d2"))
    ),
    "the new master has missed a sync packet that another backup got": Schedule(
        24523, 3, (Fault(8.0, 0.43, "partition", "d2"), Fault(20.43, 11.43, "stop", "d1")), keeps_connections=True
    ),
    "the same after a power cut, which hands nothing over": Schedule(
        24523, 3, (Fault(8.0, 0.43, "partition", "d2"), Fault(20.43, 11.43, "power_cut", "d1")), keeps_connections=True
    ),
    "a takeover is ended during a restart": Schedule(
        23262,
        2,
        (Fault(2.85, 19.32, "takeover", "d1"), Fault(6.09, 19.87, "restart", "d1"), Fault(6.11, 20.48, "pause", "d1")),
        shared=True,
    ),
    "a director whose beacons are lost gets stuck after its link has ended": Schedule(
        48670,
        2,
        (
            Fault(1.56, 3.67, "no_flooding", "d1"),
            Fault(4.38, 7.97, "other_key", "d1"),
            Fault(4.89, 3.96, "pause", "d2"),
        ),
        shared=True,
        advert_int=0.5,
    ),
    "a VRRP process that was stopped once survives SIGKILL later": Schedule(
        54034, 2, (Fault(1.03, 0.41, "stopped_vrrp", "d1"), Fault(15.09, 16.54, "stuck_vrrp", "d1")), pings=True
    ),
    "a backup has missed a sync packet, and the failed master is back at once": Schedule(
        64770,
        3,
        (Fault(8.0, 0.55, "partition", "d2"), Fault(20.55, 0.64, "power_cut", "d1")),
        preempt=False,
        keeps_connections=True,
    ),
    "only the failed master has a connection whose sync packet was missed": Schedule(
        68243,
        2,
        (Fault(8.0, 0.52, "partition", "d2"), Fault(20.52, 10.18, "partition", "d1")),
        advert_int=0.5,
        keeps_connections=True,
    ),
    "the clients look between the end of flapping and the handover": Schedule(
        1537,
        3,
        (
            Fault(4.49, 6.16, "dead_servers", "d2"),
            Fault(9.47, 1.64, "freeze", "d3"),
            Fault(12.58, 35.95, "unreachable_pool", "d1", "d2"),
            Fault(14.07, 2.25, "dead_servers", "d2"),
        ),
        shared=True,
        advert_int=0.5,
        services=True,
    ),
    "a director yields once while its parent is stuck": Schedule(
        5795,
        2,
        (
            Fault(1.93, 3.3, "dead_server", "d2"),
            Fault(4.57, 7.5, "pause", "d1"),
            Fault(12.69, 8.15, "dead_server", "d1"),
            Fault(12.97, 2.12, "no_forwarding", "d2"),
            Fault(20.23, 16.26, "stuck_parent", "d1"),
        ),
        pings=True,
        services=True,
        feature="floor",
    ),
}
