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

RETRY_INTERVAL = 3.0
"""Seconds between two attempts to connect."""
MAX_UNSENT = 4 << 20
"""The number of unread bytes after which the connection is closed."""
Connect = Callable[[str], socket.socket]
"""Starts a non-blocking connection to the place that the text names; raises OSError, ValueError."""


class Connection:
    """name: the service's name in the log. ready, lost: called when it is up or lost; on_data: gets received data."""

    def __init__(
        self,
        loop: Loop,
        name: str,
        connect: Connect,
        ready: Callable[[], None],
        on_data: Callable[[bytes], None],
        lost: Callable[[], None],
    ) -> None:
        self._loop, self._name, self._begin = loop, name, connect
        self._ready, self._take, self._lost = ready, on_data, lost
        self._text = ""
        self._socket: socket.socket | None = None
        self._outbox = bytearray()
        self.is_connected = False
        self.error = ""
        """Why there is no connection, '' if there is one."""

    def configure(self, text: str, *, reconnect: bool = False) -> None:
        """Connect to this place. reconnect: reconnect even if it is unchanged, because the service has to
        get new data.
        """
        if text != self._text or reconnect:
            self._text = text
            self.close()
            self._connect()

    def _connect(self, _now: float = 0.0) -> None:
        try:
            self._socket = self._begin(self._text)
        except (OSError, ValueError) as error:
            self.give_up(str(error) if isinstance(error, ValueError) else error.strerror or str(error))
            return
        self._loop.watch(self._socket.fileno(), select.EPOLLOUT, self._on_connected)

    def _on_connected(self, _events: int) -> None:
        if self._socket is None:
            return
        refused = self._socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if refused:
            self.give_up(os.strerror(refused))
            return
        self.is_connected, self.error = True, ""
        self._watch()
        self._ready()

    def _watch(self) -> None:
        if self._socket is not None:
            events = select.EPOLLIN | (select.EPOLLOUT if self._outbox else 0)
            self._loop.watch(self._socket.fileno(), events, self._on_event)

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
        if self._socket is None or not self.is_connected:
            return
        self._outbox += data
        try:
            while self._outbox:
                del self._outbox[: self._socket.send(self._outbox)]
        except BlockingIOError:
            if len(self._outbox) > MAX_UNSENT:
                self.give_up("it does not read")
                return
        except OSError as error:
            self.give_up(error.strerror or str(error))
            return
        self._watch()

    def give_up(self, reason: str) -> None:
        """Close the connection for this reason, and try again after RETRY_INTERVAL."""
        if reason != self.error:
            log.warning("no %s at %s: %s; retrying every %g s", self._name, self._text, reason, RETRY_INTERVAL)
        self.close()
        self.error = reason
        self._loop.wake(("connect", self._name), self._loop.now() + RETRY_INTERVAL, self._connect)

    def close(self) -> None:
        """Close the connection and do not reconnect."""
        self._loop.cancel(("connect", self._name))
        was_connected, self.is_connected = self.is_connected, False
        if self._socket is not None:
            self._loop.forget(self._socket.fileno())
            self._socket.close()
            self._socket = None
        self._outbox.clear()
        if was_connected:
            self._lost()


def start_connection(address: str | tuple[str, int], family: int) -> socket.socket:
    """Start a non-blocking connection and return its stream socket. Raises OSError."""
    sock = socket.socket(family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC)
    refused = sock.connect_ex(address)
    if refused not in (0, errno.EINPROGRESS):
        sock.close()
        raise OSError(refused, os.strerror(refused))
    return sock
