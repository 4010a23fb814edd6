# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shell commands with which a play confirms a change."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import state_io


@pytest.mark.parametrize("appended", ["", " && sleep 0"], ids=["alone", "as ansible-core 2.19 runs them"])
def test_they_write_the_token_and_print_the_state(tmp_path, monkeypatch, appended):
    monkeypatch.setattr(state_io, "CONFIRM", str(tmp_path / "confirm"))
    monkeypatch.setattr(state_io, "STATE", str(tmp_path / "state"))
    (tmp_path / "state").write_text('{"state": "confirmed"}')
    command = state_io.format_confirmation("0ff1") + appended
    done = subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout, done.stderr) == (0, '{"state": "confirmed"}', "")
    assert (tmp_path / "confirm").read_text() == "0ff1"
