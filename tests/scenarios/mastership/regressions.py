# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules in which the link once did harm, by what went wrong."""

from .schedule import Fault, Schedule
from .sites import Site

_TWO_OBJECTS = Site(features=("script", "quorum_of", "weight", "nopreempt"))
_UNSEEN_FAILURE = Fault(12, "cut_link"), Fault(12, "fail_script")
_LEASE = Fault(0, "lose_path", 1, 1)
"""The master loses the server of the second service."""


def _make(site, *faults):
    return Schedule(0, site, faults)


REGRESSIONS = {
    "gateway left behind": _make(Site("nat", features=("script",)), _LEASE),
    "independent groups move together": _make(
        Site("nat_groups", features=("crossed",)), _LEASE, Fault(10, "lose_path", 2)
    ),
    "offer to a third director": _make(
        Site(directors=3, features=("back_link",)), Fault(0, "lose_back_end", 2), _LEASE
    ),
    "move to a refused service": _make(Site(), Fault(0, "refuse_service", 2), _LEASE),
    "yield outlasts the link": _make(Site(features=("back_link",)), _LEASE, Fault(10, "lose_back_end", 2)),
    "one outage for another": _make(Site(), _LEASE, Fault(10, "lose_path", 2)),
    "quorum_of is overruled": _make(
        Site(features=("quorum_of", "floor")), Fault(0, "lose_path", 2, 1), Fault(8, "lose_path")
    ),
    "fault follows the VIP": _make(Site(), Fault(0, "follow_vip")),
    "return blocks a failover": _make(
        Site(features=("script", "weight")), Fault(0, "start_with_service", 2), Fault(6, "fail_script")
    ),
    "link in one direction": _make(Site(), Fault(0, "block_port", 2)),
    "the backup's lookup comes first": _make(Site(features=("dns",)), Fault(0, "replace_server", duration=10.4)),
    "debt lost at a second lease": _make(
        Site("one", 3, 3, ("nopreempt",)), _LEASE, Fault(9, "lose_path", 2, 2), Fault(18, "lose_path", 3)
    ),
    "debt lost at a stop": _make(
        Site("one", 3, 2, ("nopreempt",)), _LEASE, Fault(9, "lose_path", 3), Fault(10, "stop", 2)
    ),
    "joint start elects the backup": Schedule(14, Site(features=("nopreempt",)), (_LEASE, Fault(0, "lose_path", 2))),
    "borrower's script fails without the link": _make(
        Site(features=("nopreempt", "script", "weight")), _LEASE, Fault(9, "cut_link"), Fault(18, "fail_script", 2)
    ),
    "lender with an equal priority": _make(
        Site("one", 3, 2, ("equal", "back_link")), _LEASE, Fault(0, "lose_path", 3, 1), Fault(10, "lose_back_end", 2)
    ),
    "failback waits for a lost link": _make(
        Site(), Fault(0, "stop", duration=4), Fault(2, "add_service", 2), Fault(8, "cut_link"), Fault(9, "lose_path", 2)
    ),
    "return blocks a failover while both scripts fail": _make(
        Site(features=("script", "weight")),
        Fault(0, "start_with_service"),
        Fault(5, "fail_script"),
        Fault(12, "fail_script", 2),
    ),
    "reload during a stop": _make(
        Site(),
        Fault(1.66, "start_with_service"),
        Fault(8.13, "start_with_service", 2, duration=1.01),
        Fault(8.3, "stop"),
    ),
    "claims against a takeover": _make(
        Site("nat_one_gateway", features=("equal",)),
        Fault(0, "lose_path"),
        Fault(7.71, "lose_back_end", 2),
        Fault(15.36, "takeover", 2),
    ),
    "each fails another tracked object": _make(
        Site(features=("script", "quorum_of", "yield_on_failure")), Fault(0, "fail_script"), Fault(8, "lose_path", 2)
    ),
    "debt lost when an instance is renamed": _make(
        Site(features=("nopreempt",)), _LEASE, Fault(9, "rename", duration=4), Fault(16, "lose_path", 2)
    ),
    "a return makes a new lender": _make(
        Site("nat", 2, 3, ("script", "weight", "nopreempt")),
        Fault(0, "lose_path", 1, 2),
        Fault(8.65, "fail_script", 1, 3),
        Fault(17.12, "lose_back_end", 2),
    ),
    "no return to a lender that has recovered twice": Schedule(
        4566,
        Site("snat", 2, 2, ("script", "nopreempt", "crossed")),
        (
            Fault(0.91, "lose_path", 1, 0, 11.31),
            Fault(10.26, "lose_path", 2, 0),
            Fault(10.45, "lose_path", 1, 0),
            Fault(12.75, "lose_path", 1, 3),
            Fault(14.73, "stop_forwarding", 1, 3, 4.9),
        ),
    ),
    "an unlinked master fails just before the return": Schedule(
        4945,
        Site(
            "nat_group", 2, 3, ("script", "quorum_of", "weight", "yield_on_failure", "floor", "back_link", "ping_node")
        ),
        (
            Fault(1.96, "lose_path", 2, 0, 11.77),
            Fault(11.82, "lose_back_end", 1, 1),
            Fault(14.09, "lose_back_end", 1, 1),
            Fault(22.6, "lose_path", 1, 2),
        ),
    ),
    "borrower fails another tracked object than its lender": _make(
        _TWO_OBJECTS, Fault(0, "lose_path"), Fault(8, "fail_script", 2)
    ),
    "the same without the link": _make(
        _TWO_OBJECTS, Fault(0, "lose_path"), Fault(8, "cut_link"), Fault(10, "fail_script", 2)
    ),
    "long pause after a passing fault of the holder": Schedule(
        6071,
        Site("one", 2, 2, ("script", "yield_on_failure", "nopreempt", "crossed", "ping_node")),
        (
            Fault(0.0, "lose_path", 1, 0),
            Fault(7.7, "pause", 2, 2, 1.11),
            Fault(7.84, "lose_ping_node", 2, 3, 19.37),
            Fault(9.49, "fail_script", 1, 0, 3.15),
            Fault(9.73, "lose_ping_node", 1, 0, 10.03),
        ),
    ),
    "the master fails during a FAULT": _make(
        Site(features=("script", "weight")), Fault(0, "unplug", 2, duration=15), *_UNSEEN_FAILURE
    ),
    "the master fails during a standby": _make(
        Site(features=("script", "weight")), Fault(0, "standby", 2, duration=15), *_UNSEEN_FAILURE
    ),
    "a lost ip_vs is confirmed late": Schedule(
        786,
        Site("nat", 3, 3, ("script", "weight", "crossed", "ping_node")),
        (
            Fault(0.0, "lose_path", 1, 1),
            Fault(9.05, "start_with_service", 1, 3),
            Fault(13.28, "remove_ipvs", 2, 1),
        ),
    ),
    "a return waits for a lost link to a failing master": _make(
        Site(features=("health",)),
        Fault(0, "fail_health", 2, 1),
        Fault(10, "fail_health", 1, 0, duration=5),
        Fault(14.3, "cut_link"),
    ),
    "only the member with copies of adverts preempts": Schedule(
        507,
        Site("nat_groups", 3, 3, ("back_link", "health")),
        (
            Fault(0.76, "fail_health", 1, 1),
            Fault(1.16, "fail_health", 2, 1),
            Fault(1.33, "drop_all_adverts"),
            Fault(1.46, "fail_all_health", duration=14.18),
        ),
    ),
    "borrower keeps the gateway": _make(Site("nat", features=("nopreempt",)), _LEASE, Fault(8, "unplug", 2)),
}
