# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user's variable of the same name would replace one that the plays set, so these have the collection's prefix."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[3]
FILES = sorted([*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("roles/*/vars/*.yml")])
PAGES = [ROOT / "docs/variables.md", *ROOT.glob("roles/*/meta/argument_specs.yml")]
RESULTS = {"drill_report"}
"""The results that users read."""
NESTING = ("tasks", "pre_tasks", "post_tasks", "handlers", "block", "rescue", "always", "loop_control")


def list_set_names(node):
    if isinstance(node, list):
        for item in node:
            yield from list_set_names(item)
        return
    for key, value in node.items():
        if key in ("register", "loop_var", "index_var"):
            yield value
        elif key in ("vars", "ansible.builtin.set_fact"):
            yield from value
        elif key in NESTING:
            yield from list_set_names(value)


@pytest.fixture(scope="module")
def documented():
    return RESULTS | set(re.findall(r"(?:`|C\(|^ +)(\w+_\w+)[`):]", "".join(map(Path.read_text, PAGES)), re.MULTILINE))


@pytest.mark.parametrize("path", FILES, ids=lambda path: str(path.relative_to(ROOT)))
def test_a_variable_that_a_play_sets_is_documented_or_has_the_prefix(path, documented):
    content = yaml.load(path.read_text(), yaml.CBaseLoader)
    names = set(content if path.parent.name == "vars" else list_set_names(content))
    assert {name for name in names - documented if not name.startswith(("lvs_", "ansible_"))} == set()
