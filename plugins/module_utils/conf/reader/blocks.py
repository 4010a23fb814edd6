# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts the tree to the model, with one finding for each mistake. Repeated lines are parsed once and cached.
Dataclasses are filled without their __init__, because their defaults are class attributes.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from .. import model
from ..findings import ERROR, NOTE, TOLERATED, WARNING, InvalidValue, SuspectValue
from ..kinds.items import MemberLines
from ..model.spec import GONE, LINE, LISTED, MEMBERS, NAMES, Entry, Spec, home, homes, spec
from ..syntax.words import split
from .recovery import excuse_prefix, mentions_keyword, on_its_own_line, recovered_value, sets

if TYPE_CHECKING:
    from ..kinds.scalars import Kind
    from ..syntax.positions import Positions
    from ..syntax.tree import Node

_MEMBERS = MemberLines()
_Hit = tuple[str, Any, Entry]
Known = dict[Spec, dict[str, _Hit]]


class Reader:
    """Reads the nodes of one text. written: id of a block's value -> (its node, its spec), for findings about it.

    line_cache: lines read before, by the words of their block; they may come from another text. is_complete: blocks
    have all that belongs to them, so that what they lack is missing.
    """

    def __init__(self, places: Positions, line_cache: Known | None = None, *, is_complete: bool = True) -> None:
        self.places, self.is_complete = places, is_complete
        self.written: dict[int, tuple[Node, Spec]] = {}
        # every block that was built, even if no document has it: the reference keeps its id() from being reused
        self.kept: list[object] = []
        self.broken = self.extra_brace = False
        # (a block's nodes, an attribute) -> the line it is set in first, for those that are set again
        self._first: dict[tuple[int, str], int] = {}
        self._line_cache: Known = {} if line_cache is None else line_cache
        # whether the nodes being read are those of a block that keepalived does not see
        self._unseen = False
        self._in_comment = False
        self.balanced = True

    def document(self, nodes: list[Node]) -> model.Document:
        """The whole file."""
        document_spec = spec(model.Document)
        values = self.block(document_spec, nodes)
        document: model.Document = build(model.Document, values)
        self.written[id(document)] = (("", 1, nodes), document_spec)
        return document

    def block(self, of: Spec, nodes: list[Node]) -> dict[str, Any]:
        """The attributes that the nodes of a block set."""
        values: dict[str, Any] = {}
        self._block(of, nodes, values)
        return values

    def _block(self, of: Spec, nodes: list[Node], values: dict[str, Any]) -> None:
        line_cache = self._line_cache.get(of)
        if line_cache is None:
            line_cache = self._line_cache[of] = {}
        for node in nodes:
            text, _place, children = node
            if children is not None:
                self._read_inner_block(of, node, children, values)
                continue
            hit = line_cache.get(text) or self._line(of, node, line_cache)
            if hit is None:
                continue
            attribute, value, entry = hit
            if entry.many:
                values.setdefault(attribute, []).append(value)
            elif attribute in values:
                self._report_repetition(of, node, hit, values, nodes)
            else:
                values[attribute] = value
        for attribute in of.grows:
            if attribute in values:
                values[attribute] = tuple(values[attribute])

    def _line(self, of: Spec, node: Node, line_cache: dict[str, _Hit]) -> _Hit | None:
        """The attribute and value of one line; None when it says nothing that can be used."""
        text = node[0]
        words = split(text)
        entry = of.words.get(words[0])
        if entry is None:
            self._unknown(of, node, words[0])
            return None
        if entry.mode != LINE:
            self._without_brace(of, node, words)
            return None
        kind = entry.kind
        clean = entry.legacy is None and not entry.agent
        if entry.agent:
            self._report_visible_agent_word(node, words[0])
        if entry.legacy is not None:
            self._report_old_name(node, words[0], entry.legacy)
        try:
            value = kind.read([text[len(words[0]) :].strip()] if kind.raw else words[1:])
        except SuspectValue as suspect:
            clean, value = False, suspect.value
            self._report_invalid(on_its_own_line(suspect, words, of), node, words[0], entry)
        except InvalidValue as bad:
            self._report_invalid(bad, node, words[0], entry)
            clean, value = False, None if kind.raw else recovered_value(kind, words[1:], bad, 1)
        if value is None:
            return None
        hit = (entry.attribute, value, entry)
        if clean and text.isascii():
            line_cache[text] = hit
        elif clean:
            never = kind.raw and any(quote in text for quote in "\u201c\u201d\u201e\u2018\u2019")
            self._report_odd_character(TOLERATED if never else WARNING, node, text)
        return hit

    def _read_inner_block(self, of: Spec, node: Node, children: list[Node], values: dict[str, Any]) -> None:
        """One block inside a block."""
        words = split(node[0]) if node[0] else [""]
        entry = of.words.get(words[0])
        if entry is None:
            if node[0]:
                self._unknown(of, node, words[0])
            return
        if entry.mode == LINE:
            shape = f"{words[0]} {entry.kind.shape}".strip()
            if any(word in of.words for word in words[1:]):
                shape = "one keyword per line"
            self._find(ERROR, "no-block", f"'{words[0]}' takes no block", node, 0, shape)
            return
        if entry.legacy:
            self._report_old_name(node, words[0], entry.legacy)
        before = self._unseen
        if entry.agent:
            self._report_visible_agent_word(node, words[0])
        if not before and node[1] in self.places.agent:
            self._unseen_lines(children)
        self._unseen = before or entry.agent or node[1] in self.places.agent
        attribute, already = entry.attribute, values.get(entry.attribute)
        if entry.mode == LISTED:
            values.setdefault(attribute, []).extend(self._items(entry, entry.kind, children))
            self._no_words(node, words)
        elif entry.mode == NAMES:
            self._no_words(node, words)
            names = tuple(word for child in children for word in self._names(child))
            if already is not None:
                self._find(WARNING, "duplicate-keyword", f"'{words[0]}' is set twice: the first one is used", node)
            else:
                values[attribute] = names
        else:
            self._subblock(entry, node, words, values)
        self._unseen = before

    def _report_old_name(self, node: Node, word: str, present_name: str) -> None:
        message = f"'{word}' is an old name for {present_name}"
        self._find(NOTE, "legacy-keyword", message, node, 0, f"write {present_name}")

    def _report_visible_agent_word(self, node: Node, word: str) -> None:
        """Report a keyword of the agent that lacks the prefix by which keepalived skips it."""
        if not self._unseen and node[1] not in self.places.agent:
            lines = "each line of the block" if node[2] is not None else "the line"
            message = f"'{word}' is a keyword of lvs-agent only: keepalived would not recognise it"
            self._find(ERROR, "agent-word", message, node, 0, f"write @lvs_agent before {lines}")

    def _unseen_lines(self, children: list[Node]) -> bool:
        """Whether keepalived sees none of these lines; the first that it sees is an error."""
        for child in children:
            if child[1] not in self.places.agent:
                message = f"keepalived sees '{child[0]}', but not the block that contains it"
                self._find(ERROR, "agent-block", message, child, 0, "write @lvs_agent before each line of the block")
                return False
            if child[2] and not self._unseen_lines(child[2]):
                return False
        return True

    def _subblock(self, entry: Entry, node: Node, words: list[str], values: dict[str, Any]) -> None:
        value = self.subblock(entry, node, words)
        if value is None:
            return
        attribute = entry.attribute
        if entry.many:
            values.setdefault(attribute, []).append(value)
        elif attribute in values:
            self._find(WARNING, "duplicate-block", f"duplicate {words[0]} block", node, 0, "merge the two blocks")
            merged = {**vars(values[attribute]), **vars(value)}
            self.kept.append(values[attribute])
            values[attribute] = build(type(value), merged)
            self.written[id(values[attribute])] = self.written[id(value)]
        else:
            values[attribute] = value

    def subblock(self, entry: Entry, node: Node, words: list[str]) -> Any:
        """The value of one block of keywords (or of members); None when its opening line is wrong."""
        kind = entry.kind
        head = self._head(entry, node, words)
        if head is None:
            # what stands in it is still read, so that its own mistakes are found
            self._body(entry, node, {})
            return None
        self._body(entry, node, head)
        inner = spec(kind.block)
        value = build(kind.block, head)
        self.kept.append(value)
        self.written[id(value)] = (node, inner)
        if not (inner.required and self.is_complete):
            return value
        missing = [keyword for keyword in inner.required if head.get(keyword.attribute) is None]
        for keyword in missing:
            if keyword.attribute not in head and not self.broken and not mentions_keyword(inner, node, keyword):
                title = " ".join(words)
                help_text = f"write {keyword.word} {keyword.kind.shape}".rstrip() + f": {keyword.help}"
                self._find(
                    self._level(node, entry), "missing-keyword", f"{title} needs {keyword.word}", node, 0, help_text
                )
        return None if missing else value

    def _body(self, entry: Entry, node: Node, values: dict[str, Any]) -> None:
        children = node[2] or []
        if entry.kind.block is model.VrrpSyncGroup:
            children = self._bare_names(entry, children, values)
        if entry.mode == MEMBERS:
            values["members"] = tuple(self._items(entry, _MEMBERS, children))
        elif children:
            self._block(spec(entry.kind.block), children, values)

    def _bare_names(self, entry: Entry, children: list[Node], values: dict[str, Any]) -> list[Node]:
        """The lines of a sync group without the names that stand in it as they did long ago, which are one mistake."""
        entries = spec(entry.kind.block).words
        bare = [one for one in children if one[2] is None and one[0].isidentifier() and one[0] not in entries]
        grouped = any(one[0] == "group" for one in children)
        if grouped or len(bare) != len([one for one in children if one[2] is None and split(one[0])[0] not in entries]):
            return children
        if bare and not self.broken:
            names = " ".join(one[0] for one in bare)
            message = f"'{bare[0][0]}' is not a keyword of vrrp_sync_group"
            self._find(TOLERATED, "unknown-keyword", message, bare[0], 0, f"write group {{ {names} }}")
            values["group"] = None  # it is missing, and that is reported
        return [one for one in children if one not in bare]

    def _head(self, entry: Entry, node: Node, words: list[str]) -> dict[str, Any] | None:
        try:
            return dict(entry.kind.read(words[1:]))
        except SuspectValue as suspect:
            self._report_invalid(suspect, node, words[0], entry)
            return dict(suspect.value)  # type: ignore[call-overload, no-any-return]
        except InvalidValue as bad:
            self._report_invalid(bad, node, words[0], entry)
            return recovered_value(entry.kind, words[1:], bad, 1)  # type: ignore[no-any-return]

    def _items(self, entry: Entry, kind: Kind, children: list[Node]) -> list[Any]:
        items = []
        for node in children:
            if node[2] is not None:
                self._find(ERROR, "no-block", f"'{node[0]}' takes no block", node)
                continue
            try:
                items.append(kind.read(split(node[0])))
            except SuspectValue as suspect:
                items.append(suspect.value)
                self._report_invalid(suspect, node, "", entry)
            except InvalidValue as bad:
                self._report_invalid(bad, node, "", entry)
                if (value := recovered_value(kind, split(node[0]), bad, 0)) is not None:
                    items.append(value)
        return items

    def _names(self, node: Node) -> list[str]:
        if node[2] is not None:
            self._find(ERROR, "no-block", f"'{node[0]}' takes no block", node)
            return []
        return split(node[0])

    def _no_words(self, node: Node, words: list[str]) -> None:
        if len(words) > 1:
            self._find(WARNING, "extra-words", f"'{words[1]}' is ignored", node, 1)

    def _report_repetition(self, of: Spec, node: Node, hit: _Hit, values: dict[str, Any], nodes: list[Node]) -> None:
        attribute, value, entry = hit
        earlier = self._first.get((id(nodes), attribute), 0)
        if not earlier:
            other = next(one for one in nodes if one[2] is None and sets(of, one[0], attribute, mistyped=False))
            earlier = self._first[id(nodes), attribute] = self.places.line(other[1])[1]
        if entry.first:
            effect = "the first one is used"
        else:
            values[attribute], effect = value, "the last one is used"
        help_text = f"it is already set in line {earlier}"
        self._find(WARNING, "duplicate-keyword", f"'{entry.word}' is set twice: {effect}", node, 0, help_text)

    def _without_brace(self, of: Spec, node: Node, words: list[str]) -> None:
        """A word that opens a block, without the block."""
        if self.broken:
            return
        help_text = f"write '{node[0].rstrip('([ ')} {{' and close it with '}}'"
        lines = of.words[words[0]].mode in (LISTED, NAMES) and len(words) > 1 and words[1] not in ("(", "[")
        if lines:
            help_text = f"write {words[0]} {{ {' '.join(words[1:])} }}"
        self._find(ERROR, "missing-brace", f"'{words[0]}' needs a block in braces", node, 0, help_text)
        # where all is on the line nothing else went wrong
        self.broken = not (lines and self.balanced)

    def _unknown(self, of: Spec, node: Node, word: str) -> None:
        if node[0] == "}":
            self.extra_brace = self.extra_brace or not self.broken
            self.broken = True
            return
        if word in GONE:
            level = NOTE if word == "nat_mask" else WARNING  # the others have a replacement to write
            self._find(level, "gone-keyword", f"keepalived ignores '{word}'", node, 0, GONE[word])
            return
        if self.broken or self.places.silent(node[1]):
            return
        belongs = homes().get(word)
        if belongs:
            help_text = f"it belongs {home(word, of.block)}"
            level = self._unknown_level(of, node, None)
            self._find(level, "misplaced-keyword", f"'{word}' does not belong here", node, 0, help_text)
            return
        if not word.isascii() and self._report_odd_character(self._unknown_level(of, node, None), node, node[0]):
            return
        if self._foreign_comment(node[0]):
            return
        from ..suggest import instead_of_keyword, nearest  # noqa: PLC0415 - only a mistake needs it

        plain = word.partition("=")[0].rstrip(":;,")
        suggestion = plain if plain in of.words else nearest(plain, (*of.words, "include"))
        if suggestion in of.words:
            suggestion = of.words[suggestion].legacy or suggestion
        help_text = f"did you mean '{suggestion}'?" if suggestion else instead_of_keyword(word)
        if suggestion == plain != word:
            help_text = f"write {suggestion}, without '{word[len(plain)]}'"
        level = self._unknown_level(of, node, of.words.get(plain if plain in of.words else suggestion or ""))
        reader = "the agent" if node[1] in self.places.agent else "keepalived"
        self._find(level, "unknown-keyword", f"{reader} does not know the keyword '{word}'", node, 0, help_text)

    def _level(self, node: Node, entry: Entry | None) -> str:
        """The level of a mistake: tolerated as in keepalived, unless the keyword is a guard or the agent's own."""
        own = self._unseen or node[1] in self.places.agent
        return ERROR if own or (entry is not None and (entry.guard or entry.agent)) else TOLERATED

    def _unknown_level(self, of: Spec, node: Node, suggestion: Entry | None) -> str:
        """As _level, of a word that does not belong where it stands. suggestion: the keyword that it may be.

        Of an unknown block inside another keepalived takes the closing brace for that of the block around it.
        """
        inside = node[2] is not None and of.block is not model.Document
        return ERROR if inside else self._level(node, suggestion)

    def _foreign_comment(self, text: str) -> bool:
        """Whether a line goes on with a comment in the manner of C, of which the first line had its finding."""
        inside = self._in_comment
        if inside or text.startswith("/*"):
            self._in_comment = "*/" not in text
        return inside

    def _report_odd_character(self, level: str, node: Node, text: str) -> bool:
        """Report a character that looks like another one; return whether there is one."""
        from ..suggest import odd_character  # noqa: PLC0415 - only few lines are not ASCII

        suspect = odd_character(text)
        if suspect is not None:
            word = len(split(text[: suspect.at + 1])) - 1
            self._find(
                level, "odd-character", f"there is {suspect.name} in this line", node, max(0, word), suspect.help
            )
        return suspect is not None

    def _report_invalid(self, bad: InvalidValue, node: Node, keyword: str, entry: Entry) -> None:
        if not entry.agent and entry.mode != MEMBERS and node[1] not in self.places.agent:
            bad = excuse_prefix(entry.kind, node, bad, 1 if keyword else 0)
        level = self._level(node, entry) if bad.level == ERROR else bad.level
        if self.places.silent(node[1]) or (not node[0].isascii() and self._report_odd_character(level, node, node[0])):
            return
        self.places.report(level, f"{keyword}: {bad.message}" if keyword else bad.message, bad, node[1], node[0])

    def _find(self, level: str, code: str, message: str, node: Node, word: int = 0, help_text: str = "") -> None:
        self.places.find(level, code, message, node[1], text=node[0], word=word, help_text=help_text)


def build(block: type, values: dict[str, Any]) -> Any:
    """A frozen dataclass with these attributes. The others are the class's own defaults."""
    value: object = object.__new__(block)
    value.__dict__.update(values)
    return value
