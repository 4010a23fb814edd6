# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a notify FIFO open and its reader script running, as the configuration asks.

The FIFO has one line per event, in keepalived's format. Writing never blocks: if nobody reads, the pipe fills up, and
further lines are dropped and counted, as in keepalived.

A reader that fails is restarted. One that exits with status 0 may have left a daemon to read for it, so it is
restarted only when lines stay unread.
"""

from __future__ import annotations

import contextlib
import fcntl
import grp
import logging
import os
import pwd
import signal
import stat
import termios
from collections import deque
from dataclasses import replace
from typing import Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from .helper import MAX_WAITING, signal_group
from .job import Job, Report

log = logging.getLogger("lvs-agent")

MAX_RESTART_DELAY = 60
"""The delay before a reader is restarted begins with a second, and doubles up to so many seconds."""
STABLE_AFTER = 10
"""Seconds that a restarted reader has to run until its failure is forgotten."""


class Fifo:
    """One pipe. It is created if it does not exist, and opened read-write, so that a missing reader is no error."""

    def __init__(self, path: str, user: str | None = None, group: str | None = None) -> None:
        self.path, self.dropped = path, 0
        self.error = ""
        """Why the pipe cannot be used; empty if it can."""
        self._created = False
        self._descriptor = -1
        try:
            self._open(user, group)
        except (OSError, KeyError) as error:
            self.error = str(error)
            log.error("notify pipe %s cannot be used: %s", path, error)

    def _open(self, user: str | None, group: str | None) -> None:
        try:
            os.mkfifo(self.path, 0o600)  # a second reader would take lines away from the intended one
            self._created = True
        except FileExistsError:
            pass
        descriptor = os.open(self.path, os.O_RDWR | os.O_NONBLOCK | os.O_CLOEXEC | os.O_NOFOLLOW)
        if not stat.S_ISFIFO(os.fstat(descriptor).st_mode):
            os.close(descriptor)
            raise OSError("it is not a FIFO")
        self._descriptor = descriptor
        if user is not None and os.geteuid() == 0:
            entry = pwd.getpwuid(int(user)) if user.isdigit() else pwd.getpwnam(user)
            gid = entry.pw_gid
            if group is not None:
                gid = int(group) if group.isdigit() else grp.getgrnam(group).gr_gid
            os.fchown(descriptor, entry.pw_uid, gid)

    def write(self, line: str) -> None:
        """Write one line; a newline is added."""
        if self._descriptor < 0:
            return
        try:
            os.write(self._descriptor, octets(line) + b"\n")
        except OSError:
            self.dropped += 1
            if self.dropped == 1:
                log.warning("nobody reads notify pipe %s: lines are dropped", self.path)

    def has_unread_lines(self) -> bool:
        """Return whether the pipe holds lines that no reader has taken."""
        return self._descriptor >= 0 and any(fcntl.ioctl(self._descriptor, termios.FIONREAD, bytes(4)))

    def is_unlinked(self) -> bool:
        """Return whether the open pipe was deleted, so that no reader can open it any more."""
        return self._descriptor >= 0 and os.fstat(self._descriptor).st_nlink == 0

    def close(self) -> None:
        """Close the pipe, and remove it if it was created here."""
        if self.is_unlinked():
            self._created = False  # the path may belong to another pipe by now
        if self._descriptor >= 0:
            os.close(self._descriptor)
            self._descriptor = -1
        if self._created:
            try:
                os.unlink(self.path)
            except OSError as error:
                log.warning("notify pipe %s cannot be removed: %s", self.path, error.strerror)


class PipeSettings(NamedTuple):
    """A FIFO's path and owner, and the script that reads it."""

    path: str
    user: str | None
    group: str | None
    reader: Job | None


