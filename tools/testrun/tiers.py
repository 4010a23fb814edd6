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
TIERS = ("quick", "ci", "all", "soak")
"""Each tier includes those before it."""


@dataclass(frozen=True)
class Part:
    """Tests that run in the same way. tests/tiers.yml explains the fields."""

    title: str
    paths: Sequence[str]
    lane: str
    alone: Sequence[str] = ()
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
    fast_kernel: Mapping[str, bool] = field(default_factory=dict)
    """By directory or file: whether its guests may boot a faster kernel than Debian's."""

    def allows_fast_kernel(self, path: str) -> bool:
        """True if the longest entry that contains the path says so."""
        entries = [other for other in self.fast_kernel if is_within(path, other)]
        return bool(entries) and self.fast_kernel[max(entries, key=len)]

    def list_patterns(self, path: str) -> list[tuple[str, str]]:
        """Return the patterns for the tests in `path`, with their tiers. The last one that matches decides."""
        entries = sorted((other for other in self.tiers if is_within(path, other)), key=len)
        return [item for entry in entries for item in self.tiers[entry].items()]

    def find_tier(self, path: str, test: str = "") -> str:
        """Return the tier of a test; without a test, the tier of those in `path` that no pattern names."""
        return choose_tier(self.list_patterns(path), test)

    def list_tiers(self, path: str, excluded: Sequence[str] = ()) -> list[str]:
        """Return the tiers of the tests in a directory or file without `excluded`, in the order of TIERS."""
        found = {self.find_tier(path)}
        for declared, patterns in self.tiers.items():
            if is_within(declared, path) and not any(is_within(declared, other) for other in excluded):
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


def choose_tier(patterns: Sequence[tuple[str, str]], test: str) -> str:
    """Return the tier of the last pattern that matches the test."""
    return next((tier for pattern, tier in reversed(patterns) if matches(test, pattern)), TIERS[0])


def list_tiers_up_to(tier: str) -> tuple[str, ...]:
    """Return a tier and those that it includes."""
    return TIERS[: TIERS.index(tier) + 1]


def read_suite() -> Suite:
    """Read tests/tiers.yml. Raises ValueError for an unknown tier or a path that does not exist."""
    document = yaml.load((ROOT / FILE).read_text(encoding="utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    parts = {name: Part(**fields) for name, fields in document["parts"].items()}
    tiers = {}
    for path, value in document["tiers"].items():
        tiers[path] = {"*": value} if isinstance(value, str) else value
        if not set(tiers[path].values()) <= set(TIERS):
            raise ValueError(f"{FILE}: {path} has an unknown tier; use one of {', '.join(TIERS)}")
    fast_kernel = document.get("fast_kernel", {})
    for path in [*tiers, *fast_kernel, *(path for part in parts.values() for path in part.paths)]:
        if not (ROOT / path).exists():
            raise ValueError(f"{FILE}: {path} does not exist; rename or remove the entry")
    for part in parts.values():
        for name in part.alone:
            if not any((ROOT / path / name).exists() for path in part.paths):
                raise ValueError(f"{FILE}: {part.paths[0]}/{name} does not exist; rename or remove the entry")
    return Suite(parts, tiers, fast_kernel)
