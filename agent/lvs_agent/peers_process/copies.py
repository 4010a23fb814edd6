# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does the sync daemon's work over the peer link, for networks without multicast.

The kernel's daemon sends only to a multicast group. So where VRRP uses unicast, a backup asks the master once a second
for the connections that have changed, and passes them to its own kernel. These copies are kept apart from the transfers
of exchange.py, because a planned switch must not rely on a copy that may have expired since.
"""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, BinaryIO

from . import wire
from .transfer_io import ConnectionSender

if TYPE_CHECKING:
    from ..ipvs.stats import Timeouts
    from ..ipvs.table import Table
    from ..loop import Loop
    from ..peers.stream_io import Stream

RENEWAL_INTERVAL = 20.0
"""Seconds after which all connections are sent again, so that the copies of those in use do not expire."""
REST_FACTOR = 10
"""After an answer, requests are ignored for so many times its duration, because each one reads the whole table."""


class CopySender:
    """Answers the requests of one backup."""

    def __init__(self, loop: Loop, stream: Stream) -> None:
        self._loop = loop
        self._sender = ConnectionSender(loop, stream, RENEWAL_INTERVAL, wire.Copies)
        self._ready_at = -math.inf

    def is_ready(self) -> bool:
        """Return whether the last answer and the rest after it are over."""
        return self._loop.now() >= self._ready_at

    def give(self, syncid: int, table: Table, timeouts: Timeouts, file: BinaryIO) -> None:
        """Send what has changed in the kernel's list of connections, and close that file."""
        began, self._ready_at = self._loop.now(), math.inf

        def rest(_count: int) -> None:
            self._ready_at = self._loop.now() + REST_FACTOR * (self._loop.now() - began)

        self._sender.give(syncid, table, timeouts, [file], rest)
