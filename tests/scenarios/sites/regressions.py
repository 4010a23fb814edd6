# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shrunk schedules in which the short form once did worse than the usual file, or `status` was wrong."""

from .schedule import Fault, Schedule
from .sites import FLOATING, Site


def _make(site, *faults, seed=1):
    return Schedule(seed, site, faults)


REGRESSIONS = {
    "a health page with another name fails on all hosts": _make(
        Site(FLOATING, "status"), Fault(1, "fail_all_health_pages", 30)
    ),
}
