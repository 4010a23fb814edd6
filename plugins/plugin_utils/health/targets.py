# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of the client probe for plays. The targets are those that the agent plans; pure."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Description

MAX_ELECTION_TIME = 15.0
plan_targets = bridge.probe_targets.plan_targets
explain_absence = bridge.probe_targets.explain_absence
reaches_every_server = bridge.probe_targets.reaches_every_server


def estimate_election_time(descriptions: Iterable[Description]) -> float:
    """Return the seconds after a change for which a probe host tries again. It cannot see whether there is a master."""
    intervals = [1.0]
    for description in descriptions:
        for expected in description["directors"].values():
            if expected["routed"]:
                return MAX_ELECTION_TIME  # for BGP
            intervals += [router["advert_int"] for router in expected["routers"]]
    return min(MAX_ELECTION_TIME, 3 * max(intervals))
