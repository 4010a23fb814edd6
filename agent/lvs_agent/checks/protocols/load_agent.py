# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""agent_check: a real server reports its capacity in one line, in the format of HAProxy's agent-check.

Words are separated by blanks, tabs or commas, and the line ends at the first CR or LF. Every line gives the complete
state; values that it lacks are those of the configuration. A missing answer gives no verdict, so a server is never
removed only because its agent is missing.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ..outcome import AgentAnswer, Conversation, Outcome, Step

if TYPE_CHECKING:
    from ..endpoint import Endpoint

MAX_LINE_SIZE = 1024
"""The longest line in bytes."""
MAX_WEIGHT = 256
"""HAProxy's largest weight."""

_WORD = re.compile(r"[^ \t,]+")
_SHARE = re.compile(r"(?:weight:)?([0-9]{1,9})%")
_WEIGHT = re.compile(r"weight:([0-9]{1,9})")
_CONNECTIONS = re.compile(r"maxconn:([0-9]{1,9})")
_OUT = ("down", "fail", "failed", "stopped", "maint")
_HEALTH = ("up", "down", "fail", "failed", "stopped")
_ADMIN = ("ready", "drain", "maint")


def parse_answer(line: bytes) -> AgentAnswer:
    """Parse a line without its line end. Of several words of one kind the last one counts, as in HAProxy."""
    text, _hash, reason = line.decode("utf-8", "backslashreplace").partition("#")
    answer, health, admin = AgentAnswer(), "", ""
    for word in _WORD.findall(text):
        low = word.lower()
        share, weight, maxconn = _SHARE.fullmatch(low), _WEIGHT.fullmatch(low), _CONNECTIONS.fullmatch(low)
        if share:
            answer = answer._replace(share=min(100, int(share[1])), weight=None)
        elif weight:
            answer = answer._replace(weight=min(MAX_WEIGHT, int(weight[1])), share=None)
        elif maxconn:
            answer = answer._replace(max_connections=int(maxconn[1]) or None)  # 0: no limit, as in HAProxy
        elif low in _HEALTH:
            health = low
        elif low in _ADMIN:
            admin = low
        else:
            answer = answer._replace(unknown=(*answer.unknown, word))
    out = next((word for word in (health, admin) if word in _OUT), "")
    return answer._replace(drain=admin == "drain", out=f"{out}: {reason.strip()}" if out and reason.strip() else out)


@dataclass(frozen=True)
class AgentCheck:
    """One agent_check. request: sent first. hold: seconds for which `down` remains valid without a new answer.
    dry_run: `down` is only logged.
    """

    endpoint: Endpoint
    request: bytes = b""
    hold: float = 10.0
    dry_run: bool = False
    name = "agent_check"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one request."""
        return _Session(self.request)


class _Session(Conversation):
    __slots__ = ("_received", "_request")

    def __init__(self, request: bytes) -> None:
        self._request, self._received = request, b""

    @property
    def has_total_timeout(self) -> bool:
        """The whole line has one time limit, so that a slow sender does not extend it."""
        return True

    def opened(self) -> Step:
        """Send the request, if any."""
        return self._request, None

    def received(self, data: bytes) -> Step:
        """Handle a part of the line."""
        self._received += data
        line_end = re.search(rb"[\r\n]", self._received[: MAX_LINE_SIZE + 1])
        if line_end is not None:
            return b"", _outcome(self._received[: line_end.start()])
        if len(self._received) > MAX_LINE_SIZE:
            return b"", Outcome(False, f"no end of the line in {MAX_LINE_SIZE} bytes")
        return b"", None

    def ended(self) -> Outcome:
        """A line without an end is invalid, because the missing rest could change its meaning."""
        return Outcome(False, "closed before the end of the line" if self._received else "closed without a response")


def _outcome(line: bytes) -> Outcome:
    answer = parse_answer(line)
    warning = f"unknown words: {' '.join(answer.unknown)[:100]}" if answer.unknown else ""
    if answer.unknown and answer._replace(unknown=()) == AgentAnswer():
        return Outcome(False, "it has no known keyword", warning=warning)
    return Outcome(
        not answer.out, answer.out or line.decode("utf-8", "backslashreplace"), warning=warning, answer=answer
    )
