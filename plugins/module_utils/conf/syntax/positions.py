# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts the place of a node to file, line and column, and records findings.

A place is a number. If it is not negative, it is file number * FILE + line number, for an unchanged line. A negative
place is an entry in `origins`, for a line that was changed (because of quotes, variables or several parts). The entry
has the column of each character.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ..findings import ERROR, TOLERATED, WARNING, Finding, InvalidValue
from .words import offsets

FILE = 1 << 40
_MAX_FINDINGS = 1000


class Positions:
    """The files read so far, the origins of changed lines, and the findings."""

    def __init__(self) -> None:
        self.files: list[tuple[str, list[str]]] = []
        self.origins: list[tuple[int, Sequence[int], str]] = []
        self.findings: list[Finding] = []
        # lines with a mistake that would cause further findings, which are suppressed
        self.spoiled: set[int] = set()
        # places of words and braces after @lvs_agent, which keepalived skips
        self.agent: set[int] = set()

    @property
    def full(self) -> bool:
        """Whether the limit of findings is reached, so that no more are recorded."""
        return len(self.findings) >= _MAX_FINDINGS

    def silent(self, place: int) -> bool:
        """Whether further findings about this place are suppressed."""
        return self.full or (bool(self.spoiled) and self.order(place) in self.spoiled)

    def add_file(self, name: str, lines: list[str]) -> int:
        """Add a file. Returns the place of its line 0."""
        self.files.append((name, lines))
        return (len(self.files) - 1) * FILE

    def first(self, file: int) -> int:
        """The place of line 0 of a file."""
        return file * FILE

    def origin(self, line: int, columns: Sequence[int], text: str) -> int:
        """Add a changed line or a part of it. Returns its place. columns: the original column of each character, from
        1."""
        self.origins.append((line, columns, text))
        return -len(self.origins)

    def line(self, place: int) -> tuple[str, int, str]:
        """(file, line, text of the line) of a place."""
        if place < 0:
            place = self.origins[-place - 1][0]
        name, lines = self.files[place // FILE]
        number = place % FILE
        return name, number, lines[number - 1] if 0 < number <= len(lines) else ""

    def column(self, place: int, word: int, text: str) -> int:
        """The column of a word in the text of a node. Words count from 0. If there are fewer, it is the last word or
        the end."""
        starts = offsets(text)
        if word >= len(starts):
            word = len(starts) - 1
        start = starts[word] if starts and word >= 0 else 0
        if place < 0:
            columns = self.origins[-place - 1][1]
            return columns[start] if start < len(columns) else columns[-1] if columns else 1
        source = self.line(place)[2]
        return len(source) - len(source.lstrip(" \t")) + start + 1

    def find(
        self, level: str, code: str, message: str, place: int, *, text: str = "", word: int = 0, help_text: str = ""
    ) -> None:
        """Record one finding at a word of a node."""
        if not self.silent(place):
            self.findings.append(self.finding(level, code, message, place, text=text, word=word, help_text=help_text))

    def report(self, level: str, message: str, bad: InvalidValue, place: int, text: str) -> None:
        """Record the finding about an invalid value."""
        finding = self.finding(level, bad.code, message, place, text=text, word=bad.word, help_text=bad.help)
        self.findings.append(replace(finding, subject=bad.subject) if bad.subject else finding)

    def finding(
        self, level: str, code: str, message: str, place: int, *, text: str = "", word: int = 0, help_text: str = ""
    ) -> Finding:
        """One finding at a word of a node."""
        name, number, source = self.line(place)
        column, tolerated = self.column(place, word, text), level == TOLERATED
        return Finding(
            WARNING if tolerated else level, code, message, help_text, name, number, column, source, tolerated
        )

    def tolerated(self, place: int, code: str, message: str, help_text: str = "", column: int = 1) -> None:
        """Record a mistake that keepalived reports before it continues."""
        if not self.full:
            name, number, source = self.line(place)
            self.findings.append(Finding(WARNING, code, message, help_text, name, number, column, source, True))

    def error(self, place: int, code: str, message: str, help_text: str = "", column: int | None = None) -> None:
        """Record an error at a column of a line (its first character by default)."""
        name, number, source = self.line(place)
        if column is None:
            column = self.column(place, 0, "")
        if not self.full:
            self.findings.append(Finding(ERROR, code, message, help_text, name, number, column, source))

    def order(self, place: int) -> int:
        """A number for comparing places. It increases in the order in which the lines are read."""
        return self.origins[-place - 1][0] if place < 0 else place
