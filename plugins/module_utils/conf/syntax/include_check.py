# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Follows `include_check`, which gives later `include` lines the checks of includer, includem, includew or includeb.

A set of checks is a string of those last letters.
"""

from __future__ import annotations

from collections.abc import Sequence

_LETTERS = {"read": "r", "match": "m", "wildcard_match": "w", "brace_match": "b"}


def change_checks(checks: str, words: Sequence[str]) -> str:
    """Return the checks after an include_check line with these words. As in keepalived, unknown words add none."""
    if not words:
        return "".join(_LETTERS.values())
    for position, word in enumerate(words):
        letter = _LETTERS.get(word.lstrip("+-"), "")
        if word.startswith("+"):
            checks = checks.replace(letter, "") + letter
        elif word.startswith("-"):
            checks = checks.replace(letter, "")
        elif position == 0:
            checks = f"r{letter}" if letter else ""
    return checks


def choose_variant(checks: str, pattern: str) -> str:
    """Return the include variant that applies these checks to a pattern. An unreadable file is always an error."""
    if "{" in pattern:
        return "m" if "b" in checks else ""
    if any(char in pattern for char in "*?["):
        return "w" if "w" in checks else ""
    return "m" if "m" in checks else ""
