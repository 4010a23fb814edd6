# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's tests take commands and blocks from the how-tos. Most run only in `make test-all`, long after an edit."""

from __future__ import annotations

import ast
import re
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
sys.path.append(str(ROOT / "tests" / "lab" / "support"))
import pages  # noqa: E402

READERS = {"shown": pages.shown, "typed": pages.typed}
IMPORTS_PAGES = re.compile(r"^(import|from) pages\b", re.MULTILINE)


def list_quotations(path):
    """Yield each call of a reader whose arguments are literals or constants, and how many results are unpacked."""
    tree = ast.parse(path.read_text())
    assignments = [node for node in ast.walk(tree) if isinstance(node, ast.Assign)]
    constants = {ast.unparse(node.targets[0]): node.value for node in assignments if node in tree.body}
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
