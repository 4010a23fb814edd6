# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The regular expression of an HTTP check, with the meaning of keepalived's regex keywords.

The caller provides the compiled expression, which uses keepalived's engine. keepalived searches pieces of up to 4095
bytes, the header too when it arrives in one piece with the body; here it is the whole body and it alone, and offsets
count from its first byte.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Protocol

MAX_BODY_SIZE = 1 << 18
"""The number of bytes of the body that are searched, beyond the offsets."""


class Expression(Protocol):
    """A compiled regular expression, comparable by value."""

    @property
    def pattern(self) -> str:
        """Its text."""

    def search(self, text: bytes, start: int = 0) -> int | None:
        """The offset of the first match from `start` on, or None.

        Raises ValueError with the reason if the search is aborted.
        """


@dataclass(frozen=True)
class Match:
    """The expression that must match (no_match: must not), starting between min_offset and max_offset."""

    expression: Expression
    no_match: bool = False
    min_offset: int = 0
    max_offset: int | None = None

    @property
    def search_length(self) -> int:
        """The number of bytes of the body to search."""
        return max(self.min_offset, self.max_offset or 0) + MAX_BODY_SIZE

    def find_mismatch(self, body: bytes) -> str:
        """Why the body fails the check, '' if it passes.

        An aborted search is a failure with no_match too, because the result is unknown; keepalived treats it as no
        match.
        """
        try:
            start = self.expression.search(body[: self.search_length], self.min_offset)
        except ValueError as error:
            return f"was given up: {error}"
        matched = start is not None and (self.max_offset is None or start <= self.max_offset)
        if matched is self.no_match:
            return "matched" if matched else "did not match"
        return ""
