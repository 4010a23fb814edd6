# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people write as a time, and how far a host's clock is off."""

from __future__ import annotations

import datetime as dt
import subprocess

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import clocks, times

NOW = dt.datetime(2026, 12, 18, 8, 30).astimezone()


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("03:00", NOW.replace(hour=3, minute=0)),
        ("3:00", NOW.replace(hour=3, minute=0)),
        ("22:15:30", NOW.replace(day=17, hour=22, minute=15, second=30)),
        ("2026-12-17 03:00", NOW.replace(day=17, hour=3, minute=0)),
        ("2026-12-17T03:00:00Z", dt.datetime(2026, 12, 17, 3, tzinfo=dt.timezone.utc)),
        ("-90m", NOW - dt.timedelta(minutes=90)),
        ("-2h", NOW - dt.timedelta(hours=2)),
        ("now", NOW),
    ],
)
def test_a_time(text, expected):
    assert times.moment(text, NOW.timestamp()) == expected.timestamp()


@pytest.mark.parametrize("text", ["", "yesterday", "25:00", "3", "2026-13-01", "03:00; reboot", "-1e999h", "10800"])
def test_what_is_no_time(text):
    with pytest.raises(ValueError, match=r'since: .* is not a valid time; write "03:00"'):
        times.moment(text, NOW.timestamp())


def test_a_window():
    assert times.window("-1h", "now", 7200.0) == (3600.0, 7200.0)
    with pytest.raises(ValueError, match="nothing is between them"):
        times.window("04:00", "03:00", NOW.timestamp())


def test_a_host_is_asked_by_its_own_clock():
    assert times.on_host(10_000.0, 20_000.0, -40.0) == {"since": "9840", "until": "20080"}
    assert times.on_host(10_000.0, 20_000.0, -1e9) == {"since": "0", "until": "0"}  # since 1970 by its clock


def test_the_quickest_look_counts():
    looks = [(100.0, "lvs-time=141.0\n", 101.0), (102.0, "lvs-time=142.055000000\n", 102.1), (103.0, "", 103.0)]
    clock = clocks.best(looks)
    assert clock.offset == pytest.approx(40.005)
    assert clock.uncertainty == pytest.approx(0.05)


def test_whole_seconds_are_less_sure():
    clock = clocks.best([(1_765_000_000.0, "banner\nlvs-time=1765000040\n", 1_765_000_000.1)])
    assert (clock.offset, clock.uncertainty) == (pytest.approx(40.45), pytest.approx(0.55))


@pytest.mark.parametrize("output", ["Welcome{}\r\n", "7\n{}\n", "{}\r\n42\r\n"])
def test_the_output_of_a_login_is_no_time(output):
    printed = subprocess.check_output([*clocks.COMMAND.split(), "--date=@140.5"], text=True).strip()
    assert clocks.best([(100.0, output.format(printed), 101.0)]).offset == 40.0


def test_a_host_without_a_clock():
    with pytest.raises(ValueError, match="does not report the time"):
        clocks.best([(1.0, "date: not found", 1.1)])
