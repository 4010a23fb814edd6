# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the file says of the parent itself: scripts, reloads at a time, files."""

from __future__ import annotations

import os
import time

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.loop import Loop
from lvs_agent.parent import settings_io
from lvs_agent.parent.options import Options
from lvs_agent.plan import parent

NOW = 1_800_000_000.0  # 2027-01-15 08:00:00 UTC


@pytest.mark.parametrize(
    ("line", "due"),
    [  # as keepalived takes them
        ("09:00:00Z\n", (NOW + 3600, False)),
        ("07:59:59Z", (NOW + 86399, False)),
        ("2027-01-15 08:00:01Z", (NOW + 1, True)),
        ("27-01-16 08:00:00Z", (NOW + 86400, True)),
        ("2027-01-15 07:00:00Z", "2027-01-15 07:00:00Z is over"),
        (" 09:00:00Z", "'09:00:00Z' is no time"),
        ("25:00:00Z", "'25:00:00Z' is no time"),
        ("", "'' is no time"),
    ],
)
def test_the_line_of_a_timetable(line: str, due: object) -> None:
    result = parent.due(line, NOW)
    assert result.startswith(due) if isinstance(due, str) else result == due


def test_the_local_time_counts_without_a_z() -> None:
    local = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(NOW + 5))
    assert parent.due(local, NOW) == (NOW + 5, True)


def planned(words: str, before: str = "") -> parent.ParentSettings:
    reading = conf.read(f"{before}\nglobal_defs {{\n{words}\n}}\n", "x")
    assert not reading.errors
    return parent.plan(reading.document)


def test_what_the_file_says() -> None:
    settings = planned("startup_script /bin/true root\nstartup_script_timeout 3", "child_wait_time 7\nuse_pid_dir")
    assert (settings.startup.argv, settings.startup_limit, settings.stop_timeout) == (("/bin/true",), 3.0, 7.0)
    options = settings_io.with_pid_files(
        settings, Options(file="x", child_pid_files={"vrrp": "/run/v", "checker": None})
    )
    assert options.pid_file == "/run/keepalived/keepalived.pid"
    assert options.child_pid_files["vrrp"] == "/run/v"
    assert options.child_pid_files["checker"] == "/run/keepalived/checkers.pid"
    assert planned("reload_file").reload_file == "/run/keepalived.reload"
    assert planned("reload_file", "instance d1").reload_file == "/run/keepalived/d1_keepalived.reload"


@pytest.mark.needs("root")
def test_a_script_is_ended_after_its_time_with_what_it_started(tmp_path, caplog) -> None:
    mark = tmp_path / "mark"
    script = conf.model.Script(("/bin/sh", "-c", f"(sleep 30; touch {mark}) & touch {tmp_path}/ran; wait"), "root")
    began = time.monotonic()
    settings_io.run("startup_script", script, 0.5)
    assert time.monotonic() - began < 20
    assert (tmp_path / "ran").exists()
    assert "ended after its time" in caplog.text
    settings_io.run("startup_script", conf.model.Script(("/nonexistent",)), 0.5)
    assert "No such file" in caplog.text


def test_a_reload_at_its_time_and_a_file_that_is_taken_back(tmp_path) -> None:
    path, loop, reloads = tmp_path / "at", Loop(), []
    table = settings_io.Timetable(loop, lambda: reloads.append(1))
    table.configure(parent.ParentSettings(timetable=str(path)))
    path.write_text(time.strftime("%Y-%m-%d %H:%M:%S\n", time.localtime(time.time() + 3600)))
    loop.turn(1.5)
    assert not reloads
    path.write_text(time.strftime("%Y-%m-%d %H:%M:%S\n", time.localtime(time.time() + 2)))
    ends = time.monotonic() + 20
    while not reloads and time.monotonic() < ends:
        loop.turn(1.0)
    assert reloads == [1]
    assert not path.exists()


def test_the_marker_is_there_while_the_file_is_read(tmp_path) -> None:
    settings = parent.ParentSettings(reload_file=str(tmp_path / "reload"), report=str(tmp_path / "report"))
    with settings_io.reading(settings):
        assert os.path.exists(settings.reload_file)
    assert not os.path.exists(settings.reload_file)
    settings_io.report(settings, ["x.conf:1:1: error"])
    assert (tmp_path / "report").read_text() == "x.conf:1:1: error\n"
