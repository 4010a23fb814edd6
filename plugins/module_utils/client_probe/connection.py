# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client's side of TCP (RFC 9293) and UDP, as far as one short request needs them; pure.

Segments that arrive out of order are dropped, so the server sends them again.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from .packets import ACK, FIN, PSH, RST, SEGMENT_SIZE, SYN, Segment
from .records import HALF_OPEN

if TYPE_CHECKING:
    from .dialogue import Dialogue

_SEQUENCE_SPACE = 1 << 32


class UdpConnection:
    """Sends one datagram and waits for one. Each method returns the datagrams to send.

    It is not sent again: with one-packet scheduling, another server would respond in place of a broken one.
    """

    def __init__(self, dialogue: Dialogue) -> None:
        self.dialogue = dialogue

    def transmit(self) -> list[Segment]:
        """Send the request, unless that was done."""
        return [] if self.dialogue.is_connected else [Segment(self.dialogue.on_connected())]

    def receive(self, segment: Segment) -> list[Segment]:
        """Take the response."""
        self.dialogue.on_data(segment.data)
        return []

    def abort(self) -> list[Segment]:
        """UDP has nothing to end."""
        return []


class TcpConnection:
    """One connection. Each method returns the segments to send. max_size: of the server's segments."""

    def __init__(self, dialogue: Dialogue, initial_sequence: int, max_size: int = SEGMENT_SIZE) -> None:
        self._max_size = max_size
        self.dialogue = dialogue
        self._oldest = initial_sequence  # the number of the first byte or flag that is not acknowledged
        self._unacknowledged = b""
        self._expected = 0

    def transmit(self) -> list[Segment]:
        """Send what is not acknowledged, for the first time or again."""
        if not self.dialogue.is_connected:
            return [Segment(flags=SYN, sequence=self._oldest, max_size=self._max_size)]
        segments = [self._make_segment(ACK, 0)]
        if self.dialogue.closes_at_once:
            segments.append(self._make_segment(FIN | ACK, 0))
        for offset in range(0, len(self._unacknowledged), SEGMENT_SIZE):
            segments.append(self._make_segment(PSH | ACK, offset, self._unacknowledged[offset : offset + SEGMENT_SIZE]))
        return segments

    def receive(self, segment: Segment) -> list[Segment]:
        """Take a segment of the server."""
        advance = (segment.acknowledged - self._oldest) % _SEQUENCE_SPACE if segment.flags & ACK else 0
        if segment.flags & RST:
            # A server that aborts a connection sets ACK. A firewall or a host that does not know it does not.
            if self.dialogue.is_connected and not segment.flags & ACK:
                self.dialogue.on_rejected()
            else:
                self.dialogue.on_closed(is_reset=True)
            return []
        if self.dialogue.is_connected:
            return self._receive_data(segment, advance)
        if advance != 1 or not segment.flags & SYN:
            # The server still has an earlier connection from this port (RFC 9293, 3.5.1).
            return [Segment(flags=RST, sequence=segment.acknowledged)]
        self._oldest = segment.acknowledged
        self._expected = (segment.sequence + 1) % _SEQUENCE_SPACE
        self._unacknowledged = self.dialogue.on_connected()
        return [] if self.dialogue.outcome else self.transmit()

    def abort(self) -> list[Segment]:
        """Reset the connection, so that the director and the server forget it soon."""
        if not self.dialogue.is_connected or self.dialogue.request["kind"] == HALF_OPEN:
            # IPVS ignores a reset in the handshake until it has seen a FIN. It would count an active connection for a
            # minute, and wlc would steer clients by that. The FIN acknowledges nothing, so it completes no handshake.
            after_syn = self._oldest if self.dialogue.is_connected else (self._oldest + 1) % _SEQUENCE_SPACE
            return [Segment(flags=flags, sequence=after_syn) for flags in (FIN | ACK, RST)]
        # A reset needs the exact number (RFC 5961, 3.2), and the last segment may or may not have arrived.
        offsets = {0, len(self._unacknowledged) + self.dialogue.closes_at_once}
        return [self._make_segment(RST | ACK, offset) for offset in sorted(offsets)]

    def _receive_data(self, segment: Segment, advance: int) -> list[Segment]:
        if self.dialogue.closes_at_once and advance == 1:
            self.dialogue.on_closed()
        elif advance <= len(self._unacknowledged):
            self._oldest = (self._oldest + advance) % _SEQUENCE_SPACE
            self._unacknowledged = self._unacknowledged[advance:]
        known = (self._expected - segment.sequence) % _SEQUENCE_SPACE
        if known > len(segment.data):
            return []
        data = segment.data[known:]
        if data:
            self._expected = (self._expected + len(data)) % _SEQUENCE_SPACE
            self._unacknowledged += self.dialogue.on_data(data)
        if segment.flags & FIN:
            self.dialogue.on_closed()
        return self.transmit() if data and not self.dialogue.outcome else []

    def _make_segment(self, flags: int, offset: int, data: bytes = b"") -> Segment:
        return Segment(data, flags, (self._oldest + offset) % _SEQUENCE_SPACE, self._expected)
