# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plurals, and the functions for non-ASCII text that the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.text import (
    from_octets,
    octets,
    printable,
    printable_lines,
    printable_within,
)

__all__ = ["format_count", "from_octets", "octets", "printable", "printable_lines", "printable_within"]


def format_count(number: int, noun: str) -> str:
    """Return the number with its noun: `1 client`, `2 clients`."""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"
