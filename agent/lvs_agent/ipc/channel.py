# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages between the parent and a child: length-prefixed pickles over one socket pair.

Both ends are processes of this program, one forked from the other, so pickle reads only data that this program wrote. A
channel never blocks its process: data that the peer has not read yet is buffered and sent from the event loop.

Encodes a document for a process that has the previous one: unchanged parts are sent as their positions there.

A reload that parses only the changes (conf/cache.py) keeps the objects of unchanged virtual servers. They need not be
sent to a child, which keeps its own objects too and need not plan them again.
"""

from __future__ import annotations

import contextlib
import pickle
import select
import socket
import struct
from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Callable

from .messages import Message, Ping, Pong, Reload, Send

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import Document, VirtualServer

    from ..loop import Loop


@dataclass(frozen=True)
class DocumentDelta(Message):
    """A Reload as it travels.

    rest: the document without its virtual servers; virtual_servers: each, or its index in the previous document.
    """

    rest: Document
    virtual_servers: tuple[int | VirtualServer, ...]


def delta(before: Document | None, document: Document) -> DocumentDelta:
    """The delta from `before` to `document`."""
    places = {id(block): number for number, block in enumerate(before.virtual_servers if before else ())}
    blocks = tuple(places.get(id(block), block) for block in document.virtual_servers)
    return DocumentDelta(replace(document, virtual_servers=()), blocks)


def apply_delta(before: Document | None, change: DocumentDelta) -> Document:
    """The document that results from a delta to `before`."""
    previous = before.virtual_servers if before else ()
    blocks = (previous[block] if isinstance(block, int) else block for block in change.virtual_servers)
    return replace(change.rest, virtual_servers=tuple(blocks))


_LENGTH = struct.Struct("!I")
_CHUNK_SIZE = 1 << 20
_READ_SIZE = 1 << 16
"""Python allocates this for each read. malloc(3) would map and unmap 128 KiB or more."""
_SEND_BUFFER = 8 << 20
_SO_SNDBUFFORCE = 32


class Channel:
    """One end of the pair. After `attach` only that event loop reads it."""

    def __init__(self, sock: socket.socket, document: Document | None = None) -> None:
        """document: the one that both ends have at the start."""
        sock.setblocking(False)
        with contextlib.suppress(OSError):  # megabytes then take fewer iterations of both loops
            sock.setsockopt(socket.SOL_SOCKET, _SO_SNDBUFFORCE, _SEND_BUFFER)
        self._socket = sock
        self._document = document
        self._inbox = bytearray()
        self._outbox = bytearray()
        self._early: list[Message] = []
        self._loop: Loop | None = None
        self._on_ready: Callable[[int], None] = lambda _events: None
        self._watched_events = 0
        self.handover_path = ""
        """The handover file, by which the next parent finds the child."""
        self.alive = False
        """Set by every Pong. The parent clears it, sends a ping, and checks it one watchdog period later."""

    def fileno(self) -> int:
        """The descriptor; -1 once closed."""
        return self._socket.fileno()

    def send(self, message: Message) -> None:
        """Queue one message and write as much as possible at once. `receive` reports a closed peer."""
        body = pickle.dumps(message, protocol=pickle.HIGHEST_PROTOCOL)
        self._outbox += _LENGTH.pack(len(body))
        self._outbox += body
        self._flush()

    def reload(self, document: Document) -> None:
        """Send a new document as a delta; the peer's handler gets the whole one."""
        self.send(delta(self._document, document))
        self._document = document

    def _flush(self) -> None:
        try:
            while self._outbox:
                del self._outbox[: self._socket.send(self._outbox[:_CHUNK_SIZE])]
        except BlockingIOError:
            pass
        except OSError:
            self._outbox.clear()  # the peer has closed the connection: receive() reports it
        self._update_watch()

    def _update_watch(self) -> None:
        events = select.EPOLLIN | (select.EPOLLOUT if self._outbox else 0)
        if self._loop is not None and self.fileno() >= 0 and events != self._watched_events:
            self._loop.watch(self.fileno(), events, self._on_ready)
            self._watched_events = events

    def receive(self) -> list[Message]:
        """All complete messages that have arrived. Raises EOFError if the peer has closed the connection."""
        try:
            while True:
                part = self._socket.recv(_READ_SIZE)
                if not part:
                    raise EOFError
                self._inbox += part
                if len(part) < _READ_SIZE:
                    break  # that was all; the end of the connection is a further event
        except BlockingIOError:
            pass
        except ConnectionError:
            raise EOFError from None
        return self._complete()

    def unread(self) -> list[Message]:
        """The messages of a closed peer that were not read yet."""
        with contextlib.suppress(EOFError, OSError):
            return self.receive()
        return self._complete()

    def _complete(self) -> list[Message]:
        messages: list[Message] = []
        while len(self._inbox) >= _LENGTH.size:
            end = _LENGTH.size + _LENGTH.unpack_from(self._inbox)[0]
            if len(self._inbox) < end:
                break
            messages.append(pickle.loads(bytes(self._inbox[_LENGTH.size : end])))  # noqa: S301 - our own process
            del self._inbox[:end]
        return messages

    def before(self, kinds: Collection[type], on_message: Send) -> None:
        """Read messages that arrived before `attach`: pass these types to `on_message` now, and keep the others for the
        handler of `attach`, in order and before newer ones.
        """
        try:
            messages = self.receive()
        except EOFError:
            return  # reported again when the channel is attached
        for message in messages:
            if type(message) in kinds:
                on_message(message)
            else:
                self._early.append(message)

    def attach(self, loop: Loop, on_message: Send, on_gone: Callable[[], None]) -> None:
        """Read the channel on this event loop. Ping is answered here, so an answer proves that the loop runs."""

        def hand(messages: list[Message]) -> None:
            for message in messages:
                if isinstance(message, Ping):
                    self.send(Pong())
                elif isinstance(message, Pong):
                    self.alive = True
                elif isinstance(message, DocumentDelta):
                    self._document = apply_delta(self._document, message)
                    on_message(Reload(self._document))
                else:
                    on_message(message)

        def hand_early(_now: float = 0.0) -> None:
            early, self._early = self._early, []
            hand(early)

        def ready(events: int) -> None:
            hand_early()
            if events & select.EPOLLOUT:
                self._flush()
            try:
                messages = self.receive()
            except EOFError:
                loop.forget(self.fileno())
                self._loop = None
                on_gone()
                return
            hand(messages)

        self._loop, self._on_ready, self._watched_events = loop, ready, 0
        self._update_watch()
        if self._early:
            loop.wake(("early messages", self.fileno()), loop.now(), hand_early)

    def abandon(self) -> None:
        """Close a copy inherited by fork, without changing the epoll set, which is shared with the parent."""
        self._loop = None
        self._socket.close()

    def close(self) -> None:
        """Close this end; the peer sees EOF."""
        if self._loop is not None and self.fileno() >= 0:
            self._loop.forget(self.fileno())
        self._loop = None
        self._socket.close()


def pair(document: Document | None = None) -> tuple[Channel, Channel]:
    """The parent's end and the child's end. document: the one that the child starts with."""
    parent_end, child_end = socket.socketpair(socket.AF_UNIX, socket.SOCK_STREAM)
    return Channel(parent_end, document), Channel(child_end, document)
