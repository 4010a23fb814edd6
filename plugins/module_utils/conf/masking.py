# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds and masks the secrets in a text. The declarations of the keywords say which ones have a secret value.

A secret is everything after such a keyword to the end of the line, even if the keyword is misspelt or followed by a
colon or an equals sign. The definitions of variables that are used there are secret too.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING, NamedTuple

from . import model
from .kinds.fields import keywords
from .model.spec import homes
from .suggest import nearest

if TYPE_CHECKING:
    from .findings import Finding
    from .kinds.fields import Keyword

MASK = "********"
URL_QUERY = re.compile(r"\?\S*[^\s:]")
"""In the result of a check, the query of its URL, which may hold a token."""
_USED = 8  # only so many characters of auth_pass are used, and messages quote only these
_MIN_SECRET_LENGTH = 4  # a shorter secret is only masked in quotes, because it is a part of many other words
_FIRST = re.compile(r"(?:^|[{}|])[ \t]*(?:@\S+[ \t]+)?([A-Za-z_][\w-]*)", re.MULTILINE)
_SECRET_LIKE = re.compile(r"pass|pwd|secret|psk", re.IGNORECASE)
_COMMON_WORDS = ("header", "username")
"""Secret keywords that also occur in commands, paths and log lines. They count only where a keyword can stand."""
_BEFORE_KEYWORD = r"""(?:^[+-]?|[{}|#!)]|[@$]\w+[ \t=]|@lvs_agent[^"'\n]*?[ \t])[ \t]*"""
_DEFINITION = re.compile(
    r"^[ \t]*(?:@\S+[ \t]+)?(?:\$(?P<name>\w+)=[ \t]*(?=\S)(?P<value>(?:.*\\\r?\n)*.*)"
    r"|~(?:SEQ|LST)\([ \t({]*(?P<of>\w+)(?P<list>[^)\n]*))",
    re.MULTILINE,
)
_SYNTAX = frozenset('#!{}"=$\\')
"""Characters that a message names for their meaning in the language."""
_WORD = re.compile(r"[^\s\"'{}#!,()$]+")
_QUOTED = re.compile(r"'([^']*)'")
_OPEN_USE = re.compile(r"\$\{?(\w+)\b(?!=)")
_USE = re.compile(r"\$\{?(\w+)")


@cache
def _secret() -> tuple[Keyword, ...]:
    """The keywords that are declared as secret."""
    blocks = [block for block in vars(model).values() if hasattr(block, "__dataclass_fields__")]
    return tuple(keyword for block in blocks for keyword in keywords(block) if keyword.secret)


@cache
def _list_secret_keywords() -> dict[str, str]:
    """The names of the secret keywords, each with the pattern of the words before the secret."""
    return {word: one.kind.public_words for one in _secret() for word in (one.word, *one.legacy)}


def keys() -> frozenset[str]:
    """The keys with a secret value in a YAML description."""
    return frozenset(one.attribute.rstrip("_") for one in _secret())


@cache
def _misspelt(word: str) -> bool:
    """Whether an unknown word is probably a misspelt keyword with a secret."""
    return word not in homes() and bool(_SECRET_LIKE.search(word) or nearest(word, _list_secret_keywords()))


@cache
def _lines(misspelt: frozenset[str]) -> re.Pattern[str]:
    """A pattern that matches the text before a secret."""
    patterns = {word: word + before for word, before in _list_secret_keywords().items()}
    common = "|".join(patterns.pop(word) for word in _COMMON_WORDS)
    alternatives = "|".join(sorted([*patterns.values(), *map(re.escape, misspelt)], key=len, reverse=True))
    keyword = rf"(?<![\w$/.])(?:{alternatives})|{_BEFORE_KEYWORD}(?:{common})"
    return re.compile(rf"(?:{keyword})[ \t]*[:= \t][ \t]*(?=[^\s#!])", re.MULTILINE)


class Span(NamedTuple):
    """The position of a secret in a text."""

    start: int
    end: int


