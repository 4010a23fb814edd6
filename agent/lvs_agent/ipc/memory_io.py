# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the Memory of a child process in a file beside the handover file.

The child writes the file itself, because it goes on learning while it has no parent. The first line has the format and
the writer's pid. The parent removes the file unless a new child directly succeeds that writer.
"""

from __future__ import annotations

import contextlib
import logging
import os

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file

from ..memory import Memory

log = logging.getLogger("lvs-agent")

FORMAT = "memory-1"
HISTORY_SUFFIX = "-history"
"""After a child's name: its second memory, for records that earlier agents do not know."""
RESETS_SUFFIX = "-resets"
"""The same for the connections that wait for a reset. They can be many, so no other change should rewrite them."""


def open_memory(handover_path: str, child: str) -> Memory:
    """Return the memory of the child with this name. It is empty if the file is missing or has another format."""
    if not handover_path:
        return Memory()
    path = f"{handover_path}.{child}"
    is_failing = False

    def write(text: str) -> None:
        nonlocal is_failing
        try:
            replace_file(path, f"{FORMAT} {os.getpid()}\n{text}".encode("ascii"), sync=False)
            is_failing = False
        except OSError as error:
            discard(handover_path, child)  # outdated records would bring failed servers back
            if not is_failing:
                log.warning(
                    "cannot write %s: %s; the next process starts from the kernel's state", path, error.strerror
                )
            is_failing = True

    return Memory(_read(path)[1], write)


def find_writer(handover_path: str, child: str) -> int:
    """Return the pid of the process that has last saved this memory, or 0."""
    return _read(f"{handover_path}.{child}")[0]


def discard(handover_path: str, child: str, *, unless_of: int | None = None) -> None:
    """Remove each file of a child, unless the process with the pid `unless_of` has written it."""
    for suffix in ("", HISTORY_SUFFIX, RESETS_SUFFIX):
        path = f"{handover_path}.{child}{suffix}"
        if unless_of is None or _read(path)[0] != unless_of:
            with contextlib.suppress(OSError):
                os.unlink(path)


def _read(path: str) -> tuple[int, str]:
    """Return the writer's pid and the records."""
    with contextlib.suppress(OSError, ValueError), open(path, encoding="ascii") as file:
        version, pid = file.readline().split()
        if version == FORMAT:
            return int(pid), file.read()
    return 0, ""
