# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of subprocess.Popen that run a script as another user."""

from __future__ import annotations

import grp
import os
import pwd
from typing import TypedDict


class Credentials(TypedDict, total=False):
    """Popen's arguments of these names."""

    user: int
    group: int
    extra_groups: list[int]


def run_as(user: str, group: str | None) -> Credentials:
    """The arguments, empty for root. With a colon before the group, the user's supplementary groups are set too.

    Raises KeyError for an unknown user or group.
    """
    entry = pwd.getpwuid(int(user)) if user.isdigit() else pwd.getpwnam(user)
    gid, group_name = entry.pw_gid, (group or "").lstrip(":")
    if group_name:
        gid = int(group_name) if group_name.isdigit() else grp.getgrnam(group_name).gr_gid
    if (entry.pw_uid, gid) == (0, 0):
        return {}
    others = os.getgrouplist(entry.pw_name, entry.pw_gid) if (group or "").startswith(":") else []
    return {"user": entry.pw_uid, "group": gid, "extra_groups": others}
