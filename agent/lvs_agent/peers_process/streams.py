# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connections to and from all other directors, which carry the messages of wire.py."""

from __future__ import annotations

import functools
import logging
import os
from typing import TYPE_CHECKING, Callable

from ..peers.session import NAME
from ..peers.stream_io import STALLED, Caller, Listener, Stream
from . import wire

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.peers import Plan

log = logging.getLogger("peers")

LISTEN_RETRY_INTERVAL = 0.5


class Streams:
    """The owner sets the three callbacks. `on_message` gets the director, the stream, and the message."""

    def __init__(self, loop: Loop) -> None:
        self.on_connected: Callable[[str, Stream], None] = lambda _peer, _stream: None
        self.on_message: Callable[[str, Stream, wire.Message], None] = lambda _peer, _stream, _message: None
        self.on_closed: Callable[[Stream], None] = lambda _stream: None
        self.port_error = ""
        """Why the port cannot be opened; '' if it is open."""
        self.malformed: dict[str, str] = {}
        """By director: what was wrong with a message, until a valid report arrives."""
        self._loop, self._name = loop, os.urandom(NAME)
        self._plan: Plan | None = None
        self._callers: dict[tuple[str, int], Caller] = {}
        self._listener: Listener | None = None

    @property
    def refused(self) -> int:
        """The number of connections that were refused or did not authenticate."""
        return self._listener.refused if self._listener is not None else 0

    def keeps_link(self, plan: Plan) -> bool:
        """Whether the connections to the directors that stay in this plan stay open."""
        return self._plan is not None and (self._plan.port, self._plan.key) == (plan.port, plan.key)

    def configure(self, plan: Plan) -> None:
        """Connect to the directors of this plan; to none without a key."""
        if not self.keeps_link(plan):
            self.close()
        self._plan = plan
        if not plan.key:
            return
        for place in self._callers.keys() - set(plan.peers):
            self._callers.pop(place).close()
        self._listen()
        for place in plan.peers:
            if place not in self._callers:
                connected = functools.partial(self._on_connected, place[0])
                self._callers[place] = Caller(self._loop, place, plan.key, self._name, connected)

    def close(self) -> None:
        """Close all connections."""
        for caller in self._callers.values():
            caller.close()
        if self._listener is not None:
            for stream in self._listener.close():
                self.on_closed(stream)
        self._callers, self._listener, self._plan, self.port_error, self.malformed = {}, None, None, "", {}

    def find_stream(self, peer: str) -> Stream | None:
        """The connection that this director opened."""
        caller = self._find_caller(peer)
        return caller.stream if caller is not None else None

    def reconnect(self, peer: str) -> None:
        """Replace that connection at once."""
        caller = self._find_caller(peer)
        if caller is not None:
            caller.reconnect()

    def explain_silence(self, peer: str) -> str:
        """Why a director does not answer."""
        caller = self._find_caller(peer)
        if caller is None:
            return "this director has no key"
        return self.malformed.get(peer) or caller.trouble or "no response yet"

    def is_stalled(self, peer: str) -> bool:
        """Return whether a director's host accepted the last connection, and its agent did not answer."""
        caller = self._find_caller(peer)
        return caller is not None and caller.trouble == STALLED

    def _find_caller(self, peer: str) -> Caller | None:
        for place, caller in self._callers.items():
            if place[0] == peer:
                return caller
        return None

    def _listen(self, _now: float = 0.0) -> None:
        """Open the port; retry if it fails, because the previous process may still have it."""
        plan = self._plan
        if plan is None or not plan.key:
            return
        try:
            self._listener = self._listener or Listener(self._loop, plan.port, plan.key, self._name, self._on_accepted)
        except OSError as error:
            before, self.port_error = self.port_error, error.strerror or str(error)
            if self.port_error != before:
                log.warning("port %d for other directors: %s; tried again", plan.port, self.port_error)
            self._loop.wake("listen", self._loop.now() + LISTEN_RETRY_INTERVAL, self._listen)
            return
        self.port_error = ""
        for stream in self._listener.allow(address for address, _port in plan.peers):
            self.on_closed(stream)

    def _on_connected(self, peer: str, stream: Stream) -> None:
        stream.on_message = functools.partial(self._on_body, peer)
        stream.send(wire.GREETING)
        self.on_connected(peer, stream)

    def _on_accepted(self, stream: Stream, peer: str) -> None:
        on_gone = stream.on_gone

        def greet(_stream: Stream, body: bytes) -> None:
            stream.on_message = functools.partial(self._on_body, peer)
            stream.send(wire.GREETING)
            stream.on_message(stream, body)

        def forget(_stream: Stream, reason: str) -> None:
            self.on_closed(stream)
            on_gone(stream, reason)

        stream.on_message, stream.on_gone = greet, forget

    def _on_body(self, peer: str, stream: Stream, body: bytes) -> None:
        try:
            message = wire.decode(body)
        except ValueError as error:
            if peer not in self.malformed:
                log.warning("%s sends a malformed message: %s", peer, error)
            self.malformed[peer] = f"it sends a malformed message: {error}"
            return
        if isinstance(message, wire.Report):
            self.malformed.pop(peer, None)
        if message is not None:
            self.on_message(peer, stream, message)
