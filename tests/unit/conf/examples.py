# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of `lvs-agent explain` as whole files."""

from __future__ import annotations

PLACEHOLDERS = {
    "<NUL>": ("\0", 1),
    "<LONG>": ("x", 1100),
    "<HUGE>": ("#", 33 << 20),
    "<DEEP>": ("a {\n" * 40 + "}\n" * 40, 1),
    "<MANY>": ("\n".join(f"10.0.{number // 200}.{number % 200 + 1}" for number in range(260)), 1),
}
"""Parts of examples that are too long or not printable: a text, and how often it is repeated."""


def expand_placeholders(example: str) -> str:
    for placeholder, (text, times) in PLACEHOLDERS.items():
        if placeholder in example:
            example = example.replace(placeholder, text * times)
    return example
