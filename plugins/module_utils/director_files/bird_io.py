# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads, tests and replaces the bird.conf of a director that announces its addresses, and controls BIRD's service."""

from __future__ import annotations

import grp
import os
import re
import shutil
from typing import TYPE_CHECKING

from . import file_io, original_state

if TYPE_CHECKING:
    from ..interfaces import Run

MARK = "# Written by the Ansible collection lvs.cluster; changes here are lost."
"""The first line of the file, by which it is known as ours."""
PATHS = ("/etc/bird/bird.conf", "/etc/bird.conf")
"""The paths of Debian's and of Fedora's package."""
PACKAGED = ("/usr/share/bird2/bird.conf", "/usr/share/bird3/bird.conf")
"""The files from which Debian's packages make their bird.conf."""
GROUP = "bird"
"""The group as which the packages run BIRD. It reads its file again at each reload, without root's rights."""
SERVICE = "bird.service"
PROGRAM = "bird"


class BirdError(Exception):
    """BIRD's file cannot be written, or its service does not run. The message says what to do."""


def path() -> str:
    """The path of the file on this host."""
    return next((one for one in PATHS if os.path.exists(one)), PATHS[0] if os.path.isdir("/etc/bird") else PATHS[1])


def is_ours(data: bytes | None) -> bool:
    """Whether this collection has written a file with this content."""
    return data is not None and data.startswith(MARK.encode())


def is_free(run: Run, where: str, data: bytes | None) -> bool:
    """Whether the file may be replaced: there is none, it is ours, or it is as the distribution's package made it."""
    if data is None or is_ours(data) or data in map(file_io.content, PACKAGED):
        return True
    if shutil.which("rpm") is None:
        return False
    status, out, _error = run(["rpm", "-Vf", where])
    return "not owned" not in out and not (status and where in out)


def hidden(text: str) -> str:
    """The text without passwords."""
    return re.sub(r'password "[^"]*"', 'password "********"', text)


def write(run: Run, where: str, text: str) -> None:
    """Test the file with BIRD, and replace the present one. Raises BirdError if BIRD refuses it."""
    before = original_state.read_file_state(where)
    staged = file_io.stage(where, text.encode())
    os.chown(staged, -1 if before.data is None else before.uid, _group_id(-1 if before.data is None else before.gid))
    status, out, error = run([PROGRAM, "-p", "-c", staged])
    if status:
        os.unlink(staged)
        raise BirdError(f"BIRD refuses the file, and nothing is changed: {hidden((error or out).strip())}")
    if not is_ours(before.data):
        original_state.remember(where, before)
    os.replace(staged, where)


def is_readable(where: str) -> bool:
    """Whether the file belongs to BIRD's group, if the host has one."""
    group = os.stat(where).st_gid
    return group == _group_id(group)


def _group_id(otherwise: int) -> int:
    try:
        return grp.getgrnam(GROUP).gr_gid
    except KeyError:
        return otherwise


def runs(run: Run) -> bool:
    """Whether BIRD's service is enabled and runs."""
    status, out, _error = run(["systemctl", "is-enabled", SERVICE])
    if status or out.strip() != "enabled":
        return False
    return run(["systemctl", "is-active", "--quiet", SERVICE])[0] == 0


def differs(run: Run, wanted: str | None, *, systemd: bool) -> bool:
    """Whether the file or the service needs a change. wanted: the digest of the file, None if nothing is announced."""
    data = file_io.content(path())
    if wanted is None:
        return is_ours(data)
    return data is None or file_io.digest(data) != wanted or not is_readable(path()) or (systemd and not runs(run))


def apply(run: Run) -> None:
    """Let the service run with the present file, now and after a boot. Sessions that did not change go on. Raises
    BirdError."""
    for command in ("enable", "reload-or-restart"):
        status, out, error = run(["systemctl", command, SERVICE])
        if status:
            raise BirdError(f"systemctl {command} {SERVICE} failed: {(error or out).strip()}")


def put_back(run: Run, where: str, *, systemd: bool) -> None:
    """Stop BIRD, which only announced the addresses, and restore the file from before."""
    if systemd:
        run(["systemctl", "disable", "--now", SERVICE])
    original_state.put_back(where)
