# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Guesses the intention of a wrong line, so that its mistake is reported only once."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any

from ..findings import ERROR, NOTE, WARNING, InvalidValue, SuspectValue
from ..kinds.scalars import is_valid_address
from ..model.spec import GONE, LINE, Spec, spec
from ..syntax.words import split

if TYPE_CHECKING:
    from ..kinds.fields import Keyword
    from ..kinds.scalars import Kind
    from ..syntax.tree import Node

_MAX_COMPARED_WORDS = 100


def on_its_own_line(original: SuspectValue, words: list[str], of: Spec) -> SuspectValue:
    """A finding about a keyword that is ignored because it is on the line of another one. If the block requires that
    keyword, the finding is an error."""
    other = (
        of.words.get(words[original.word]) if original.code == "extra-words" and original.word < len(words) else None
    )
    if other is None or other.mode != LINE:
        return original
    help_text = f"write {' '.join(words[original.word :])} on a line of its own"
    suspect = SuspectValue(original.value, original.message, help_text, code=original.code, word=original.word)
    needed = other.attribute == "interface" or any(other.attribute == one.attribute for one in of.required)
    suspect.level = ERROR if needed else WARNING
    return suspect


def mentions_keyword(of: Spec, node: Node, keyword: Keyword) -> bool:
    """Whether the block contains this keyword in some form: with an invalid value, or mistyped. For a required inner
    block, also whether its keywords are directly in the outer block."""
    children = node[2] or ()
    if keyword.kind.block is not None:
        inside = spec(keyword.kind.block).words
        if any(child[0] and (word := split(child[0])[0]) in inside and word not in of.words for child in children):
            return True
    return any_line_sets(of, children, keyword.attribute)


def any_line_sets(of: Spec, nodes: Iterable[Node], attribute: str) -> bool:
    """Whether one of these lines sets the keyword. Only the first unknown words are compared with it."""
    left = _MAX_COMPARED_WORDS
    for node in nodes:
        if node[0] and split(node[0])[0] not in of.words:
            left -= 1
        if sets(of, node[0], attribute, mistyped=left > 0):
            return True
    return False


def sets(of: Spec, text: str, attribute: str, *, mistyped: bool = True) -> bool:
    """Whether a line sets the keyword, by one of its names or by a similar word."""
    if not text:
        return False
    word, *further = split(text)
    entry = of.words.get(word)
    if mistyped and any(one in of.words and of.words[one].attribute == attribute for one in further):
        return True
    if entry is None and mistyped and word not in GONE:
        from ..suggest import nearest  # noqa: PLC0415 - only a mistake needs it

        entry = of.words.get(nearest(word, of.words) or "")
    return entry is not None and entry.attribute == attribute


def recovered_value(kind: Kind, words: Sequence[str], bad: InvalidValue, first: int) -> Any:
    """The value that keepalived uses for a line with a mistake. None if it ignores the whole line.

    keepalived ignores unknown options, uses the last of two equal options, and ignores an invalid prefix length. first:
    the position of the first word, in the same numbering as bad.word.
    """
    for _time in range(_MAX_COMPARED_WORDS):
        at = bad.word - first
        where, slash, _length = words[at].partition("/") if 0 <= at < len(words) else ("", "", "")
        if bad.instead:
            words = bad.instead
        elif slash and bad.code in ("bad-address", "bad-prefix") and is_valid_address(where):
            words = [*words[:at], where, *words[at + 1 :]]
        else:
            return None
        try:
            return kind.read(words)
        except SuspectValue as suspect:
            return suspect.value
        except InvalidValue as again:
            bad = again
    return None


def excuse_prefix(kind: Kind, node: Node, bad: InvalidValue, first: int) -> InvalidValue:
    """Return a milder finding if a line's only mistake is a prefix length, which keepalived cuts off without a word."""
    words = split(node[0])[first:]
    at = bad.word - first
    if bad.code != "bad-address" or not 0 <= at < len(words):
        return bad
    where, _slash, length = words[at].partition("/")
    bits = 128 if ":" in where else 32
    if not is_valid_address(where) or length not in map(str, range(bits + 1)):
        return bad
    try:
        value = kind.read([*words[:at], where, *words[at + 1 :]])
    except InvalidValue:
        return bad
    message = f"'/{length}' is ignored: this is one address"
    suspect = SuspectValue(value, message, f"write {where}", code="extra-words", word=bad.word)
    suspect.level = NOTE if int(length) == bits else WARNING
    return suspect
