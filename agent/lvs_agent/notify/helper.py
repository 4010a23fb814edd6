# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that runs scripts and sends mails for its owner, as keepalived runs them.

A script runs in a session of its own, as the given user, with its output to /dev/null or to output.py. It gets the
agent's environment without the variables of the dynamic loader and the service manager. With an `ident` the exit status
is returned. After its `timeout` a script is ended, first by SIGTERM. Scripts of one `queue` run one after the other.

The helper ends after its owner: it still runs the requested scripts, and ends all of them after LEAVE seconds.
"""

from __future__ import annotations

import contextlib
import heapq
import logging
import os
import pickle
import select
import signal
import socket
import subprocess
import time
from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Callable, Optional

from ..paths import SEARCH_PATH
from ..system.run_as import Credentials, run_as
from ..system.signal_numbers import REPORTS
from ..text import printable
from .mail import Mail, Outbox
from .output import KEPT_BYTES, Capture, Outputs

log = logging.getLogger("lvs-agent")

DEFAULT_USER = "keepalived_script"
"""keepalived's default user for scripts, if it exists; else root."""
TERM_GRACE = 2.0
QUEUE_GRACE = 30.0
"""Seconds that a script may continue while the next one of its queue waits."""
STOP_GRACE = 5.0
"""Seconds that scripts may continue after the owner has announced its end."""
ORPHAN_GRACE = 60.0
"""The same after the owner was killed; a new owner has no access to these scripts."""
TIMED_OUT = -1000
NOT_STARTED = -1001
MAX_MESSAGE_SIZE = 180_000
"""The most bytes in one message, slightly less than the kernel's default socket buffer."""
MAX_WAITING = 10_000
"""The most scripts that may wait in all queues; each queue always keeps its latest one."""
FAREWELL = b"farewell"
PING = b"ping"
"""The helper sends it back."""
_NOT_INHERITED = ("IFS", "LD_PRELOAD", "LD_LIBRARY_PATH", "NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC")
_SOON = 1.5  # seconds for a script that others wait for while the agent ends
_KILL_SOON = 0.5
Forbidden = Callable[[str], Optional[str]]


@dataclass(frozen=True)
class Job:
    """One run of one script. `timeout`: in seconds, 0 for none. `ident`: identifies the returned exit status; '' for
    none. `queue`: wait for the previous script of this queue; '' to start at once. `secure`: as root, run only what
    nobody but root can have changed. `keep`: it runs as long as its owner. `mail`: send this instead of running a
    script. `error`: why it cannot run, reported as for any script that was not started. `capture`: return the end of
    its output with the exit status.
    """

    argv: tuple[str, ...]
    user: str | None = None
    group: str | None = None
    timeout: float = 0.0
    ident: str = ""
    secure: bool = False
    keep: bool = False
    mail: Mail | None = None
    queue: str = ""
    error: str = ""
    capture: bool = False


@dataclass
class _Running:
    job: Job
    process: subprocess.Popen[bytes]
    deadline: float
    capture: Capture | None = None
    is_signalled: bool = False


