# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The quick inspection of a director reports the history, which the planner needs to refuse a harmful change."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

from ansible_collections.lvs.cluster.plugins.module_utils.change import history_io, state_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.original_state import read_file_state
from ansible_collections.lvs.cluster.plugins.module_utils.steps import look_io


def test_the_standing_has_the_stored_settings_of_the_real_servers(monkeypatch, tmp_path):
    settings = {"r1": [{"name": "web", "services": [{"lvs_method": "DR", "virtual_ipaddress": ["192.0.2.80"]}]}]}
    path = tmp_path / "keepalived.conf"
    path.write_text("global_defs {\n}\n")
    old = Revision("old", str(path), "agent", {str(path): read_file_state(str(path))})
    history = (replace(old, id="new", real_servers=settings), old)
    monkeypatch.setattr(history_io, "read_history", lambda: history)
    monkeypatch.setattr(state_io, "is_pending", lambda: False)
    monkeypatch.setattr(state_io, "is_guarded", lambda: False)
    director = SimpleNamespace(units=["lvs-agent"], before=object(), engine="agent")

    standing = look_io.read_standing(director, set())

    assert [(entry.id, entry.real_servers) for entry in standing.history] == [("new", settings), ("old", None)]
