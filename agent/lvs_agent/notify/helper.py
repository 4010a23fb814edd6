# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that runs scripts and sends mails for its owner, as keepalived runs them.

A script runs in a session of its own, as the given user, with its output to /dev/null or to output.py. It gets the
agent's environment without the variables of the dynamic loader and the service manager. With an `ident` the exit status
is returned. After its `timeout` a script is ended, first by SIGTERM. queues.py orders the scripts with a `queue`.

The helper ends after its owner: it still runs the requested scripts, and ends all of them after STOP_GRACE seconds.
"""

from __future__ import annotations

import contextlib
import heapq
import itertools
import logging
import os
import pickle
import select
import signal
import socket
import subprocess
import time
from collections import deque
from dataclasses import dataclass, replace
from typing import Callable, Optional

from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

from ..system.run_as import Credentials, build_environment, run_as
from ..system.signal_numbers import REPORTS
from .forked import ForkedCall
from .job import NOT_STARTED, TIMED_OUT, Job, Report, describe_failure
from .mail import Outbox
from .output import KEPT_BYTES, Capture, Outputs
from .queues import Queues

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
SLOW_AFTER = 60.0
"""Seconds after which a notify script that still runs is reported, and no longer delays the next one."""
MAX_MESSAGE_SIZE = 180_000
"""The most bytes in one message, slightly less than the kernel's default socket buffer."""
MAX_WAITING = 10_000
"""The most scripts that may wait in all queues; each queue always keeps its latest one."""
FAREWELL = b"farewell"
PING = b"ping"
"""The helper sends it back."""
_SOON = 1.5  # seconds for a script that others wait for while the agent ends
_KILL_SOON = 0.5
_RESEND_INTERVAL = 0.1
Forbidden = Callable[[str], Optional[str]]


@dataclass
class _Running:
    job: Job
    process: subprocess.Popen[bytes] | ForkedCall
    deadline: float
    capture: Capture | None = None
    limit: float = float("inf")
    """The deadline that applies while no other job waits."""
    is_signalled: bool = False
    is_killed: bool = False


