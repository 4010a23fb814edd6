# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that open connections to the VIP and keep sending on them."""

from .files import VIP

STEP = 0.01
"""Seconds between two packets of a connection, and between two new ones. That is less than nft takes."""


class Clients:
    def __init__(self, cluster):
        self._cluster, self._opened_at = cluster, {}
        self.resets = []
        """For each reset connection: when it was opened, and when it was reset."""
        self._send()

    def list_stalled(self):
        """Return the open connections that the master does not know."""
        return sorted(self._opened_at.keys() - self._cluster.find_receiver().kernel.connections)

    def _send(self):
        cluster, director = self._cluster, self._cluster.find_receiver()
        cluster.clock.call_later(STEP, self._send)
        if director is None:
            return
        (number,) = cluster.open_connections(1)
        self._opened_at[number] = cluster.now
        for number in self.list_stalled():
            if director.kernel.resets(number, VIP):
                self.resets.append((self._opened_at.pop(number), cluster.now))
