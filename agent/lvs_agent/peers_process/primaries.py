# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries what the checker and the VRRP process know for `one_primary` to the other directors, and back."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..ipc import messages
from ..pool.primary import Opinion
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
        self._own, self._tracked = messages.OwnPrimaries({}), messages.TrackedPrimaries({})

    @property
    def _has_news(self) -> bool:
        return bool(self._own.primaries or self._own.records or self._tracked.reports)

    def on_own(self, message: messages.OwnPrimaries) -> None:
        """Take the checker's elections."""
        self._own = message
        self._repeat(self._loop.now())

    def on_tracked(self, message: messages.TrackedPrimaries) -> None:
        """Take what the VRRP process has found."""
        self._tracked = message
        self._repeat(self._loop.now())

    def _repeat(self, _now: float) -> None:
        for peer in self._cluster.peers:
            if (stream := self._streams.find_stream(peer)) is not None and stream.proved:
                stream.send(self._encode_own())
        self._loop.wake(self, self._loop.next_round(INTERVAL) if self._has_news else None, self._repeat)

    def _encode_own(self) -> bytes:
        now = self._loop.now()
        primaries = {name: (server, now - since) for name, (server, since) in self._own.primaries.items()}
        return wire.encode(wire.Primaries(primaries, self._own.records, self._tracked.reports))

    def _on_message(self, peer: str, stream: Stream, message: wire.Message) -> None:
        if isinstance(message, wire.Primaries):
            is_master = self._cluster.peers[peer].state.master
            opinions = {name: Opinion(record, None, is_master) for name, record in message.records.items()}
            for name, (server, tenure) in message.primaries.items():
                record = message.records.get(name, Record(server))
                opinions[name] = Opinion(record, tenure if record.primary == server else None, is_master)
            self._send(messages.PeerPrimaries(peer, opinions, message.reports))
            if (opinions or message.reports) and not self._has_news:  # silence would look like a partition
                stream.send(self._encode_own())
            return
        self._pass_on(peer, stream, message)
        # A returning director may take over within less than INTERVAL, and must not do so with another primary.
        if isinstance(message, wire.Report) and message.state.returning and self._has_news:
            stream.send(self._encode_own())
