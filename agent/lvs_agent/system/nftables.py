# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nft(8) commands that remove or replace a table. Pure."""

from __future__ import annotations

from collections.abc import Iterable


def remove_table(family: str, name: str) -> str:
    """Return commands that remove a table, whether or not it exists."""
    return f"add table {family} {name}\ndelete table {family} {name}"


def replace_table(family: str, name: str, content: Iterable[str]) -> str:
    """Return commands that replace a table in one transaction. content: those that add its sets, chains and rules."""
    return "\n".join((remove_table(family, name), f"add table {family} {name}", *content))
