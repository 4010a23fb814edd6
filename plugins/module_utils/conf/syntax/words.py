# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Splits a line into words like keepalived, and quotes words so that they are split in the same way again.

A plain word ends at a blank or a double quote. "..." is one word, without escapes. The arguments of a script are split
like in a shell, with both kinds of quotes and with backslash escapes.
"""

from __future__ import annotations

import re

from ...text import from_octets, octets

_WORD = re.compile(r'"([^"]*)"?|[^ \t\f\n\r\v"]+')
_PLAIN = re.compile(r"[A-Za-z0-9_./:,+=^*?<>()\[\]|&;%-][A-Za-z0-9_./:,+=^*?<>()\[\]|&;%@~-]*\Z")
_SAFE_ARGUMENT = re.compile(r"[A-Za-z0-9_./:,+=@%-]+\Z")
_BUILTIN = re.compile(r"\$\{_|\$_")
_ESCAPES = {"a": "\a", "b": "\b", "E": "\033", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v"}
_BLANK = " \t\f\n\r\v"
_UNWRITABLE = '"\n\r\0'
_HEX = "0123456789abcdefABCDEF"
_OCTAL = "01234567"
_APOSTROPHE = "'" + "\"'" * 6
"""In a script's argument. keepalived up to 2.3.1 replaces escapes twice, so that an escaped apostrophe ends the quotes.
All versions remove quotes twice, so this is a shell's '"'"' with each double quote quoted in the same way."""


def split(text: str) -> list[str]:
    """The words of a line, without their quotes."""
    # str.split also splits at other white space than keepalived does, but none of that is printable
    if '"' not in text and text.isprintable():
        return text.split()
    return [match.group(1) if match.group(1) is not None else match.group() for match in _WORD.finditer(text)]


def offsets(text: str) -> list[int]:
    """The start of each word, counted from 0. A quoted word starts at its quote."""
    return [match.start() for match in _WORD.finditer(text)]


def quoted(word: str) -> str:
    """A word for the file, with quotes if necessary.

    Raises ValueError if keepalived's syntax cannot express it: a double quote, a line break, a backslash at the end, or
    the name of a builtin variable as plain text.
    """
    if _PLAIN.match(word) and not word.startswith(("include", "{", "}")):
        return word
    if word.endswith("\\") or _BUILTIN.search(word) or any(char in word for char in _UNWRITABLE):
        raise ValueError(f"{word!r} cannot be written in keepalived.conf")
    return f'"{word}"'


def split_script(text: str) -> list[str]:
    """The words of a line with a script, with both kinds of quotes. Escapes are kept. Raises ValueError for an open
    quote."""
    return _cut(text, escapes=False)


def split_command(text: str) -> list[str]:
    """The arguments in a quoted script, with escapes replaced. Raises ValueError for an open quote or a final
    backslash."""
    return _cut(text, escapes=True)


def _cut(text: str, *, escapes: bool) -> list[str]:
    words: list[str] = []
    word: list[str] = []
    quote, open_word, at, size = "", False, 0, len(text)
    while at < size:
        char = text[at]
        at += 1
        if char == "\\":
            open_word = True
            if at >= size:
                raise ValueError("nothing follows the backslash")
            piece, at = _escape(text, at) if escapes else ("\\" + text[at], at + 1)
            word.append(piece)
        elif quote:
            if char == quote:
                quote = ""
            else:
                word.append(char)
        elif char in "\"'":
            quote, open_word = char, True
        elif char in _BLANK:
            if open_word:
                words.append("".join(word))
            word, open_word = [], False
        else:
            open_word = True
            word.append(char)
    if quote:
        raise ValueError(f"the string has no closing {quote}")
    if open_word:
        words.append("".join(word))
    if escapes and "\\" in text:  # escapes are bytes: several can form one character, and a NUL ends the word
        return [from_octets(octets(raw.partition("\0")[0])) for raw in words]
    return words


def _escape(text: str, at: int) -> tuple[str, int]:
    char = text[at]
    following = text[at + 1 : at + 2]
    if char == "x" and following and following in _HEX:
        digits = following + (text[at + 2] if text[at + 2 : at + 3] and text[at + 2] in _HEX else "")
        return _byte(int(digits, 16)), at + 1 + len(digits)
    if char == "c" and following:
        return chr(ord(following) & 0x1F), at + 2
    if char in _OCTAL:
        end = at + 1
        while end < at + 3 and text[end : end + 1] and text[end] in _OCTAL:
            end += 1
        return _byte(int(text[at:end], 8) & 0xFF), end
    return _ESCAPES.get(char, char), at + 1


def _byte(number: int) -> str:
    """The text for one escaped byte, which can be a part of a character."""
    return chr(number) if number < 0x80 else chr(0xDC00 + number)


def command(argv: tuple[str, ...]) -> str:
    """The text of a script with its arguments for the file. Raises ValueError for an empty command or a NUL."""
    if not argv or any("\0" in argument for argument in argv):
        raise ValueError(f"{argv!r} is not a valid command")
    parts = [argument if _SAFE_ARGUMENT.match(argument) else f"'{_escaped(argument)}'" for argument in argv]
    text = " ".join(parts)
    return text if len(parts) == 1 and text == argv[0] else f'"{text}"'


def _escaped(argument: str) -> str:
    pieces = []
    for char, following in zip(argument, argument[1:] + " "):
        if char == "'":
            pieces.append(_APOSTROPHE)
        elif char in '"$\\' or not char.isprintable():
            # keepalived 2.2.7 would take a third hexadecimal digit as a part of the escape.
            form = "\\{:03o}" if following in _HEX else "\\x{:02x}"
            pieces += [form.format(byte) for byte in octets(char)]
        else:
            pieces.append(char)
    return "".join(pieces)
