# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent warns while its files differ from what it runs, but not of a play's own change."""

from __future__ import annotations

import os

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import state_io

from lvs_agent.config import edits_io
from lvs_agent.config.load import load

MAIN = b"# caf\xe9\r\ninclude conf.d/*.conf\ninclude optional.conf\n"
ROUTER = "vrrp_instance V {\ninterface lo\nvirtual_router_id 51\nvirtual_ipaddress {\n192.0.2.9\n}\n}\n"


@pytest.fixture
def config(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(edits_io, "UNDO_SCRIPT", str(tmp_path / "take-back"))
    for module in (edits_io, state_io):
        monkeypatch.setattr(module, "INSTALL_LOCK", str(tmp_path / "run" / "install.lock"))
    (tmp_path / "conf.d").mkdir()
    (tmp_path / "conf.d/a.conf").write_text(ROUTER)
    (tmp_path / "k.conf").write_bytes(MAIN)
    return load(str(tmp_path / "k.conf"))


@pytest.mark.parametrize("name", ["k.conf", "conf.d/a.conf", "conf.d/new.conf", "optional.conf"])
def test_an_edit_is_reported_until_it_is_loaded(config, tmp_path, name):
    assert edits_io.list_problems(config) == []
    with (tmp_path / name).open("a") as file:
        file.write("global_defs {\nrouter_id other\n}\n")
    (problem,) = edits_io.list_problems(config)
    assert (problem.level, problem.code) == ("warning", "not-reloaded")
    assert problem.cause.endswith(f" to {tmp_path / name}")
    assert edits_io.list_problems(load(config.file)) == []


@pytest.mark.parametrize(("name", "words"), [("k.conf", "k.conf is missing"), ("conf.d/a.conf", "conf.d/a.conf")])
def test_a_removed_file_is_reported(config, tmp_path, name, words):
    (tmp_path / name).unlink()
    (problem,) = edits_io.list_problems(config)
    assert words in problem.cause


def test_the_same_content_an_editors_backup_and_a_pipe_are_no_edits(config, tmp_path):
    (tmp_path / "k.conf").write_bytes(MAIN)
    (tmp_path / "conf.d/a.conf~").write_text(ROUTER)
    os.mkfifo(tmp_path / "optional.conf")
    assert edits_io.list_problems(config) == []


def test_the_change_of_a_play_is_no_edit_while_it_lasts(config, tmp_path):
    with state_io.lock_install():
        (tmp_path / "conf.d/a.conf").write_text(ROUTER.replace("51", "52"))
        assert edits_io.list_problems(config) == []
    assert edits_io.list_problems(config)
    (tmp_path / "take-back").touch()
    assert edits_io.list_problems(config) == []
