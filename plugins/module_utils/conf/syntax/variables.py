# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Replaces variables: $NAME and ${NAME} with one or more lines, and builtin ones such as ${_PWD} and ${_ENV NAME}.

`$NAME` ends at a blank, a comma, a closing parenthesis or the end of the line. Otherwise braces are needed. The
replaced text is processed again, so variables can contain other variables. Undefined variables are not replaced.

Repeats a text with ~SEQ(VAR, START, STEP, END), ~SEQx(...), ~LST(VAR, A, B) and ~LST({V, W}, {A, B}, ...).
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

_USE = re.compile(
    r"\$(?:\{([A-Za-z_][A-Za-z0-9_]*)((?:[ \t]+[A-Za-z0-9_]+)*)\}|([A-Za-z_][A-Za-z0-9_]*)(?=[ \t,)]|\Z))"
)
_OPEN = re.compile(r"\$\{[ \t]*([A-Za-z_][A-Za-z0-9_]*)[^}]*\}")
_MAX_REPLACEMENTS = 200
_MAX_LINE_LENGTH = 1022
_MAX_WORK = 20_000_000  # in characters: 40 for each line that can be generated


class RecursiveVariable(Exception):  # noqa: N818 - it is raised for the finding it becomes
    """A variable contains itself, or the line becomes longer than keepalived allows."""


class Variables:
    """The current definitions. Values are lists of expand.Line."""

    def __init__(self, environ: Mapping[str, str], instance: str) -> None:
        """instance: the name for @id lines, which is also the value of ${_INSTANCE}."""
        self.environ, self.instance = environ, instance
        self.directory = "."
        self._values: dict[str, tuple[list[Any], bool]] = {}
        self._random = 20011
        self._work = 0

    def define(self, name: str, lines: list[Any], *, multiline: bool = False) -> None:
        """Set a variable."""
        self._values[name] = (lines, multiline)

    def replace(self, line: Any) -> tuple[Any, list[Any]]:
        """The line with its variables replaced, and the further lines of a multi-line variable. Raises
        RecursiveVariable."""
        following: list[Any] = []
        at, rounds = 0, 0
        while True:
            match = _USE.search(line.text, at)
            if not match:
                return line, following
            rounds += 1
            self._work += len(line.text)
            if rounds > _MAX_REPLACEMENTS or len(line.text) > _MAX_LINE_LENGTH or self._work > _MAX_WORK:
                raise RecursiveVariable("a variable refers to itself, or the line becomes too long")
            value = self._value(match, len(line.text))
            if value is None:
                at = match.start() + 1
                continue
            first, further = value
            self._work += 8 * len(further)
            following = [*further, *following]
            start, end = match.span()
            if further and start == 0 and end == len(line.text):
                line = first
            else:
                columns = [*line.columns[:start], *[line.columns[start]] * len(first.text), *line.columns[end:]]
                line = line.__class__(line.text[:start] + first.text + line.text[end:], columns, line.place)
            at = start
            if first.text.lstrip(" \t").startswith("~"):
                # the variables in the text of a sequence are replaced in each repetition
                return line, following

    def text(self, text: str) -> str:
        """A plain text with its variables replaced. Used for the arguments of ~SEQ."""
        rounds = 0
        while rounds < _MAX_REPLACEMENTS:
            match = _USE.search(text)
            value = self._value(match, len(text)) if match else None
            if not match or value is None or value[1]:
                return text
            text = text[: match.start()] + value[0].text + text[match.end() :]
            rounds += 1
        raise RecursiveVariable("a variable refers to itself")

    def undefined(self, text: str) -> tuple[str, int, bool] | None:
        """(name, position, whether in quotes) of an undefined ${NAME}. One outside quotes comes first, as its braces
        open a block."""
        uses = [(one.group(1), one.start(), text.count('"', 0, one.start()) % 2 == 1) for one in _OPEN.finditer(text)]
        return min(uses, key=lambda one: one[2], default=None)

    def _value(self, match: re.Match[str], length: int) -> tuple[Any, list[Any]] | None:
        name = match.group(1) or match.group(3)
        held = self._values.get(name)
        if held is not None:
            lines, multiline = held
            if multiline and match.end() != length:
                return None
            return (lines[0], lines[1:]) if lines else (_Text(""), [])
        builtin = self._builtin(name, (match.group(2) or "").split())
        return None if builtin is None else (_Text(builtin), [])

    def _builtin(self, name: str, arguments: list[str]) -> str | None:
        if name == "_ENV" and len(arguments) == 1:
            return self.environ.get(arguments[0], "")
        if name == "_RANDOM" and len(arguments) <= 2 and all(word.isdigit() for word in arguments):
            low, high = ([0, 32767] + [int(word) for word in arguments])[-2:] if len(arguments) == 2 else (0, 32767)
            # The numbers need not be random, but the same file must give the same result each time.
            self._random = (self._random * 1103515245 + 12345) % 0x80000000
            return str(low + self._random % (high - low + 1)) if low <= high else None
        if arguments:
            return None
        fixed = {"_PWD": self.directory, "_INSTANCE": self.instance, "_HASH": "#", "_BANG": "!"}
        return fixed.get(name)


