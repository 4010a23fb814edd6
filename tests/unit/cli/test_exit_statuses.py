# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exit statuses that scripts rely on (tests/vectors/offered), and output that nobody reads."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from lvs_agent.cli import main as cli

RECORDED = json.loads((Path(__file__).parents[2] / "vectors" / "offered" / "exit-statuses.json").read_text())


@pytest.mark.parametrize(
    ("case", "command"),
    [
        pytest.param(case, words, id=f"{case['name']}: {words}")
        for case in RECORDED["cases"]
        for words in case["status"]
    ],
)
def test_recorded_exit_status(tmp_path, case, command):
    path = tmp_path / "keepalived.conf"
    if not case.get("missing"):
        path.write_text(RECORDED["file"].replace(*case.get("replace", ("", ""))))
    assert cli.main([*command.split(), str(path)]) == case["status"][command]


@pytest.mark.parametrize("unbuffered", ["", "1"])
@pytest.mark.parametrize("words", ["--help", "check --help", "run --help", "explain", "explain unknown-keyword"])
def test_a_closed_pipe_is_silent(words, unbuffered):
    reader, writer = os.pipe()
    os.close(reader)
    environment = {"PYTHONPATH": os.pathsep.join(sys.path), "PYTHONUNBUFFERED": unbuffered}
    command = [sys.executable, "-m", "lvs_agent", *words.split()]
    done = subprocess.run(command, env=environment, stdout=writer, stderr=subprocess.PIPE, text=True, check=False)
    os.close(writer)
    assert done.stderr == ""
