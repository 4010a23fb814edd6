# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts findings and texts of a file to data that a module can return; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Dict

from . import output

if TYPE_CHECKING:
    from ..conf import Finding

SAID = ("level", "code", "message", "help", "file", "line", "column")


def said(finding: Finding, text: str) -> Dict[str, Any]:
    """One finding as data, with the secrets of the file masked."""
    shown = {word: getattr(finding, word) for word in SAID}
    for word in ("message", "help"):
        shown[word] = output.masked_as_in(shown[word], text)
    return shown


def readable(item: Any) -> Any:
    """The same data with a replacement character for each byte that is not valid UTF-8, because Ansible cannot return
    it."""
    if isinstance(item, str):
        return item.encode("utf-8", "surrogateescape").decode("utf-8", "replace")
    if isinstance(item, dict):
        return {key: readable(part) for key, part in item.items()}
    return [readable(part) for part in item] if isinstance(item, list) else item
