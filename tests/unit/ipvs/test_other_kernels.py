# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recorded answer, rewritten as older kernels and other architectures send it, and with values that are unknown."""

from __future__ import annotations

import struct
from socket import AF_INET

import pytest

from lvs_agent.ipvs import decode, wire
from lvs_agent.ipvs.stats import Counters, Daemon
from lvs_agent.system import netlink

from .test_decode import DESTINATIONS, KERNEL

BODY = DESTINATIONS[0].body
PAD = netlink.attribute(11, b"")  # IPVS_STATS_ATTR_PAD
VALUES = [(1 << 40) + kind for kind in range(1, 11)]
COUNTERS = [netlink.attribute(kind, struct.pack("=Q", value)) for kind, value in enumerate(VALUES, 1)]


def rewrite(body, outer, changes):
    """The answer with other values for these attributes; None leaves one out."""
    attributes = {**netlink.attributes(netlink.attributes(body[4:])[outer]), **changes}
    kept = (netlink.attribute(kind, bytes(value)) for kind, value in attributes.items() if value is not None)
    return memoryview(bytes(body[:4]) + netlink.nested(outer, *kept))


@pytest.mark.parametrize(
    "counters",
    [
        pytest.param(b"".join(COUNTERS), id="no padding"),
        pytest.param(PAD.join(COUNTERS), id="padding between"),
        pytest.param(PAD + PAD.join(COUNTERS), id="padding before each"),
        pytest.param(b"".join(reversed(COUNTERS)), id="another order"),
        pytest.param(PAD.join(reversed(COUNTERS)), id="another order with padding"),
        pytest.param(b"".join(COUNTERS) + netlink.attribute(12, bytes(8)), id="a new counter"),
    ],
)
def test_counters_of_64_bits_in_any_layout(counters):
    body = rewrite(BODY, wire.CMD_ATTR_DEST, {wire.DEST_STATS64: counters})
    assert decode.destination_stats(body, AF_INET).counters == Counters(*VALUES)


def test_a_destination_without_tunnel_family_and_counters():
    absent = (wire.DEST_TUN_TYPE, wire.DEST_TUN_PORT, wire.DEST_TUN_FLAGS, wire.DEST_ADDR_FAMILY)
    body = rewrite(BODY, wire.CMD_ATTR_DEST, dict.fromkeys((*absent, wire.DEST_STATS, wire.DEST_STATS64)))
    stats = decode.destination_stats(body, AF_INET)
    assert (stats.destination, stats.counters) == (decode.destination(BODY, AF_INET), (0,) * 10)


@pytest.mark.parametrize(
    ("kind", "value", "says"),
    [
        (wire.DEST_ADDR_FAMILY, struct.pack("=H", 7), "address family 7"),
        (wire.DEST_FWD_METHOD, struct.pack("=I", 6), "forwarding method 6"),
        (wire.DEST_TUN_TYPE, b"\x09", "tunnel type 9"),
    ],
)
def test_an_unknown_value_is_named_and_not_taken_for_another(kind, value, says):
    with pytest.raises(ValueError, match=says):
        decode.destination(rewrite(BODY, wire.CMD_ATTR_DEST, {kind: value}), AF_INET)


def test_a_sync_daemon_before_linux_4_3():
    message = next(iter(netlink.messages(KERNEL["daemons"][0][0])))
    absent = (wire.DAEMON_SYNC_MAXLEN, wire.DAEMON_MCAST_GROUP, wire.DAEMON_MCAST_PORT, wire.DAEMON_MCAST_TTL)
    body = rewrite(message.body, wire.CMD_ATTR_DAEMON, dict.fromkeys(absent))
    assert decode.daemon(body) == Daemon(1, "v0", 7, 0, "", 0, 0)
