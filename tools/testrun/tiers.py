# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The model of tests/tiers.yml: the parts of the test suite, and the tier of each test."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

import yaml

from . import ROOT

FILE = "tests/tiers.yml"
TIERS = ("quick", "ci", "all")
"""Each tier includes those before it."""


@dataclass(frozen=True)
class Part:
    """Tests that run in the same way. tests/tiers.yml explains the fields."""

    title: str
    paths: Sequence[str]
    lane: str
    needs: Sequence[str] = ()
    setup: Sequence[str] = ()
    environment: str = ".venv"
    runs: Mapping[str, str] = field(default_factory=lambda: {tier: tier for tier in TIERS})
    prints_measurements: bool = False
    downloads: bool = False


@dataclass(frozen=True)
class Suite:
    """All of tests/tiers.yml."""

    parts: Mapping[str, Part]
    tiers: Mapping[str, Mapping[str, str]]
    """By directory or file, and by pattern of a test's name: the tier."""

    def find_tier(self, path: str, test: str = "") -> str:
        """Return the tier of a test; without a test, the tier of those in `path` that no pattern names."""
        result = TIERS[0]
        for declared in sorted((other for other in self.tiers if is_within(path, other)), key=len):
            for pattern, tier in self.tiers[declared].items():
                if matches(test, pattern):
                    result = tier
        return result

    def list_tiers(self, path: str) -> list[str]:
        """Return the tiers of the tests in a directory or file, in the order of TIERS."""
        found = {self.find_tier(path)}
        for declared, patterns in self.tiers.items():
            if is_within(declared, path):
                found.update(patterns.values())
        return sorted(found, key=TIERS.index)

    def find_unused_patterns(self, file: str, tests: Sequence[str]) -> list[str]:
        """Return the patterns of a file that match none of its tests, as after a test was renamed."""
        return [pattern for pattern in self.tiers.get(file, ()) if not any(matches(test, pattern) for test in tests)]


def is_within(path: str, other: str) -> bool:
    """True if `path` is `other`, or lies below it."""
    return path == other or path.startswith(f"{other}/")


def matches(test: str, pattern: str) -> bool:
    """True if the pattern matches the test's name, with or without its parameters. Only * and ? are special."""
    escaped = pattern.replace("[", "[[]")
    return fnmatchcase(test, escaped) or fnmatchcase(test.partition("[")[0], escaped)


def list_tiers_up_to(tier: str) -> tuple[str, ...]:
    """Return a tier and those that it includes."""
    return TIERS[: TIERS.index(tier) + 1]


def read_suite() -> Suite:
    """Read tests/tiers.yml. Raises ValueError for an unknown tier or a path that does not exist."""
    document = yaml.safe_load((ROOT / FILE).read_text(encoding="utf-8"))
    parts = {name: Part(**fields) for name, fields in document["parts"].items()}
    tiers = {}
    for path, value in document["tiers"].items():
        tiers[path] = {"*": value} if isinstance(value, str) else value
        if not set(tiers[path].values()) <= set(TIERS):
            raise ValueError(f"{FILE}: {path} has an unknown tier; use one of {', '.join(TIERS)}")
    for path in [*tiers, *(path for part in parts.values() for path in part.paths)]:
        if not (ROOT / path).exists():
            raise ValueError(f"{FILE}: {path} does not exist; rename or remove the entry")
    return Suite(parts, tiers)
