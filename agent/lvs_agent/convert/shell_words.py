# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits a shell script into words and operators, and expands the variables in a word. Pure: nothing is executed.

What only a run can tell, such as the output of a command, becomes a text between two UNKNOWN characters.
"""

from __future__ import annotations

import glob
import re
from collections.abc import Mapping
from typing import NamedTuple

UNKNOWN = "\0"
MAX_WORDS = 4096
"""The most words that one word expands to."""
_SUBSTITUTION = r"\$\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)|`[^`]*`"
_VARIABLE = r"\$\{[^}]*\}|\$(?:[A-Za-z_]\w*|[\d@*#?$!])"
_QUOTED = rf"""'[^']*'|"(?:{_SUBSTITUTION}|\\.|[^"\\])*\""""
_TOKEN = re.compile(
    r"(?P<blank>[^\S\n]+|\\\n|#[^\n]*)|(?P<here><<-?[ \t]*(?P<quote>['\"\\]?)(?P<end>[\w.-]+)['\"]?)"
    r"|(?P<redirect>(?:&|\d*)(?:>>|>&|<&|<<<|>|<))|(?P<operator>\n|;;&?|;&|&&|\|\||[;&|()])"
    rf"""|(?P<word>(?:{_SUBSTITUTION}|\$\{{[^}}]*\}}|{_QUOTED}|\\.|[^\s;&|()<>'"`\\])+)""",
    re.DOTALL,
)
_PART = re.compile(rf"{_QUOTED}|{_SUBSTITUTION}|{_VARIABLE}|\\.|[^'\"$`\\]+|.", re.DOTALL)
_IN_QUOTES = re.compile(rf"{_SUBSTITUTION}|{_VARIABLE}|\\[\\$`\"\n]")
_REFERENCE = re.compile(r"\$\{?(\w+|[@*])(?:\[([@*]|\d+)\])?(?::?[-=]([^$`}]*))?\}?")
_BRACES = re.compile(r"(?<!\$)\{(?:(\d{1,9})\.\.(\d{1,9})|([^{},\s'\"]*(?:,[^{},\s'\"]*)+))\}")


class Token(NamedTuple):
    """kind: word, operator, redirect, or here for a here document, whose text is a quoted word."""

    kind: str
    text: str
    line: int


class ShellError(ValueError):
    """The script cannot be read at this line."""

    def __init__(self, line: int, message: str) -> None:
        super().__init__(message)
        self.line, self.message = line, message


def tokenize(text: str) -> list[Token]:
    """The tokens of a script, without comments. Raises ShellError."""
    tokens: list[Token] = []
    pending_heredocs: list[tuple[int, str, str]] = []
    position, line = 0, 1
    while position < len(text):
        match = _TOKEN.match(text, position)
        if match is None:
            raise ShellError(line, "a quote is not closed")
        kind = next(name for name in ("blank", "here", "redirect", "operator", "word") if match[name])
        if kind == "here":
            pending_heredocs.append((len(tokens), match["end"], match["quote"]))
        if kind != "blank":
            tokens.append(Token(kind, match[0], line))
        position, line = match.end(), line + match[0].count("\n")
        while pending_heredocs and match[0] == "\n":
            index, end, quote = pending_heredocs.pop(0)
            last = re.compile(rf"^\t*{re.escape(end)}[ \t]*$", re.MULTILINE).search(text, position)
            body = text[position : last.start() if last else len(text)].replace("'" if quote else '"', "")
            tokens[index] = Token("here", f"'{body}'" if quote else f'"{body}"', line)
            position, line = last.end() if last else len(text), line + body.count("\n")
    return tokens


def expand(word: str, variables: Mapping[str, list[str]], *, split: bool = True) -> list[str]:
    """The words that a word becomes. variables: the items of each one. split: at blanks in unquoted variables."""
    braces = _BRACES.search(word) if split and not word.startswith(("'", '"')) else None
    if braces:
        low, high = int(braces[1] or 0), int(braces[2] or 0)
        width = len(braces[1]) if braces[1] and braces[1][0] == "0" else 1
        numbers = range(low, min(high, low + MAX_WORDS) + 1)
        items = braces[3].split(",") if braces[3] else [str(number).zfill(width) for number in numbers]
        before, after = word[: braces.start()], word[braces.end() :]
        if not items or len(items) > MAX_WORDS or _BRACES.search(after):
            return [unknown(word)]
        return [field for item in items for field in expand(before + item + after, variables)]
    array = re.fullmatch(r'"\$(?:\{(\w+)\[@\]\}|@)"', word)
    if array and split and (array[1] or "@") in variables:
        return list(variables[array[1] or "@"])
    words, quoted = [""], False
    for part in _PART.findall(word):
        if part[0] in "'\"" and len(part) > 1:
            inner, quoted = part[1:-1], True
            words[-1] += inner if part[0] == "'" else _IN_QUOTES.sub(lambda one: _value(one[0], variables), inner)
            continue
        value = _value(part, variables)
        first, *rest = _fields(value, variables) if split and part[0] == "$" and UNKNOWN not in value else [value]
        words[-1] += first
        words += rest
    return [one for one in words if one or (quoted and len(words) == 1) or not split]


def expand_pattern(word: str, variables: Mapping[str, list[str]]) -> str:
    """A pattern of `case` for fnmatch, in which quoted wildcards are plain. Unknown if fnmatch reads it differently."""
    pattern = ""
    for part in _PART.findall(word):
        (value,) = expand(part, variables, split=False)
        if part[0] in "'\"\\" and re.search(r"\[[^\]]*$", pattern):
            return unknown(word)
        pattern += glob.escape(value) if part[0] in "'\"\\" else value
    return unknown(word) if re.search(r"\[[:^]|\\", pattern) else pattern


def list_substitutions(word: str) -> list[str]:
    """The command substitutions in a word."""
    active = "".join(part for part in _PART.findall(word) if part[0] not in "'\\")
    return [
        substitution
        for substitution in _IN_QUOTES.findall(active)
        if "$(" in substitution or substitution.count("`") > 1
    ]


def unknown(name: str) -> str:
    """The text for a value that only a run can tell. name: its name in messages."""
    return f"{UNKNOWN}{' '.join(name.split())[:60]}{UNKNOWN}"


def _fields(value: str, variables: Mapping[str, list[str]]) -> list[str]:
    """The value, split at the characters of IFS."""
    separators = "".join(variables.get("IFS", [UNKNOWN]))
    if UNKNOWN in separators:
        return re.split(r"\s+", value)
    return re.split(f"[{re.escape(separators)}]+", value) if separators else [value]


def _value(part: str, variables: Mapping[str, list[str]]) -> str:
    if part[0] == "\\":
        return part[1:].strip("\n")
    if part[0] not in "$`" or part == "$":
        return part
    reference = _REFERENCE.fullmatch(part)
    if reference is None:
        return unknown(part)
    name, index, default = reference.groups()
    items = variables.get("@" if name == "*" else name)
    if items is None:  # a default applies unless the environment sets the variable, which an init script's does not
        return default.strip("'\"") if default is not None and not name.isdigit() else unknown(f"${name}")
    selected = items if index in ("@", "*") or name in ("@", "*") else items[int(index or 0) :][:1]
    value = ("".join(variables.get("IFS", ())).partition(UNKNOWN)[0][:1] or " ").join(selected)
    keeps_empty = default is None or (selected and not part.removesuffix(f"{default}}}").endswith((":-", ":=")))
    return value if len(value) < MAX_WORDS * 64 and (value or keeps_empty) else default or unknown(part)
