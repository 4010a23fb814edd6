# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an instance tracks without being told, and what a line without a weight means; each row as keepalived 2.2.7."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from lvs_agent.vrrp.track import Tracked, effective

from .test_plan_vrrp import one

PROCESS = "vrrp_track_process P {\n process nobody\n}\n"


def interfaces(*lines: str, addresses: str = "192.0.2.100") -> list:
    tracked = one("\n".join(lines), addresses=addresses).tracked
    assert all(each.kind == "interface" and not each.reverse for each in tracked)
    return [(each.name, each.weight) for each in tracked]


@pytest.mark.parametrize(
    ("lines", "addresses", "expected"),
    [
        ("", "192.0.2.100", []),
        ("", "192.0.2.100 dev eth0", []),
        ("", "192.0.2.100\n10.0.0.1/24 dev eth1", [("eth1", 0)]),
        ("", "192.0.2.100\n10.0.0.1/24 dev eth1 no_track", []),
        ("virtual_ipaddress_excluded {\n10.0.0.1/24 dev eth1\n}", "192.0.2.100", [("eth1", 0)]),
        ("track_interface {\neth1 weight -10\n}", "192.0.2.100\n10.0.0.1/24 dev eth1", [("eth1", 0)]),
        ("track_interface {\neth1 weight -10\n}", "192.0.2.100", [("eth1", -10)]),
        ("virtual_routes {\n198.51.100.0/24 dev eth1\n}", "192.0.2.100", [("eth1", 0)]),
        ("virtual_routes {\n198.51.100.0/24 dev eth1 no_track\n}", "192.0.2.100", []),
        ("virtual_routes {\n198.51.100.0/24 via 192.0.2.1\n}", "192.0.2.100", []),
        ("virtual_rules {\nfrom 10.0.0.0/8 iif eth1 table 100 priority 7\n}", "192.0.2.100", [("eth1", 0)]),
        ("virtual_rules {\nfrom 10.0.0.0/8 iif vrrp.51 table 100 priority 7\n}\nuse_vmac", "192.0.2.100", []),
        ("dont_track_primary", "192.0.2.100 dev eth0", []),
        ("dont_track_primary\ntrack_interface {\neth0\n}", "192.0.2.100", []),
        ("dont_track_primary\nvirtual_routes {\n198.51.100.0/24 dev eth0\n}", "192.0.2.100", [("eth0", 0)]),
    ],
)
def test_interfaces_of_addresses_routes_and_rules(lines: str, addresses: str, expected: list) -> None:
    assert interfaces(lines, addresses=addresses) == expected


def test_a_process_without_a_weight_is_a_fault_when_it_is_gone() -> None:
    (tracked,) = one("track_process {\nP\n}", before=PROCESS).tracked
    assert tracked == Tracked("process", "P", 0)
    assert effective(100, (tracked,), {("process", "P"): 0}) == (100, (Cause(CauseKind.PROCESS, "P"),))
