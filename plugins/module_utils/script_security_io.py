# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells whether a user other than root can change a script, for enable_script_security. It changes nothing."""

from __future__ import annotations

import os
import stat

DEFAULT_USER = "keepalived_script"
"""The user for scripts without a user if script_user is not set. If this user does not exist, they run as root."""
_MAX_LINKS = 40


def insecure(path: str) -> str | None:
    """Return why root must not run `path`, or None if only root can change every part of it, and of its links' targets.

    As for keepalived, a sticky directory such as /tmp is safe: nobody else can rename or delete what root has there.
    """
    folder, link_count = "/", 0
    names_left = os.path.join("/", path).split("/")
    while names_left:
        element = os.path.normpath(os.path.join(folder, names_left.pop(0)))
        try:
            status = os.lstat(element)
            if not stat.S_ISLNK(status.st_mode):
                reason = _find_writer(element, status)
                folder = element
            elif status.st_uid != 0 and os.stat(folder).st_mode & stat.S_ISVTX:  # its owner can replace this link
                reason = f"belongs to user {status.st_uid}"
            else:  # go on with the link's target, from the root
                target = os.path.join(folder, os.readlink(element))
                folder, names_left = "/", target.split("/") + names_left
                link_count += 1
                reason = "has too many symbolic links" if link_count > _MAX_LINKS else ""
        except OSError as error:
            return f"{element}: {error.strerror}"
        if reason:
            return f"{element} {reason}"
    return None


def _find_writer(path: str, status: os.stat_result) -> str:
    """Return who else can change a file or directory, as the end of a sentence, or ''."""
    if status.st_uid != 0:
        return f"belongs to user {status.st_uid}"
    if stat.S_ISDIR(status.st_mode) and status.st_mode & stat.S_ISVTX:
        return ""
    if status.st_mode & stat.S_IWOTH:
        return "is writable by all users"
    if not status.st_mode & stat.S_IWGRP:
        return ""
    if status.st_gid != 0:
        return f"is writable by group {status.st_gid}"
    return "is writable by its access control list" if has_acl(path) else ""  # the group's bits are the list's mask


def has_acl(path: str) -> bool:
    """Return whether the file has an access control list."""
    try:
        return "system.posix_acl_access" in os.listxattr(path)
    except OSError:
        return False
