# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shrunk schedules in which the short form once did worse than the usual file, or `status` was wrong."""

from .schedule import Fault, Schedule
from .sites import BALANCED, FLOATING, Site


def _make(site, *faults, seed=1):
    return Schedule(seed, site, faults)


REGRESSIONS = {
    "overload that follows the VIP": _make(Site(), Fault(1, "overload_with_502", 70)),
    "a site that sheds its load": _make(Site(), Fault(1, "overload_with_503", 70)),
    "real servers that shed their load": _make(Site(BALANCED), Fault(3.4, "overload_with_503", 78, level=1)),
    "an overload of the last real servers": _make(
        Site(BALANCED, features=("deep_health",)),
        Fault(4.5, "deploy", 60, level=2),
        Fault(25.61, "crash", 31.06, level=1),
        Fault(45.98, "overload_with_502", 33.07),
        seed=1516,
    ),
    "a maintenance page on one host after the other": _make(Site(), Fault(1, "show_maintenance_page", 40)),
    "a hang beside a slow front page": _make(Site(features=("slow_front", "changed_later")), Fault(56, "hang", 50)),
    "a hang behind an allow-list": _make(Site(FLOATING, "port", ("allow_list_closes",)), Fault(5, "hang", 73)),
    "keep-alive clients of a failing proxy": _make(
        Site(features=("front_closes", "deep_health")), Fault(2, "lose_backend", 16)
    ),
    "a proxy with a `probe` loses its backends": _make(Site(FLOATING, "probe"), Fault(1, "lose_backend", 20)),
    "keep-alive clients of a failing real server": _make(Site(BALANCED), Fault(5.08, "fail_all_pages", 70), seed=89),
    "a full proxy that is bound to the VIP": _make(Site(features=("bound",)), Fault(5.44, "fill_up", 15), seed=118),
    "the backend of proxies that are bound to the VIP": _make(
        Site(features=("bound", "deep_health")), Fault(1, "fail_all_at_random", 35, level=1)
    ),
    "a healthy site with a slow front page": _make(Site(features=("slow_front", "changed_later"))),
    "a healthy site that closes connections for other names": _make(Site(features=("front_closes", "changed_later"))),
    "a health page with another name fails on all hosts": _make(
        Site(FLOATING, "status"), Fault(1, "fail_all_health_pages", 30)
    ),
}
