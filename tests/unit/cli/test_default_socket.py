# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command that asks the agent finds the control socket without --socket."""

from __future__ import annotations

import pytest

from lvs_agent.cli.main import main
from lvs_agent.control import unix


@pytest.mark.parametrize(
    "command",
    ["status", "drain r1", "undrain r1", "weight", "weight r1 2", "takeover", "standby", "withdraw", "reload"],
)
def test_a_command_names_the_default_socket_if_no_agent_runs(command, tmp_path, monkeypatch, capfd):
    monkeypatch.setattr(unix, "PATH", str(tmp_path / "control.sock"))
    assert main(command.split()) == 3
    assert str(tmp_path / "control.sock") in capfd.readouterr().err
