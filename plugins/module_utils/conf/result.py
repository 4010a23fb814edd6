# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The result of parsing a text.

Removes from a document the blocks, keywords and items that keepalived reports as mistakes and skips.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, TypeVar

from .findings import ERROR, Finding
from .kinds.fields import Declared
from .model.spec import spec
from .reader.blocks import build

if TYPE_CHECKING:
    from .model import Document
    from .rules.context import LeftOut

_T = TypeVar("_T", bound=Declared)


def without(document: _T, left_out: Collection[LeftOut]) -> _T:
    """The document without these parts. Unchanged parts are the same objects as before."""
    remaining = _block(document, left_out)
    return build(document.__class__, {}) if remaining is None else remaining  # type: ignore[no-any-return]


def _block(block: Any, left_out: Collection[LeftOut]) -> Any:
    """A block without these parts. None if the rest has no effect."""
    if (id(block), "", None) in left_out:
        return None
    values: dict[str, object] = {}
    for name, value in vars(block).items():
        remaining = None if (id(block), name, None) in left_out else _value(block, name, value, left_out)
        if remaining is not None or value is None:
            values[name] = remaining
    if all(values.get(name) is value for name, value in vars(block).items()):
        return block
    is_incomplete = any(keyword.attribute not in values for keyword in spec(block.__class__).required)
    return None if is_incomplete else build(block.__class__, values)


def _value(block: object, name: str, value: object, left_out: Collection[LeftOut]) -> object:
    """The value of a keyword without these parts. None if nothing is left."""
    if value.__class__ is tuple and value:
        items = [_item(one, left_out) for at, one in enumerate(value) if (id(block), name, at) not in left_out]
        remaining = tuple(one for one in items if one is not None)
        same = len(remaining) == len(value) and all(one is other for one, other in zip(remaining, value))
        return value if same else remaining or None
    return _item(value, left_out)


def _item(value: object, left_out: Collection[LeftOut]) -> object:
    return _block(value, left_out) if isinstance(value, Declared) and _is_block(value.__class__) else value


def _is_block(value_class: type) -> bool:
    return bool(spec(value_class).keywords)


@dataclass(frozen=True)
class Reading:
    """The document of a text, and the findings. If there are errors, the document contains the valid parts."""

    document: Document
    findings: tuple[Finding, ...]
    left_out: frozenset[LeftOut] = field(default=frozenset(), compare=False)
    """The parts of the document that are not used (rule_context.RuleContext.left_out)."""

    @property
    def served(self) -> Document:
        """The document without the parts that keepalived reports and ignores."""
        if not self.left_out:
            return self.document

        return without(self.document, self.left_out)

    @property
    def errors(self) -> tuple[Finding, ...]:
        """The findings that are errors. With any of them, the document must not be used."""
        return tuple(finding for finding in self.findings if finding.level == ERROR)


def in_order(findings: Iterable[Finding]) -> tuple[Finding, ...]:
    """The findings, sorted by file, line and column."""
    return tuple(sorted(findings, key=lambda one: (one.file, one.line, one.column, one.code)))
