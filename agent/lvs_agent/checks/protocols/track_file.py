# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""FILE_CHECK: adds the number in a file, times a factor, to the weight; with factor 0 any number but 0 means down.

This file evaluates the text; file_io.py reads it. As in keepalived a missing file, or one without a number, counts as
0.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..outcome import Outcome

POLL_INTERVAL = 1.0
"""Seconds between two checks of the file."""

FAULT = -(1 << 31)
"""A product of this value or below takes the server down."""

_NUMBER = re.compile(r"\s*([+-]?)(0[xX][0-9a-fA-F]+|[0-9]+)")


@dataclass(frozen=True)
class FileCheck:
    """One FILE_CHECK. reverse: the number counts with the opposite sign or meaning."""

    path: str
    weight: int = 1
    reverse: bool = False
    name = "FILE_CHECK"
    steps = 1

    def evaluate(self, text: str) -> Outcome:
        """The outcome for the file's content."""
        number = parse(text)
        if number is None:
            return Outcome(False, f"{self.path}: number out of range")
        if not self.weight:
            good = (number == 0) is not self.reverse
            return Outcome(good, f"{self.path}: {number}")
        product = min(number * self.weight * (-1 if self.reverse else 1), -1 - FAULT)
        if product <= FAULT:
            return Outcome(False, f"{self.path}: {number}")
        return Outcome(True, f"{self.path}: {number}", delta=product)


def parse(text: str) -> int | None:
    """Parse the leading number as strtol(3) with base 0; 0 if there is none, None if it exceeds 32 bits."""
    match = _NUMBER.match(text)
    if match is None:
        return 0
    sign, digits = match.groups()
    if digits[:2] in ("0x", "0X"):
        value = int(digits, 16)
    elif digits.startswith("0"):
        octal = re.match("[0-7]+", digits)
        value = int(octal.group(), 8) if octal else 0
    else:
        value = int(digits)
    value = -value if sign == "-" else value
    return value if FAULT <= value <= -FAULT else None
