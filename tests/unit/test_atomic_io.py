# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replaced file is whole, has its mode from the start, and a failure leaves the old one and nothing else."""

from __future__ import annotations

import errno
import os

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file


@pytest.mark.parametrize("name", ["file", "x" * 255])
def test_a_reader_of_the_old_file_is_not_disturbed(tmp_path, name) -> None:
    path = tmp_path / name
    path.write_bytes(b"old")
    with open(path, "rb") as reader:
        replace_file(str(path), b"new", 0o664, owner=(os.getuid(), os.getgid()))
        assert reader.read() == b"old"
    assert (path.read_bytes(), path.stat().st_mode & 0o7777, os.listdir(tmp_path)) == (b"new", 0o664, [name])


@pytest.mark.parametrize("step", ["fchmod", "fsync", "replace"])
def test_a_failure_changes_nothing(tmp_path, monkeypatch, step) -> None:
    def fail(*_arguments):
        raise OSError(errno.ENOSPC, "full")

    (tmp_path / "file").write_bytes(b"old")
    monkeypatch.setattr(os, step, fail)
    with pytest.raises(OSError, match="full"):
        replace_file(str(tmp_path / "file"), b"new")
    assert {path.name: path.read_bytes() for path in tmp_path.iterdir()} == {"file": b"old"}
