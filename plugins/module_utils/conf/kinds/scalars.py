# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The kinds of single values: how they are parsed from the words after a keyword, and how they are written.

A kind has a range and a format, but no information about blocks or positions. Mistakes are raised as
findings.InvalidValue with the position of the wrong word. blocks.py has the kinds of blocks, and lines.py those of
lines with several parts. Long because it contains all kinds of single values, with a few lines for each.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import lru_cache
from ipaddress import IPv4Address, IPv6Address
from typing import Any, TypeVar

from ..findings import InvalidValue, SuspectValue
from ..syntax.words import quoted

_INTEGER = re.compile(r"[+-]?[0-9]+\Z")
_DECIMAL = re.compile(r"\+?(?:[0-9]+\.?[0-9]*|\.[0-9]+)\Z")
_IPV4 = re.compile(r"(?:(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(?:\.(?!\Z)|\Z)){4}\Z")
_TRUE = ("true", "on", "yes")
_FALSE = ("false", "off", "no")
_T = TypeVar("_T")
FOREVER = 4294967295


class Kind:
    """How the words after a keyword are converted to a value and back.

    raw: `read` gets the whole text after the keyword, not single words (for scripts). listed: the items are in a block,
    one in each line. shape: the format in the documentation. first: if the line is repeated, the first one applies.
    public_words: for a secret keyword, a regular expression for the words before the secret that can be shown.
    """

    raw = False
    listed = False
    names = False
    first = False
    public_words = ""
    block: type | None = None
    value_class: Any = None
    shape = ""

    def read(self, words: Sequence[str]) -> Any:
        """The value from the words after the keyword. Raises InvalidValue."""
        raise NotImplementedError

    def write(self, value: Any) -> str:
        """The text of a value after the keyword, '' if there is none. Raises ValueError."""
        raise NotImplementedError


def first_word(words: Sequence[str], description: str) -> str:
    """The first word after the keyword. Raises InvalidValue if there is none."""
    if not words:
        raise InvalidValue(f"needs {description}", code="missing-value", word=0)
    return words[0]


def check_extra(words: Sequence[str], max_words: int, value: _T) -> _T:
    """The value, or a SuspectValue if there are further words, which keepalived ignores."""
    if len(words) > max_words:
        raise SuspectValue(
            value,
            f"'{words[max_words]}' is ignored",
            "remove it, or put the whole text in quotes if this word is part of it"
            if isinstance(value, str)
            else "remove it",
            code="extra-words",
            word=max_words + 1,
        )
    return value


@lru_cache(maxsize=256)  # a long file repeats a few ports
def integer(word: str, low: int, high: int) -> int:
    """A decimal number in a range. Raises InvalidValue."""
    if not _INTEGER.match(word) or len(word) > 21:
        expected = f"a number from {low} to {high}"
        raise InvalidValue(
            f"'{word}' is not a whole number", lambda: _number_help(word, expected, (low, high)), code="not-a-number"
        )
    number = int(word)
    if not low <= number <= high:
        raise InvalidValue(f"{number} is out of range", f"a number from {low} to {high}", code="out-of-range")
    return number


def _number_help(word: str, expected: str, limits: tuple[float, float], scale: float = 0) -> str:
    from ..suggest import instead_of_number  # noqa: PLC0415 - only a mistake needs it

    return instead_of_number(word, expected, scale, limits)


def _address_help(word: str, with_port: bool) -> str:
    from ..suggest import instead_of_address  # noqa: PLC0415 - only a mistake needs it

    return instead_of_address(word, with_port=with_port)


def address(word: str, family: int = 0, *, with_port: bool = False) -> str:
    """The word, if it is a valid IPv4 or IPv6 address. Raises InvalidValue. with_port: a port can follow it."""
    if _IPV4.match(word):
        if family == 6:
            raise InvalidValue(f"'{word}' is not an IPv6 address", code="bad-address")
        return word
    if ":" in word and family != 4:
        try:
            IPv6Address(word.partition("%")[0])
        except ValueError:
            pass
        else:
            return word
    kind = {4: "an IPv4", 6: "an IPv6"}.get(family, "an IP")
    raise InvalidValue(f"'{word}' is not {kind} address", lambda: _address_help(word, with_port), code="bad-address")


def is_valid_address(word: str) -> bool:
    """Whether `address` accepts the word."""
    try:
        address(word)
    except InvalidValue:
        return False
    return True


def is_ipv6(word: str) -> bool:
    """Whether an address as written is IPv6."""
    return ":" in word


class Flag(Kind):
    """A keyword without a value. It is true if the keyword is present."""

    def read(self, words: Sequence[str]) -> bool:
        return check_extra(words, 0, True)

    def write(self, value: object) -> str:
        if value is not True:
            raise ValueError(f"{value!r}: a flag can only be present")
        return ""


