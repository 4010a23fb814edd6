# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module leaves an agent before version 1.5 alone."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine import systemd_io


@pytest.mark.parametrize(
    ("version", "is_refused"),
    [("0.1.0", True), ("1.4.0", True), ("1.5.0", False), ("1.10.0", False), ("2.0.0-rc1", False), (None, False)],
)
def test_an_older_agent_is_refused_with_the_release_to_go_through(monkeypatch, version, is_refused):
    monkeypatch.setattr(systemd_io, "ask_agent", lambda _command: version and {"ok": True, "version": version})
    assert ("install lvs.cluster 1.5," in systemd_io.describe_old_agent()) is is_refused
