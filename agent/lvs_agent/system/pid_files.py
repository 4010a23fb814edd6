# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes and removes pid files."""

from __future__ import annotations

import logging
import os

log = logging.getLogger("lvs-agent")


def write_pid(path: str | None, pid: int) -> None:
    """Write `pid` to `path`, if given. A failure is only logged as a warning."""
    if path:
        try:
            with open(path, "w", encoding="ascii") as file:
                file.write(f"{pid}\n")
        except OSError as error:
            log.warning("cannot write the pid file %s: %s", path, error.strerror)


def remove(path: str | None) -> None:
    """Remove a file if it exists."""
    if path:
        try:
            os.unlink(path)
        except OSError:
            pass
