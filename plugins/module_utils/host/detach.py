# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a background process that continues after the program that started it has ended.

It has a session of its own and inherits no open files.
"""

from __future__ import annotations

import fcntl
import gc
import os
from typing import Callable

Report = Callable[[str], None]


class DetachError(Exception):
    """The process ended before it was ready. The message says why."""


def detach(work: Callable[[Report], None]) -> str:
    """Run `work` in a background process and wait until it is ready.

    `work` gets a function, which it calls once, with a text, as soon as it is ready. That text is returned here. `work`
    runs in `/` without standard streams. An exception before it is ready is raised here as DetachError. A later
    exception is lost, so `work` must report it by other means. The program's files may be deleted while `work` still
    runs, so it must import everything that it needs beforehand.
    """
    # Unused objects close their file descriptors now. If the child collected them later, they would close the child's
    # own descriptors with the same numbers.
    gc.collect()
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        os.close(reader)
        _serve(work, writer)
    os.close(writer)
    os.waitpid(child, 0)
    with os.fdopen(reader, encoding="utf-8") as pipe:
        words = pipe.read()
    kind, _space, rest = words.partition(" ")
    if kind != "ready":
        raise DetachError(rest or "it ended before it was ready")
    return rest


def is_locked(path: str) -> bool:
    """Whether a process holds the flock of this file. That is how a background process shows that it runs."""
    try:
        with open(path, "rb") as file:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except FileNotFoundError:
        return False
    except BlockingIOError:
        return True
    return False


def _serve(work: Callable[[Report], None], writer: int) -> None:
    """Run `work` in the child process, after a second fork, so that no process has to wait for its end. Never
    returns."""
    reported = False

    def report(words: str) -> None:
        nonlocal reported
        reported = True
        os.write(writer, f"ready {words}".encode())
        os.close(writer)

    try:
        os.setsid()
        if os.fork():
            os._exit(0)
        os.chdir("/")
        null = os.open("/dev/null", os.O_RDWR)
        for descriptor in range(3):
            os.dup2(null, descriptor)
        # A program that waits for the end of an inherited pipe would otherwise wait for the end of this process.
        for name in os.listdir("/proc/self/fd"):
            if int(name) > 2 and int(name) != writer:
                try:
                    os.close(int(name))
                except OSError:
                    pass
        work(report)
    except BaseException as error:  # noqa: BLE001
        if not reported:
            os.write(writer, f"failed {error or type(error).__name__}".encode())
    finally:
        os._exit(0)
