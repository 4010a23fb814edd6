# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What was there before the first change is kept once, and put back as it was."""

from __future__ import annotations

import os

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import original_state
from ansible_collections.lvs.cluster.plugins.module_utils.engine.commands import Unit

STOPPED = Unit("loaded", "inactive", "disabled")


@pytest.fixture
def etc(tmp_path, monkeypatch):
    monkeypatch.setattr(original_state, "FOLDER", str(tmp_path / "lib" / "before"))
    (tmp_path / "lib").mkdir()
    (tmp_path / "lib" / "host.json").write_text("somebody else's")
    return tmp_path / "etc"


def create_file(etc, kind):
    """A file of each kind that may be there before us."""
    path = etc / "keepalived.conf"
    if kind != "nothing at all":
        etc.mkdir()
    if kind == "a file":
        path.write_bytes(b"# \xff hand-written\r\n")
        path.chmod(0o604)
        os.chown(path, -1, 1 if os.geteuid() == 0 else os.getgid())
    elif kind == "a link":
        (etc / "real.conf").write_text("x")
        path.symlink_to("real.conf")
    elif kind == "a link to nothing":
        path.symlink_to("none.conf")
    return path


def seen(folder):
    """Everything there, with modes and owners."""
    return {
        str(path): (
            path.lstat().st_mode,
            path.lstat().st_gid,
            os.readlink(path) if path.is_symlink() else path.is_file() and path.read_bytes(),
        )
        for path in folder.rglob("*")
    }


@pytest.mark.parametrize("kind", ["nothing at all", "a folder", "a file", "a link", "a link to nothing"])
def test_it_is_put_back(etc, kind):
    path = create_file(etc, kind)
    before = seen(etc.parent)
    was = original_state.read_file_state(str(path))
    assert original_state.remember(str(path), was)
    assert not original_state.remember(str(path), original_state.File("another", folder=True)), "the first one stays"
    record = next((etc.parent / "lib" / "before").iterdir())
    assert record.stat().st_mode & 0o777 == 0o600
    etc.mkdir(exist_ok=True)
    path.unlink(missing_ok=True)
    path.write_text("ours")
    assert original_state.file(str(path)) == was
    original_state.put_back(str(path))
    assert seen(etc.parent) == before
    original_state.put_back(str(path))
    assert seen(etc.parent) == before, "nothing is kept, nothing is done"


def test_a_folder_with_somebody_else_s_files_stays(etc):
    path = create_file(etc, "nothing at all")
    original_state.remember(str(path), original_state.read_file_state(str(path)))
    etc.mkdir()
    (etc / "other").write_text("")
    original_state.put_back(str(path))
    assert (etc / "other").exists()


def test_how_keepalived_was(etc):
    assert original_state.service() is None
    original_state.remember_services({"keepalived": Unit("loaded", "inactive", "enabled"), "agent": STOPPED})
    original_state.remember_services({"keepalived": Unit("loaded", "active", "disabled"), "agent": STOPPED})
    assert original_state.service() == original_state.Service(enabled=True, ran=False)
    original_state.forget_services()
    assert original_state.service() is None
    assert not (etc.parent / "lib" / "before").exists()


def test_only_the_packaged_agent_from_before_the_first_play_is_saved(etc, monkeypatch):
    monkeypatch.setattr(original_state, "PACKAGED_TOP", str(etc.parent))
    original_state.remember_services({"keepalived": STOPPED, "agent": STOPPED})
    original_state.remember_services({"keepalived": STOPPED, "agent": Unit("loaded", "active", "enabled")})
    assert original_state.service(original_state.PACKAGED_AGENT) == original_state.Service(enabled=False, ran=False)
    original_state.forget_services()
    assert not (etc.parent / "lib" / "before").exists()
