# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detaches the agent from its caller, as daemon(7) describes it for SysV daemons.

The command returns only when the agent has its name, pid file and control socket, which the caller may use at once.
"""

from __future__ import annotations

import contextlib
import fcntl
import os

_DIED = 1
"""The exit status of the command if the agent exits without reporting one."""


class Caller:
    """The process that waits for a detached agent. Without a pipe the agent is in the foreground, and nothing waits."""

    def __init__(self, pipe: int | None = None) -> None:
        self._pipe = pipe

    def refuse(self, status: int) -> None:
        """Let the command return this status when this process has exited."""
        if self._pipe is not None:
            with contextlib.suppress(OSError):  # the command was killed
                os.write(self._pipe, bytes([status]))

    def leave_terminal(self) -> None:
        """Give up the caller's directory, input and output."""
        if self._pipe is not None:
            os.chdir("/")
            null = os.open(os.devnull, os.O_RDWR)
            for descriptor in (0, 1, 2):
                os.dup2(null, descriptor)
            if null > 2:
                os.close(null)

    def release(self) -> None:
        """Let the command return with success. Call this before any fork."""
        if self._pipe is not None:
            self.refuse(0)
            os.close(self._pipe)
            self._pipe = None


def detach() -> Caller:
    """Continue in a new process and session. The present process waits for that one's report, and exits."""
    reader, writer = (_move_up(descriptor) for descriptor in os.pipe())
    child = os.fork()
    if child:
        os.close(writer)
        os.waitpid(child, 0)
        with open(reader, "rb") as pipe:
            report = pipe.read()
        os._exit(report[0] if report else _DIED)
    os.close(reader)
    os.setsid()
    if os.fork():
        os._exit(0)
    return Caller(writer)


def _move_up(descriptor: int) -> int:
    """A caller may have closed the standard descriptors, which `leave_terminal` replaces."""
    moved = fcntl.fcntl(descriptor, fcntl.F_DUPFD_CLOEXEC, 3)
    os.close(descriptor)
    return moved
