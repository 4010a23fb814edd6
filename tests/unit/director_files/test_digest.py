# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The digest that plays print is a slow hash, and can still be compared with the checksums that directors store."""

from __future__ import annotations

import hashlib

from ansible_collections.lvs.cluster.plugins.module_utils.director_files import file_io
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_io

DATA = b"auth_pass sesame\n"
SHA256 = hashlib.sha256(DATA).hexdigest()


def test_the_digest_is_not_the_checksum():
    assert file_io.digest(DATA) != SHA256


def test_the_marker_of_an_earlier_version_still_matches(tmp_path, monkeypatch):
    (tmp_path / "revision").write_text(f"abc {SHA256}\n")
    monkeypatch.setattr(director_io, "REVISION_FILE", str(tmp_path / "revision"))
    assert director_io._read_revision(str(tmp_path), file_io.digest(DATA)) == ("abc", [])
