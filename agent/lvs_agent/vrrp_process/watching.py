# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The present state of tracked files and processes: from kernel notifications, and checked again every second.

Each loop iteration checks only a few of them, because a host may have thousands of processes.
"""

from __future__ import annotations

import logging
from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Callable, Optional

from ..checks.protocols.track_file import parse
from ..system import watched_files_io as files
from ..vrrp import process
from ..vrrp import processes_io as processes

if TYPE_CHECKING:
    from ..loop import Loop
    from ..plan.tracking import TrackFile, TrackProcess

log = logging.getLogger("lvs-agent")

EVERY = 1.0
"""Seconds between two checks of all of them."""
PER_TURN = 64
"""Processes checked per loop iteration; each takes reading two small files."""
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

    def configure(self, plans: Mapping[str, TrackFile], *, initialise: bool) -> None:
        """Track these files from now on. initialise: create new ones that have an init_file."""
        for name, plan in plans.items():
            if initialise and plan.initial is not None and name not in self._plans:
                try:
                    files.initialise(plan.path, plan.initial, overwrite=plan.overwrite)
                except OSError as error:
                    log.error("track_file %s: %s cannot be made: %s", name, plan.path, error.strerror)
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
    """track_process: reports 1 or 0 by name, None until all processes were checked once."""

    def __init__(self, loop: Loop, on_verdict: OnVerdict) -> None:
        self._loop, self._on_verdict = loop, on_verdict
        self._plans: Mapping[str, TrackProcess] = {}
        self._standings: dict[str, process.ProcessState] = {}
        self._pids: dict[str, set[int]] = {}
        self._new: dict[str, set[int]] = {}
        self._left: list[int] = []
        self._ends = processes.Ends()

    def configure(self, plans: Mapping[str, TrackProcess], *, presumed: bool) -> None:
        """Track these from now on. Unchanged ones keep their verdict; presumed: others count as running at first."""
        kept = {name for name, plan in plans.items() if self._plans.get(name) == plan}
        first = process.ProcessState(True if presumed else None)
        self._standings = {name: self._standings[name] if name in kept else first for name in plans}
        self._pids = {name: self._pids.get(name, set()) if name in kept else set() for name in plans}
        self._plans = plans
        for name in plans:
            self._publish(name)
        self._start_scan(self._loop.now())

    def _start_scan(self, now: float) -> None:
        """Start a check of all processes: some now, the rest in the next loop iterations."""
        self._left, self._new = processes.pids() if self._plans else [], {name: set() for name in self._plans}
        self._scan(now)

    def _scan(self, now: float) -> None:
        by_name = all(plan.pattern.by_name for plan in self._plans.values())
        for _one in range(min(PER_TURN, len(self._left))):
            pid = self._left.pop()
            called = processes.name(pid)
            if called is None:
                continue
            line = () if by_name else processes.command_line(pid)
            for name, plan in self._plans.items():
                if plan.pattern.matches(called, line):
                    self._new[name].add(pid)
        if self._left:
            self._loop.wake("track_process", now, self._scan)
            return
        self._loop.wake("track_process", now + EVERY if self._plans else None, self._start_scan)
        self._on_scanned()

    def _on_scanned(self) -> None:
        before = set().union(*self._pids.values())
        self._pids = self._new
        now_there = set().union(*self._pids.values())
        for pid in before - now_there:
            self._forget(pid)
        for pid in now_there:
            descriptor = self._ends.watch(pid)
            if descriptor is not None and pid not in before:
                self._loop.watch(descriptor, _READ, lambda _events, pid=pid: self._on_ended(pid))  # type: ignore[misc]
        self._judge()

    def _forget(self, pid: int) -> None:
        descriptor = self._ends.forget(pid)
        if descriptor is not None:
            self._loop.forget(descriptor)
            self._ends.close(descriptor)

    def _on_ended(self, pid: int) -> None:
        self._forget(pid)
        for pids in (*self._pids.values(), *self._new.values()):
            pids.discard(pid)
        self._judge()

    def _judge(self) -> None:
        now, moments = self._loop.now(), []
        for name, plan in self._plans.items():
            standing = process.after_count(self._standings[name], plan.quorum, len(self._pids[name]), now)
            self._standings[name] = standing
            moments += [standing.wake_at(plan.quorum)]
            self._publish(name)
        due = min((moment for moment in moments if moment is not None), default=None)
        self._loop.wake("track_process due", due, lambda _now: self._judge())

    def _publish(self, name: str) -> None:
        up = self._standings[name].up
        self._on_verdict("process", name, None if up is None else int(up))
