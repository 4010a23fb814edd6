# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A non-blocking connection to a service on this host that is re-established when it is lost."""

from __future__ import annotations

import errno
import logging
import os
import select
import socket
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

AGAIN = 3.0
"""Seconds between two attempts to connect."""
FULL = 4 << 20
"""The number of unread bytes after which the connection is closed."""
Connect = Callable[[str], socket.socket]
"""Starts a non-blocking connection to the place that the text names; raises OSError, ValueError."""


class Connection:
    """what: the service's name in the log. ready, lost: called when it is up or lost; take: gets received data."""

    def __init__(
        self,
        loop: Loop,
        what: str,
        connect: Connect,
        ready: Callable[[], None],
        take: Callable[[bytes], None],
        lost: Callable[[], None],
    ) -> None:
        self._loop, self._what, self._begin = loop, what, connect
        self._ready, self._take, self._lost = ready, take, lost
        self._text = ""
        self._socket: socket.socket | None = None
        self._outbox = bytearray()
        self.stands = False
        self.trouble = ""
        """Why there is no connection, '' if there is one."""

    def configure(self, text: str, *, anew: bool = False) -> None:
        """Connect to this place. anew: reconnect even if it is unchanged, because the service has to get new data."""
        if text != self._text or anew:
            self._text = text
            self.close()
            self._connect()

    def _connect(self, _now: float = 0.0) -> None:
        try:
            self._socket = self._begin(self._text)
        except (OSError, ValueError) as error:
            self.give_up(str(error) if isinstance(error, ValueError) else error.strerror or str(error))
            return
        self._loop.watch(self._socket.fileno(), select.EPOLLOUT, self._connected)

    def _connected(self, _events: int) -> None:
        if self._socket is None:
            return
        refused = self._socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if refused:
            self.give_up(os.strerror(refused))
            return
        self.stands, self.trouble = True, ""
        self._watch()
        self._ready()

    def _watch(self) -> None:
        if self._socket is not None:
            wanted = select.EPOLLIN | (select.EPOLLOUT if self._outbox else 0)
            self._loop.watch(self._socket.fileno(), wanted, self._on_event)

    def _on_event(self, events: int) -> None:
        if events & select.EPOLLOUT:
            self.send(b"")
        if self._socket is None or not events & ~select.EPOLLOUT:
            return
        try:
            data = self._socket.recv(1 << 16)
        except BlockingIOError:
            return
        except OSError as error:
            self.give_up(error.strerror or str(error))
            return
        if data:
            self._take(data)
        else:
            self.give_up("it closed the connection")

    def send(self, data: bytes) -> None:
        """Send data; what cannot be sent at once is buffered."""
        if self._socket is None or not self.stands:
            return
        self._outbox += data
        try:
            while self._outbox:
                del self._outbox[: self._socket.send(self._outbox)]
        except BlockingIOError:
            if len(self._outbox) > FULL:
                self.give_up("it does not read")
                return
        except OSError as error:
            self.give_up(error.strerror or str(error))
            return
        self._watch()

    def give_up(self, why: str) -> None:
        """Close the connection for this reason, and try again after AGAIN seconds."""
        if why != self.trouble:
            log.warning("no %s at %s: %s; tried again every %g s", self._what, self._text, why, AGAIN)
        self.close()
        self.trouble = why
        self._loop.wake(("connect", self._what), self._loop.now() + AGAIN, self._connect)

    def close(self) -> None:
        """Close the connection and do not reconnect."""
        self._loop.wake(("connect", self._what), None, self._connect)
        stood, self.stands = self.stands, False
        if self._socket is not None:
            self._loop.forget(self._socket.fileno())
            self._socket.close()
            self._socket = None
        self._outbox.clear()
        if stood:
            self._lost()


def begin(address: str | tuple[str, int], family: int) -> socket.socket:
    """Start a non-blocking connection and return its stream socket. Raises OSError."""
    sock = socket.socket(family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC)
    refused = sock.connect_ex(address)
    if refused not in (0, errno.EINPROGRESS):
        sock.close()
        raise OSError(refused, os.strerror(refused))
    return sock
