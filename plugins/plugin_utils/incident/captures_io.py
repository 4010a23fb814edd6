# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The capture files on the controller: how they are named, and which belong to an incident."""

from __future__ import annotations

import re
import time
from typing import TYPE_CHECKING

from .report import CaptureFile

if TYPE_CHECKING:
    import pathlib

MEBIBYTES = 64
"""The largest size of a capture file that is read."""
_NAME = re.compile(r"(?P<host>.+?)(?:-\d{8}T\d{6})?\.p?cap(?:ng)?\d*")


def name(host: str, at: float) -> str:
    """The name of a host's capture."""
    return f"{re.sub('[^A-Za-z0-9._-]', '_', host)}-{time.strftime('%Y%m%dT%H%M%S', time.localtime(at))}.pcap"


def list_captures(place: pathlib.Path, since: float) -> list[CaptureFile]:
    """A capture file, or all in a folder that were written since then."""
    if not place.is_dir():
        return [_read(place)]
    files = [path for path in sorted(place.iterdir()) if _NAME.fullmatch(path.name) and path.is_file()]
    return [_read(path) for path in files if path.stat().st_mtime >= since]


def _read(path: pathlib.Path) -> CaptureFile:
    match = _NAME.fullmatch(path.name)
    host, data, problem = match["host"] if match else path.stem, b"", ""
    try:
        if path.stat().st_size > MEBIBYTES << 20:
            problem = f"it is larger than {MEBIBYTES} MiB"
        else:
            data = path.read_bytes()
    except OSError as error:
        problem = str(error.strerror)
    return CaptureFile(host, str(path), data, problem=problem)
