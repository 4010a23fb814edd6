# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of subprocess.Popen that give a script its user and its environment."""

from __future__ import annotations

import grp
import os
import pwd
from typing import TypedDict

from ansible_collections.lvs.cluster.plugins.module_utils.paths import SEARCH_PATH

_NOT_INHERITED = ("IFS", "LD_PRELOAD", "LD_LIBRARY_PATH", "NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC")
"""Variables that scripts do not inherit: they are for the dynamic loader and the service manager."""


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


def build_environment(credentials: Credentials) -> dict[str, str]:
    """Return the agent's environment, with the HOME, USER and LOGNAME of the script's user.

    systemd sets no HOME for root, and tools such as kubectl find their settings only by it. A value that does not
    describe the agent's own user was chosen by the operator, and stays.
    """
    environment = {name: value for name, value in os.environ.items() if name not in _NOT_INHERITED}
    environment.setdefault("PATH", SEARCH_PATH)
    own = _read_user_variables(os.geteuid())
    wanted = _read_user_variables(credentials["user"]) if credentials else own
    for name, value in wanted.items():
        if environment.get(name) in (None, "", own.get(name)):
            environment[name] = value
    return environment


def _read_user_variables(uid: int) -> dict[str, str]:
    try:
        entry = pwd.getpwuid(uid)
    except KeyError:  # a container can run with any number
        return {}
    return {"HOME": entry.pw_dir, "USER": entry.pw_name, "LOGNAME": entry.pw_name}
