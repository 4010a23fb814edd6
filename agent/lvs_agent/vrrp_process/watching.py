# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The present state of tracked files and processes: from kernel notifications, and checked again every second.

Each loop iteration checks only a few of them, because a host may have thousands of processes.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Callable, Optional

from ..checks.protocols.track_file import parse
from ..system import watched_files_io as files
from ..vrrp import process
from ..vrrp import processes_io as processes

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.tracking import TrackFile, TrackProcess

EVERY = 1.0
"""Seconds between two checks of all of them."""
PER_TURN = 64
"""Processes checked per loop iteration; each takes reading two small files."""
AT_LOAD = 2048
"""Processes checked at once when a tracker is new, so that on most hosts its first verdict is no guess."""
_READ = 0x001  # EPOLLIN
OnVerdict = Callable[[str, str, Optional[int]], None]
"""(kind, name, verdict)."""


class Files:
    """track_file: reports the number in each file by name."""

    def __init__(self, loop: Loop, on_verdict: OnVerdict) -> None:
        self._loop, self._on_verdict = loop, on_verdict
        self._plans: Mapping[str, TrackFile] = {}
        self._watch: files.Watch | None = None
        self._reported: set[str] = set()
        self._is_configured = False

    def configure(self, plans: Mapping[str, TrackFile], *, initialise: bool) -> None:
        """Track these files from now on. As in keepalived, a reload creates missing ones that have an init_file.

        initialise: this is a start, which creates them too, and may overwrite them.
        """
        for name, plan in plans.items():
            if plan.initial is not None and (initialise or self._is_configured):
                files.initialise(name, plan.path, plan.initial, overwrite=initialise and plan.overwrite)
        self._is_configured = True
        before, self._plans = self._plans, plans
        new = {name for name, plan in plans.items() if name not in before or before[name].path != plan.path}
        self._reported = (self._reported & plans.keys()) - new
        if plans and self._watch is None:
            self._watch = files.Watch()
            if self._watch.fileno() >= 0:
                self._loop.watch(self._watch.fileno(), _READ, lambda _events: self._on_change())
        self._read_files(self._loop.now())
        self._read({plans[name].path for name in new})

    def _read_files(self, now: float) -> None:
        if self._watch is not None:
            self._read(self._watch.configure(plan.path for plan in self._plans.values()))
        self._loop.wake("track_file", now + EVERY if self._plans else None, self._read_files)

    def _on_change(self) -> None:
        if self._watch is not None:
            self._read(self._watch.changed())

    def _read(self, paths: Collection[str]) -> None:
        """Read and report these files. As in keepalived, a number out of range is ignored."""
        for name, plan in self._plans.items():
            if plan.path not in paths:
                continue
            number = parse(files.read(plan.path))
            if number is not None or name not in self._reported:
                self._reported.add(name)
                self._on_verdict("file", name, number or 0)


class Processes:
    """track_process: reports 1 or 0 by name, None until all processes were checked once.

    Only a scan of /proc changes a verdict. An exit or the end of a delay starts a scan, because a successor may have
    started since the last one.
    """

    def __init__(self, loop: Loop, on_verdict: OnVerdict) -> None:
        self._loop, self._on_verdict = loop, on_verdict
        self._plans: Mapping[str, TrackProcess] = {}
        self._states: dict[str, process.ProcessState] = {}
        self._pids: dict[str, set[int]] = {}  # by tracker: what the last scan found
        self._found: dict[str, set[int]] = {}  # by tracker: what the present scan has found
        self._left: list[int] = []
        self._is_second_scan = False
        self._ends = processes.Ends()

    def configure(
        self, plans: Mapping[str, TrackProcess], *, presumed: bool, known: Mapping[str, int | None] | None = None
    ) -> None:
        """Track these from now on. A tracker keeps its verdict and a running delay, whatever is edited.

        presumed: a new tracker counts as up until its first scan ends.
        known: verdicts from the previous process, or from before a tracker was renamed.
        """
        has_new = not plans.keys() <= self._plans.keys()
        for name, verdict in (known or {}).items():
            self._states.setdefault(name, process.ProcessState(None if verdict is None else bool(verdict)))
        self._states = {name: self._states.get(name, process.ProcessState()) for name in plans}
        self._plans = plans
        self._start_scan(self._loop.now(), AT_LOAD if has_new else PER_TURN)
        for name, state in self._states.items():
            if state.up is None:
                self._on_verdict("process", name, 1 if presumed else None)

    def count_matches(self, name: str) -> int:
        """Count the processes that the last scan found for a tracker, and that still run."""
        return len(self._pids.get(name, ()))

    def _start_scan(self, now: float, limit: int = PER_TURN, *, is_second: bool = False) -> None:
        """Start a check of all processes: up to `limit` now, the rest in the next loop iterations."""
        self._is_second_scan = is_second
        self._left = processes.pids() if self._plans else []
        self._found = {name: set() for name in self._plans}
        self._scan(now, limit)

    def _scan(self, now: float, limit: int = PER_TURN) -> None:
        by_name = all(plan.pattern.by_name for plan in self._plans.values())
        for _turn in range(min(limit, len(self._left))):
            pid = self._left.pop()
            called = processes.name(pid)
            if called is None:
                continue
            line = () if by_name else processes.command_line(pid)
            for name, plan in self._plans.items():
                if plan.pattern.matches(called, line) and processes.is_running(pid):
                    self._found[name].add(pid)
        if self._left:
            self._loop.wake("track_process", now, self._scan)
        elif not self._is_second_scan and self._contradicts_verdict(self._found):
            # A scan misses both processes if one replaces the other meanwhile.
            self._start_scan(now, limit, is_second=True)
        else:
            self._watch_found()
            self._judge()

    def _contradicts_verdict(self, pids: Mapping[str, set[int]]) -> bool:
        """Whether a tracker would change its verdict with these processes."""
        for name, plan in self._plans.items():
            if self._states[name].up not in (None, plan.quorum.is_met(len(pids[name]))):
                return True
        return False

    def _watch_found(self) -> None:
        before = set().union(*self._pids.values())
        self._pids = self._found
        now_there = set().union(*self._pids.values())
        for pid in before - now_there:
            self._forget(pid)
        for pid in now_there:
            descriptor = self._ends.watch(pid)
            if descriptor is not None and pid not in before:
                self._loop.watch(descriptor, _READ, lambda _events, pid=pid: self._on_ended(pid))  # type: ignore[misc]

    def _forget(self, pid: int) -> None:
        descriptor = self._ends.forget(pid)
        if descriptor is not None:
            self._loop.forget(descriptor)
            self._ends.close(descriptor)

    def _on_ended(self, pid: int) -> None:
        self._forget(pid)
        for pids in (*self._pids.values(), *self._found.values()):
            pids.discard(pid)
        if not self._left and self._contradicts_verdict(self._pids):
            self._start_scan(self._loop.now())

    def _judge(self) -> None:
        """Report the verdicts after a scan, and schedule the next scan."""
        now = self._loop.now()
        next_scan = now + EVERY
        for name, plan in self._plans.items():
            state = process.after_count(self._states[name], plan.quorum, len(self._pids[name]), now)
            self._states[name] = state
            if (due := state.wake_at(plan.quorum)) is not None:
                next_scan = min(next_scan, due)
            self._on_verdict("process", name, 1 if state.up else 0)
        self._loop.wake("track_process", next_scan if self._plans else None, self._start_scan)
