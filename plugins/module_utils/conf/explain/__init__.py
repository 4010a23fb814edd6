# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains each finding by its code, with a wrong and a right example.

The explanations are in the files of this package, as texts in this format: a line `@ code`, the explanation, lines with
`- ` for the wrong example and lines with `+ ` for the right one.
"""

from __future__ import annotations

from dataclasses import dataclass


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


def _all() -> dict[str, Explanation]:
    from . import (  # noqa: PLC0415 - read only when somebody asks
        addresses,
        advice,
        announce,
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

    explanations: dict[str, Explanation] = {}
    for catalogue in (
        lines,
        values,
        names,
        scripts,
        vrrp,
        addresses,
        servers,
        announce,
        packet_rules,
        traps,
        checks,
        cluster,
        convert,
        description,
        advice,
    ):
        for entry in catalogue.CATALOGUE.split("\n@ ")[1:]:
            one = _entry(entry)
            explanations[one.code] = one
    return explanations


def _entry(entry: str) -> Explanation:
    code, *lines = entry.rstrip("\n").split("\n")
    text = " ".join(line for line in lines if not line.startswith(("- ", "+ ")))
    bad = "".join(f"{line[2:]}\n" for line in lines if line.startswith("- "))
    good = "".join(f"{line[2:]}\n" for line in lines if line.startswith("+ "))
    return Explanation(code, text, bad, good)
