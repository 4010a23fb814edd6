# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's part of active_active, for one shared address. Beacons and announcements are the agent's real frames."""

import math
import socket
from dataclasses import dataclass

from lvs_agent.peers_process import sharing_io
from lvs_agent.shares import beacon
from lvs_agent.shares.rules import LEASE

from .kernel import FRONT, find_interface
from .processes import running
from .sockets import DatagramSocket

_NO_TABLE = "nftables: No such file or directory"


@dataclass
class ShareTable:
    """In nftables."""

    cells: frozenset = frozenset()
    expires_at: float = -math.inf
    has_own_mac: bool = False


def delete_tables(_name):
    running.process.kernel.share_table = None


class BeaconSocket(DatagramSocket):
    """While it is open, the interface receives frames to the shared MAC address."""

    def __init__(self, _interface, _mac):
        super().__init__()
        self.kernel.beacon_socket = self

    def getsockname(self):
        return FRONT, beacon.ETHERTYPE, 0, 1, self.process.director.macs[FRONT]

    def send(self, frame):
        sender, cluster = self.process.director, self.cluster
        if int.from_bytes(frame[12:14], "big") != beacon.ETHERTYPE:
            cluster.announce(sender, FRONT, socket.inet_ntoa(frame[38:42]), frame[22:28])
            return
        for other in cluster.list_receivers(sender, FRONT):
            if other.kernel.beacon_socket and other.is_flooded and "beacons" not in other.dropped:
                self.clock.call_later(cluster.delay, other.kernel.beacon_socket.deliver, frame)

    def close(self):
        self.is_open, self.watch = False, None


class SharingKernel(sharing_io.Kernel):
    def __init__(self, loop):
        super().__init__(loop)
        self._kernel, self._director = loop.process.kernel, loop.process.director

    def probe(self, _one, done):
        self._worker.run(lambda: self._director.nft_error, done)

    def install(self, _one, done):
        def run_nft():
            if not self._director.nft_error:
                self._kernel.share_table = ShareTable()
            return self._director.nft_error

        self._worker.run(run_nft, done)

    def accept(self, _one, cells):
        return self._change(cells=cells)

    def select_mac(self, _one, *, own):
        return self._change(has_own_mac=own)

    def renew(self, one):
        if self._kernel.share_table is not None:
            for address in one.addresses:
                self._kernel.add(address)
        return self._change(expires_at=self._loop.now() + LEASE)

    def _change(self, **fields):
        if self._kernel.share_table is None:
            return _NO_TABLE
        vars(self._kernel.share_table).update(fields)
        self._director.cluster.check_answers()
        return ""

    def find_name(self, peers):
        return self._director.addresses[find_interface(min(peers, default=""))]
