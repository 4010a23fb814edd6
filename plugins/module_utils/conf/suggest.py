# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Suggests corrections for mistyped words."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from typing import NamedTuple

NO_SUCH_VARIABLE = "no such variable is defined; next to other characters, its name needs braces: ${NAME}"
_MAX_WORD_LENGTH = 64
_HIGHEST_PORT = 65535
_UNIT = re.compile(r"(\d+(?:\.\d+)?)(us|ms|s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)\Z", re.IGNORECASE)
_IN_SECONDS = {"u": 0.000001, "s": 1, "m": 60, "h": 3600, "d": 86400}
_IPV4 = re.compile(r"(?:(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(?:\.(?!\Z)|\Z)){4}\Z")
_IPV6 = re.compile(r"(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f.]*\Z")
_BRACKETS = re.compile(r"\[([0-9A-Fa-f:.]+)\](?::([0-9]+))?\Z")
_HOST = re.compile(r"(?=.*[A-Za-z])[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?\Z")
_STRING = re.compile(r'"[^"]*"?')
_SUSPECT_CHARACTERS = {
    "\ufeff": ("a byte order mark", "save the file as UTF-8 without it"),
    **dict.fromkeys(
        "\u00a0\u2007\u202f\u3000\u2003\u2002\u2009", ("a special space character", "write an ordinary space")
    ),
    **dict.fromkeys("\u200b\u200c\u200d\u2060\u00ad", ("an invisible character", "remove it")),
    **dict.fromkeys("\u201c\u201d\u201e\u201f\u00ab\u00bb\u2018\u2019", ("a typographic quote", 'write "')),
    **dict.fromkeys("\u2010\u2011\u2012\u2013\u2014\u2212", ("a typographic dash", "write -")),
}


class SuspectCharacter(NamedTuple):
    """A character that looks like another one or is invisible: its position, its name, and how to fix it."""

    at: int
    name: str
    help: str


def nearest(word: str, candidates: Iterable[str]) -> str | None:
    """The most similar known word, if at most a third of the letters differ."""
    if len(word) > _MAX_WORD_LENGTH:
        return None
    folded = word.lower().replace("-", "_")
    best, best_distance = None, max(1, len(word) // 3) + 1
    for candidate in candidates:
        if abs(len(candidate) - len(word)) < best_distance:
            distance = _distance(folded, candidate.lower().replace("-", "_"), best_distance)
            if distance < best_distance:
                best, best_distance = candidate, distance
    return best


def _distance(left: str, right: str, limit: int) -> int:
    """The Damerau distance (insertions, deletions, substitutions and swaps of neighbours), but at most `limit`."""
    before: list[int] = []
    previous = list(range(len(right) + 1))
    for row, char in enumerate(left, 1):
        current = [row]
        for column, other in enumerate(right, 1):
            cost = min(previous[column] + 1, current[-1] + 1, previous[column - 1] + (char != other))
            if row > 1 and column > 1 and char == right[column - 2] and left[row - 2] == other:
                cost = min(cost, before[column - 2] + 1)
            current.append(cost)
        if min(current) >= limit:
            return limit
        before, previous = previous, current
    return min(previous[-1], limit)


def odd_character(text: str) -> SuspectCharacter | None:
    """The first suspicious character outside quotes."""
    bare = _STRING.sub(lambda match: " " * len(match.group()), text)
    for at, char in enumerate(bare):
        if char in _SUSPECT_CHARACTERS:
            name, remedy = _SUSPECT_CHARACTERS[char]
            return SuspectCharacter(at, f"{name} (U+{ord(char):04X})", remedy)
    return None


def instead_of_number(word: str, expected: str, scale: float = 0, limits: tuple[float, float] = (0, math.inf)) -> str:
    """A help text for a word that is not a number. expected: the range as text. limits: the range, in seconds for
    times. scale: the number of units in a second, for times."""

    def fits(number: float) -> bool:
        return limits[0] <= round(number / (scale or 1), 6) <= limits[1]

    if word.startswith("="):
        return f"remove the '=': {expected}"
    unit = _UNIT.match(word)
    if unit and scale:
        name = unit.group(2).lower()
        each = 0.001 if name == "ms" else _IN_SECONDS[name[0]]
        number = float(unit.group(1)) * each * scale
        if fits(number):
            plain = f"{number:.6f}".rstrip("0").rstrip(".")
            return f"write {plain}, without a unit: {expected}"
    if unit:
        return f"leave out the unit: {expected}"
    if re.match(r"[1-9]\d{0,2},\d{3}\Z", word):  # the comma can separate thousands or decimals
        return f"leave out the comma: {expected}" if scale or fits(int(word.replace(",", ""))) else expected
    if re.match(r"\d+,\d+\Z", word) and scale and fits(float(word.replace(",", "."))):
        return f"write {word.replace(',', '.')}"
    digits = word.rstrip(";,")
    return f"write {digits}" if digits != word and digits.isdecimal() and fits(float(digits)) else expected


def instead_of_keyword(word: str) -> str:
    """A help text for an unknown word that is not similar to any keyword."""
    if word.startswith("$"):
        return "a variable is set by $NAME=VALUE, without spaces; its name starts with a letter"
    if word.startswith(("//", "/*", "--", ";", "<!--")):
        return "a comment starts with # or !"
    return ""


def instead_of_address(word: str, *, with_port: bool = False) -> str:
    """A help text for a word that looks like an address but is not valid. with_port: a port can follow it."""
    if word.startswith("$"):
        return NO_SUCH_VARIABLE
    bracketed = _BRACKETS.match(word)
    if bracketed:
        where, port = bracketed.groups()
        return f"write {where} {port}, without brackets" if port and with_port else f"write {where}, without brackets"
    parts = word.split(".")
    if len(parts) == 4 and all(part.isdigit() and len(part) <= 3 for part in parts):
        plain = ".".join(str(int(part)) for part in parts)
        return (
            f"write {plain}, without leading zeros"
            if _IPV4.match(plain)
            else "each of the four numbers must be between 0 and 255"
        )
    if _HOST.match(word):
        return "host names are not resolved: write the address"
    where, colon, port = word.partition(":")
    if colon and _IPV4.match(where):
        if with_port and not (port.isdecimal() and float(port) <= _HIGHEST_PORT):
            return f"the port is a number up to {_HIGHEST_PORT}"
        return f"write {where} {port}, with a space before the port" if with_port else f"write {where}, without a port"
    where = word.partition("/")[0]
    if where != word and (_IPV4.match(where) or _IPV6.match(where)):
        return f"write {where}, without a prefix length"
    return "leave out the comma, and put one address per line" if word.endswith((",", ";")) else ""
