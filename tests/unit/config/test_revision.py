# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent reports a revision only for the file that belongs to it."""

from __future__ import annotations

import pytest

from lvs_agent.config.revision_io import read_revision


@pytest.mark.parametrize(
    ("content", "revision"),
    [(b"5c0f aa\n", "5c0f"), (b"5c0f bb\n", ""), (b"", ""), (b"\xff aa", ""), (b"\x1b[2J aa", ""), (None, "")],
)
def test_read_revision(tmp_path, content, revision):
    if content is not None:
        (tmp_path / "revision").write_bytes(content)
    assert read_revision("aa", str(tmp_path / "revision")) == revision
