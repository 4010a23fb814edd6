# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A subagent's session with the master agent. No I/O.

It sends OPEN, then a REGISTER for each subtree, and then answers the master's requests. Refused registrations are
repeated later, because a subtree has only one owner and the present one may be about to end.
"""

from __future__ import annotations

from collections.abc import Sequence

from . import agentx
from .agentx import Binding, Message, Oid, Pdu

_NOT_WRITABLE, _COMMIT_FAILED, _UNDO_FAILED = 17, 14, 15
_READS = (Pdu.GET, Pdu.GET_NEXT, Pdu.GET_BULK)
_WRITES = {Pdu.TEST_SET: _NOT_WRITABLE, Pdu.COMMIT_SET: _COMMIT_FAILED, Pdu.UNDO_SET: _UNDO_FAILED}


class LostError(Exception):
    """The master has closed the session, or refused to open one."""


class Session:
    """The session of one connection. Most methods return the bytes to send."""

    def __init__(self, identity: Oid, text: str, subtrees: Sequence[Oid]) -> None:
        self._identity, self._text, self._subtrees = identity, text, subtrees
        self._number, self._packet = 0, 0
        self._inbox = b""
        self._pending: dict[int, Oid] = {}
        """Unanswered registrations by packet number; () for OPEN, PING and NOTIFY."""
        self.opened = False
        self.refused: dict[Oid, int] = {}
        """Subtrees whose registration was refused, with the error (263: registered by another subagent)."""

    @property
    def serves(self) -> bool:
        """Whether every registration was answered."""
        return self.opened and not any(self._pending.values())

    def begin(self) -> bytes:
        """Open the session."""
        return self._request(Pdu.OPEN, agentx.opening(self._identity, self._text), ())

    def ping(self) -> bytes:
        """Send a PING."""
        return self._request(Pdu.PING, b"", ())

    @property
    def silent(self) -> bool:
        """Whether an answer from the master is missing."""
        return bool(self._pending)

    def retry_registrations(self) -> bytes:
        """Repeat the refused registrations."""
        subtrees, self.refused = tuple(self.refused), {}
        return b"".join(self._request(Pdu.REGISTER, agentx.registration(each), each) for each in subtrees)

    def notify(self, bindings: Sequence[Binding]) -> bytes:
        """Send a notification; its answer is ignored."""
        return self._request(Pdu.NOTIFY, agentx.notification(bindings), ())

    def leave(self) -> bytes:
        """Close the session."""
        return self._request(Pdu.CLOSE, agentx.closing(), ())

    def take(self, data: bytes) -> tuple[bytes, list[Message]]:
        """Handle received data; return the bytes to send at once, and the requests to `answer`. Raises LostError, and
        WrongMessageError for invalid data.
        """
        messages, self._inbox = agentx.split(self._inbox + data)
        replies, requests = [], []
        for message in messages:
            if message.kind == Pdu.RESPONSE:
                replies.append(self._on_response(message))
            elif message.kind == Pdu.CLOSE:
                raise LostError("it closed the session")
            elif message.kind in _READS:
                requests.append(message)
            elif message.kind in _WRITES:
                replies.append(self._reply(message, agentx.response(error=_WRITES[Pdu(message.kind)], index=1)))
        return b"".join(replies), requests

    def answer(self, request: Message, bindings: Sequence[Binding]) -> bytes:
        """Encode the answer to a request."""
        return self._reply(request, agentx.response(bindings))

    def _reply(self, message: Message, body: bytes) -> bytes:
        return agentx.encode(Message(Pdu.RESPONSE, message.session, message.transaction, message.packet, body))

    def _on_response(self, message: Message) -> bytes:
        subtree, error = self._pending.pop(message.packet, ()), agentx.error(message)
        if not self.opened:
            if error:
                raise LostError(f"it refuses to open a session: error {error}")
            self.opened, self._number = True, message.session
            return b"".join(self._request(Pdu.REGISTER, agentx.registration(each), each) for each in self._subtrees)
        if subtree and error:
            self.refused[subtree] = error
        return b""

    def _request(self, kind: Pdu, body: bytes, about: Oid) -> bytes:
        self._packet += 1
        if kind is not Pdu.CLOSE:
            self._pending[self._packet] = about
        return agentx.encode(Message(kind, self._number, 0, self._packet, body))
