# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limit of the prepared table (docs/limits.md) at its edge and ten times beyond. A mock stands for IPVS."""

from __future__ import annotations

import os
from unittest import mock

import pytest
from limit_trials import MIB, Row, apart, edge_and_beyond, tried

from lvs_agent.config import prepared_table, prepared_table_io

pytestmark = pytest.mark.netns(limit=120)


@edge_and_beyond
def test_the_kept_table(tmp_path, monkeypatch, capfd, times):
    words, path = ["run", "--socket", str(tmp_path / "control.sock")], prepared_table_io.path_of(str(tmp_path))
    identity = prepared_table_io.identity(words, os.getcwd())
    table = prepared_table.PreparedTable(identity, {}, str(tmp_path / "left"), "{}", [b""])
    if times == 1:
        table.batches = [bytes(256 * MIB - len(prepared_table.pack(table)))]
    with open(path, "wb") as file:
        file.write(prepared_table.pack(table))
    os.chmod(path, 0o600)
    os.truncate(path, 256 * MIB * times)
    monkeypatch.setattr(prepared_table_io, "_ipvs", mock.MagicMock())
    monkeypatch.setattr(prepared_table_io, "PID_FILE", str(tmp_path / "pid"))
    cost = apart(lambda: prepared_table_io.send(words))
    os.unlink(path)
    log = capfd.readouterr().err
    assert tried(Row("start", "the IPVS table that is kept for the next start"), times, cost) is (times == 1), log
    if times > 1:
        assert "is not used: it is larger than 256 MiB" in log
        assert cost.memory < 20, cost