class OnOff(Kind):
    """A truth value. The keyword alone means true."""

    shape = "[true|false]"

    def read(self, words: Sequence[str]) -> bool:
        if not words:
            return True
        if words[0] in _TRUE or words[0] in _FALSE:
            return check_extra(words, 1, words[0] in _TRUE)
        raise InvalidValue(
            f"'{words[0]}' is neither true nor false", "one of true, on, yes, false, off, no", code="not-a-truth-value"
        )

    def write(self, value: object) -> str:
        return "" if value is True else "false"


class Int(Kind):
    """A whole number in a range. bare: the value if the keyword has no number."""

    def __init__(self, low: int, high: int, *, bare: int | None = None) -> None:
        self.low, self.high, self.bare = low, high, bare
        self.shape = f"{low}..{high}"

    def read(self, words: Sequence[str]) -> int:
        if not words and self.bare is not None:
            return self.bare
        return check_extra(words, 1, integer(first_word(words, "a number"), self.low, self.high))

    def write(self, value: int) -> str:
        if value == self.bare and not self.low <= value <= self.high:
            return ""
        if not self.low <= value <= self.high:
            raise ValueError(f"{value!r} is not between {self.low} and {self.high}")
        return str(value)


class IntOrPercent(Int):
    """A whole number in a range, or a whole percentage. The value of that is its text, such as '50%'; 0% is 0."""

    def __init__(self, low: int, high: int) -> None:
        super().__init__(low, high)
        self.shape += "|0..100%"

    def read(self, words: Sequence[str]) -> Any:
        word = first_word(words, "a number or a percentage")
        if (words[1:2] and words[1] == "%") or word.endswith(" %"):
            raise InvalidValue(
                "a percentage must not contain a space", f"write {word.rstrip(' %')}%", code="not-a-number"
            )
        if not word.endswith("%"):
            return super().read(words)
        percent = integer(word[:-1], 0, 100)
        return check_extra(words, 1, f"{percent}%" if percent else 0)

    def write(self, value: int | str) -> str:
        if not isinstance(value, str):
            return super().write(value)
        if not re.fullmatch("([1-9][0-9]?|100)%", value):
            raise ValueError(f"{value!r} is not between 1% and 100%")
        return value


class Seconds(Kind):
    """A duration in seconds with at most six decimals. The value is a float."""

    scale = 1

    def __init__(self, low: float, high: float = 4294967.295, *, zero_is_default: bool = False) -> None:
        self.low, self.high, self.zero_is_default = low, high, zero_is_default
        self.shape = f"{plain_number(low)}..{plain_number(high)} s"

    def read(self, words: Sequence[str]) -> float:
        word = first_word(words, "a number of seconds")
        if not _DECIMAL.match(word) or len(word) > 30:
            scale, expected, limits = self.scale, self.shape, (self.low, self.high)
            raise InvalidValue(
                f"'{word}' is not a duration", lambda: _number_help(word, expected, limits, scale), code="not-a-number"
            )
        number = round(float(word) / self.scale, 6)
        if self.zero_is_default and not number:
            # The file that distributions install contains this 0. keepalived refuses it, and its default is no delay.
            suspect = SuspectValue(
                None, "keepalived does not accept 0", "remove the line: the default is no delay", code="zero-ignored"
            )
            suspect.level = "note"
            raise suspect
        if not self.low <= number <= self.high:
            raise InvalidValue(f"{word} is out of range", f"{self.shape}", code="out-of-range")
        if len(word.partition(".")[2]) > 6:
            raise SuspectValue(
                number, f"'{word}' has more than six decimals", "it is rounded", code="too-many-decimals"
            )
        return check_extra(words, 1, number)

    def write(self, value: float) -> str:
        if not self.low <= value <= self.high:
            raise ValueError(f"{value!r} is not between {self.low} and {self.high}")
        return plain_number(value * self.scale)


class Milliseconds(Seconds):
    """A duration written in milliseconds with at most three decimals. The value is a float of seconds."""

    scale = 1000

    def __init__(self, low: float, high: float) -> None:
        super().__init__(low / 1000, high / 1000)
        self.shape = f"{plain_number(low)}..{plain_number(high)} ms"


def plain_number(value: float) -> str:
    """The text of a number without an exponent and without unnecessary zeros."""
    return f"{value:.6f}".rstrip("0").rstrip(".")


