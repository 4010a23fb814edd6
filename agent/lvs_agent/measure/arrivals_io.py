# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sees at which TCP ports of a VIP real clients arrive. A closed port leaves no other trace of them."""

from __future__ import annotations

import contextlib
import ipaddress
import select
import socket
import time

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import packets
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import SOURCE_PORTS

DURATION = 3.0
"""Seconds."""
MAX_PACKETS = 5000
_HEADERS_SIZE = 128
_ETHER_TYPES = {4: 0x0800, 6: 0x86DD}


def list_arrivals(vip: str) -> set[packets.Flow]:
    """Return the TCP flows to a VIP that send a packet within DURATION, except those of probes. It blocks."""
    address, flows = ipaddress.ip_address(vip), set()
    protocol, deadline = socket.htons(_ETHER_TYPES[address.version]), time.monotonic() + DURATION
    with contextlib.suppress(OSError), socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, protocol) as tap:
        for _packet in range(MAX_PACKETS):
            remaining = deadline - time.monotonic()
            readable, _writable, _failed = select.select([tap], [], [], max(0.0, remaining))
            if remaining <= 0 or not readable:
                break
            packet = packets.decode(tap.recv(_HEADERS_SIZE))
            if packet is not None and packet.flow.protocol == packets.TCP and packet.flow.destination == address.packed:
                flows.add(packet.flow)
    return {flow for flow in flows if flow.source_port not in SOURCE_PORTS and flow.source != address.packed}
