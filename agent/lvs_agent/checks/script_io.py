# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""MISC_CHECK: runs a script in its own session, watches it by a pidfd or by polling, and ends it at its time limit."""

from __future__ import annotations

import errno
import os
import select
import signal
import subprocess
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..system.processes_io import open_pidfd
from ..system.run_as import Credentials, build_environment, run_as
from .outcome import Outcome
from .protocols.misc import TERM_GRACE, MiscCheck
from .task import Task

if TYPE_CHECKING:
    from ..loop import Loop
    from .context_io import Context, Key
    from .scheduler import Schedule, State

REAP_INTERVAL = 1.0
"""Seconds between two checks whether a killed script has ended."""

POLL_INTERVAL = 0.02
"""Seconds between two checks whether a script has ended, where there is no pidfd."""
_EXHAUSTED = (errno.EMFILE, errno.ENFILE, errno.EAGAIN, errno.ENOMEM)
"""Errors that say that this host lacks something, and nothing about the server."""


class ScriptTask(Task[MiscCheck]):
    """One MISC_CHECK."""

    __slots__ = ("pidfd", "process", "terminating")

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: MiscCheck, state: State) -> None:
        self.process: subprocess.Popen[bytes] | None = None
        self.pidfd = -1
        self.terminating = False
        super().__init__(context, key, schedule, check, state)

    def start(self, now: float) -> None:
        """Start the script."""
        self.started = now
        check = self.check
        try:
            identity = _identity(check.user, check.group)
            reason = self._find_refusal(identity)
            if reason is not None:
                self.end(Outcome(False, f"{check.argv[0]} is not run as root: {reason}", kind=FailureKind.NOT_ASKED))
                return
            self.process = subprocess.Popen(
                check.argv, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                start_new_session=True, cwd="/", env=build_environment(identity), **identity,
            )  # fmt: skip
        except (OSError, KeyError, ValueError, subprocess.SubprocessError) as error:
            if isinstance(error, OSError) and error.errno in _EXHAUSTED:
                self.postpone(error)
            else:  # a script that cannot be run is a failed check
                self.end(Outcome(False, f"{check.argv[0]}: {error}", kind=FailureKind.NOT_ASKED))
            return
        self.terminating = False
        self.loop.wake(self, now + check.timeout, self.on_timeout)
        pidfd = open_pidfd(self.process.pid)
        if pidfd is None:
            self._poll(now)
        else:
            self.pidfd = pidfd
            self.loop.watch(pidfd, select.EPOLLIN, self.on_exit)

    def _poll(self, now: float) -> None:
        if self.process is None:
            return
        if self.process.poll() is None:
            self.loop.wake((self, "poll"), now + POLL_INTERVAL, self._poll)
        else:
            self.on_exit(0)

    def _find_refusal(self, identity: Credentials) -> str | None:
        """Why this script must not run as root; None if it may, or if another user runs it."""
        refuse_script = self.context.refuse_script
        if refuse_script is None or os.geteuid() != 0 or identity.get("user", 0) != 0:
            return None
        return refuse_script(self.check.argv[0])

    def on_exit(self, _bits: int) -> None:
        """Evaluate the script's exit status."""
        process, terminating = self.process, self.terminating
        if process is None:
            return
        status = process.wait()
        if terminating:
            _signal_group(process.pid, signal.SIGKILL)
        self._release()
        self.end(self.check.timed_out() if terminating and status < 0 else self.check.evaluate(status))

    def on_timeout(self, now: float) -> None:
        """Send SIGTERM at the time limit, then SIGKILL."""
        if self.process is None:
            return
        if self.terminating:  # its end is not awaited: it may hang in the kernel, and the check would never fail
            self.abandon()
            self.end(self.check.timed_out())
            return
        _signal_group(self.process.pid, signal.SIGTERM)
        self.terminating = True
        self.loop.wake(self, now + TERM_GRACE, self.on_timeout)

    def abandon(self) -> None:
        """Kill the script without an outcome."""
        process = self.process
        if process is not None:
            _signal_group(process.pid, signal.SIGKILL)
            self._release()
            _reap(self.loop, process)

    def _release(self) -> None:
        if self.pidfd >= 0:
            self.loop.forget(self.pidfd)
            os.close(self.pidfd)
        self.process, self.pidfd = None, -1


def _identity(user: str | None, group: str | None) -> Credentials:
    """Popen's arguments to run as another user. Raises KeyError for an unknown one."""
    if user is None or os.geteuid() != 0:
        return {}
    return run_as(user, group)


def _reap(loop: Loop, process: subprocess.Popen[bytes]) -> None:
    """Reap a killed script, which may end late if it hangs in the kernel (state D)."""
    if process.poll() is None:
        loop.wake(process, loop.now() + REAP_INTERVAL, lambda _now: _reap(loop, process))


def _signal_group(pid: int, number: int) -> None:
    try:
        os.killpg(pid, number)
    except ProcessLookupError:
        # The script and its children have ended.
        return