class Helper:
    """The helper process: `run` runs until its owner has ended."""

    def __init__(self, owner: socket.socket, forbidden: Forbidden) -> None:
        self._owner, self._forbidden = owner, forbidden
        self._running: dict[int, _Running] = {}
        self._queues: dict[str, deque[Job]] = {}  # the first one is running
        self._heads: dict[str, int] = {}  # the process of each queue
        self._behind = self._dropped = 0  # scripts waiting in all queues; scripts dropped since none waited
        self._deadlines: list[tuple[float, int]] = []  # a heap; after a change the old entry remains and is ignored
        self._outbox = Outbox()
        self._poll = select.poll()
        self._outputs = Outputs(self._poll)
        self._open, self._end = True, float("inf")
        signal.set_wakeup_fd(-1)
        self._wake, wakeup = socket.socketpair()
        self._wake.setblocking(False)
        wakeup.setblocking(False)
        self._wakeup = wakeup
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGCHLD, *REPORTS):
            # ignored, as it ends with its owner; not by SIG_IGN, which scripts would inherit over exec
            signal.signal(number, lambda _number, _frame: None)
        signal.set_wakeup_fd(wakeup.fileno(), warn_on_full_buffer=False)

    def run(self) -> None:
        """Run until the owner and all scripts have ended."""
        poll = self._poll
        poll.register(self._owner, select.POLLIN)
        poll.register(self._wake, select.POLLIN)
        while self._open or self._running:
            for descriptor, _bits in poll.poll(self._poll_timeout()):
                if descriptor == self._wake.fileno():
                    with contextlib.suppress(BlockingIOError):
                        self._wake.recv(4096)
                    self._reap()
                elif descriptor != self._owner.fileno():
                    self._outputs.read(descriptor)
                elif not self._receive():
                    poll.unregister(self._owner)
            self._end_overdue()

    def _receive(self) -> bool:
        """Handle one message from the owner; False after its last one."""
        try:
            data = self._owner.recv(MAX_MESSAGE_SIZE)
        except ConnectionError:  # the owner left a result unread; its last jobs can still be read after this error
            data = self._owner.recv(MAX_MESSAGE_SIZE)
        if data == PING:
            with contextlib.suppress(OSError):
                self._owner.send(PING)
            return True
        if data and data != FAREWELL:
            self._accept_job(pickle.loads(data))  # noqa: S301 - from our own parent
            return True
        self._begin_shutdown(STOP_GRACE if data else ORPHAN_GRACE)
        return False

    def _accept_job(self, job: Job) -> None:
        if job.mail is not None:
            self._outbox.put(job.mail)
            return
        if not job.queue:
            self._start(job)
            return
        queue = self._queues.setdefault(job.queue, deque())
        queue.append(job)
        self._behind += 1
        if len(queue) == 1:
            self._next(job.queue)
        elif len(queue) == 2:
            self._limit(job.queue, QUEUE_GRACE)
        elif self._behind > MAX_WAITING:  # the latest state has to be notified, earlier ones may be skipped
            del queue[1]
            self._behind -= 1
            self._dropped += 1
            if self._dropped == 1:
                log.error("%d scripts wait for others to end: the oldest are dropped", MAX_WAITING)

    def _next(self, name: str) -> None:
        """Start the next script of a queue; those that cannot be started are skipped."""
        queue = self._queues[name]
        if time.monotonic() >= self._end:
            log.warning("%d scripts about %s were not started: the agent ends", len(queue), name)
            self._behind -= len(queue)
            queue.clear()
        while queue:
            self._behind -= 1
            if self._start(queue[0]):
                break
            queue.popleft()
        if not self._behind:
            self._dropped = 0
        if not queue:
            del self._queues[name]
        elif len(queue) > 1:
            self._limit(name, QUEUE_GRACE if self._open else _SOON)

    def _limit(self, name: str, seconds: float) -> None:
        """Limit the remaining time of a queue's running script."""
        self._set_deadline(self._heads[name], time.monotonic() + seconds)

    def _set_deadline(self, pid: int, moment: float) -> None:
        running = self._running[pid]
        if moment < running.deadline:
            running.deadline = moment
            heapq.heappush(self._deadlines, (moment, pid))

    def _begin_shutdown(self, seconds: float) -> None:
        """Prepare the end after the owner has gone: end scripts with `keep` or `ident`, and limit the others."""
        self._open = False
        self._outbox.close()
        now = time.monotonic()
        self._end = now + seconds
        for pid, running in self._running.items():
            alone = not running.job.queue or len(self._queues[running.job.queue]) == 1
            ends = running.job.keep or running.job.ident
            self._set_deadline(pid, now if ends else self._end if alone else now + _SOON)

    def _start(self, job: Job) -> bool:
        capture, output = self._outputs.open(job.ident) if job.capture else (None, subprocess.DEVNULL)
        try:
            if job.error:
                raise OSError(job.error)
            identity = _identity(job.user, job.group, secure=job.secure)
            reason = self._forbidden(job.argv[0]) if job.secure and os.geteuid() == 0 and not identity else None
            if reason is not None:
                raise PermissionError(f"enable_script_security: {reason}")
            process = subprocess.Popen(
                job.argv,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                cwd="/",
                env=environment(os.environ),
                start_new_session=True,
                **identity,
            )
        except (OSError, KeyError, subprocess.SubprocessError) as error:
            log.error("script %s was not started: %s", job.argv[0], error)
            self._report_status(job, NOT_STARTED, printable(str(error))[:KEPT_BYTES] if job.capture else "")
            return False
        finally:
            if output != subprocess.DEVNULL:
                os.close(output)
        self._running[process.pid] = _Running(job, process, float("inf"), capture)
        if job.queue:
            self._heads[job.queue] = process.pid
        self._set_deadline(process.pid, min(time.monotonic() + (job.timeout or float("inf")), self._end))
        return True

    def _reap(self) -> None:
        """Collect the status of all ended children, without polling the running ones: there may be thousands."""
        while True:
            try:
                ended = os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
            except ChildProcessError:
                return
            if ended is None:
                return
            if self._outputs.reap(ended.si_pid):
                continue
            running = self._running.pop(ended.si_pid, None)
            if running is None:
                self._outbox.start_next()
                with contextlib.suppress(ChildProcessError):
                    os.waitpid(ended.si_pid, os.WNOHANG)
                continue
            status = running.process.wait()
            output = self._outputs.finish(running.capture) if running.capture else ""
            self._report_status(running.job, TIMED_OUT if running.is_signalled else status, output)
            if running.job.queue:
                self._queues[running.job.queue].popleft()
                self._next(running.job.queue)

    def _end_overdue(self) -> None:
        now = time.monotonic()
        while self._deadlines and self._deadlines[0][0] <= now:
            moment, pid = heapq.heappop(self._deadlines)
            running = self._running.get(pid)
            if running is None or running.deadline != moment:
                continue
            if running.job.queue and not running.is_signalled:
                log.warning("script %s does not end: ended", running.job.argv[0])
            with contextlib.suppress(ProcessLookupError):
                os.killpg(pid, signal.SIGKILL if running.is_signalled else signal.SIGTERM)
            running.is_signalled, running.deadline = True, float("inf")
            self._set_deadline(pid, now + (TERM_GRACE if self._open else _KILL_SOON))

    def _poll_timeout(self) -> float | None:
        """Milliseconds until the next time limit, None without one."""
        return max(0.0, (self._deadlines[0][0] - time.monotonic()) * 1000 + 1) if self._deadlines else None

    def _report_status(self, job: Job, status: int, output: str) -> None:
        if job.ident and self._open:
            with contextlib.suppress(OSError):
                self._owner.send(pickle.dumps((job.ident, status, output)))


def environment(agent_environment: Mapping[str, str]) -> dict[str, str]:
    """The part of the agent's environment that scripts get."""
    return {
        "PATH": SEARCH_PATH,
        **{name: value for name, value in agent_environment.items() if name not in _NOT_INHERITED},
    }


def _identity(user: str | None, group: str | None, *, secure: bool) -> Credentials:
    """Popen's arguments to run as this user, by default DEFAULT_USER. Raises KeyError for an unknown user."""
    if os.geteuid() != 0:
        return {}
    try:
        return run_as(user or DEFAULT_USER, group)
    except KeyError:
        if secure or user is not None:
            raise
        return {}
