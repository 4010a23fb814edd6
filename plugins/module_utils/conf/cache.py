# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Caches parsed parts of a configuration, so that a reload parses only what has changed.

The text is divided after the closing braces of top-level blocks. A very large block is also divided after the closing
braces of the blocks in it. Small blocks are combined to larger pieces at positions that depend on their content, so
that a change does not move the boundaries of the pieces before and after it. A piece is cached by its text if its
braces match and it does not affect other pieces. The cache has its values, its findings and the positions of its lines.
If the text cannot be divided like this, it is parsed as a whole.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from . import model
from .model.spec import BLOCK, Spec, spec
from .reader.blocks import Known, Reader, build
from .result import Reading, in_order
from .rules import run
from .rules.context import Part, RuleContext, shift_finding
from .rules.lvs import SERVER_RULES, check_real_servers
from .syntax.expand import AGENT, Expander
from .syntax.positions import Positions
from .syntax.tree import Builder
from .syntax.words import split

if TYPE_CHECKING:
    from .findings import Finding
    from .rules.context import LeftOut
    from .syntax.tree import Node

# variables, sequences, conditions and includes can affect other blocks; keywords of the agent do not
_CROSSES_PIECES = re.compile(
    rf"\$|^[ \t]*(?:~|@(?!{AGENT}[ \t])|(?:@{AGENT}[ \t]+)*include|@{AGENT}[ \t]+[@~])", re.MULTILINE
)
_NAMES_LINE = re.compile(r"\blines? \d")
_LARGE_BLOCK_SIZE = 1 << 15
_PIECE_BLOCKS, _PIECE_SIZE = 16, 2048  # on average, at most: a change parses and plans its whole piece again
MAX_TEXT_SIZE = 32 << 20


class NotCacheable(Exception):  # noqa: N818 - the text is read as a whole instead
    """The text cannot be parsed in pieces."""


class Piece(NamedTuple):
    """A part of a block: its values, its findings, and the positions of the blocks in it."""

    values: dict[str, Any]
    findings: list[Finding]
    nodes: list[Node]
    places: Positions
    written: dict[int, tuple[Node, Spec]]
    of: Spec
    kept: list[object]
    # the findings of the rules for real servers, by the keywords of the virtual server that contains them
    findings_by_place: dict[Any, list[Finding]]


class Cache:
    """The cached pieces by their text. It also counts the pieces that were parsed, for the last text and in total."""

    def __init__(self) -> None:
        self._pieces: dict[tuple[type, str], Piece] = {}
        self._line_cache: Known = {}
        self.reads = 0

    def read(self, text: str, file: str, exists: Callable[[str], bool] | None) -> Reading | None:
        """Parse the text in pieces. None if it has to be parsed as a whole."""
        if len(text) > MAX_TEXT_SIZE:
            return None
        try:
            return _Pieces(self._pieces, self._line_cache, file, self).read(text, exists)
        except NotCacheable:
            return None

    def keep(self, pieces: dict[tuple[type, str], Piece]) -> None:
        """Keep only the pieces of the last text."""
        self._pieces = pieces


