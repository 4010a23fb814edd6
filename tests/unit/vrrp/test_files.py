# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a track_file is read: never while somebody writes it."""

from __future__ import annotations

import os

import pytest
from scenarios.directors.processes import LoneLoop

from lvs_agent.plan.tracking import TrackFile
from lvs_agent.vrrp_process.watching import Files


def read_news(loop):
    (ready,) = loop.watched.values()
    ready(0)


@pytest.fixture
def tracked_file(tmp_path):
    """(the file's path, what was told so far, whoever looks)."""
    path, numbers, loop = tmp_path / "number", [], LoneLoop()
    path.write_text("0\n")
    looking = Files(loop, lambda _kind, _name, number: numbers.append(number))
    looking.configure({"F": TrackFile(str(path))}, initialise=False)
    assert set(numbers) == {0}

    def poll():
        loop.turn(1.0)
        read_news(loop)
        new_numbers, numbers[:] = list(numbers), []
        return new_numbers

    poll()
    return path, poll


def test_a_file_is_read_when_its_writer_has_closed_it(tracked_file):
    path, poll = tracked_file
    with open(path, "w") as file:
        assert poll() == [], "it is empty now"
        file.write("1")
        file.flush()
        assert poll() == [], "a 0 may follow"
        (path.parent / "other").write_text("")
        assert poll() == [], "another file in the folder is no news of this one"
        file.write("0\n")
    assert poll() == [10]


def test_a_file_that_is_replaced_or_deleted_or_comes_again(tracked_file):
    path, poll = tracked_file
    (path.parent / "new").write_text("7\n")
    os.rename(path.parent / "new", path)
    assert poll() == [7]
    path.unlink()
    assert poll() == [0]
    path.write_text("3\n")
    assert poll() == [3]
    path.write_text("99999999999\n")
    assert poll() == [], "out of range: passed over, as in keepalived"


def test_a_folder_that_comes_later_and_a_link(tmp_path):
    numbers, loop = [], LoneLoop()
    os.symlink(tmp_path / "later" / "number", tmp_path / "link")
    looking = Files(loop, lambda _kind, _name, number: numbers.append(number))
    looking.configure({"F": TrackFile(str(tmp_path / "link"))}, initialise=False)
    (tmp_path / "later").mkdir()
    (tmp_path / "later" / "number").write_text("5\n")
    loop.turn(1.0)
    (tmp_path / "later" / "number").write_text("6\n")
    read_news(loop)
    assert (numbers[0], numbers[-2:]) == (0, [5, 6])


def test_another_path_of_the_same_name(tracked_file, tmp_path):
    updates = []
    looking = Files(LoneLoop(), lambda _kind, name, number: updates.append((name, number)))
    looking.configure({"F": TrackFile(str(tracked_file[0]))}, initialise=False)
    (tmp_path / "second").write_text("2\n")
    updates.clear()
    looking.configure(
        {"F": TrackFile(str(tmp_path / "second")), "G": TrackFile(str(tracked_file[0]))}, initialise=False
    )
    assert sorted(set(updates)) == [("F", 2), ("G", 0)]


@pytest.mark.parametrize(
    ("moment", "before", "after"),
    [("start", "0", "5"), ("reload", "0", "0"), ("reload", None, "5"), ("new process", "0", "0")],
)
def test_init_file_overwrites_only_at_a_start(tmp_path, moment, before, after) -> None:
    path = tmp_path / "number"
    if before is not None:
        path.write_text(before)
    files = Files(LoneLoop(), lambda *_verdict: None)
    if moment == "reload":
        files.configure({}, initialise=True)
    files.configure({"F": TrackFile(str(path), 5, overwrite=True)}, initialise=moment == "start")
    assert path.read_text().strip() == after
