# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The other directors fetch the connections of a master that stands by: before it yields, and again afterwards.

As at a stop (planned_stop.py), but the process goes on with its work meanwhile.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..peers.takeover import MAX_SWITCH_DURATION
from . import wire

if TYPE_CHECKING:
    from ..loop import Loop
    from ..peers.stream_io import Stream
    from .streams import Streams

log = logging.getLogger("peers")

CHECK_INTERVAL = 0.25
"""Seconds between two checks whether the awaited directors still answer."""
STOP_REQUESTS = 2
"""The numbers up to this one are those of a stop."""


class StandbyFetch:
    """`send` sends to the parent; `find_answering` gives the directors that answer on the link."""

    def __init__(
        self, loop: Loop, streams: Streams, find_answering: Callable[[], list[str]], send: messages.Send
    ) -> None:
        self._loop, self._streams, self._find_answering, self._send = loop, streams, find_answering, send
        self.pending: dict[str, Stream] = {}
        """The directors that have not confirmed the last request, with the connection that it was sent on."""
        self._number, self._deadline = STOP_REQUESTS, 0.0
        self._reply: messages.SuccessorPrepared | None = None

    def prepare(self, number: int, *, can_hand_over: bool) -> None:
        """Ask the other directors to get ready for this master's clients, and answer the VRRP process when they are.

        number: that of the operator's request. can_hand_over: there are connections that they could fetch.
        """
        self._reply = messages.SuccessorPrepared(number)
        if can_hand_over:
            self.request_fetch()
        else:
            self._finish()

    def request_fetch(self) -> None:
        """Ask the others to fetch the connections that are here now."""
        now, find_stream = self._loop.now(), self._streams.find_stream
        self._number, self._deadline = self._number + 1, now + MAX_SWITCH_DURATION
        self.pending = {name: stream for name in self._find_answering() if (stream := find_stream(name)) is not None}
        for stream in self.pending.values():
            stream.send(wire.encode(wire.AskFetch(self._number)))
        self._check(now)

    def on_fetched(self, name: str, number: int) -> None:
        """Note that a director has fetched the connections for the request of this number."""
        if number == self._number and self.pending.pop(name, None) is not None:
            self._check(self._loop.now())

    def _check(self, now: float) -> None:
        """Stop waiting for directors whose connection is gone, and for all at the deadline. Finish if none is left."""
        streams = {name: self._streams.find_stream(name) for name in self._find_answering()}
        self.pending = {name: stream for name, stream in self.pending.items() if streams.get(name) is stream}
        if self.pending and now >= self._deadline:
            log.warning(
                "the standby proceeds, although %s did not confirm the newest connections", ", ".join(self.pending)
            )
            self.pending = {}
        self._loop.wake(self, now + CHECK_INTERVAL if self.pending else None, self._check)
        if not self.pending:
            self._finish()

    def _finish(self) -> None:
        """Send the reply that the VRRP process waits for, if any."""
        reply, self._reply = self._reply, None
        if reply is not None:
            self._send(reply)
