# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source address and the faults that follow from the state of an instance's interface."""

from __future__ import annotations

import pytest

from lvs_agent.link.state import Interface, KernelAddress
from lvs_agent.vrrp_process.interface import read_place

from .test_plan_vrrp import one, planned
from .vectors import ip

PLACES: list[tuple[str, str, str]] = [
    ("", "", ""),
    ("track_src_ip\nmcast_src_ip 10.0.0.9", "", "source address 10.0.0.9 is not there"),
    ("track_src_ip\nmcast_src_ip 10.0.0.1", "", ""),
    ("mcast_src_ip 10.0.0.9", "", ""),
    ("unicast_src_ip 10.0.0.9\nunicast_peer {\n 10.0.0.2\n}", "", "source address 10.0.0.9 is not there"),
    ("unicast_fault_no_peer", "", "no unicast_peer"),
    ("use_vmac", "", "interface vrrp.51 is not there"),
]


@pytest.mark.parametrize(("lines", "before", "fault"), PLACES)
def test_faults_of_the_place(lines: str, before: str, fault: str) -> None:
    links = {1: Interface(1, "eth0", 0x41, bytes(6), 1500, (KernelAddress(ip("10.0.0.1"), 24, 0, 0),))}
    assert tuple(map(str, read_place(one(lines, before=before), links).faults)) == ((fault,) if fault else ())


@pytest.mark.parametrize(
    ("priority", "held", "current", "source"),
    [
        (100, ("192.0.2.101", "192.0.2.1"), "", "192.0.2.1"),
        (100, ("192.0.2.100", "192.0.2.101"), "", ""),
        (255, ("192.0.2.101",), "", "192.0.2.101"),
        (100, ("192.0.2.99", "192.0.2.1"), "192.0.2.1", "192.0.2.1"),  # a reload is removing the VIP .99
    ],
)
def test_the_source_is_no_vip_of_any_instance(priority: int, held: tuple, current: str, source: str) -> None:
    other = f"interface eth0\nvirtual_router_id 52\npriority {priority}\nvirtual_ipaddress {{\n192.0.2.101\n}}"
    plan = planned(after=f"vrrp_instance VI_2 {{\n{other}\n}}")
    addresses = tuple(KernelAddress(ip(address), 32, 0, 0) for address in held)
    links = {1: Interface(1, "eth0", 0x41, bytes(6), 1500, addresses)}
    place = read_place(plan.instances["VI_1"], links, plan.vips, ip(current) if current else b"")
    assert place.source == (ip(source) if source else b"")