class Pipe:
    """One FIFO with its reader. `start` sends a job to the helper and returns the number of its reports."""

    def __init__(self, settings: PipeSettings, start: Callable[[Job], int]) -> None:
        self.fifo = Fifo(settings.path, settings.user, settings.group)
        self._settings = settings
        self._start = start
        self._queue = f"FIFO {settings.path}"
        self._number = 0  # of the reader's job; 0 once it has exited
        self._group = 0  # the reader's process group, while that exists
        self._versions: list[tuple[int, int]] = []
        self._failure = ""
        self._seconds = 0  # since the reader started or exited
        self._restart_delay = 1
        self._had_unread_lines = False
        self._deferred: deque[str] | None = None  # lines for a new reader, while the old one could still take them
        self._replace_reader()

    def configure(self, settings: PipeSettings) -> None:
        """Apply a reload. A running reader continues unless its command or its file has changed."""
        before, self._settings = self._settings, settings
        if self.fifo.error or (settings.user, settings.group) != (before.user, before.group):
            self._reopen()
        elif settings.reader != before.reader or _read_versions(settings) != self._versions:
            self._failure = ""
            self._restart_delay = 1
            self._replace_reader()
        elif not self._number and not self._group:
            self._replace_reader()

    def write(self, line: str) -> None:
        """Write one line without blocking."""
        if self._deferred is None:
            self.fifo.write(line)
        else:
            self._deferred.append(line)

    def on_report(self, report: Report) -> None:
        """Record the start or the exit of the reader. Reports about other jobs are ignored."""
        if report.number != self._number:
            return
        self._write_deferred()
        self._seconds = 0
        if report.pid:
            self._group = report.pid
            return
        self._number = 0
        self._had_unread_lines = False
        self._failure = report.failure
        if report.failure:
            self._group = 0

    def on_helper_replaced(self) -> None:
        """Replace the reader, which has outlived the helper that started it."""
        self._number = 0
        self._replace_reader()

    def supervise(self) -> None:
        """Restore a deleted FIFO and restart a reader that has exited. Call this once a second."""
        self._seconds += 1
        if self.fifo.is_unlinked():
            log.info("notify pipe %s was deleted, and is opened again", self.fifo.path)
            self._reopen()
        elif self._number:
            if self._seconds >= STABLE_AFTER:
                self._failure = ""
                self._restart_delay = 1
        elif self._settings.reader is not None and not self.fifo.error:
            self._supervise_exited(self._settings.reader)

    def list_problems(self) -> list[Finding]:
        """Report a FIFO that cannot be opened, or a reader that has failed."""
        path, reader = self.fifo.path, self._settings.reader
        if self.fifo.error:
            text = f"the FIFO {path} cannot be used: {self.fifo.error}; correct that and reload"
        elif self._failure and reader is not None:
            text = f"the reader {reader.argv[0]} of the FIFO {path} {self._failure}; the agent restarts it"
        else:
            return []
        return [make_finding("notify-fifo-failed", path, text)]

    def stop_reader(self) -> None:
        """Terminate the reader, or the processes that it has left."""
        if self._number:
            self._start(Job((), queue=self._queue))
        elif self._group:
            signal_group(self._group, signal.SIGKILL)
        self._number = self._group = 0

    def close(self) -> None:
        """Close the FIFO. The reader may still take the last lines."""
        self._write_deferred()
        self.fifo.close()

    def _supervise_exited(self, reader: Job) -> None:
        if self._group and not signal_group(self._group, 0):
            self._group = 0
        has_unread_lines = self.fifo.has_unread_lines()
        if has_unread_lines and self._had_unread_lines and not (self._failure or self._group):
            self._failure = "exited and left lines unread"
            log.error("%s: %s %s %s", self._queue, reader.keyword, reader.argv[0], self._failure)
        self._had_unread_lines = has_unread_lines
        if self._failure and self._seconds >= self._restart_delay:
            self._restart_delay = min(2 * self._restart_delay, MAX_RESTART_DELAY)
            self._replace_reader()

    def _reopen(self) -> None:
        self.fifo.close()
        self.fifo = Fifo(self._settings.path, self._settings.user, self._settings.group)
        self._replace_reader()

    def _replace_reader(self) -> None:
        if self._number and self._deferred is None:
            self._deferred = deque(maxlen=MAX_WAITING)
        self.stop_reader()
        self._versions = _read_versions(self._settings)
        self._seconds = 0
        if self._settings.reader is None or self.fifo.error:
            self._write_deferred()
        else:
            self._number = self._start(replace(self._settings.reader, keep=True, queue=self._queue, keyword="reader"))

    def _write_deferred(self) -> None:
        for line in self._deferred or ():
            self.fifo.write(line)
        self._deferred = None


def _read_versions(settings: PipeSettings) -> list[tuple[int, int]]:
    """Return inode and modification time of the reader's program and first argument, which may be its script."""
    if not settings.reader:
        return []
    versions = []
    for word in settings.reader.argv[:2]:
        if word != settings.path:
            with contextlib.suppress(OSError, ValueError):
                status = os.stat(word)
                versions.append((status.st_ino, status.st_mtime_ns))
    return versions
