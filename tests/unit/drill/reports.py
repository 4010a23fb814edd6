# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a drill's report from a synthetic log, for tests of its page."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import bounds, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.timeline import timeline

from .logs import NEW, OLD, log

NAMES = {OLD: "dir1", NEW: "dir2", "192.0.2.1": "dir1", "192.0.2.2": "dir2"}


def drawn(limits=None, scenario="SIGKILL", **how):
    events = timeline(log(**how))
    kind = report.Scenario("kill", scenario, "silent", "dir1", "agent")
    limit = bounds.bound("silent", bounds.Vrrp(2, 1, 100))
    return events, report.report(events, kind, limit, limits or report.Limits(), NAMES)
