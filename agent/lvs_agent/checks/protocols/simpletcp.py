# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""SIMPLETCP_CHECK: sends some bytes (or none) and waits for an answer that matches a regular expression.

It is ldirectord's simpletcp. It reads until the expression matches, the peer closes or the time limit is over.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from ..outcome import Conversation, Outcome, Step
from ..tls_settings import TlsCheck
from .excerpt import describe_wrong_response

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..tls_settings import Tls
    from .match import Expression

MAX_ANSWER_SIZE = 65536
"""The longest answer in bytes."""


@dataclass(frozen=True)
class SimpletcpCheck(TlsCheck):
    """One SIMPLETCP_CHECK. request: bytes to send; receive: the expression."""

    endpoint: Endpoint
    request: bytes
    receive: Expression
    tls: Tls | None = None
    name = "SIMPLETCP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one request."""
        return _Session(self.request, self.receive)


class _Session(Conversation):
    __slots__ = ("_answer", "_receive", "_request")

    def __init__(self, request: bytes, receive: Expression) -> None:
        self._request, self._receive = request, receive
        self._answer = b""

    def opened(self) -> Step:
        """Send the request."""
        return self._request, None

    def received(self, data: bytes) -> Step:
        """Search the answer so far; wait for more if it does not match yet."""
        self._answer += data
        try:
            if self._receive.search(self._answer[:MAX_ANSWER_SIZE]) is not None:
                return b"", Outcome(True, "the response matches")
        except ValueError as error:
            return b"", Outcome(False, f"the search for a match was aborted: {error}")
        if len(self._answer) > MAX_ANSWER_SIZE:
            return b"", Outcome(False, f"no match in {MAX_ANSWER_SIZE} bytes")
        return b"", None

    def ended(self) -> Outcome:
        """The answer is complete and does not match."""
        return self.on_timeout() or super().ended()

    def on_timeout(self) -> Outcome | None:
        """A server that has responded and keeps the connection open is not silent."""
        if not self._answer:
            return None
        return Outcome(False, describe_wrong_response(self._answer, "the response does not match"))

    def on_read_error(self, text: str) -> Outcome:
        """Prefer the response to the reset that follows it."""
        return self.on_timeout() or super().on_read_error(text)