class Word(Kind):
    """One word (or one string in double quotes)."""

    shape = "WORD"

    def __init__(self, longest: int = 0) -> None:
        self.longest = longest

    def read(self, words: Sequence[str]) -> str:
        word = first_word(words, "a value")
        if not word:
            raise SuspectValue(None, "the value is empty", "remove the line", code="empty-value")
        if self.longest and len(word) > self.longest:
            raise InvalidValue(f"'{word}' is longer than {self.longest} characters", code="too-long")
        return check_extra(words, 1, word)

    def write(self, value: str) -> str:
        if not value or (self.longest and len(value) > self.longest):
            raise ValueError(f"{value!r} is empty or too long")
        return quoted(value)


class OptionalWord(Word):
    """One word, or none: the empty string."""

    shape = "[WORD]"

    def read(self, words: Sequence[str]) -> str:
        return super().read(words) if words else ""

    def write(self, value: str) -> str:
        return super().write(value) if value else ""


class Words(Kind):
    """Several words. The value is a tuple."""

    shape = "WORD..."

    def __init__(self, min_count: int, max_count: int, longest: int = 0) -> None:
        self.min_count, self.max_count, self.longest = min_count, max_count, longest

    def read(self, words: Sequence[str]) -> tuple[str, ...]:
        if len(words) < self.min_count:
            first_word((), "a value")
        for number, word in enumerate(words[: self.max_count]):
            if self.longest and len(word) > self.longest:
                raise InvalidValue(
                    f"'{word}' is longer than {self.longest} characters", code="too-long", word=number + 1
                )
        return check_extra(words, self.max_count, tuple(words[: self.max_count]))

    def write(self, value: tuple[str, ...]) -> str:
        if not self.min_count <= len(value) <= self.max_count:
            raise ValueError(f"{value!r} must have {self.min_count} to {self.max_count} words")
        return " ".join(quoted(word) for word in value)


class Numbers(Kind):
    """Several whole numbers. The value is a tuple."""

    shape = "NUMBER..."

    def __init__(self, low: int, high: int, min_count: int = 1, max_count: int = 1024) -> None:
        self.low, self.high, self.min_count, self.max_count = low, high, min_count, max_count

    def read(self, words: Sequence[str]) -> tuple[int, ...]:
        if len(words) < self.min_count:
            first_word((), "a number" if self.min_count == 1 else f"{self.min_count} numbers")
        numbers = []
        for position, word in enumerate(words[: self.max_count]):
            try:
                numbers.append(integer(word, self.low, self.high))
            except InvalidValue as bad:
                bad.word = position + 1
                raise
        return check_extra(words, self.max_count, tuple(numbers))

    def write(self, value: tuple[int, ...]) -> str:
        return " ".join(str(number) for number in value)


class Choice(Kind):
    """One of several words. bare: the value if the keyword is alone. fold: ignore upper and lower case. other: old
    names."""

    def __init__(
        self,
        choices: tuple[str, ...],
        *,
        bare: str | None = None,
        fold: bool = False,
        other: tuple[tuple[str, str], ...] = (),
    ) -> None:
        self.choices, self.bare, self.fold = choices, bare, fold
        self.other = dict(other)
        self.shape = f"[{'|'.join(choices)}]" if bare is not None else "|".join(choices)

    def read(self, words: Sequence[str]) -> str:
        if not words and self.bare is not None:
            return self.bare
        word = first_word(words, f"one of {', '.join(self.choices)}")
        if word in self.choices:
            return check_extra(words, 1, word)
        if self.fold and word.upper() in self.choices:
            return check_extra(words, 1, word.upper())
        if word in self.other:
            suggestion = self.other[word]
            suspect = SuspectValue(
                suggestion, f"'{word}' is an old name for {suggestion}", f"write {suggestion}", code="legacy-value"
            )
            suspect.level = "note"
            raise suspect
        raise InvalidValue(
            f"'{word}' is not known here", lambda: _choice_help(word, self.choices), code="unknown-value"
        )

    def write(self, value: object) -> str:
        if value == self.bare:
            return ""
        if value not in self.choices:
            raise ValueError(f"{value!r} is not one of {', '.join(self.choices)}")
        return str(value)


def _choice_help(word: str, choices: tuple[str, ...]) -> str:
    from ..suggest import nearest  # noqa: PLC0415 - only a mistake needs it

    suggestion = nearest(word, choices)
    if suggestion and len(word) < 3 and suggestion.lower() != word.lower():  # half of such a word is no resemblance
        suggestion = None
    help_text = f"one of {', '.join(choices)}"
    return f"did you mean '{suggestion}'? ({help_text})" if suggestion else help_text