class _Pieces:
    """Parses one text in pieces."""

    def __init__(self, before: dict[tuple[type, str], Piece], known: Known, file: str, cache: Cache) -> None:
        self.before, self.known, self.file, self.cache = before, known, file, cache
        self.now: dict[tuple[type, str], Piece] = {}
        self.placed: list[tuple[Piece, int]] = []
        self.parts: dict[int, list[Part]] = {}
        self.servers: set[int] = set()
        self.findings: list[Finding] = []

    def read(self, text: str, exists: Callable[[str], bool] | None) -> Reading:
        document_spec = spec(model.Document)
        values: dict[str, Any] = {}
        for lines, part, large in _split_pieces(text, ""):
            if large:
                self._large(part, lines, values)
            else:
                piece = self._piece(document_spec, part, lines)
                self._servers(piece, lines)
                _merge(document_spec, values, piece.values)
        document: model.Document = build(model.Document, {name: _tuple(value) for name, value in values.items()})
        self.parts[id(document)] = [
            Part(("", 1, piece.nodes), document_spec, piece.places, lines)
            for piece, lines in self.placed
            if piece.of is document_spec
        ] or [Part(("", 1, []), document_spec, Positions(), 0)]
        context = RuleContext(document, self._parts_of, exists, self.servers.__contains__)
        run(context)
        self.cache.keep(self.now)
        return Reading(document, in_order(self.findings + context.findings), frozenset(context.left_out))

    def _piece(self, of: Spec, text: str, lines: int) -> Piece:
        """The piece from the cache, or parsed now."""
        key = (of.block, text)
        piece = self.before.get(key) if key not in self.now else None
        if piece is None:
            self.cache.reads += 1
            piece = self._read(of, text)
        self.now[key] = piece
        self.placed.append((piece, lines))
        self.findings += [shift_finding(finding, lines) for finding in piece.findings]
        return piece

    def _read(self, of: Spec, text: str, *, is_complete: bool = True) -> Piece:
        if _CROSSES_PIECES.search(text):
            raise NotCacheable
        places = Positions()
        builder = Builder(places)
        Expander(builder, places, None, None, None).file(self.file, text)
        reader = Reader(places, self.known, is_complete=is_complete)
        if builder.open or builder.broken is not None:
            raise NotCacheable
        values = reader.block(of, builder.top)
        if reader.broken:
            raise NotCacheable
        _self_contained(places.findings)
        return Piece(values, places.findings, builder.top, places, reader.written, of, reader.kept, {})

    def _servers(self, piece: Piece, lines: int) -> None:
        """Apply the rules for the real servers of complete virtual servers, once for each piece."""
        servers = piece.values.get("virtual_servers", ())
        if not servers:
            return
        if () not in piece.findings_by_place:
            context = RuleContext(model.Document(), lambda block: [_part(piece, block, 0)])
            for server in servers:
                for rule in SERVER_RULES:
                    rule(context, server)
                check_real_servers(context, server, server.server_blocks)
            piece.findings_by_place[()] = _self_contained(context.findings, context.left_out)
        self.servers.update(map(id, servers))
        self.findings += [shift_finding(finding, lines) for finding in piece.findings_by_place[()]]

    def _large(self, text: str, lines: int, values: dict[str, Any]) -> None:
        """Parse a large block in pieces."""
        document_spec = spec(model.Document)
        opening = len(text) - len(text.lstrip("\n"))
        head, _brace, rest = text[opening:].partition("{\n")
        words = split(head)
        entry = document_spec.words.get(words[0]) if words and "\n" not in head.strip() else None
        body = rest[: rest.rfind("\n") + 1] if rest.endswith("\n}") else ""
        if entry is None or entry.mode != BLOCK or not entry.many or not body or "#" in head or "!" in head:
            raise NotCacheable
        indent = body[: len(body) - len(body.lstrip(" \t"))]
        of = spec(entry.kind.block)
        first = lines + opening + 1
        inner: dict[str, Any] = {}
        pieces = []
        for offset, part, _large in _split_pieces(body, indent):
            piece = self._piece(of, part, first + offset)
            _merge(of, inner, piece.values)
            pieces.append((piece, first + offset))
        opened = self._read(document_spec, f"{head.rstrip()} {{\n}}", is_complete=False)
        block = (opened.values.get(entry.attribute) or (None,))[0]
        if block is None:
            raise NotCacheable
        attributes = {name: value for name, value in vars(block).items() if value != ()}
        combined = build(entry.kind.block, {**attributes, **{name: _tuple(value) for name, value in inner.items()}})
        node: Node = (head.strip(), 1, [])
        parts = [Part(node, of, opened.places, lines + opening)]
        parts += [Part((head.strip(), 1, piece.nodes), of, piece.places, at) for piece, at in pieces]
        self.parts[id(combined)] = parts
        if opened.findings:
            raise NotCacheable
        if any(keyword.attribute not in inner for keyword in of.required):
            raise NotCacheable
        if isinstance(combined, model.VirtualServer):
            self._large_server(combined, pieces)
        values.setdefault(entry.attribute, []).append(combined)

    def _large_server(self, server: model.VirtualServer, pieces: list[tuple[Piece, int]]) -> None:
        around = tuple(item for item in sorted(vars(server).items()) if not item[0].endswith("real_servers"))
        for piece, lines in pieces:
            findings = piece.findings_by_place.get(around)
            if findings is None:
                context = RuleContext(model.Document(), lambda block, piece=piece: [_part(piece, block, 0)])  # type: ignore[misc]
                reals = (*piece.values.get("real_servers", ()), *piece.values.get("backup_real_servers", ()))
                if "dns_pool" in piece.values:
                    reals = (*reals, piece.values["dns_pool"])
                check_real_servers(context, server, reals)
                piece.findings_by_place.clear()
                findings = piece.findings_by_place[around] = _self_contained(context.findings, context.left_out)
            self.findings += [shift_finding(one, lines) for one in findings]
        context = RuleContext(model.Document(), self._parts_of)
        for rule in SERVER_RULES:
            rule(context, server)
        self.findings += _self_contained(context.findings, context.left_out)
        self.servers.add(id(server))

    def _parts_of(self, block: int) -> list[Part]:
        parts = self.parts.get(block)
        if parts is None:
            piece, lines = next((piece, lines) for piece, lines in self.placed if block in piece.written)
            parts = self.parts[block] = [_part(piece, block, lines)]
        return parts


