# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's tests take commands and blocks from the manual. Most run only in `make test-all`, long after an edit."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pages
import pytest

ROOT = Path(__file__).parents[3]
READERS = {name: getattr(pages, name) for name in ("read", "blocks", "commands", "shown", "typed")}
READERS["read_blocks"] = pages.blocks
READERS["user.paste"] = READERS["self.user.paste"] = lambda place: [one for one in pages.blocks(place) if one.caption]
SHARED = {f"pages.{name}": ast.Constant(value) for name, value in vars(pages).items() if isinstance(value, str)}
SECTION = re.compile(r"""["']([\w/-]+#[a-z][\w-]*)["']""")
IMPORTS_PAGES = re.compile(r"^(import|from) pages\b", re.MULTILINE)


def list_quotations(path):
    """Yield each call of a reader whose arguments are literals or constants, and how many results are unpacked."""
    tree = ast.parse(path.read_text())
    assignments = [node for node in ast.walk(tree) if isinstance(node, ast.Assign)]
    constants = SHARED | {ast.unparse(node.targets[0]): node.value for node in assignments if node in tree.body}
    counts = {node.value: len(node.targets[0].elts) for node in assignments if isinstance(node.targets[0], ast.Tuple)}
    for call in ast.walk(tree):
        if isinstance(call, ast.Call) and (reader := READERS.get(ast.unparse(call.func).removeprefix("pages."))):
            arguments = [constants.get(ast.unparse(argument), argument) for argument in call.args]
            if all(isinstance(argument, ast.Constant) for argument in arguments):
                words = [argument.value for argument in arguments]
                yield pytest.param(reader, words, counts.get(call), id=f"{path.stem}:{call.lineno}")


USERS = [path for path in sorted(ROOT.glob("tests/lab/*/*.py")) if IMPORTS_PAGES.search(path.read_text())]


@pytest.mark.parametrize(("reader", "words", "count"), [found for path in USERS for found in list_quotations(path)])
def test_the_page_has_what_a_lab_test_takes_from_it(reader, words, count):
    quoted = reader(*words)
    assert quoted
    assert count in (None, len(quoted))


NAMED = {name for path in [Path(pages.__file__), *USERS] for name in SECTION.findall(path.read_text())}


@pytest.mark.parametrize("section", sorted(NAMED))
def test_a_section_that_a_lab_test_names_exists(section):
    """This also finds the sections in a test's tables, which reach a reader through a variable."""
    assert pages.read(section)


def test_a_section_has_its_subsections_and_ends_at_the_next_one(tmp_path, monkeypatch):
    section = "## One `a`, b\n```yaml\n# comment\n```\n### Part\ntext\n"
    (tmp_path / "page.md").write_text(f"# Title\n{section}## Two\nend\n")
    monkeypatch.setattr(pages, "SITE", tmp_path)
    assert pages.read("page#one-a-b") == section
    assert pages.read("page#two") == "## Two\nend\n"
    with pytest.raises(AssertionError, match="0 sections #comment"):
        pages.read("page#comment")
