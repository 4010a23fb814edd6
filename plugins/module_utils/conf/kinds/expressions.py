# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

r"""Reads and writes regular expressions in the file, where keepalived removes one level of backslashes.

In the file, \d means the letter d, and \\d means a digit. See lib/parser.c, alloc_strvec_quoted_escaped, in every
release with `regex`.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from ...text import octets
from ..findings import InvalidValue, SuspectValue
from ..syntax.words import split_command
from .scalars import Kind, first_word

_ESCAPED = re.compile(r"\\(?:([0-7]{3}|x[0-9A-Fa-f]|[\\\"'nrtfa])|.)")  # in the group what both understand alike
_SAFE = re.compile(r"[A-Za-z0-9_./:,+=^*?-]+\Z")


class ExpressionWord(Kind):
    """A word or quoted string as bytes. Bytes that are not valid UTF-8 are kept."""

    raw = True
    shape = "WORD"

    def read(self, words: Sequence[str]) -> str:
        """words: one string, the text after the keyword."""
        text = words[0]
        try:
            cut = split_command(text)
        except ValueError as wrong:
            raise InvalidValue(f"{wrong}", code="open-quote") from None
        if len(cut) > 1:
            raise InvalidValue(
                "keepalived does not accept an expression of several words",
                "put it in quotes",
                code="extra-words",
                word=2,
            )
        value = first_word(cut, "a value")
        if not value:
            raise SuspectValue(None, "the value is empty", "remove the line", code="empty-value")
        lost = [match.group() for match in _ESCAPED.finditer(text) if match.group(1) is None]
        if lost:
            raise SuspectValue(
                value,
                f"the expression is read as {value!a}, because '{lost[0]}' is an escape sequence in this file",
                f"write \\{lost[0]}",
                code="lost-backslash",
            )
        return value

    def write(self, value: str) -> str:
        if not value or "\0" in value:
            raise ValueError(f"{value!a} is empty or contains a NUL character")
        if _SAFE.match(value) and not value.startswith("include"):
            return str(value)
        return f'"{"".join(map(_escape_character, value, value[1:] + " "))}"'


def _escape_character(char: str, following: str) -> str:
    if char == "\\":
        return "\\\\"
    variable = char == "$" and (following.isalnum() or following in "_{")
    if char != '"' and not variable and char.isprintable():
        return char
    return "".join(f"\\{byte:03o}" for byte in octets(char))
