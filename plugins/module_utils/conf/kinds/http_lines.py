# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of what an HTTP check sends: its body and its headers. Quotes and escapes are those of `regex`.

No message quotes a part of a header, because a mistake may have put its secret anywhere in the line.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from ..findings import InvalidValue
from ..syntax.words import split_command
from .expressions import ExpressionWord
from .scalars import Kind, first_word
from .values import HttpHeader

_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]*\Z")
_CONTROL = re.compile(r"[\x00-\x08\x0a-\x1f\x7f]")
_NAME_AND_VALUE = re.compile(r"\s*([^\s:]*)[ \t:]*(.*)", re.DOTALL)
_FORM = 'write header NAME "VALUE"'


def _cut(text: str) -> list[str]:
    try:
        return split_command(text)
    except ValueError as wrong:
        raise InvalidValue(f"{wrong}", code="open-quote") from None


class EscapedText(ExpressionWord):
    """Any text, as a word or in double quotes, with backslash escapes."""

    shape = "TEXT"

    def read(self, words: Sequence[str]) -> str:
        """words: one string, the text after the keyword."""
        cut = _cut(words[0])
        if len(cut) > 1:
            raise InvalidValue("the text has several words", "put it in quotes", code="extra-words", word=2)
        if not first_word(cut, "a value"):
            raise InvalidValue("the value is empty", "remove the line", code="empty-value")
        return cut[0]


class HeaderLine(Kind):
    """The name of an HTTP header and its value (RFC 9110 5)."""

    raw = True
    shape = 'NAME "VALUE"'
    value_class = HttpHeader
    public_words = r"""(?:[ \t]+"?[^\s"'#!:=]+:?"?(?=[ \t]+[^\s#!]))?"""

    def read(self, words: Sequence[str]) -> HttpHeader:
        """words: one string, the text after the keyword."""
        cut = _cut(words[0])
        if len(cut) < 2:
            raise InvalidValue("needs a name and a value", _FORM, code="missing-value", word=0)
        if len(cut) > 2:
            raise InvalidValue("the value has several words", _FORM, code="extra-words", word=3)
        return _checked(HttpHeader(cut[0].removesuffix(":"), cut[1]))

    @staticmethod
    def read_field(text: str) -> HttpHeader:
        """A header from `Name: value`, without quotes and escapes. Raises InvalidValue."""
        match = _NAME_AND_VALUE.match(text)
        return _checked(HttpHeader(*(match.groups() if match else ("", ""))))

    def write(self, value: HttpHeader) -> str:
        try:
            return f"{_checked(value).name} {EscapedText().write(value.value)}"
        except InvalidValue as bad:
            raise ValueError(bad.message) from None


def _checked(header: HttpHeader) -> HttpHeader:
    if not _NAME.match(header.name):
        raise InvalidValue("this is not a valid header name", "a name consists of letters, digits and - _ .")
    if not header.value.strip(" \t"):
        raise InvalidValue("the value is empty", "give the header a value, or remove it", code="empty-value", word=2)
    if _CONTROL.search(header.value):
        raise InvalidValue("the value has a line break or another control character", "remove it", word=2)
    return header
