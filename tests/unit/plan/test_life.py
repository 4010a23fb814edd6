# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the file says of the parent itself: scripts, reloads at a time, files."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from scenarios.directors.processes import LoneLoop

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
        ("2027-01-15 07:00:00Z", "2027-01-15 07:00:00Z is in the past"),
        (" 09:00:00Z", "'09:00:00Z' is not a valid time"),
        ("25:00:00Z", "'25:00:00Z' is not a valid time"),
        ("", "'' is not a valid time"),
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
    settings_io.run("startup_script", script, 3)
    assert time.monotonic() - began < 20
    assert (tmp_path / "ran").exists()
    assert "timed out" in caplog.text
    settings_io.run("startup_script", conf.model.Script(("/nonexistent",)), 0.5)
    assert "No such file" in caplog.text


@pytest.mark.needs("root")
def test_a_script_of_root_runs_without_the_capability_to_change_groups(tmp_path) -> None:
    code = (
        f"import sys; sys.path[:] = {sys.path!r}; from lvs_agent.parent import settings_io as s;"
        f" s.run('startup_script', s.conf.model.Script(('touch', '{tmp_path}/ran')), 30)"
    )
    subprocess.run(["setpriv", "--bounding-set=-setgid,-setuid", sys.executable, "-c", code], check=True)
    assert (tmp_path / "ran").exists()


class ScheduledReloads:
    """A Timetable with its file and its loop, in virtual time. Times are seconds after NOW."""

    def __init__(self, path, monkeypatch) -> None:
        self.path = path
        self.loop = LoneLoop(NOW)
        self.reloads = []
        clock = SimpleNamespace(time=self.loop.now, strftime=time.strftime, localtime=time.localtime)
        monkeypatch.setattr(settings_io, "time", clock)
        self.timetable = settings_io.Timetable(self.loop, self.reload)

    def reload(self) -> None:
        self.reloads.append(self.loop.now() - NOW)
        self.timetable.configure(self.settings)

    def start(self, **settings) -> None:
        self.settings = parent.ParentSettings(timetable=str(self.path), **settings)
        self.timetable.configure(self.settings)

    def write(self, line: str, modified: float) -> None:
        self.path.write_text(line)
        os.utime(self.path, (NOW + modified, NOW + modified))

    def poll(self, *times: float) -> None:
        for elapsed in times:
            assert list(self.loop.deadlines.values()) == [self.loop.now() + settings_io.POLL_INTERVAL]
            self.loop.turn(NOW + elapsed)


@pytest.fixture
def schedule(tmp_path, monkeypatch):
    return ScheduledReloads(tmp_path / "at", monkeypatch)


def test_a_reload_comes_at_the_time_written_last_and_removes_the_file(schedule) -> None:
    schedule.start()
    schedule.write("2027-01-15 09:00:00Z", modified=0.5)
    schedule.poll(1)
    schedule.write("2027-01-15 08:00:04Z", modified=1.5)
    schedule.poll(2, 3, 4, 5, 3601)
    assert schedule.reloads == [4]
    assert not schedule.path.exists()


def test_removing_the_file_cancels_the_reload(schedule) -> None:
    schedule.write("08:00:02Z", modified=-1)
    schedule.start()
    schedule.path.unlink()
    schedule.poll(1, 2, 3)
    assert schedule.reloads == []


@pytest.mark.parametrize("line", ["08:00:02Z", "2027-01-15 08:00:02Z"])
@pytest.mark.parametrize(
    ("polled", "modified", "reloads"),
    [
        pytest.param(1.5, 1.7, [2.5], id="written-before-its-time"),
        pytest.param(1.5, 2.2, [], id="written-after-its-time"),
        pytest.param(2.1, -60, [], id="an-old-file-is-moved-in"),
    ],
)
def test_a_time_that_passes_between_two_polls(schedule, line, polled, modified, reloads) -> None:
    schedule.start()
    schedule.poll(polled)
    schedule.write(line, modified)
    schedule.poll(2.5, 3.5)
    assert schedule.reloads == reloads


def test_a_time_that_passed_while_the_keyword_was_removed_is_forgotten(schedule) -> None:
    schedule.write("2027-01-15 08:00:02Z", modified=-1)
    schedule.start()
    schedule.timetable.configure(parent.ParentSettings())
    schedule.loop.clock.now = NOW + 5000
    schedule.start()
    assert schedule.reloads == []


def test_a_file_that_was_polled_while_empty_is_read_again(schedule) -> None:
    schedule.write("", modified=0)
    schedule.start()
    schedule.write("08:00:02Z", modified=0)
    schedule.poll(1, 2)
    assert schedule.reloads == [2]


def test_writing_the_next_time_keeps_a_reload_that_was_already_due(schedule) -> None:
    schedule.write("08:00:02Z", modified=-1)
    schedule.start()
    schedule.write("08:00:09Z", modified=2.2)
    schedule.poll(2.5, 3.5, 9.5, 10.5)
    assert schedule.reloads == [2.5, 9.5]


def test_a_daily_reload_comes_once_a_day_and_not_at_the_start(schedule) -> None:
    schedule.write("07:59:59Z", modified=-60)
    schedule.start(repeat=True)
    schedule.poll(1, 86398, 86399, 86400, 86401, 172799, 172800)
    assert schedule.reloads == [86399, 172799]


def test_the_marker_is_there_while_the_file_is_read(tmp_path) -> None:
    settings = parent.ParentSettings(reload_file=str(tmp_path / "reload"), report=str(tmp_path / "report"))
    with settings_io.reading(settings):
        assert os.path.exists(settings.reload_file)
    assert not os.path.exists(settings.reload_file)
    settings_io.report(settings, ["x.conf:1:1: error"])
    assert (tmp_path / "report").read_text() == "x.conf:1:1: error\n"
