# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The name and command line that ps shows, so that programs which search for `keepalived` there find the agent.

pidof and exporters compare the first word of the command line, which is Python's path otherwise.
"""

from __future__ import annotations

import ctypes
from collections.abc import Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets


def rename(name: str) -> None:
    """Set the process name for ps, top and pgrep (the kernel keeps at most 15 characters)."""
    ctypes.CDLL(None, use_errno=True).prctl(15, octets(name), 0, 0, 0)  # PR_SET_NAME


class Title:
    """The memory of this process's command line."""

    def __init__(self) -> None:
        with open("/proc/self/cmdline", "rb") as file:
            self._original = file.read()
        self._current_name = ""

    @property
    def words(self) -> list[bytes]:
        """The command line with which the process was started."""
        return self._original.split(b"\0")[:-1]

    def show(self, name: str, options: Sequence[str]) -> None:
        """Show this name and these options; '' shows the original command line."""
        if name == self._current_name:
            return
        self._current_name = name
        size = len(self._original)
        text = b"\0".join(octets(word) for word in (name, *options)) if name else self._original
        with open("/proc/self/stat", "rb") as file:
            fields = file.read().rpartition(b")")[2].split()
        begin, end = int(fields[45]), int(fields[46])  # proc(5): arg_start, arg_end
        if begin and end - begin == size:
            ctypes.memmove(begin, text[: size - 1].ljust(size, b"\0"), size)
