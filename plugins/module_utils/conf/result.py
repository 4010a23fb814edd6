# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The result of parsing a text."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from .findings import ERROR, Finding

if TYPE_CHECKING:
    from collections.abc import Iterable

    from .model import Document
    from .rules.context import Left


@dataclass(frozen=True)
class Reading:
    """The document of a text, and the findings. If there are errors, the document contains the valid parts."""

    document: Document
    findings: tuple[Finding, ...]
    left_out: frozenset[Left] = field(default=frozenset(), compare=False)
    """The parts of the document that are not used (rule_context.RuleContext.left_out)."""

    @property
    def served(self) -> Document:
        """The document without the parts that keepalived reports and ignores."""
        if not self.left_out:
            return self.document
        from .left_out import without  # noqa: PLC0415 - few files need it

        return without(self.document, self.left_out)

    @property
    def errors(self) -> tuple[Finding, ...]:
        """The findings that are errors. With any of them, the document must not be used."""
        return tuple(found for found in self.findings if found.level == ERROR)


def in_order(findings: Iterable[Finding]) -> tuple[Finding, ...]:
    """The findings, sorted by file, line and column."""
    return tuple(sorted(findings, key=lambda one: (one.file, one.line, one.column, one.code)))
