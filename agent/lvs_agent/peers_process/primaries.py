# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries what the checker and the VRRP process know for `one_primary` to the other directors, and back."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..ipc import messages
from ..primary_conflicts import Opinion
from ..succession import Record
from . import wire

if TYPE_CHECKING:
    from ..loop import Loop
    from ..peers.stream_io import Stream
    from .handover import Cluster
    from .streams import Streams

INTERVAL = 1.0


class PrimaryExchange:
    """Takes its messages from `streams`, and passes all others on. `send` sends to the parent process."""

    def __init__(self, loop: Loop, cluster: Cluster, streams: Streams, send: messages.Send) -> None:
        self._loop, self._cluster, self._streams, self._send = loop, cluster, streams, send
        self._pass_on, streams.on_message = streams.on_message, self._on_message
        self._services, self._instances = messages.OwnPrimaries({}), messages.TrackedPrimaries({})

    @property
    def _has_elections(self) -> bool:
        return bool(self._services.primaries or self._services.records or self._instances.reports)

    def on_own(self, message: messages.OwnPrimaries) -> None:
        """Take the checker's elections."""
        self._services = message
        self._repeat(self._loop.now())

    def on_tracked(self, message: messages.TrackedPrimaries) -> None:
        """Take what the VRRP process has found."""
        self._instances = message
        self._repeat(self._loop.now())

    def _repeat(self, _now: float) -> None:
        """Send this director's elections to all linked directors, now and every INTERVAL while it has any."""
        for peer in self._cluster.peers:
            if (stream := self._streams.find_stream(peer)) is not None and stream.proved:
                stream.send(self._encode_elections())
        self._loop.wake(self, self._loop.next_round(INTERVAL) if self._has_elections else None, self._repeat)

    def _encode_elections(self) -> bytes:
        now = self._loop.now()
        primaries = {name: (server, now - since) for name, (server, since) in self._services.primaries.items()}
        return wire.encode(wire.Primaries(primaries, self._services.records, self._instances.reports))

    def _on_message(self, peer: str, stream: Stream, message: wire.Message) -> None:
        """Give a peer's elections to the parent, or pass any other message on. Respond if the peer cannot wait."""
        if isinstance(message, wire.Primaries):
            opinions = _read_opinions(message, is_master=self._cluster.peers[peer].state.master)
            self._send(messages.PeerPrimaries(peer, opinions, message.reports))
            if (opinions or message.reports) and not self._has_elections:  # silence would look like a partition
                stream.send(self._encode_elections())
            return
        self._pass_on(peer, stream, message)
        # A returning director may take over within less than INTERVAL, and must not do so with another primary.
        if isinstance(message, wire.Report) and message.state.returning and self._has_elections:
            stream.send(self._encode_elections())


def _read_opinions(message: wire.Primaries, *, is_master: bool) -> dict[str, Opinion]:
    """Return the sender's opinion for each service. It has a tenure only if the recorded primary has the clients."""
    opinions = {service: Opinion(record, None, is_master) for service, record in message.records.items()}
    for service, (server, tenure) in message.primaries.items():
        record = message.records.get(service, Record(server))
        opinions[service] = Opinion(record, tenure if record.primary == server else None, is_master)
    return opinions
