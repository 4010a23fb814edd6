# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that hold a server out: what they said comes back, unless somebody else wrote them since."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drain import records_io
from ansible_collections.lvs.cluster.plugins.module_utils.drain.plan import Target

ONE, TWO = Target(("10.0.0.1",)), Target(("10.0.0.2",))


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.setattr(records_io, "FILES", str(tmp_path / "lib" / "maintenance.json"))
    return tmp_path / "r1"


@pytest.mark.parametrize(
    ("content", "since", "end"),
    [("5\n", None, "5\n"), (None, None, None), ("5\n", "7\n", "7\n"), (None, "7\n", "7\n")],
)
def test_what_the_file_said(file, content, since, end):
    if content is not None:
        file.write_text(content)
        file.chmod(0o604)
    for number in ("-2\n", "-4\n"):  # the second time it says what we said: that is not what it said before
        records_io.hold({str(file): number}, ["10.0.0.1:80"])
        assert file.read_text() == number
    if since is not None:
        file.write_text(since)
    records_io.release_drain(TWO)
    assert records_io.read_hold_records()[str(file)] == records_io.HoldRecord(["10.0.0.1:80"], "-4\n", content)
    records_io.release_drain(ONE)
    assert (file.read_text() if file.exists() else None) == end
    assert content is None or file.stat().st_mode & 0o777 == 0o604
    assert records_io.read_hold_records() == {}
    assert [path.name for path in file.parent.iterdir()] == ([file.name] if end else [])


def test_nobody_is_held_out_where_the_director_leaves(file, monkeypatch):
    """As `state: absent` wants it: the files say what they said, and no record is left."""
    monkeypatch.setattr(records_io, "WEIGHTS", str(file.parent / "run" / "drained.json"))
    other = file.with_name("r2")
    file.write_text("5\n")
    records_io.hold({str(file): "-2\n"}, ["10.0.0.1:80"])
    records_io.hold({str(other): "-2\n"}, ["10.0.0.2:80"])
    records_io.remember_weights({"10.0.0.100:80 -> 10.0.0.1:80": 3})
    assert records_io.list_record_paths() == [records_io.WEIGHTS, records_io.FILES]
    records_io.forget()
    assert records_io.list_record_paths() == []
    assert file.read_text() == "5\n"
    assert [path.name for path in file.parent.iterdir()] == [file.name]
