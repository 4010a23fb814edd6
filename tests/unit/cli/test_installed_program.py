# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed program when it is called by a link named keepalived, and after an upgrade has replaced Python."""

from __future__ import annotations

import subprocess
import sys

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive

from lvs_agent.cli.doctor import check_compiled

TAG = sys.implementation.cache_tag


@pytest.fixture
def program(tmp_path, monkeypatch):
    """A version whose main function prints its arguments, and the launcher beside it."""
    monkeypatch.setattr(layout, "CURRENT", str(tmp_path))
    (tmp_path / "start.py").write_bytes(archive._START)
    (tmp_path / "__pycache__").mkdir()
    (tmp_path / "lvs_agent").mkdir()
    (tmp_path / "lvs_agent/__main__.py").write_text("import sys\ndef main():\n    print(*sys.argv[1:])\n")
    (tmp_path / "lvs-agent").write_text(layout.launcher(sys.executable))
    (tmp_path / "lvs-agent").chmod(0o755)
    return tmp_path


def test_a_link_to_the_launcher_is_keepalived(program) -> None:
    (program / "keepalived").symlink_to("lvs-agent")
    assert subprocess.check_output([program / "keepalived", "-v"]) == b"keepalived -v\n"
    assert subprocess.check_output([program / "lvs-agent", "-v"]) == b"-v\n"


@pytest.mark.parametrize(("tag", "is_replaced"), [(TAG, False), ("cpython-38", True)])
def test_another_python_compiles_once_and_is_reported(program, tag: str, is_replaced: bool) -> None:
    (program / f"__pycache__/__main__.{tag}.pyc").touch()
    subprocess.check_output([program / "lvs-agent"])
    assert (program / f"lvs_agent/__pycache__/__main__.{TAG}.pyc").exists() == is_replaced
    assert [finding.code for finding in check_compiled(str(program))] == ["python-replaced"] * is_replaced