class _Text:
    """The value of a builtin variable, with the attributes of a line."""

    __slots__ = ("text",)

    def __init__(self, text: str) -> None:
        self.text = text


_SEQ = re.compile(r"~SEQ(x?)[ \t]*\([ \t]*([^ \t,){]+)[ \t]*,([^)]*)\)[ \t]*")
_LST = re.compile(r"~LST[ \t]*\(([^)]*)\)[ \t]*")
_GROUP = re.compile(r"[ \t]*(?:\{([^{}]*)\}|([^{},]*))[ \t]*(,|\Z)")
_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*\Z")
_MAX_REPEATS = 500_000


class WrongSequence(Exception):  # noqa: N818 - it is raised for the finding it becomes
    """A ~SEQ or ~LST is not valid."""


class Sequences(NamedTuple):
    """The values of the variables in each repetition, and the start of the repeated text."""

    values: Iterable[tuple[tuple[str, str], ...]]
    end: int

    @classmethod
    def read(cls, text: str, variables: Variables) -> Sequences:
        """The sequence at the start of a line. Raises WrongSequence."""
        return _numbers(text, variables) if text.startswith("~SEQ") else _list(text, variables)


def _numbers(text: str, variables: Variables) -> Sequences:
    match = _SEQ.match(text)
    if not match:
        raise WrongSequence("invalid ~SEQ syntax")
    hexadecimal, name, arguments = match.groups()
    if not _NAME.match(name):
        raise WrongSequence(f"'{name}' is not a valid variable name")
    numbers = []
    for word in variables.text(arguments).split(","):
        try:
            numbers.append(int(word.strip(), 0))
        except ValueError:
            raise WrongSequence(f"'{word.strip()}' is not a number") from None
    start, step, end = _bounds(numbers)
    if hexadecimal and min(start, end) < 0:
        raise WrongSequence("~SEQx does not support negative numbers")
    count = (end - start) // step + 1
    if count > _MAX_REPEATS:
        raise WrongSequence(f"it repeats {count} times, more than {_MAX_REPEATS}")
    form = "x" if hexadecimal else "d"
    return Sequences(
        (((name, format(value, form)),) for value in range(start, start + count * step, step)), match.end()
    )


def _bounds(numbers: list[int]) -> tuple[int, int, int]:
    if len(numbers) == 1:
        end = numbers[0]
        return (-1 if end < 0 else 1), (-1 if end < 1 else 1), end
    if len(numbers) == 2:
        start, end = numbers
        return start, (1 if start <= end else -1), end
    if len(numbers) == 3:
        start, step, end = numbers
        if step and not (start < end and step < 0) and not (start > end and step > 0):
            return start, step, end
        raise WrongSequence(f"steps of {step} do not lead from {start} to {end}")
    raise WrongSequence("one to three numbers are needed")


def _list(text: str, variables: Variables) -> Sequences:
    match = _LST.match(text)
    if not match:
        raise WrongSequence("invalid ~LST syntax")
    groups = _groups(variables.text(match.group(1)))
    names = groups[0]
    if len(groups) < 2 or not all(_NAME.match(name) for name in names):
        raise WrongSequence("~LST needs a variable (or several in braces) and values")
    rounds = []
    for values in groups[1:]:
        if len(values) > len(names):
            raise WrongSequence(f"{len(values)} values for {len(names)} variables")
        padded = values + [""] * (len(names) - len(values))
        rounds.append(tuple(zip(names, padded)))
    return Sequences(rounds, match.end())


def _groups(text: str) -> list[list[str]]:
    groups = []
    at = 0
    while True:
        match = _GROUP.match(text, at)
        if not match:
            raise WrongSequence("braces and commas do not match")
        inner, word, comma = match.groups()
        groups.append([part.strip() for part in inner.split(",")] if inner is not None else [word.strip()])
        at = match.end()
        if not comma:
            return groups
