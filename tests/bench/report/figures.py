# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a benchmark prints for the page: Markdown tables, and a line for each headline and each target."""

from __future__ import annotations

import json
import re
from typing import NamedTuple


class Headline(NamedTuple):
    """A figure of this project beside that of another program. Less is better."""

    what: str
    ours: float
    theirs: float
    unit: str
    other: str = "keepalived"


class Target(NamedTuple):
    """A figure, and the most that it should be. strict: it has to be below that."""

    what: str
    value: float
    limit: float
    unit: str = ""
    strict: bool = False

    @property
    def is_met(self) -> bool:
        return self.value < self.limit if self.strict else self.value <= self.limit


def show(figure: Headline | Target) -> None:
    print(f"{type(figure).__name__}: {json.dumps(figure)}", flush=True)


def find(kind: type, output: str) -> list:
    """The headlines or the targets that a program has shown."""
    return [kind(*json.loads(text)) for text in re.findall(rf"^{kind.__name__}: (\[.*\])$", output, re.MULTILINE)]


def find_tables(output: str) -> list[str]:
    return [table.rstrip("\n") for table in re.findall(r"(?:^\|.*\|$\n?)+", output, re.MULTILINE)]


def format_number(value: float, digits: int = 3) -> str:
    """So many significant digits, without an exponent."""
    if abs(value) >= 10 ** (digits - 1):
        return f"{value:,.0f}"
    return f"{float(f'{value:.{digits}g}'):.12f}".rstrip("0").rstrip(".")
