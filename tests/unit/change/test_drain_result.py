# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last lines of the playbook `drain`."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.plugin_utils.change.drain_result import describe_drain


def test_each_director_says_how_many_connections_are_left():
    results = {"d1": {"changed": True, "active": 3}, "d2": {"changed": False, "active": 0}, "other": {"skipped": True}}
    assert describe_drain("r1", "drained", results, ["d3"], is_check_mode=False) == [
        "d1: r1 is drained; 3 active connections",
        "d2: r1 is drained; 0 active connections",
        "d3: failed, see above; r1 may be in another state there",
        "r1 is drained on d1, d2, and connections are left on d1",
    ]


def test_check_mode_claims_no_drain():
    lines = describe_drain("r1", "drained", {"d1": {"changed": True, "active": 1}}, [], is_check_mode=True)
    assert lines == ["d1: r1 would be drained; 1 active connection"]
