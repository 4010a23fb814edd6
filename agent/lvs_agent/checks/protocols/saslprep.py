# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Normalises a password for SCRAM: SASLprep (RFC 4013), with the exceptions that PostgreSQL makes."""

from __future__ import annotations

import stringprep
import unicodedata

_PROHIBITED = (
    stringprep.in_table_a1,
    stringprep.in_table_c21_c22,
    stringprep.in_table_c3,
    stringprep.in_table_c4,
    stringprep.in_table_c5,
    stringprep.in_table_c6,
    stringprep.in_table_c7,
    stringprep.in_table_c8,
    stringprep.in_table_c9,
)


def prepare_password(password: str) -> str:
    """Return the password as PostgreSQL hashes it.

    PostgreSQL uses a password as it is where the RFC refuses it, and examines it before the normalisation.
    """
    mapped = "".join(_map_character(character) for character in password)
    if not mapped or any(is_in_table(character) for character in mapped for is_in_table in _PROHIBITED):
        return password
    if any(map(stringprep.in_table_d1, mapped)):  # right to left: RFC 3454, 6
        is_enclosed = stringprep.in_table_d1(mapped[0]) and stringprep.in_table_d1(mapped[-1])
        if not is_enclosed or any(map(stringprep.in_table_d2, mapped)):
            return password
    return unicodedata.normalize("NFKC", mapped)


def _map_character(character: str) -> str:
    if stringprep.in_table_c12(character):
        return " "
    return "" if stringprep.in_table_b1(character) else character
