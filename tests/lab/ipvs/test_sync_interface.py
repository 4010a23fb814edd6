# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup sync daemon counts as deaf exactly while its own interface is not in its group."""

from __future__ import annotations

import contextlib
import socket
import struct
from ipaddress import ip_address

import pytest
from netns import Host

from lvs_agent.ipvs.stats import STATE_BACKUP, Daemon
from lvs_agent.ipvs.sync_interface_io import is_deaf

pytestmark = pytest.mark.netns
MAKE = "link add a-very-long-one type veth peer name other"


@pytest.mark.parametrize("group", ["224.0.0.81", "ff02::81"])
def test_the_membership_ends_with_the_interface(group: str) -> None:
    daemon, elsewhere = (Daemon(STATE_BACKUP, name, group=group) for name in ("a-very-long-one", "other"))
    with contextlib.closing(Host("h")) as host:
        host.batch(MAKE)
        with host:
            assert is_deaf(daemon)
            index, packed = socket.if_nametoindex(daemon.interface), ip_address(group).packed
            member = socket.socket(socket.AF_INET6 if ":" in group else socket.AF_INET, socket.SOCK_DGRAM)
            if ":" in group:
                member.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, packed + struct.pack("i", index))
            else:
                member.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, packed + struct.pack("4xi", index))
            assert (is_deaf(daemon), is_deaf(elsewhere)) == (False, True)
        host.batch("link del other", MAKE)
        with host, member:
            assert is_deaf(daemon)
