# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs scripts and sends mail by a helper process, so that a process with deadlines never forks.

The owner sends a `Job`, which takes a few microseconds, and the helper (helper.py) starts it. The helper has no
real-time priority and no locked memory.
"""

from __future__ import annotations

import contextlib
import logging
import os
import pickle
import socket
from collections import deque
from dataclasses import dataclass, replace
from typing import Callable

from ..system import processes_io
from .helper import DEFAULT_USER, FAREWELL, MAX_MESSAGE_SIZE, MAX_WAITING, PING, STOP_GRACE, Forbidden, Helper
from .job import NOT_STARTED, TIMED_OUT, Job, Report

log = logging.getLogger("lvs-agent")

__all__ = ["DEFAULT_USER", "NOT_STARTED", "TIMED_OUT", "Job", "Scripts"]


@dataclass
class PendingScript:
    """A script whose result is awaited, and the seconds until its timeout."""

    program: str
    seconds_left: float


class Scripts:
    """The owner's side. Create it before taking a real-time priority, which the forked helper would inherit."""

    def __init__(self, forbidden: Forbidden, *, late: bool = False, on_demand: bool = False) -> None:
        """forbidden: returns why root must not run a program, or None; for jobs with `secure`.

        late: do not start the helper before `launch`; jobs wait until then. on_demand: start it at `launch`, or at the
        first job if that comes first.
        """
        self._forbidden, self._on_demand = forbidden, on_demand
        self._waiting: deque[tuple[bytes, bool]] = deque()  # and whether its result is awaited
        self._dropped = 0
        self.pid = 0
        self.supervised = False
        """Whether supervision.py watches the helper."""
        self.pongs = 0
        """Counts the helper's answers to pings, and its replacements."""
        self.awaited: dict[str, PendingScript] = {}
        self.outputs: dict[str, str] = {}
        """By ident: what the jobs with `capture` printed, for the last call of `results`."""
        self.on_report: Callable[[Report], None] = lambda _report: None
        """Called by `results` with each report about a job with a `number`."""
        self._pinged = False
        self._unread: deque[bytes] = deque(maxlen=MAX_WAITING)  # notifications sent after the unanswered ping
        self._open_sockets()
        if not late and not on_demand:
            self.launch()

    def _open_sockets(self) -> None:
        self._socket, self._helper_socket = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self._socket.setblocking(False)

    def launch(self) -> None:
        """Fork the helper, unless it runs."""
        if self.pid:
            return
        helper_socket = self._helper_socket
        self.pid = os.fork()
        if self.pid == 0:
            try:
                _close_all_but(helper_socket.fileno())
                Helper(helper_socket, self._forbidden).run()
            except Exception:
                log.exception("the helper that runs scripts failed")
                os._exit(1)
            finally:  # the owner's code must never continue in the fork
                os._exit(0)
        helper_socket.close()

    def revive(self) -> None:
        """Replace a helper that has ended; the results of its running jobs are lost."""
        jobs = [data for data in self._unread if not pickle.loads(data).keep]  # noqa: S301 - our own
        self._waiting.extendleft((data, False) for data in reversed(jobs))
        self._take_pong()
        self.awaited.clear()
        self._socket.close()
        with contextlib.suppress(OSError):
            os.waitpid(self.pid, os.WNOHANG)
        self.pid = 0
        self._open_sockets()
        self.launch()

    def ping(self) -> None:
        """Ask the helper for a sign of life, unless one is awaited already."""
        if not self._pinged:
            with contextlib.suppress(OSError):  # it is behind or gone; the next job or round tries again
                self._socket.send(PING)
                self._pinged = True

    def _take_pong(self) -> None:
        self.pongs += 1
        self._pinged = False
        self._unread.clear()

    def fileno(self) -> int:
        """The descriptor for the event loop: readable when there are results; watch for writable while `pending`."""
        return self._socket.fileno()

    @property
    def pending(self) -> bool:
        """Whether jobs wait to be sent to the helper."""
        return bool(self._waiting)

    def start(self, job: Job) -> None:
        """Queue a job; never blocks. Jobs whose result is awaited are never dropped: there is at most one of each."""
        if self._on_demand:
            self.launch()
        data = pickle.dumps(job)
        if len(data) > MAX_MESSAGE_SIZE and job.mail is not None:
            log.error("a mail of %d bytes is not sent: the limit is %d", len(data), MAX_MESSAGE_SIZE)
            return
        if len(data) > MAX_MESSAGE_SIZE:
            error = f"with its arguments it has {len(data)} bytes, and the limit is {MAX_MESSAGE_SIZE}"
            data = pickle.dumps(replace(job, argv=job.argv[:1], error=error))
        if job.ident and job.timeout:
            self.awaited[job.ident] = PendingScript(job.argv[0], job.timeout)
        self._waiting.append((data, bool(job.ident)))
        if len(self._waiting) > MAX_WAITING:
            self._drop_one()
        self.flush()

    def _drop_one(self) -> None:
        """Drop the oldest job without an awaited result, because later notifications supersede it."""
        oldest = next((at for at, (_data, awaited) in enumerate(self._waiting) if not awaited), None)
        if oldest is None:
            return
        del self._waiting[oldest]
        self._dropped += 1
        if self._dropped == 1:
            log.error("%d scripts wait for their start: the oldest are dropped", MAX_WAITING)

    def flush(self) -> None:
        """Send as many waiting jobs as the helper accepts now."""
        while self._waiting:
            data, is_awaited = self._waiting[0]
            if self.supervised and not is_awaited:
                self.ping()  # if this stays unanswered, the job was not read, and the next helper gets it
            try:
                self._socket.send(data)
            except BlockingIOError:
                return
            except OSError as error:
                log.error("the helper that runs scripts is gone (%s)", error.strerror)
                return  # the jobs wait for the next helper
            self._waiting.popleft()
            if self._pinged and not is_awaited:
                self._unread.append(data)
        self._dropped = 0

    def results(self) -> list[tuple[str, int]]:
        """(ident, status) of ended jobs; the status is subprocess's returncode, TIMED_OUT or NOT_STARTED.

        Raises EOFError if the helper has ended: call `revive`.
        """
        results: list[tuple[str, int]] = []
        self.outputs = {}
        with contextlib.suppress(BlockingIOError):
            while True:
                try:
                    data = self._socket.recv(MAX_MESSAGE_SIZE)
                except ConnectionError:
                    data = b""
                if not data:
                    raise EOFError
                if data == PING:
                    self._take_pong()
                    continue
                message = pickle.loads(data)  # noqa: S301 - from our own fork
                if isinstance(message, Report):
                    self.on_report(message)
                    continue
                ident, status, output = message
                self.outputs[ident] = output
                results.append((ident, status))
                self.awaited.pop(ident, None)
        return results

    def close(self) -> None:
        """Send the last jobs and release the helper: it runs them, ends those that take too long, and exits."""
        self._socket.setblocking(True)
        self._socket.settimeout(1.0)
        with contextlib.suppress(OSError):
            for data in (*(each for each, _awaited in self._waiting), FAREWELL):
                self._socket.send(data)
        self._socket.close()
        if self._on_demand:
            self._helper_socket.close()

    def wait(self) -> None:
        """After `close`, wait until the helper and its scripts have ended."""
        if self.pid:
            processes_io.wait_for_end(self.pid, STOP_GRACE + 3.0)


def _close_all_but(spared_fd: int) -> None:
    """Close inherited descriptors in the fork, so that the owner's sockets are closed when the owner ends."""
    for name in os.listdir("/proc/self/fd"):
        if int(name) > 2 and int(name) != spared_fd:
            with contextlib.suppress(OSError):
                os.close(int(name))
