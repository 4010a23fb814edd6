# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module real_server_state asks of an agent whose server is in the wanted state already."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drain import plan
from ansible_collections.lvs.cluster.plugins.modules import real_server_state

SERVER = "10.0.0.1"


@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize(
    ("state", "drains", "expected"),
    [
        ("serving", [], ("undrain", {})),
        ("drained", [{"server": SERVER, "seconds_left": None}], ("drain", {"floor": 1, "deadline": None})),
        ("drained", [{"server": SERVER, "seconds_left": 30.0}], ("drain", {"floor": 1, "deadline": 30.0})),
    ],
)
def test_a_repeated_command_is_recorded_and_is_no_change(monkeypatch, state, drains, expected, check_mode):
    def ask_agent(command, **fields):
        if fields.pop("server", None) == SERVER and "dry_run" not in fields:
            assert (fields.pop("user"), fields.pop("reason"), fields.pop("sticky", None)) == ("alice", None, None)
            sent.append((command, fields))
        return {"ok": True}

    sent = []
    monkeypatch.setattr(real_server_state.records_io, "release_drain", lambda _target: None)
    monkeypatch.setattr(real_server_state, "ask_agent", ask_agent)
    monkeypatch.setattr(real_server_state, "table", list)
    monkeypatch.setattr(plan, "places_of_agent", lambda _status: [(None, f"{SERVER}:80")])
    module = SimpleNamespace(params={"state": state, "floor": 1}, check_mode=check_mode)
    module.params.update(user="alice", reason=None, sticky_timeout=0, replacement=[])
    named = real_server_state.Named({}, plan.Target(()))
    assert not real_server_state.by_agent(module, plan.Target((SERVER,)), drains, named)["changed"]
    assert sent == ([] if check_mode else [expected])
