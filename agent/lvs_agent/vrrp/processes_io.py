# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""track_process: reads this host's processes from /proc, and reports their end at once by pidfds."""

from __future__ import annotations

import os

from ..system.processes_io import open_pidfd, sample

_MAX_READ_SIZE = 4096


def pids() -> list[int]:
    """The pids of all present processes."""
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]


def name(pid: int) -> str | None:
    """The kernel's short name of a process; None if it has ended."""
    text = _read(f"/proc/{pid}/comm")
    return None if text is None else text.decode(errors="surrogateescape").rstrip("\n")


def is_running(pid: int) -> bool:
    """Whether a process has not exited. A zombie keeps its name until its parent reaps it."""
    return sample(pid).state not in "ZX"


def command_line(pid: int) -> tuple[str, ...]:
    """The program and its arguments; () for an ended process or a kernel thread."""
    text = (_read(f"/proc/{pid}/cmdline") or b"").decode(errors="surrogateescape")
    return tuple(text.rstrip("\0").split("\0")) if text else ()


def _read(path: str) -> bytes | None:
    try:
        with open(path, "rb", buffering=0) as file:
            return file.read(_MAX_READ_SIZE)
    except OSError:
        return None


class Ends:
    """The pidfds of processes; each becomes readable when its process ends."""

    def __init__(self) -> None:
        self._descriptors: dict[int, int] = {}

    def watch(self, pid: int) -> int | None:
        """The pidfd to watch; None if the process has ended or pidfds are not supported."""
        if pid not in self._descriptors and (descriptor := open_pidfd(pid)) is not None:
            self._descriptors[pid] = descriptor
        return self._descriptors.get(pid)

    def forget(self, pid: int) -> int | None:
        """Remove a process and return its open pidfd, so that the caller can end its watch and then `close` it."""
        return self._descriptors.pop(pid, None)

    def close(self, descriptor: int) -> None:
        """Close a pidfd."""
        os.close(descriptor)