class Helper:
    """The helper process: `run` runs until its owner has ended."""

    def __init__(self, owner: socket.socket, forbidden: Forbidden) -> None:
        self._owner, self._forbidden = owner, forbidden
        self._running: dict[int, _Running] = {}
        self._queues = Queues(MAX_WAITING)
        self._heads: dict[str, int] = {}  # the running process of each queue
        self._slow_at: dict[int, float] = {}  # by pid, earliest first: when a notify script counts as hung
        self._reports: deque[Report] = deque(maxlen=MAX_WAITING)  # for which the socket had no room yet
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
            self._report_slow()
            self._send_reports()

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
        if job.cancels:
            self._cancel(job.cancels)
            return
        if not job.queue:
            self._start(job)
            return
        had_dropped = self._queues.dropped
        self._queues.add(job)
        if self._queues.dropped and not had_dropped:
            log.error("%d scripts wait for others to end: the oldest are dropped", MAX_WAITING)
        self._limit(job.queue)
        self._start_ready()

    def _cancel(self, ident: str) -> None:
        for pid, running in self._running.items():
            if running.job.ident == ident and not running.is_signalled:
                self._set_deadline(pid, time.monotonic())

    def _start_ready(self) -> None:
        """Start the scripts whose turn has come; those that cannot be started are skipped."""
        for job in iter(self._queues.take_ready, None):
            is_wanted = bool(job.argv) and (self._open or not job.keep)
            if is_wanted and time.monotonic() >= self._end:
                log.warning("%s was not started: the agent exits", _name_script(job))
            elif is_wanted and self._start(job):
                self._limit(job.queue)
                continue
            self._queues.finish(job.queue)

    def _limit(self, name: str) -> None:
        """Limit the remaining time of a queue's running script, if another job waits for it."""
        pid = self._heads.get(name)
        if pid is None or self._running[pid].is_signalled or not self._queues.has_waiting(name):
            return
        seconds = QUEUE_GRACE if self._open else _SOON
        now = time.monotonic()
        hung_at = self._slow_at.get(pid, now)  # no entry: a FIFO reader, or a script that was reported as hung
        self._set_deadline(pid, min(now + seconds, hung_at))

    def _start_beside(self, pid: int, now: float) -> bool:
        """Start the second script of an event beside the slow first one. Return whether only that one was waiting."""
        running = self._running[pid]
        if running.is_signalled or not running.job.queue or now >= min(running.limit, self._end):
            return False
        job = self._queues.take_same_event(running.job.queue)
        if job is None:
            return False
        running.deadline = float("inf")
        self._set_deadline(pid, min(running.limit, self._end))
        self._accept_job(replace(job, queue=f"{job.queue}, second script", same_event=False))
        return True

    def _set_deadline(self, pid: int, moment: float) -> None:
        running = self._running[pid]
        if moment < running.deadline:
            running.deadline = moment
            heapq.heappush(self._deadlines, (moment, pid))

    def _begin_shutdown(self, seconds: float) -> None:
        """Prepare the end after the owner has gone: end scripts with `keep` or `ident`, and limit the rest."""
        self._open = False
        self._outbox.close()
        now = time.monotonic()
        self._end = now + seconds
        for pid, running in self._running.items():
            alone = not (self._queues.has_waiting(running.job.queue) or running.job.call)
            ends = (running.job.keep or running.job.ident) and not running.job.call
            self._set_deadline(pid, now if ends else self._end if alone else now + _SOON)

    def _start(self, job: Job) -> bool:
        capture, output = self._outputs.open(job.ident) if job.capture else (None, subprocess.DEVNULL)
        try:
            if job.error:
                raise OSError(job.error)
            process = ForkedCall(job.call, output) if job.call else self._spawn(job, output)
        except (OSError, KeyError, subprocess.SubprocessError) as error:
            self._report_failure(job, f"was not started: {printable(str(error))[:KEPT_BYTES]}")
            self._report_status(job, NOT_STARTED, printable(str(error))[:KEPT_BYTES] if job.capture else "")
            return False
        finally:
            if output != subprocess.DEVNULL:
                os.close(output)
        limit = time.monotonic() + (job.timeout or float("inf"))
        self._running[process.pid] = _Running(job, process, float("inf"), capture, limit)
        if job.queue:
            self._heads[job.queue] = process.pid
        if job.keep:
            self._report(Report(job.number, pid=process.pid))
        elif job.queue:
            self._slow_at[process.pid] = time.monotonic() + SLOW_AFTER
        self._set_deadline(process.pid, min(limit, self._end))
        return True

    def _spawn(self, job: Job, output: int) -> subprocess.Popen[bytes]:
        identity = _identity(job.user, job.group, secure=job.secure)
        reason = self._forbidden(job.argv[0]) if job.secure and os.geteuid() == 0 and not identity else None
        if reason is not None:
            raise PermissionError(f"enable_script_security: {reason}")
        return subprocess.Popen(
            job.argv,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            cwd="/",
            env=build_environment(identity),
            start_new_session=True,
            **identity,
        )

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
                self._finish_queued(running, TIMED_OUT if running.is_signalled else status)

    def _finish_queued(self, running: _Running, status: int) -> None:
        """Report the end of a notify script or FIFO reader, and let its queue continue."""
        job, pid = running.job, running.process.pid
        if job.keep and status:
            signal_group(pid, signal.SIGKILL)  # the rest of a pipeline would take lines from the next reader
        was_slow = self._slow_at.pop(pid, None) is None
        if status and not (job.keep and running.is_signalled):
            self._report_failure(job, describe_failure(status))
        elif job.keep or was_slow:
            self._report(Report(job.number))
        del self._heads[job.queue]
        self._queues.finish(job.queue)
        self._start_ready()

    def _end_overdue(self) -> None:
        now = time.monotonic()
        while self._deadlines and self._deadlines[0][0] <= now:
            moment, pid = heapq.heappop(self._deadlines)
            running = self._running.get(pid)
            if running is None or running.deadline != moment or self._start_beside(pid, now):
                continue
            if running.is_killed and running.job.queue:  # it hangs in the kernel, and will run no more code
                self._finish_queued(self._running.pop(pid), TIMED_OUT)
                continue
            signal_group(pid, signal.SIGKILL if running.is_signalled else signal.SIGTERM)
            running.is_killed = running.is_signalled
            running.is_signalled, running.deadline = True, float("inf")
            self._set_deadline(pid, now + (TERM_GRACE if self._open else _KILL_SOON))

    def _report_slow(self) -> None:
        while self._slow_at:
            pid, moment = next(iter(self._slow_at.items()))
            if moment > time.monotonic():
                return
            del self._slow_at[pid]
            self._report_failure(self._running[pid].job, f"still runs after {SLOW_AFTER:g} s", pid)

    def _poll_timeout(self) -> float | None:
        """Milliseconds until the next time limit, None without one."""
        moments = list(itertools.islice(self._slow_at.values(), 1))
        if self._deadlines:
            moments.append(self._deadlines[0][0])
        if self._reports:
            moments.append(time.monotonic() + _RESEND_INTERVAL)
        return max(0.0, (min(moments) - time.monotonic()) * 1000 + 1) if moments else None

    def _report_failure(self, job: Job, failure: str, pid: int = 0) -> None:
        """Log a failure here, since the owner may have exited, and report it."""
        log.error("%s %s", _name_script(job), failure)
        self._report(Report(job.number, failure, pid))

    def _report(self, report: Report) -> None:
        if report.number:
            self._reports.append(report)

    def _send_reports(self) -> None:
        """Send reports without blocking: a busy owner must not delay the scripts."""
        try:
            while self._reports:
                self._owner.send(pickle.dumps(self._reports[0]), socket.MSG_DONTWAIT)
                self._reports.popleft()
        except BlockingIOError:
            return
        except OSError:  # the owner has exited
            self._reports.clear()

    def _report_status(self, job: Job, status: int, output: str) -> None:
        if job.ident and self._open:
            with contextlib.suppress(OSError):
                self._owner.send(pickle.dumps((job.ident, status, output)))


def signal_group(group: int, number: int) -> bool:
    """Send a signal to a script's process group; return whether the group exists."""
    try:
        os.killpg(group, number)
    except (ProcessLookupError, PermissionError):
        return False
    return True


def _name_script(job: Job) -> str:
    """Name a script for the log, without its arguments, which may contain secrets."""
    name = f"{job.keyword} {job.argv[0]}"
    return f"{job.queue}: {name}" if job.queue else name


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