def spans(text: str) -> list[Span]:
    """The positions of all secrets in a text, in order."""
    misspelt = frozenset(word for word in set(_FIRST.findall(text)) if _misspelt(word))
    result: list[Span] = []
    for lead in _lines(misspelt).finditer(text):
        if not result or lead.end() > result[-1].end:
            result.append(_trimmed(text, lead.end(), text.find("\n", lead.end())))
    if "$" not in text:
        return result
    definitions = [
        (one["name"] or one["of"], *one.span("value" if one["name"] else "list")) for one in _DEFINITION.finditer(text)
    ]
    names = {name for one in result for name in _USE.findall(text, *one)}
    names |= {name for name, _start, _end in definitions if _SECRET_LIKE.search(name)}
    secret_variables: set[str] = set()
    while names - secret_variables:  # a variable can contain other variables
        secret_variables |= names
        for name, *place in definitions:
            if name in secret_variables:
                names |= set(_USE.findall(text, *place))
    secret_variables -= _numbers_in_the_open(text, result, definitions)
    return _merge_overlapping(
        sorted([*result, *(_trimmed(text, *place) for name, *place in definitions if name in secret_variables)])
    )


def _numbers_in_the_open(text: str, hidden: list[Span], definitions: list[tuple[str, int, int]]) -> set[str]:
    """The variables with a number that is also used elsewhere, for example as an ID or port. They are not masked,
    because the masked text could otherwise not be parsed."""
    ends = [0, *(one.end for one in hidden)]
    starts = [*(one.start for one in hidden), len(text)]
    used = {name for start, end in zip(ends, starts) for name in _OPEN_USE.findall(text[start:end])}
    return {name for name, start, end in definitions if name in used and text[start:end].strip().isdigit()}


def _trimmed(text: str, start: int, end: int) -> Span:
    """The span without blanks at its end. A negative `end` means the end of the text."""
    return Span(start, start + len(text[start : end if end >= 0 else len(text)].rstrip()))


def _merge_overlapping(ordered: Iterable[Span]) -> list[Span]:
    merged: list[Span] = []
    for one in ordered:
        if merged and one.start < merged[-1].end:
            merged[-1] = Span(merged[-1].start, max(one.end, merged[-1].end))
        else:
            merged.append(one)
    return merged


def masked(text: str, mask: str = MASK) -> str:
    """A configuration, or a part of it, with `mask` in the place of each secret.

    auth_pass always gets MASK, which is as long as it may be.
    """
    pieces, at = [], 0
    for start, end in spans(text):
        is_short = text[max(0, start - 40) : start].rstrip(" \t").endswith("auth_pass")
        pieces += [text[at:start], MASK if is_short else mask]
        at = end
    return "".join([*pieces, text[at:]])


def secrets(text: str) -> tuple[str, ...]:
    """The secrets of a configuration as single words, in the order in which they must be masked."""
    values = []
    for start, end in spans(text):
        value = text[start:end]
        for word in (value.strip("\"'"), *_WORD.findall(value)):
            values += [word, word[:_USED]]
    return _longest_first(values)


def _longest_first(texts: Iterable[str]) -> tuple[str, ...]:
    words = dict.fromkeys(one.strip() for one in texts)
    return tuple(sorted((one for one in words if any(map(str.isalnum, one))), key=len, reverse=True))


def without(message: str, secret_words: Sequence[str]) -> str:
    """The message with these secrets masked. The rest of it stays."""
    for secret in secret_words:
        if secret not in message:
            continue
        if len(secret) >= _MIN_SECRET_LENGTH:
            message = re.sub(rf"(?<!\w){re.escape(secret)}(?!\w)|(?<=['\"]){re.escape(secret)}", MASK, message)
        else:
            message = re.sub(rf"(?<=['\"]){re.escape(secret)}(?=['\"])", MASK, message)
    return message


def without_secrets(findings: Iterable[Finding]) -> list[Finding]:
    """The findings with secrets masked in their messages and in the lines that they show."""
    result = list(findings)
    secret_words = secrets("\n".join(dict.fromkeys(one.source_line for one in result)))
    return [_mask_finding(one, secret_words) for one in result]


def _mask_finding(finding: Finding, secret_words: Sequence[str]) -> Finding:
    line = masked(finding.source_line)
    message, help_text = finding.message, finding.help
    if line != finding.source_line:  # quoted words may come from a variable

        def quoted(part: re.Match[str]) -> str:
            return part[0] if part[1] in line or part[1] in homes() or part[1] in _SYNTAX else f"'{MASK}'"

        message, help_text = _QUOTED.sub(quoted, message), _QUOTED.sub(quoted, help_text)
    message, help_text = without(message, secret_words), without(help_text, secret_words)
    if (message, help_text, line) == (finding.message, finding.help, finding.source_line):
        return finding
    return replace(finding, message=message, help=help_text, source_line=line)
