# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains each finding by its code, with a wrong and a right example.

Each entry of a catalogue is a line `@ code`, the explanation, and a diff from the wrong example to the right one:

    @ owner-backup
    An instance with priority 255 is the owner of its addresses, which is never a backup.
      vrrp_instance VI_1 {
          ... interface, VRID and VIP
          state BACKUP
    -     priority 255
    +     priority 254
      }

Only the wrong example has the lines with `- `, only the right one those with `+ `, and both have those with two blanks.
`... NAME` stands for the lines of that name in bases.py. Users see both examples in full.
"""

from __future__ import annotations

import textwrap
from dataclasses import dataclass
from functools import cache

_WRONG, _RIGHT, _BOTH = "- ", "+ ", "  "
_INCLUDE = "... "


@dataclass(frozen=True)
class Explanation:
    """text: the meaning of the code. bad and good: a file with the mistake and one without, often only a part of it."""

    code: str
    text: str
    bad: str
    good: str

    def render(self) -> str:
        """The explanation for a terminal, without a newline at the end."""
        bad, good = (example.rstrip("\n").replace("\n", "\n    ") for example in (self.bad, self.good))
        return f"{self.code}\n\n{self.text}\n\nWrong:\n\n    {bad}\n\nRight:\n\n    {good}"


def codes() -> tuple[str, ...]:
    """All codes, sorted."""
    return tuple(sorted(_all()))


def explain(code: str) -> Explanation | None:
    """The explanation of a code, or None if the code is unknown."""
    return _all().get(code)


@cache
def _all() -> dict[str, Explanation]:
    from . import (  # noqa: PLC0415 - read only when somebody asks
        addresses,
        advice,
        bases,
        checks,
        cluster,
        convert,
        description,
        lines,
        names,
        packet_rules,
        scripts,
        servers,
        traps,
        values,
        vrrp,
    )

    shared = _split_entries(bases.BASES)
    explanations: dict[str, Explanation] = {}
    for catalogue in (
        lines,
        values,
        names,
        scripts,
        vrrp,
        addresses,
        servers,
        packet_rules,
        traps,
        checks,
        cluster,
        convert,
        description,
        advice,
    ):
        for code, entry in _split_entries(catalogue.CATALOGUE).items():
            text = " ".join(line for line in entry if not line.startswith((_WRONG, _RIGHT, _BOTH)))
            bad, good = (_include_bases(_select_side(entry, mark), shared) for mark in (_WRONG, _RIGHT))
            explanations[code] = Explanation(code, text, bad, good)
    return explanations


def _split_entries(text: str) -> dict[str, list[str]]:
    """Return the lines that follow each `@ name`, by that name."""
    entries = (entry.rstrip("\n").split("\n") for entry in text.split("\n@ ")[1:])
    return {name: lines for name, *lines in entries}


def _select_side(entry: list[str], mark: str) -> list[str]:
    """Return the lines of the wrong or the right example, without their marks."""
    return [line[len(mark) :] for line in entry if line.startswith((mark, _BOTH))]


def _include_bases(lines: list[str], bases: dict[str, list[str]]) -> str:
    """Return the lines as a text in which each `... NAME` is replaced by that base, at the same indentation."""
    text = ""
    for line in lines:
        indentation, is_included, name = line.partition(_INCLUDE)
        if is_included and not indentation.strip():
            text += textwrap.indent(_include_bases(bases[name], bases), indentation)
        else:
            text += f"{line}\n"
    return text
