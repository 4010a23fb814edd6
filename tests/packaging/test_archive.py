# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection's archive: its version, and its links, which may not lead to folders that it leaves out."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

import lvs_agent

TESTS = Path(__file__).parents[1]
sys.path += [str(TESTS / "unit" / "docs"), str(TESTS / "lab" / "support")]
import links  # noqa: E402
import pages  # noqa: E402


@pytest.fixture(scope="module")
def tree(tmp_path_factory):
    folder = tmp_path_factory.mktemp("tree")
    subprocess.run(["tar", "xf", pages.archive(tmp_path_factory.mktemp("built")), "-C", folder], check=True)
    return folder


def test_the_collection_and_the_agent_have_one_version(tree):
    assert json.loads((tree / "MANIFEST.json").read_text())["collection_info"]["version"] == lvs_agent.__version__


def test_links_lead_somewhere(tree):
    assert (tree / "docs" / "index.md").exists()
    assert [(path.name, link) for path in tree.rglob("*.md") for link in links.broken(path)] == []


def test_no_file_names_a_public_address_of_the_project(tree):
    """It has none."""
    address = re.compile(rb"https?://\S*lvs[-./]cluster")
    assert [path.name for path in tree.rglob("*") if path.is_file() and address.search(path.read_bytes())] == []
