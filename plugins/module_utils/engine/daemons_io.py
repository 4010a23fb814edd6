# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what systemctl and the kernel know of a unit's daemon, and records which units have had one."""

from __future__ import annotations

import contextlib
import os
import re
from collections import defaultdict
from collections.abc import Generator
from pathlib import Path
from typing import TYPE_CHECKING, TypeVar

from ..optional_io import read_text
from ..programs_io import run_program

if TYPE_CHECKING:
    from .daemons import Question

_T = TypeVar("_T")
_STATE, _START_TICKS = 0, 19
"""Positions in /proc/PID/stat, counted from the field after the program's name."""
_DEAD_STATES = ("Z", "X")


class SeenDaemons:
    """The units that have had a daemon since the host booted. path: any file or folder in the agent's run directory."""

    def __init__(self, path: str) -> None:
        self._folder = os.path.dirname(path)

    def has(self, unit: str) -> bool:
        """Return whether the unit has had a daemon."""
        return bool(self._folder) and os.path.exists(f"{self._folder}/daemon-{unit}")

    def add(self, unit: str) -> None:
        """Record a unit. If that fails, the end of its daemon is only reported."""
        if self._folder:
            with contextlib.suppress(OSError):
                Path(self._folder, f"daemon-{unit}").touch()


def show_unit(unit: str) -> defaultdict[str, str]:
    """Return the properties of a unit. They are empty if systemd does not respond."""
    shown: defaultdict[str, str] = defaultdict(str)
    for line in run_program(("systemctl", "show", "--", unit), timeout=30).stdout.splitlines():
        name, _sign, value = line.partition("=")
        shown[name] = f"{shown[name]} {value}".strip()  # each command has a line
    return shown


def ask_systemctl(questions: Generator[Question, str, _T]) -> _T:
    """Answer the questions of a function of daemons.py, and return its result."""
    shown: dict[str, defaultdict[str, str]] = {}
    try:
        unit, name = next(questions)
        while True:
            if unit not in shown:
                shown[unit] = show_unit(unit)
            unit, name = questions.send(shown[unit][name])
    except StopIteration as end:
        result: _T = end.value
        return result


def list_processes(unit: str) -> dict[int, float]:
    """Return when each process in a unit's control group began, in seconds since the boot.

    The kernel is asked, because an older systemd forgets the group of a unit that it calls stopped.
    """
    cgroup_line = re.compile(rf"^\d+:(name=systemd)?:(/[^/\n]+\.slice)+/{re.escape(unit)}(/|$)", re.MULTILINE)
    processes = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        if cgroup_line.search(read_text(f"/proc/{pid}/cgroup")):
            fields = read_text(f"/proc/{pid}/stat").rpartition(")")[2].split()
            if fields and fields[_STATE] not in _DEAD_STATES:
                processes[int(pid)] = int(fields[_START_TICKS]) / os.sysconf("SC_CLK_TCK")
    return processes
