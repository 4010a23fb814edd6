# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what this host's master sync daemon sends.

The daemon turns IP_MULTICAST_LOOP off (make_send_sock in ip_vs_sync.c), so only a packet socket sees its datagrams.
"""

from __future__ import annotations

import contextlib
import socket
import struct
from ipaddress import ip_address
from itertools import groupby
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.network import SYNC_GROUP

from ..system.bpf_io import attach_filter
from .socket_io import SO_RCVBUFFORCE

if TYPE_CHECKING:
    from .stats import Daemon

_BUFFER = 8 << 20
_MAX_PACKET = 65535
_ETH_P_ALL, _SOL_PACKET, _PACKET_STATISTICS = 3, 263, 6
_LOAD_WORD, _IF_EQUAL, _RETURN = 0x20, 0x15, 0x06
_PROTOCOL, _PACKET_TYPE = 0xFFFFF000, 0xFFFFF004  # SKF_AD_PROTOCOL and SKF_AD_PKTTYPE
_LAYOUTS = {4: (0x0800, 16, 28), 6: (0x86DD, 24, 48)}
"""By IP version: the EtherType, the offset of the destination address, and that of UDP's payload."""


class SyncTap:
    """A packet socket that wakes no process."""

    def __init__(self, daemon: Daemon) -> None:
        """Call this in the daemon's network namespace. Raises OSError."""
        group = ip_address(daemon.group or SYNC_GROUP)
        ether_type, destination, self._payload = _LAYOUTS[group.version]
        wanted = {_PACKET_TYPE: socket.PACKET_OUTGOING, _PROTOCOL: ether_type}
        wanted.update({destination + 4 * n: word for n, (word,) in enumerate(struct.iter_unpack("!I", group.packed))})
        steps = []
        for offset, value in wanted.items():
            steps += [(_LOAD_WORD, 0, 0, offset), (_IF_EQUAL, 1, 0, value), (_RETURN, 0, 0, 0)]
        with contextlib.ExitStack() as stack:
            kind = socket.SOCK_DGRAM | socket.SOCK_NONBLOCK
            self._socket = stack.enter_context(socket.socket(socket.AF_PACKET, kind, 0))
            attach_filter(self._socket, [*steps, (_RETURN, 0, 0, _MAX_PACKET)])
            with contextlib.suppress(PermissionError):  # in a user namespace
                self._socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, _BUFFER)
            self._socket.bind((daemon.interface, _ETH_P_ALL))  # a single protocol gets no outgoing packets
            self.close = stack.pop_all().close

    def read(self, most: int) -> list[bytes]:
        """The datagrams that wait. One that was sent in fragments comes in pieces, which sync.split refuses."""
        datagrams = []
        with contextlib.suppress(OSError):  # none waits, or the interface is down
            for _packet in range(most):
                datagrams.append(self._socket.recv(_MAX_PACKET)[self._payload :])
        return [datagram for datagram, _repeats in groupby(datagrams)]  # one for each of several partners

    def count_drops(self) -> int:
        """The datagrams that have found the socket full since the last call."""
        return int(struct.unpack("II", self._socket.getsockopt(_SOL_PACKET, _PACKET_STATISTICS, 8))[1])
