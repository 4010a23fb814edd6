# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A generated case, and what the generators share. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from random import Random

EVENTS = 8
"""Events between the start and the stop of a case."""


@dataclass(frozen=True)
class Step:
    """One event."""

    title: str
    commands: str
    """Shell lines, as in a row of the ledger."""
    conf: str
    """The director's keepalived.conf from this step on."""
    quiet: float
    """Seconds without a change after which the event has had all its effects."""


@dataclass(frozen=True)
class Case:
    """What a seed stands for."""

    seed: int
    steps: tuple[Step, ...]
    files: dict[str, str]
    """Files below /run, by name."""
    guest: bool = False
    """Whether the case needs ip_vs."""


class Settings:
    """One block of a file: a value for each setting. The first choice of a setting is the plain one, and preferred."""

    def __init__(self, random: Random, name: str, choices: Mapping[str, Sequence[str]]) -> None:
        self.name, self._random, self._choices = name, random, choices
        self.values = {}
        for setting, values in choices.items():
            self.values[setting] = values[0] if random.random() < 0.3 else random.choice(values)

    def edit(self) -> str:
        """Change one setting, and return a description of the change."""
        setting = self._random.choice(list(self._choices))
        old = self.values[setting]
        new = self._random.choice([value for value in self._choices[setting] if value != old])
        self.values[setting] = new
        return " ".join(f"edit {self.name} {setting}: '{old}' to '{new}'".split())

    def list_lines(self) -> list[str]:
        """Return the values that are not empty."""
        return [value for value in self.values.values() if value]
