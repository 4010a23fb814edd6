# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""SMTP_CHECK: expects 220 as greeting, 250 for HELO, and any answer to QUIT. RFC 5321, 4.1.1 and 4.2.

Of multi-line replies the last line counts (4.2.1); keepalived does not support them.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..outcome import Conversation, Outcome, Step
from .excerpt import describe_wrong_response

if TYPE_CHECKING:
    from ..endpoint import Endpoint

MAX_REPLY_SIZE = 65536
"""The longest reply in bytes, all its lines together."""

_SCRIPT: tuple[tuple[str, int], ...] = (("greeting", 220), ("HELO", 250), ("QUIT", 0))
"""The expected replies: name and code (0: any)."""


@dataclass(frozen=True)
class SmtpCheck:
    """One SMTP_CHECK, or one host block of it."""

    endpoint: Endpoint
    helo_name: str = "smtpchecker.keepalived.org"
    name = "SMTP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        return _Session(self.helo_name)


class _Session(Conversation):
    __slots__ = ("_beginning", "_buffer", "_commands", "_consumed", "_index")

    def __init__(self, helo_name: str) -> None:
        self._commands = (octets(f"HELO {helo_name}\r\n"), b"QUIT\r\n")
        self._index = self._consumed = 0
        self._buffer = self._beginning = b""

    def opened(self) -> Step:
        """Wait for the server's greeting."""
        return b"", None

    def received(self, data: bytes) -> Step:
        """Part of a reply."""
        self._buffer += data
        self._beginning = self._beginning or data
        if self._consumed + len(self._buffer) > MAX_REPLY_SIZE:
            return b"", Outcome(False, "the reply is too long")
        start = 0
        while True:
            end = self._buffer.find(b"\n", start)
            if end < 0:
                self._buffer = self._buffer[start:]
                self._consumed += start
                return b"", None
            line = self._buffer[start:end]
            start = end + 1
            if line[3:4] != b"-":
                self._buffer, self._consumed, self._beginning = self._buffer[start:], 0, b""
                return self._answer(line.rstrip(b"\r"))

    def ended(self) -> Outcome:
        """The server closed the connection too early."""
        return Outcome(False, f"closed without a response to {_SCRIPT[self._index][0]}")

    def on_timeout(self) -> Outcome | None:
        """Quote a reply that has no last line, such as the greeting of another protocol."""
        fault = f"{_SCRIPT[self._index][0]}: an unknown or incomplete response"
        return Outcome(False, describe_wrong_response(self._beginning, fault)) if self._beginning else None

    def _answer(self, line: bytes) -> Step:
        name, code = _SCRIPT[self._index]
        has_code = line[:3].isdigit() and line[3:4] in (b"", b" ")
        if code and not (has_code and int(line[:3]) == code):
            return b"", Outcome(False, f"{name}: {line[:80].decode('ascii', 'replace')}")
        if self._index == len(self._commands):
            return b"", Outcome(True, "greets and accepts HELO")
        self._index += 1
        return self._commands[self._index - 1], None
