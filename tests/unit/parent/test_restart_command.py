# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restart runs the version that is installed now."""

from __future__ import annotations

from lvs_agent.parent.start import build_restart_command


def test_a_version_without_a_start_file_is_run_as_a_folder(tmp_path):
    folder = tmp_path / "current"
    folder.mkdir()
    words = [b"python3", bytes(folder / "start.py"), b"run"]
    assert build_restart_command(words) == [b"python3", bytes(folder), b"run", b"-n"]
    (folder / "start.py").touch()
    assert build_restart_command([*words, b"-n"]) == [*words, b"-n"]
