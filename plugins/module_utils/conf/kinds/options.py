# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lines with options as `word value word value`: addresses, routes and rules in the syntax of ip(8)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Callable

from ..findings import InvalidValue
from ..syntax.words import quoted


class Option:
    """One option: its name and older names, its attribute, and how its value is read and written."""

    __slots__ = ("attribute", "flag", "lockable", "longest", "read", "word", "words", "write")

    def __init__(
        self,
        word: str,
        attribute: str,
        also: tuple[str, ...] = (),
        *,
        flag: bool = False,
        longest: int = 0,
        lockable: bool = False,
        read: Callable[[str], Any] | None = None,
        write: Callable[[Any], str] = quoted,
    ) -> None:
        self.word, self.attribute, self.words = word, attribute, (word, *also)
        self.flag, self.longest, self.lockable, self.read, self.write = flag, longest, lockable, read, write


def read_value(option: Option, words: Sequence[str], at: int) -> Any:
    """The value of the option at words[at - 1]. Raises InvalidValue with the position of the word."""
    if at >= len(words):
        raise InvalidValue(f"{option.word} needs a value", code="missing-value", word=at - 1)
    word = words[at]
    if option.longest and len(word) > option.longest:
        raise InvalidValue(f"'{word}' is longer than {option.longest} characters", code="too-long", word=at)
    if option.read is None:
        return word
    try:
        return option.read(word)
    except InvalidValue as bad:
        bad.word = at
        raise


def read_options(words: Sequence[str], start: int, table: Mapping[str, Option]) -> dict[str, Any]:
    """The attributes from the options that start at words[start]. Raises InvalidValue for an unknown or repeated
    option."""
    parts: dict[str, Any] = {}
    at = start
    while at < len(words):
        option = table.get(words[at])
        if option is None:
            bad = unknown_option(words[at], table, at)
            bad.instead = [*words[:at], *words[at + 1 :]]
            raise bad
        if option.attribute in parts:
            bad = InvalidValue(
                f"{option.word} is given twice", "the last one is used", code="duplicate-option", word=at
            )
            first = next(place for place, word in enumerate(words) if place >= start and word in option.words)
            bad.instead = [*words[:first], *words[first + (1 if option.flag else 2) :]]
            raise bad
        if option.flag:
            parts[option.attribute] = True
        else:
            at += 1
            parts[option.attribute] = read_value(option, words, at)
        at += 1
    return parts


def unknown_option(word: str, table: Iterable[str], at: int) -> InvalidValue:
    """The error for an unknown option."""

    def help_text() -> str:
        from ..suggest import nearest  # noqa: PLC0415 - only a mistake needs it

        suggestion = nearest(word, tuple(table))
        return f"did you mean '{suggestion}'?" if suggestion else f"one of {', '.join(table)}"

    return InvalidValue(f"'{word}' is not known here", help_text, code="unknown-option", word=at)


def write_options(value: object, options: Iterable[Option]) -> list[str]:
    """The words for all options that are set in a value. Raises ValueError."""
    parts = []
    for option in options:
        item = getattr(value, option.attribute)
        if item is None or (option.flag and not item):
            continue
        parts.append(option.word)
        if not option.flag:
            if option.longest and len(item) > option.longest:
                raise ValueError(f"{item!r} is longer than {option.longest} characters")
            parts.append(option.write(item))
    return parts
