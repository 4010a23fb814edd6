# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Allows one engine per host: finds out whether another agent or a keepalived already serves here.

As with keepalived, a second one is refused unless it has its own control socket, pid files, instance name or network
namespace, and so is meant to run beside the first. A running agent holds a lock next to its control socket; its
children do not. A keepalived is searched among the processes of this network namespace.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import struct
import time
from collections.abc import Sequence
from typing import Callable, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils.optional_io import read_text
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..control.agents import LOCK
from ..system.surroundings_io import read_namespace
from .identity import Identity
from .run_options import OptionError, split

_FLOCK = struct.Struct("hhqqi4x")
"""struct flock (fcntl(2)): type, whence, start, length, pid; with 64-bit offsets."""
STOP_WAIT_TIME = 15.0
"""Seconds that a start by the service manager waits for a stopping engine: systemd may stop and start at once."""
Roles = tuple[bool, bool]
"""Whether an engine runs VRRP, and whether it runs health checks."""
_T = TypeVar("_T")


class EngineRunningError(Exception):
    """Another engine already serves here. The message says which one and what to do."""


def take_lock(socket_path: str, identity: Identity | None) -> None:
    """Lock the directory of a control socket until this process exits. Raises EngineRunningError.

    It is a record lock, which children do not inherit and whose holder the kernel reports. In a read-only directory the
    agent serves without it. identity: is written into the lock's file; None for a command, which is no agent.
    """
    directory = os.path.dirname(socket_path)
    try:
        os.makedirs(directory, mode=0o755, exist_ok=True)
        descriptor = os.open(os.path.join(directory, LOCK), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    except OSError:
        return
    try:
        fcntl.lockf(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        other = _find_holder(descriptor) or -1
        os.close(descriptor)
        raise EngineRunningError(describe_agent(other)) from None
    if identity is not None:
        with contextlib.suppress(OSError):  # the lock holds on a full file system too
            os.ftruncate(descriptor, 0)
            os.pwrite(descriptor, octets("\0".join(identity)), 0)


def describe_agent(pid: int) -> str:
    """The message that this agent is in the way."""
    return f"lvs-agent serves here already (process {pid}: {command_line(pid)}); `lvs-agent reload` applies changes"


def _find_holder(descriptor: int) -> int | None:
    """The pid of the process that has the lock: 0 if it is in another pid namespace, None if there is none."""
    request = _FLOCK.pack(fcntl.F_WRLCK, os.SEEK_SET, 0, 0, 0)
    kind, *_range, pid = _FLOCK.unpack(fcntl.fcntl(descriptor, fcntl.F_GETLK, request))
    return None if kind == fcntl.F_UNLCK else int(pid)


def read_lock(directory: str) -> Identity | None:
    """The identity of the last agent in a run directory. Not for the holder: closing the file ends its lock."""
    try:
        with open(os.path.join(directory, LOCK), "rb") as file:
            fields = os.fsdecode(file.read(8192)).split("\0")
    except OSError:
        return None
    return Identity(*fields) if len(fields) == len(Identity._fields) else None


def is_locked(directory: str) -> bool:
    """Whether an agent runs in a run directory. Not for the holder either."""
    try:
        with open(os.path.join(directory, LOCK), "rb") as file:
            return _find_holder(file.fileno()) is not None
    except OSError:
        return False


def refuse_keepalived(roles: Roles) -> None:
    """Raise EngineRunningError if a keepalived has one of these roles in this network namespace."""
    other = keepalived(roles)
    if other is not None:
        raise EngineRunningError(
            f"keepalived serves here already (process {other}: {command_line(other)}):"
            " each would take addresses and table away"
            " from the other. Stop it first (systemctl disable --now keepalived), or give this one a pid file (-p)"
        )


def retry_while_running(attempt: Callable[[], _T], seconds: float) -> _T:
    """Return the result of `attempt`; repeat it for up to `seconds` while it raises EngineRunningError."""
    ends = time.monotonic() + seconds
    while True:
        try:
            return attempt()
        except EngineRunningError:
            if time.monotonic() >= ends:
                raise
        time.sleep(0.2)


def keepalived(roles: Roles) -> int | None:
    """The pid of a keepalived in this network namespace that has one of these roles."""
    own_namespace = read_namespace()
    for entry in os.listdir("/proc"):
        words = _words(entry) if entry.isdigit() else []
        if not words or os.path.basename(words[0]) != "keepalived" or read_namespace(entry) != own_namespace:
            continue
        if _program(entry).startswith(("python", "platform-python", "pypy")):
            continue  # an agent under that name, which its lock tells of
        other_roles = roles_of(words[1:])
        if _words(_parent(entry)) != words and any(own and other for own, other in zip(roles, other_roles)):
            return int(entry)
    return None


def roles_of(words: Sequence[str]) -> Roles:
    """The roles of a keepalived with these options."""
    try:
        option_names = {option.name for option, _value in split(words) if option is not None}
    except OptionError:
        return True, True
    if option_names & {"config_test", "version", "help", "signum", "genhash"}:
        return False, False
    return "vrrp" in option_names or "check" not in option_names, "check" in option_names or "vrrp" not in option_names


def command_line(pid: int) -> str:
    """The command line of a process."""
    return " ".join(_words(str(pid))) or "?"


def _words(pid: str) -> list[str]:
    try:
        with open(f"/proc/{pid}/cmdline", "rb") as file:
            return [os.fsdecode(word) for word in file.read().split(b"\0")[:-1]]
    except OSError:
        return []


def _program(pid: str) -> str:
    """The file name of a process's program, '' if it cannot be read."""
    try:
        return os.path.basename(os.readlink(f"/proc/{pid}/exe"))
    except OSError:
        return ""


def _parent(pid: str) -> str:
    words = read_text(f"/proc/{pid}/stat").rpartition(")")[2].split()
    return words[1] if words else "0"
