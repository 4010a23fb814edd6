# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kernel without IPv6 refuses, with EAFNOSUPPORT, the whole of a message that has a setting of IPv6."""

from __future__ import annotations

import errno

from lvs_agent.link import device, netlink_io
from lvs_agent.link.state import Device


def test_a_macvlan_gets_its_ipv4_settings_by_a_message_of_their_own() -> None:
    macvlans = [Device(f"vrrp.{vrid}", "eth0", bytes((0, 0, 0x5E, 0, 1, vrid))) for vrid in (51, 52)]
    batch = netlink_io.adjust_batch(macvlans)
    for macvlan in macvlans:
        assert device.configure(macvlan.name, device.INET, batch.kernel_objects.index(macvlan)) in batch.messages
    assert batch.tolerated == {errno.EAFNOSUPPORT}
