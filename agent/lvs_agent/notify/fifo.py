# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A named pipe with one line per event, in keepalived's format. Writing never blocks.

If nobody reads the pipe it fills up; further lines are dropped and counted, as in keepalived.
"""

from __future__ import annotations

import fcntl
import grp
import logging
import os
import pwd
import stat
import termios

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

log = logging.getLogger("lvs-agent")


class Fifo:
    """One pipe. It is created if it does not exist, and opened read-write, so that a missing reader is no error."""

    def __init__(self, path: str, user: str | None = None, group: str | None = None) -> None:
        self.path, self.dropped = path, 0
        self.error = ""
        """Why the pipe cannot be used; empty if it can."""
        self._created = False
        self._descriptor = -1
        try:
            self._open(user, group)
        except (OSError, KeyError) as error:
            self.error = str(error)
            log.error("notify pipe %s cannot be used: %s", path, error)

    def _open(self, user: str | None, group: str | None) -> None:
        try:
            os.mkfifo(self.path, 0o600)  # a second reader would take lines away from the intended one
            self._created = True
        except FileExistsError:
            pass
        descriptor = os.open(self.path, os.O_RDWR | os.O_NONBLOCK | os.O_CLOEXEC | os.O_NOFOLLOW)
        if not stat.S_ISFIFO(os.fstat(descriptor).st_mode):
            os.close(descriptor)
            raise OSError("it is not a FIFO")
        self._descriptor = descriptor
        if user is not None and os.geteuid() == 0:
            entry = pwd.getpwuid(int(user)) if user.isdigit() else pwd.getpwnam(user)
            gid = entry.pw_gid
            if group is not None:
                gid = int(group) if group.isdigit() else grp.getgrnam(group).gr_gid
            os.fchown(descriptor, entry.pw_uid, gid)

    def write(self, line: str) -> None:
        """Write one line; a newline is added."""
        if self._descriptor < 0:
            return
        try:
            os.write(self._descriptor, octets(line) + b"\n")
        except OSError:
            self.dropped += 1
            if self.dropped == 1:
                log.warning("nobody reads notify pipe %s: lines are dropped", self.path)

    def has_unread_lines(self) -> bool:
        """Return whether the pipe holds lines that no reader has taken."""
        return self._descriptor >= 0 and any(fcntl.ioctl(self._descriptor, termios.FIONREAD, bytes(4)))

    def is_unlinked(self) -> bool:
        """Return whether the open pipe was deleted, so that no reader can open it any more."""
        return self._descriptor >= 0 and os.fstat(self._descriptor).st_nlink == 0

    def close(self) -> None:
        """Close the pipe, and remove it if it was created here."""
        if self.is_unlinked():
            self._created = False  # the path may belong to another pipe by now
        if self._descriptor >= 0:
            os.close(self._descriptor)
            self._descriptor = -1
        if self._created:
            try:
                os.unlink(self.path)
            except OSError as error:
                log.warning("notify pipe %s cannot be removed: %s", self.path, error.strerror)
