# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses a text to a tree of its lines, without comments and nested by braces.

A node is (text, place, children). children is a list for a block and None for a plain line. Most lines are parsed by
one regular expression. expand.Expander processes the others, which contain quotes, escapes, conditions, variables,
includes or inner braces, and adds their parts. A place is a number that positions.Positions converts to file, line and
column for a finding.
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import TYPE_CHECKING, Optional, Protocol

if TYPE_CHECKING:
    from .positions import Positions

MAX_LINE_LENGTH = 1022
_MAX_DEPTH = 32

# A line of printable ASCII without quotes, backslashes and $, and with at most one brace at its end. A comment can
# follow. If it starts directly after a word, the Expander processes the line, because it may be part of a password.
# Each part of the expression ends at the first character that it does not match, so matching takes linear time.
_SIMPLE = re.compile(
    r"^(?![ \t]*(?:[@~]|include))([%-\[\]-z|~ \t]*)(?=[{}\r#!]|$)([{}]?)[ \t\r]*"
    r"(?:(?<![^ \t\r\n{}])[#!].*|[#!](?=[ \t\r]|$).*)?$"
)
Node = tuple[str, int, Optional[list["Node"]]]


@lru_cache(maxsize=128)  # a long file repeats most of its lines
def _parts(line: str) -> tuple[str, str, bool]:
    """(the words, the brace, whether it is not simple) of a line."""
    match = _SIMPLE.match(line)
    return ("", "", True) if match is None else (match[1].strip(), match[2], False)


class LineReader(Protocol):
    """Processes lines with more than plain words. defining: the definition of a variable continues on the next line."""

    defining: bool

    def line(self, raw: str, place: int) -> None:
        """Add one line of the file to the tree."""


class Builder:
    """Builds a tree from parts of lines. `level` is the list for the next node."""

    def __init__(self, places: Positions) -> None:
        self.places = places
        self.top: list[Node] = []
        self.level = self.top
        self.open: list[tuple[list[Node], int]] = []
        self.broken: int | None = None
        # number of open blocks beyond the maximum depth; their lines are added to the last block within it
        self.deeper = 0

    def words(self, text: str, place: int) -> None:
        """Add a line of words."""
        self.level.append((text, place, None))

    def begin(self, place: int) -> None:
        """Process an opening brace. It makes the line before it a block."""
        if len(self.open) >= _MAX_DEPTH:
            if not self.deeper:
                self.places.error(place, "too-deep", f"blocks are nested more than {_MAX_DEPTH} levels deep")
            self.deeper += 1
            self.broken = place if self.broken is None else self.broken
            return
        level = self.level
        if not level or level[-1][2] is not None or level[-1][0] == "}":
            around = self.open[-1][0] if self.open else []
            if level or not around or around[-1][0]:  # reported only once for nested blocks
                self.places.error(place, "unexpected-brace", "there is no keyword before this '{'", "remove it")
            self.broken = place if self.broken is None else self.broken
            level.append(("", place, None))
        text, start, _none = level[-1]
        self._same_side(start, place)
        children: list[Node] = []
        level[-1] = (text, start, children)
        self.open.append((level, start))
        self.level = children

    def end(self, place: int) -> None:
        """Process a closing brace."""
        if self.deeper:
            self.deeper -= 1
        elif self.open:
            self.level, start = self.open.pop()
            self._same_side(start, place)
        elif not self.top or self.top[-1][0] != "}":
            self.top.append(("}", place, None))

    def _same_side(self, start: int, brace: int) -> None:
        """Check that the keyword and both braces of a block either all have the prefix @lvs_agent, or none of them
        has."""
        agent = self.places.agent
        if not agent or (start in agent) == (brace in agent):
            return
        visible_part, help_text = (
            ("sees", "write @lvs_agent before it")
            if start in agent
            else ("does not see", "remove @lvs_agent from this line")
        )
        message = (
            f"keepalived {visible_part} this brace, unlike line {self.places.line(start)[1]}, where the block starts"
        )
        self.places.error(brace, "agent-block", message, help_text)

    def simple(self, lines: list[str], file: int, others: LineReader) -> None:
        """Process all lines of a file. `others` processes those that are not simple."""
        for number, line in enumerate(lines, file + 1):
            words, brace, rest = _parts(line)
            if rest or others.defining:
                others.line(line, number)
            elif brace:
                if brace == "{":
                    if words:
                        children: list[Node] = []
                        level = self.level
                        level.append((words, number, children))
                        self.open.append((level, number))
                        if len(self.open) > _MAX_DEPTH:
                            level.pop()
                            self.open.pop()
                            self.words(words, number)
                            self.begin(number)
                        else:
                            self.level = children
                    else:
                        self.begin(number)
                else:
                    if words:
                        self.level.append((words, number, None))
                    self.end(number)
            elif words:
                self.level.append((words, number, None))
