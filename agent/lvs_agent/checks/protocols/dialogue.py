# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A conversation with a line-based server: a list of turns, each with a command and the expected answer."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..outcome import Conversation, Outcome, Step
from .excerpt import describe_wrong_response, make_excerpt

MAX_REPLY_SIZE = 65536
"""The longest reply in bytes, all its lines together."""


class Turn(NamedTuple):
    """One command and its answer. name: as in verdicts; request: the command (b"" for the greeting).

    last: matches the last line of an answer, other lines are ignored; good: matches that line if the answer is good;
    skip_next: matches a good answer after which the next turn is skipped.
    """

    name: str
    request: bytes
    last: re.Pattern[bytes]
    good: re.Pattern[bytes]
    skip_next: re.Pattern[bytes] | None = None


ANY = re.compile(rb"")


class Dialogue(Conversation):
    """Runs the turns in order; it succeeds if all answers are good. With ANY the last answer does not matter."""

    __slots__ = ("_beginning", "_buffer", "_consumed", "_index", "_password", "_turns", "_verdict")

    def __init__(self, turns: tuple[Turn, ...], verdict: str, password: str | None = None) -> None:
        """password: is masked where an outcome quotes the server."""
        self._password = password
        self._turns, self._verdict = turns, verdict
        self._index = self._consumed = 0
        self._buffer = b""
        self._beginning = b""
        """The first piece of the answer that has not ended yet."""

    def opened(self) -> Step:
        """Send the first command, unless the server begins."""
        return self._turns[0].request, None

    def received(self, data: bytes) -> Step:
        """Handle part of an answer."""
        self._buffer += data
        self._beginning = self._beginning or data
        turn, start = self._turns[self._index], 0
        while self._consumed + start <= MAX_REPLY_SIZE:
            end = self._buffer.find(b"\n", start)
            if end < 0:
                self._buffer = self._buffer[start:]
                self._consumed += start
                if self._consumed + len(self._buffer) > MAX_REPLY_SIZE:
                    break
                return b"", None
            line = self._buffer[start:end].rstrip(b"\r")
            start = end + 1
            if self._consumed + start <= MAX_REPLY_SIZE and self._ends_reply(turn, line):
                self._buffer, self._consumed, self._beginning = self._buffer[start:], 0, b""
                return self._answer(turn, line)
        return b"", Outcome(False, "the reply is too long")

    def ended(self) -> Outcome:
        """The server closed the connection: a failure, unless only the answer to QUIT or LOGOUT is missing."""
        turn = self._turns[self._index]
        if turn.good is ANY:
            return Outcome(True, self._verdict)
        return Outcome(False, f"closed without a response to {turn.name}")

    def on_timeout(self) -> Outcome | None:
        """Quote an answer that has no last line, such as the greeting of another protocol."""
        if not self._beginning:
            return None
        fault = f"{self._turns[self._index].name}: an unknown or incomplete response"
        return Outcome(False, describe_wrong_response(self._beginning, fault, self._password))

    def on_read_error(self, text: str) -> Outcome:
        """Fail, unless the server resets the connection in response to QUIT or LOGOUT."""
        return self.ended() if self._turns[self._index].good is ANY else super().on_read_error(text)

    def _ends_reply(self, turn: Turn, line: bytes) -> bool:
        return turn.last.match(line) is not None

    def _answer(self, turn: Turn, line: bytes) -> Step:
        if not turn.good.match(line):
            return b"", Outcome(
                False, f"{turn.name}: {make_excerpt(line, 80, self._password).decode('ascii', 'replace')}"
            )
        self._index += 1
        if turn.skip_next is not None and turn.skip_next.match(line):
            self._index += 1
        if self._index == len(self._turns):
            return b"", Outcome(True, self._verdict)
        return self._turns[self._index].request, None
