# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the end of what a script prints, in the helper process.

keepalived gives scripts /dev/null, so no write of a script or of a daemon that it starts may block or fail. A pipe that
still has a writer is therefore never closed: `cat` empties it from then on, also after the agent has ended.
"""

from __future__ import annotations

import contextlib
import os
import select
import shutil
import subprocess
import time
from dataclasses import dataclass

from ansible_collections.lvs.cluster.plugins.module_utils.paths import SEARCH_PATH
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, printable_lines

KEPT_BYTES = 256
FLOOD_BYTES = 1 << 20
"""After so much output in one run, a script gets /dev/null for FLOOD_PAUSE seconds."""
FLOOD_PAUSE = 600.0
MAX_DRAINS = 4
"""A script gets /dev/null while so many of its earlier pipes are still held by processes that it left."""
MAX_PIPES = 256
FLOODED = "(output not kept: it prints too much)"
HELD = "(output not kept: processes of earlier runs still hold it open)"
NO_PIPE = "(output not kept: too many scripts run at once)"
_PIPE_BYTES = 1 << 16
_UTF8_CONTINUATION = bytes(range(0x80, 0xC0))


@dataclass
class Capture:
    """The output of one run. reader: -1 if there is nothing more to read. note: why the output is not kept."""

    ident: str
    reader: int = -1
    note: str = ""
    tail: bytes = b""
    size: int = 0


class Outputs:
    """The pipes of all running scripts. They are registered with the helper's `poll`."""

    def __init__(self, poll: select.poll) -> None:
        self._poll = poll
        self._captures: dict[int, Capture] = {}  # by reader
        self._drains: dict[int, tuple[str, subprocess.Popen[bytes]]] = {}  # by pid, with the script's ident
        self._paused_until: dict[str, float] = {}

    def open(self, ident: str) -> tuple[Capture, int]:
        """A capture and the descriptor for the script, which the caller closes, or DEVNULL."""
        if time.monotonic() < self._paused_until.get(ident, 0.0):
            return Capture(ident, note=FLOODED), subprocess.DEVNULL
        if sum(each == ident for each, _process in self._drains.values()) >= MAX_DRAINS:
            return Capture(ident, note=HELD), subprocess.DEVNULL
        if len(self._captures) < MAX_PIPES:
            with contextlib.suppress(OSError):
                reader, writer = os.pipe()
                with contextlib.suppress(OSError):
                    os.fchmod(writer, 0o622)  # a script of any user may open /dev/stderr
                os.set_blocking(reader, False)
                self._poll.register(reader, select.POLLIN)
                self._captures[reader] = Capture(ident, reader)
                return self._captures[reader], writer
        return Capture(ident, note=NO_PIPE), subprocess.DEVNULL

    def read(self, reader: int) -> bool:
        """Read from a pipe once; return whether it may have more."""
        capture = self._captures.get(reader)
        if capture is None:
            return False
        try:
            data = os.read(reader, _PIPE_BYTES)
        except BlockingIOError:
            return False
        if not data:
            self._close(capture)
            return False
        capture.tail = (capture.tail + data)[-KEPT_BYTES:]
        capture.size += len(data)
        if capture.size > FLOOD_BYTES and not capture.note:
            capture.note = FLOODED
            self._paused_until[capture.ident] = time.monotonic() + FLOOD_PAUSE
            self._hand_over(capture)
        return not capture.note

    def finish(self, capture: Capture) -> str:
        """The text of a run whose script has ended. It does not wait for other writers."""
        for _read in range(FLOOD_BYTES // _PIPE_BYTES):
            if not self.read(capture.reader):
                break
        if capture.reader >= 0:
            self._hand_over(capture)
        if capture.note:
            return capture.note
        tail = b"..." + capture.tail.lstrip(_UTF8_CONTINUATION) if capture.size > KEPT_BYTES else capture.tail
        return printable_lines(from_octets(tail.strip()))

    def reap(self, pid: int) -> bool:
        """Collect an ended child if it is a `cat`; return whether it was."""
        if pid not in self._drains:
            return False
        self._drains.pop(pid)[1].wait()
        return True

    def _hand_over(self, capture: Capture) -> None:
        """Leave the pipe to `cat`. If that cannot be started, the helper goes on reading."""
        program = shutil.which("cat", path=SEARCH_PATH) or "cat"
        os.set_blocking(capture.reader, True)
        try:
            process = subprocess.Popen(
                [program],
                stdin=capture.reader,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                cwd="/",
                start_new_session=True,
            )
        except (OSError, subprocess.SubprocessError):
            os.set_blocking(capture.reader, False)
            return
        self._drains[process.pid] = capture.ident, process
        self._close(capture)

    def _close(self, capture: Capture) -> None:
        self._poll.unregister(capture.reader)
        os.close(self._captures.pop(capture.reader).reader)
        capture.reader = -1
