# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the states of keepalived's instances and tracked scripts from the dump that it writes on SIGUSR1."""

from __future__ import annotations

import contextlib
import os
import re
import signal
import time

DUMPS = ("keepalived.data", "keepalived_check.data", "keepalived_parent.data", "keepalived_bfd.data")
DUMP_TIMEOUT = 1.0
_INSTANCE = re.compile(r"^ VRRP Instance = (\S+)\n(?:  .*\n)*?   State = (\w+)", re.MULTILINE)
_SCRIPT = re.compile(r"^ VRRP Script = (\S+)\n((?:  .*\n)*?)   Status = (\w+)", re.MULTILINE)


def parse_dump(text: str) -> tuple[dict[str, str], dict[str, bool]]:
    """The state of each instance, and whether each script succeeds.

    An instance is in FAULT until its scripts have run once. That is no fault of the configuration, and is left out.
    """
    blocks = _SCRIPT.findall(text)
    scripts = {name: status == "GOOD" for name, lines, status in blocks if "Init state = INIT" not in lines}
    is_starting = any("Init state = INIT\n" in lines for _name, lines, _status in blocks)
    return {name: state for name, state in _INSTANCE.findall(text) if state != "FAULT" or not is_starting}, scripts


def read_states(pid: int) -> tuple[dict[str, str], dict[str, bool]]:
    """See `parse_dump`. Empty if keepalived writes no dump in its /tmp. New dumps are removed again."""
    paths = [f"/proc/{pid}/root/tmp/{name}" for name in DUMPS]
    before = [_read_stamp(path) for path in paths]
    text, stamp = "", before[0]
    with contextlib.suppress(OSError):
        os.kill(pid, signal.SIGUSR1)
        ends = time.monotonic() + DUMP_TIMEOUT
        while time.monotonic() < ends:
            time.sleep(0.05)
            last, stamp = stamp, _read_stamp(paths[0])
            if stamp and stamp == last != before[0]:
                with open(paths[0], encoding="utf-8", errors="replace") as file:
                    text = file.read()
                break
    for path, existed in zip(paths, before):
        if not existed and _read_stamp(path):
            with contextlib.suppress(OSError):
                os.unlink(path)
    return parse_dump(text)


def _read_stamp(path: str) -> tuple[int, int] | None:
    """Time and size of a file. None if it is missing or another user's, because everybody can write to /tmp."""
    try:
        status = os.lstat(path)
    except OSError:
        return None
    return (status.st_mtime_ns, status.st_size) if status.st_uid == os.geteuid() else None