def _self_contained(findings: list[Finding], left_out: Collection[LeftOut] = ()) -> list[Finding]:
    """The findings, if none of them mentions a line number or excludes a part of the document. Otherwise raises
    NotCacheable, because such a finding would be wrong after the piece has moved."""
    if left_out or any(_NAMES_LINE.search(f"{finding.message} {finding.help}") for finding in findings):
        raise NotCacheable
    return findings


def _part(piece: Piece, block: int, lines: int) -> Part:
    node, of = piece.written[block]
    return Part(node, of, piece.places, lines)


def _merge(of: Spec, values: dict[str, Any], other_values: dict[str, Any]) -> None:
    """Add the values of another piece. Raises NotCacheable if it sets a value again, because that causes a finding
    about both."""
    for name, value in other_values.items():
        if name in of.grows:
            values.setdefault(name, []).extend(value)
        elif name in values:
            raise NotCacheable
        else:
            values[name] = value


def _tuple(value: object) -> Any:
    return tuple(value) if isinstance(value, list) else value


def _split_pieces(text: str, indent: str) -> Iterator[tuple[int, str, bool]]:
    """(number of lines before it, text, whether it is one large block) of each piece. All except the last end with a
    brace."""
    end = f"\n{indent}}}"
    parts = text.split(f"{end}\n")
    last = parts.pop()
    together: list[str] = []
    lines = size = 0
    for part in parts:
        length = len(part)
        if length > _LARGE_BLOCK_SIZE:
            if together:
                piece = f"{end}\n".join(together) + end
                yield lines, piece, False
                lines += piece.count("\n") + 1
            yield lines, part + end, True
            lines += part.count("\n") + 2
            together, size = [], 0
            continue
        together.append(part)
        size += length
        by_size, by_count = divmod(zlib.crc32(part.encode("utf-8", "replace")), _PIECE_BLOCKS)
        if size > _LARGE_BLOCK_SIZE or not by_count or by_size % _PIECE_SIZE < length:
            piece = f"{end}\n".join(together) + end
            yield lines, piece, False
            lines += piece.count("\n") + 1
            together, size = [], 0
    if together or last.strip(" \t\f\v\r\n"):
        yield lines, f"{end}\n".join([*together, last]), False
