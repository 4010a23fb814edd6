# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks a database several times in one session.

Only a query shows a change of role, so a floating IP needs one at each interval. The login before it costs far more:
a process, a handshake of TLS, the hashing of a password, and lines in the log.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from .stream_io import StreamCheckT_co, StreamTask

if TYPE_CHECKING:
    import socket

    from .context_io import Context, Key
    from .outcome import Conversation, Outcome
    from .scheduler import Schedule, State

LOGIN_INTERVAL = 1.0
"""Seconds. A session does not show whether new clients get in, and PostgreSQL's smart shutdown waits for its end."""


class SessionTask(StreamTask[StreamCheckT_co]):
    """Keeps the connection for the next attempt if the conversation stays open."""

    __slots__ = ("_idle", "_is_reused", "_logged_in_at")

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: StreamCheckT_co, state: State) -> None:
        self._idle: tuple[socket.SocketType, Conversation] | None = None
        self._is_reused, self._logged_in_at = False, 0.0
        super().__init__(context, key, schedule, check, state)

    def start(self, now: float) -> None:
        """Ask again in the open session, or connect."""
        self._is_reused = self._idle is not None
        if self._idle is None:
            self._logged_in_at = now
            super().start(now)
            return
        (sock, conversation), self._idle = self._idle, None
        self.sock, self.conversation, self.started = sock, conversation, now  # pylint: disable=assigning-non-slot
        self.extend_deadline()
        is_last = now + self.schedule.delay_loop >= self._logged_in_at + LOGIN_INTERVAL
        if self.send(sock, conversation.ask_again(is_last=is_last)):
            self.watch()

    def close(self, outcome: Outcome) -> None:
        """A healthy server may end a session, as Sentinel does at each failover. So only a new one can fail."""
        has_response = outcome.ok or outcome.kind is FailureKind.REPLICA
        if has_response and self.sock is not None and self.conversation is not None and self.conversation.stays_open:
            self.loop.forget(self.sock.fileno())
            self._idle, self.sock, self.conversation = (self.sock, self.conversation), None, None  # pylint: disable=assigning-non-slot
            self.end(outcome)
        elif self._is_reused and not has_response and outcome.kind is not FailureKind.SILENT:
            self.connect_again()
        else:
            super().close(outcome)

    def connect_again(self) -> None:
        """Go on with the running attempt on a new connection."""
        started = self.started
        self.abandon()
        self.start(self.loop.now())
        if self.sock is None:  # this host could not connect, and tasks with an equal check wait for the outcome
            self.wake_siblings()
        else:
            self.started = started  # pylint: disable=assigning-non-slot  # a slot of the generic base class

    def abandon(self) -> None:
        """Close an idle session too."""
        if self._idle is not None:
            self._idle[0].close()
            self._idle = None
        super().abandon()
