# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads this host's journal with journalctl, up to a limit. It writes nothing."""

from __future__ import annotations

import math
import subprocess
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Callable

from . import journal

LINES, MEBIBYTES = 100_000, 256
"""The default limits for reading the journal."""
READ_TIMEOUT = 60.0
"""The time limit in seconds for one call of journalctl."""
STARTS = 5
"""Starts of the host in one window that are reported."""


class JournalError(Exception):
    """The journal cannot be read. The message says why."""


@dataclass
class Bounds:
    """The remaining number of lines and bytes that may be read. left_out: a text about the lines that were not read."""

    lines: int
    octets: int
    left_out: list[str] = field(default_factory=list)


def read(
    options: Sequence[str],
    matches: Sequence[str],
    bounds: Bounds,
    is_selected: Callable[[journal.Entry], bool] = lambda _entry: True,
) -> list[journal.Entry]:
    """The entries for these matches, the oldest first, until the limits are reached. Raises JournalError."""
    words = ["journalctl", "--quiet", "--no-pager", "--output=json", *options]
    words += [word for match in matches for word in ("+", match)][1:]
    result: list[journal.Entry] = []
    over = error_text = ""
    ends = time.monotonic() + READ_TIMEOUT
    try:
        program = subprocess.Popen(  # pylint: disable=ansible-bad-function
            words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE
        )
    except OSError as error:
        raise JournalError(f"journalctl: {error.strerror}") from error
    with program:
        silent = threading.Timer(2 * READ_TIMEOUT, program.kill)
        silent.daemon = True
        silent.start()
        for line in program.stdout or ():
            bounds.octets -= len(line)
            entry = journal.entry(line.decode("utf-8", "replace"))
            if entry is None:
                continue
            relevant = is_selected(entry)
            over = _limit_reached(bounds, relevant, time.monotonic() > ends)
            if over:
                subject = "the kernel's lines" if matches == journal.KERNEL else "lines"
                bounds.left_out.append(f"{subject} after {_clock(entry['at'])} by its own clock, {over}")
                program.kill()
                break
            if relevant:
                bounds.lines -= 1
                result.append(entry)
        else:
            error_text = program.stderr.read().decode("utf-8", "replace").strip() if program.stderr else ""
        silent.cancel()
    if program.returncode and not over:
        raise JournalError(f"journalctl: {error_text or f'exit {program.returncode}'}")
    return result


def _limit_reached(bounds: Bounds, one_more: bool, late: bool) -> str:
    if one_more and bounds.lines <= 0:
        return "because the limit on the number of lines was reached"
    if bounds.octets < 0:
        return "because the size limit was reached"
    return f"because reading took more than {READ_TIMEOUT:g} s" if late else ""


def _clock(at: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(at))


def starts(entries: Sequence[journal.Moment], since: float, now: journal.Moment) -> list[journal.Start]:
    """The starts of this host since then."""
    begins: dict[str, float] = {}
    for one in (*entries, now):
        begins.setdefault(one["boot"], one["at"] - one["mono"])
    result: list[journal.Start] = []
    for boot, at in sorted(begins.items(), key=lambda each: each[1])[-STARTS:]:
        if at >= since:
            result.append({"boot": boot, "at": at, "last": _last_before(at)})
    return result


def before(at: float, lines: int, matches: Sequence[str]) -> list[journal.Entry]:
    """The last entries before this time, the oldest first. Raises JournalError."""
    # With --reverse, because older versions of journalctl otherwise count --lines from the end of the journal and
    # ignore --until.
    options = [f"--until=@{math.floor(at)}", f"--lines={lines}", "--reverse"]
    return read(options, matches, Bounds(lines + 1, 1 << 24))[::-1]


def _last_before(at: float) -> journal.Entry | None:
    try:
        return next(iter(before(at, 1, ())), None)
    except JournalError:
        return None
