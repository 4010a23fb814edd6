# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The argument of the rules: the document, the position of each block, and methods to report findings."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable, NamedTuple, Optional, Protocol, TypeVar

from .. import model
from ..findings import ERROR, NOTE, TOLERATED, WARNING, Finding
from ..model.spec import LISTED, NAMES
from ..reader.recovery import any_line_sets
from ..syntax.words import split

if TYPE_CHECKING:
    from ..kinds.fields import Declared
    from ..model import Document, VirtualServer
    from ..model.spec import Spec
    from ..syntax.positions import Positions
    from ..syntax.tree import Node

_MAX_FINDINGS = 1000
LeftOut = tuple[int, str, Optional[int]]
_NAMED = (model.FileCheck, model.BfdCheck)


class Part(NamedTuple):
    """The position of a block or of a part of it: its node, its keywords, and the positions in its text.

    lines: the number of lines in the file before that text.
    """

    node: Node
    of: Spec
    places: Positions
    lines: int


class RuleContext:
    """A document with the positions of its blocks and information about the target machine. `findings` has the results.

    parts_of: returns the parts of a block by its id(); those of id(document) are the top level of the file. exists:
    whether a file exists on the target machine (None: not known, for example on a controller). is_checked: whether the
    rules for real servers were already applied to the virtual server with this id().
    """

    def __init__(
        self,
        document: Document,
        parts_of: Callable[[int], Sequence[Part]],
        exists: Callable[[str], bool] | None = None,
        is_checked: Callable[[int], bool] | None = None,
    ) -> None:
        self.document, self.exists = document, exists
        self.findings: list[Finding] = []
        # the parts that are not used: the id of a block, and for a part of it an attribute and the index of an item
        self.left_out: set[LeftOut] = set()
        self._parts_of, self._is_checked = parts_of, is_checked
        self._named: list[Any] | None = None

    def read_ipvs_sysctl(self, name: str) -> str | None:
        """Return a sysctl of net.ipv4.vs; None if the file is for another host or network namespace."""
        read_sysctl = getattr(self.exists, "setting", None)
        if read_sysctl is None or self.document.net_namespace or self.document.net_namespace_ipvs:
            return None
        value: str | None = read_sysctl(f"net/ipv4/vs/{name}")
        return value

    def error(self, code: str, message: str, block: Declared, attribute: str = "", **at: Any) -> None:
        """Report an error at a keyword of a block, or at the first line of the block if no keyword is given."""
        self._find(ERROR, code, message, block, attribute, **at)

    def warning(self, code: str, message: str, block: Declared, attribute: str = "", **at: Any) -> None:
        """Report a warning at a keyword of a block."""
        self._find(WARNING, code, message, block, attribute, **at)

    def note(self, code: str, message: str, block: Declared, attribute: str = "", **at: Any) -> None:
        """Report something that works as it is written, at a keyword of a block."""
        self._find(NOTE, code, message, block, attribute, **at)

    def tolerated(
        self,
        code: str,
        message: str,
        block: Declared,
        attribute: str = "",
        *,
        kept: bool = False,
        whole: bool = False,
        **at: Any,
    ) -> None:
        """Report a mistake that keepalived logs before it continues without this keyword or item.

        kept: nothing is left out, but another value is used. whole: the whole block is left out.
        """
        if whole:
            self.leave_out(block)
        elif not kept:
            self.leave_out(block, attribute, at.get("item"))
        self._find(TOLERATED, code, message, block, attribute, **at)

    def leave_out(self, block: Declared, attribute: str = "", item: int | None = None) -> None:
        """Leave out a block, one of its keywords, or one item in the list of a keyword."""
        self.left_out.add((id(block), attribute, item))

    def _find(
        self,
        level: str,
        code: str,
        message: str,
        block: Declared,
        attribute: str,
        help_text: str = "",
        item: int | None = None,
        word: int | None = None,
    ) -> None:
        if len(self.findings) >= _MAX_FINDINGS:
            return
        part, node, number = self._node(block, attribute, item)
        at = number if word is None else word
        finding = part.places.finding(level, code, message, node[1], text=node[0], word=at, help_text=help_text)
        self.findings.append(shift_finding(finding, part.lines))

    def line(self, block: Declared, attribute: str = "") -> int:
        """The line number of a keyword of a block."""
        part, node, _word = self._node(block, attribute, None)
        return part.places.line(node[1])[1] + part.lines

    def place(self, block: Declared) -> int:
        """A number that increases in the order of the file. It shows whether one block comes before another."""
        part = self._parts_of(id(block))[0]
        return part.places.order(part.node[1]) + part.lines

    def is_checked(self, server: VirtualServer) -> bool:
        """Whether the rules for the real servers of this virtual server were already applied."""
        return self._is_checked is not None and self._is_checked(id(server))

    def named_checks(self) -> list[Any]:
        """The checks of all real servers that refer to another block by its name."""
        if self._named is None:
            servers = (real for virtual in self.document.virtual_servers for real in virtual.all_servers)
            self._named = [check for real in servers for check in real.checks if check.__class__ in _NAMED]
        return self._named

    def lacks(self, block: Declared, attribute: str, *, filled: bool = True) -> bool:
        """Whether a keyword is missing in a block. A keyword with an invalid value does not count as missing.

        filled: an empty block counts as missing.
        """
        for part in self._parts_of(id(block)):
            children = (child for child in part.node[2] or () if child[2] != [] or not filled)
            if any_line_sets(part.of, children, attribute):
                return False
        return True

    def dropped(self, attribute: str) -> bool:
        """Whether the document lacks a top-level block of this kind because its first line has a mistake."""
        nodes = (
            child
            for part in self._parts_of(id(self.document))
            for child in part.node[2] or ()
            if child[0] and (entry := part.of.words.get(split(child[0])[0])) and entry.attribute == attribute
        )
        return sum(1 for _node in nodes) > len(getattr(self.document, attribute))

    def empty(self, block: Declared) -> bool:
        """Whether there is nothing between the braces of a block."""
        return not any(part.node[2] for part in self._parts_of(id(block)))

    def _node(self, block: Declared, attribute: str, item: int | None) -> tuple[Part, Node, int]:
        """The part and node of a keyword or of one item in its list, and the word that a finding should point to."""
        parts = self._parts_of(id(block))
        if not attribute:
            node = parts[0].node
            return parts[0], node, min(1, len(split(node[0])) - 1)
        result = None
        for part in parts:
            for child in part.node[2] or ():
                entry = part.of.words.get(split(child[0])[0]) if child[0] else None
                if entry is None or entry.attribute != attribute:
                    continue
                result = part, child
                if item is not None and entry.many and entry.mode not in (LISTED, NAMES):
                    if not item:
                        return part, child, 0
                    item -= 1
                if item is None or entry.mode not in (LISTED, NAMES):
                    continue
                for one in child[2] or ():
                    count = len(split(one[0])) if entry.mode == NAMES else 1
                    if item < count:
                        return part, one, item
                    item -= count
        if result is None:
            return parts[0], parts[0].node, 0
        return result[0], result[1], min(1, len(split(result[1][0])) - 1)


def shift_finding(finding: Finding, lines: int) -> Finding:
    """The finding with its line number increased, because its text starts that many lines further down in the file."""
    return replace(finding, line=finding.line + lines) if lines else finding


class _Named(Protocol):
    @property
    def name(self) -> str:
        """The name on the first line of the block."""


_NamedT = TypeVar("_NamedT", bound=_Named)


def first_of_name(blocks: Sequence[_NamedT]) -> list[_NamedT]:
    """The first block of each name. Later ones with the same name are not used, and another rule reports them."""
    by_name: dict[str, _NamedT] = {}
    for block in blocks:
        by_name.setdefault(block.name, block)
    return list(by_name.values())
