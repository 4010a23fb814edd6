# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file of another tool: its lines, and the findings about them. Pure.

Levels: error, the old tool would refuse the file at this line; warning, the result behaves differently from the old
tool or from what the line says; note, nothing is lost.
"""

from __future__ import annotations

import re

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, NOTE, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

REFUSED = "old-refused"
MEANING = "old-meaning"
DIFFERENT = "carried-differently"
LOST = "not-carried"
OPEN = "needs-an-answer"
UNUSED = "old-unused"
KEPT = "kept-as-keywords"

_SECRET = re.compile(r"^(\s*(?:passwd|secret)\s*=\s*).*|^(\s*\d+\s+(?:md5|sha1)\s+).*", re.IGNORECASE | re.DOTALL)


def without_secret(line: str) -> str:
    """The line with its password or key masked."""
    return _SECRET.sub(lambda match: (match[1] or match[2]) + "********", line)


class RefusedError(Exception):
    """The old tool would refuse the file; the finding has been added already."""


class Source:
    """One file. Lines are counted from 1. Lines with passwords and keys are never shown."""

    def __init__(self, file: str, text: str, findings: list[Finding]) -> None:
        """findings: the list to which findings about this file are added."""
        self.file = file
        self.text = text
        self.lines = text.split("\n")
        self.findings = findings

    def _add_finding(self, level: str, code: str, line: int, message: str, remedy: str) -> None:
        source_line = self.lines[line - 1].rstrip("\r") if 0 < line <= len(self.lines) else ""
        source_line = without_secret(source_line)
        column = len(source_line) - len(source_line.lstrip()) + 1
        self.findings.append(Finding(level, code, message, remedy, self.file, line, column, source_line))

    def strip_line_ends(self, tool: str) -> None:
        """Remove the spaces and carriage returns that an editor has left at the ends of lines, with a note."""
        stripped = [line.rstrip() for line in self.lines]
        changed = [number for number, line in enumerate(self.lines, 1) if line != stripped[number - 1]]
        if not changed:
            return
        what = "a carriage return (CRLF)" if self.lines[changed[0] - 1].endswith("\r") else "a space or tab"
        others = f", and {format_count(len(changed) - 1, 'more line')} with white space" if changed[1:] else ""
        remedy = f"{tool} does not accept that in every line: check that this is the file in use"
        self.note(UNUSED, changed[0], f"the line ends with {what}{others}; the conversion ignores that", remedy)
        self.lines = stripped

    def refuse(self, line: int, message: str, remedy: str = "", *, code: str = REFUSED) -> RefusedError:
        """Add an error: the old tool would refuse the file at this line. Returns the exception to raise."""
        self._add_finding(ERROR, code, line, message, remedy)
        return RefusedError(message)

    def warn(self, code: str, line: int, message: str, remedy: str = "") -> None:
        """Add a warning: the result differs from the old tool, or from what the line seems to mean."""
        self._add_finding(WARNING, code, line, message, remedy)

    def note(self, code: str, line: int, message: str, remedy: str = "") -> None:
        """Add a note: nothing is lost."""
        self._add_finding(NOTE, code, line, message, remedy)