class Address(Kind):
    """An IP address. family: 4, 6 or 0 for either."""

    shape = "ADDRESS"

    def __init__(self, family: int = 0, *, multicast: bool = False) -> None:
        self.family, self.multicast = family, multicast

    def read(self, words: Sequence[str]) -> str:
        word = address(first_word(words, "an address"), self.family)
        if self.multicast and not _is_multicast(word):
            raise InvalidValue(f"{word} is not a multicast address", code="not-multicast")
        return check_extra(words, 1, word)

    def write(self, value: str) -> str:
        try:
            return address(value, self.family)
        except InvalidValue as bad:
            raise ValueError(bad.message) from None


def _is_multicast(word: str) -> bool:
    return IPv6Address(word.partition("%")[0]).is_multicast if is_ipv6(word) else IPv4Address(word).is_multicast


class GranularityLine(Kind):
    """A netmask (IPv4) or a prefix length (IPv6)."""

    shape = "NETMASK|1..128"

    def read(self, words: Sequence[str]) -> str:
        word = first_word(words, "a netmask or a prefix length")
        if "." not in word:
            integer(word, 1, 128)
            return check_extra(words, 1, word)
        return check_extra(words, 1, address(word, 4))

    def write(self, value: str) -> str:
        return str(self.read((value,)))


class HexBytes(Kind):
    """Bytes as hexadecimal digits, optionally with blanks. wild: x matches any digit. bare: the value can be empty."""

    shape = "HEX..."

    def __init__(self, *, bare: bool = False, wild: bool = False) -> None:
        self.bare = bare
        self.digits = "0123456789abcdefx" if wild else "0123456789abcdef"

    def read(self, words: Sequence[str]) -> str:
        if not words and self.bare:
            return ""
        pieces = first_word(words, "hexadecimal digits").lower().split()
        values = []
        for piece in pieces:
            for char in piece:
                if char not in self.digits:
                    raise InvalidValue(f"'{char}' is not a hexadecimal digit", code="not-hexadecimal")
            # a single digit is a separate byte
            values.append(piece if len(piece) % 2 == 0 else f"{piece[:-1]}0{piece[-1]}")
        if not values:
            raise InvalidValue("the value is empty", code="empty-value")
        return check_extra(words, 1, "".join(values))

    def write(self, value: str) -> str:
        if not value and self.bare:
            return ""
        if len(value) % 2 or not value or any(char not in self.digits for char in value):
            raise ValueError(f"{value!r} does not consist of pairs of lower-case hexadecimal digits")
        return str(value)


class Ranges(Kind):
    """Numbers and ranges of them. The value is a tuple of (first, last). noun: what a number is."""

    noun, low, high, example = "", 0, 0, ""

    def read(self, words: Sequence[str]) -> tuple[tuple[int, int], ...]:
        first_word(words, f"a {self.noun}")
        ranges = []
        for number, word in enumerate(words):
            bounds = self._read_range(word)
            if bounds is None:
                is_list = all(map(self._read_range, word.removesuffix(",").split(",")))
                valid = f"{self.low} to {self.high}, {self.example}"
                help_text = f"write {word.replace(',', ' ').strip()}" if is_list else valid
                raise InvalidValue(f"'{word}' is not a valid {self.noun} or range", help_text, word=number + 1)
            if bounds[0] > bounds[1]:
                raise InvalidValue(f"the range {word} is backwards", f"{bounds[1]}-{bounds[0]}", word=number + 1)
            ranges.append(bounds)
        return tuple(ranges)

    def _read_range(self, word: str) -> tuple[int, int] | None:
        first, dash, last = word.partition("-")
        try:
            return integer(first, self.low, self.high), integer(last if dash else first, self.low, self.high)
        except InvalidValue:
            return None

    def write(self, value: tuple[tuple[int, int], ...]) -> str:
        return " ".join(str(low) if low == high else f"{low}-{high}" for low, high in value)


class StatusCodes(Ranges):
    """HTTP status codes and ranges of them."""

    shape = "CODE[-CODE]..."
    noun, low, high, example = "status code", 100, 599, "200-299"


class Ports(Ranges):
    """Ports and ranges of them."""

    shape = "PORT[-PORT]..."
    noun, low, high, example = "port", 1, 65535, "10000-20000"


class InitFileLine(Kind):
    """init_file [VALUE] [overwrite]. The value is the tuple of the words."""

    shape = "[NUMBER] [overwrite]"

    def read(self, words: Sequence[str]) -> tuple[str, ...]:
        for number, word in enumerate(words[:2]):
            if word != "overwrite":
                try:
                    integer(word, -0x80000000, 0x7FFFFFFF)
                except InvalidValue as bad:
                    bad.word = number + 1
                    raise
        return check_extra(words, 2, tuple(words[:2]))

    def write(self, value: tuple[str, ...]) -> str:
        return " ".join(value)
