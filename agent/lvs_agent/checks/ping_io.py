# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a PING_CHECK with `optional`, which fails only on a host that has once answered.

Many firewalls drop pings, and such a host looks like a dead one. The hosts that have answered are stored, or a restart
would give clients to one that has died.
"""

from __future__ import annotations

from .datagram_io import DatagramTask
from .outcome import Outcome


class OptionalPingTask(DatagramTask):
    """One such check."""

    __slots__ = ()

    def end(self, outcome: Outcome) -> None:
        """Evaluate an attempt by the earlier ones."""
        address, context = self.check.endpoint.address, self.context
        if address not in context.answering_hosts:
            if outcome.ok:
                context.answering_hosts.add(address)
                context.on_first_answer()
            else:
                outcome = Outcome(True, f"{outcome.text}; ignored, because this host has never answered one")
        super().end(outcome)
