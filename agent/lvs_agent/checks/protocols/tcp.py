# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""TCP_CHECK: succeeds when a connection is accepted; sends nothing."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ..outcome import Conversation, Outcome, Step

if TYPE_CHECKING:
    from ..endpoint import Endpoint

CONNECTED = Outcome(True, "connected")


@dataclass(frozen=True)
class TcpCheck:
    """One TCP_CHECK. half_open: the server's SYN-ACK gets a reset in place of the last acknowledgement."""

    endpoint: Endpoint
    half_open: bool = field(default=False, repr=False)
    name = "TCP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """A conversation that succeeds at once."""
        return ACCEPTED


class _Accepted(Conversation):
    """Succeeds at once. One instance serves all attempts, because it has no state."""

    def opened(self) -> Step:
        return b"", CONNECTED

    def received(self, data: bytes) -> Step:
        raise AssertionError(data)

    def ended(self) -> Outcome:
        return CONNECTED


ACCEPTED = _Accepted()
