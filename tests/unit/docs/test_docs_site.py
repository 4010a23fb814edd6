# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the documentation site are descriptions that pass every check, on both directors."""

from __future__ import annotations

import re
import textwrap
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs, render
from plugin_utils.inventories import inventory_of_pages

SITE = Path(__file__).parents[3] / "docs"
BLOCK = re.compile(
    r"^ *```(?:yaml|\{code-block\} yaml)\n(?: *:caption:[^\n]*\n)?(.*?)^ *```$", re.MULTILINE | re.DOTALL
)
EXAMPLES = [
    pytest.param(match[1], id=f"{path.relative_to(SITE)}:{number}")
    for path in sorted(SITE.rglob("*.md"))
    for number, match in enumerate(BLOCK.finditer(path.read_text()))
    if re.search(r"^lvs_cluster:", textwrap.dedent(match[1]), re.MULTILINE)  # not an inventory, or a play
]


@pytest.mark.parametrize("text", EXAMPLES)
def test_an_example_passes(text):
    variables = yaml.safe_load(re.sub(r"\{\{ vault_\w+ \}\}", "geheim" * 6, text))
    description = variables["lvs_cluster"]
    known = inventory_of_pages(description)
    mades, documents = {}, {}
    for host in ("d1", "d2"):
        rendering = render.of_host(description, host, known, "lvs_cluster")
        assert rendering.errors == []
        mades[host] = rendering
        checked = director_needs.check(rendering.text, "keepalived.conf", host, "agent")
        assert checked.errors == []
        assert [each for each in checked.warnings if "[password-cut]" not in each] == []  # the stand-in is long
        documents[host] = checked.document
    errors, _warnings = render.between(mades, documents)
    assert errors == []


def test_there_are_examples():
    assert len(EXAMPLES) >= 8
