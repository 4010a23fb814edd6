# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Static addresses, as long as the agent runs."""

from __future__ import annotations

from dataclasses import replace

from lvs_agent.link.state import Address, Interface, KernelAddress
from lvs_agent.vrrp_process import static_objects

from .vectors import ip


def test_static_addresses_that_somebody_took_away() -> None:
    first, second = (Address(ip(f"10.{number}.0.1"), 24, f"eth{number}") for number in (1, 2))
    links = {1: Interface(1, "eth1", 1, b"", 1500), 2: Interface(2, "eth2", 0, b"", 1500)}
    assert static_objects.removed_addresses(frozenset((first, second)), links) == [first]
    links[1] = replace(links[1], addresses=(KernelAddress(ip("10.1.0.1"), 24, 0, 0),))
    assert static_objects.removed_addresses(frozenset((first,)), links) == []
    assert static_objects.present_addresses((first, second), links) == {first}
