# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where this process runs: its network namespace, and whether it is the host's service.

It imports only `os`, because the agent needs it before its prepared table is sent.
"""

from __future__ import annotations

import os

NAMED_NAMESPACES = "/run/netns"
"""The directory of ip-netns(8)."""
SERVICE = "lvs-agent.service"


def read_namespace(pid: str = "self") -> str:
    """The inode number of a process's network namespace, '' if it cannot be read."""
    try:
        return os.readlink(f"/proc/{pid}/ns/net").strip("net:[]")
    except OSError:
        return ""


def find_namespace_name() -> str | None:
    """The name of this network namespace: '' for that of the host or container, None for another without a name."""
    own = read_namespace()
    if read_namespace("1") in (own, ""):
        return ""
    return min((name for name, inode in _read_named_namespaces().items() if inode == own), default=None)


def list_namespaces() -> set[str]:
    """The inode numbers of the network namespaces that have a name or a process."""
    return {*_read_named_namespaces().values(), *(read_namespace(pid) for pid in os.listdir("/proc") if pid.isdigit())}


def _read_named_namespaces() -> dict[str, str]:
    """Inode numbers by name."""
    try:
        names = os.listdir(NAMED_NAMESPACES)
    except OSError:
        return {}
    inodes = {}
    for name in names:
        try:
            inodes[name] = str(os.stat(f"{NAMED_NAMESPACES}/{name}").st_ino)
        except OSError:
            continue  # it was deleted meanwhile
    return inodes


def is_service() -> bool:
    """Whether systemd has started this process for SERVICE. What the service's scripts start does not count."""
    try:
        with open("/proc/self/cgroup", "rb") as file:
            return os.getppid() == 1 and f"/{SERVICE}\n".encode() in file.read()
    except OSError:
        return False
