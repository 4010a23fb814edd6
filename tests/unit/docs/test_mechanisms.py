# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of what acts by default names tests that exist."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[3]


def test_each_named_test_exists():
    named = re.findall(r"`([a-z_/]+/test_\w+\.py)(?:::(\w+))?`", (ROOT / "docs/internals/mechanisms.md").read_text())
    assert named
    assert [(file, test) for file, test in named if f"def {test}" not in (ROOT / "tests" / file).read_text()] == []
