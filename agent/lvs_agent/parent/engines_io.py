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
import re
import struct
import time
from collections.abc import Sequence
from typing import Callable, NamedTuple

from ..control import unix
from ..ipc import handover_file
from ..text import octets
from .run_options import OptionError, split

_FLOCK = struct.Struct("hhqqi4x")
"""struct flock (fcntl(2)): type, whence, start, length, pid; with 64-bit offsets."""
STOP_WAIT_TIME = 15.0
"""Seconds that a start by the service manager waits for a stopping engine: systemd may stop and start at once."""
Roles = tuple[bool, bool]
"""Whether an engine runs VRRP, and whether it runs health checks."""


class EngineRunningError(Exception):
    """Another engine already serves here. The message says which one and what to do."""


class Identity(NamedTuple):
    """What distinguishes agents that are meant to run on the same host."""

    namespace: str
    instance: str = ""
    pid_file: str = ""

    @property
    def name(self) -> str:
        """The name for the agent's own folder; '' if only the namespace is known."""
        return re.sub(r"[^\w.-]", "_", self.instance or os.path.basename(self.pid_file).replace(".pid", ""))


class Lock:
    """The lock of a running agent: a record lock, which children do not inherit and whose holder the kernel reports."""

    def __init__(self, socket_path: str) -> None:
        """Raises OSError if the folder cannot be created or written."""
        folder = os.path.dirname(socket_path)
        os.makedirs(folder, mode=0o755, exist_ok=True)
        self._file = os.open(os.path.join(folder, "lock"), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)

    def take(self, identity: Identity) -> int:
        """Take the lock and write the identity into it. Returns 0, or the pid of the holder (-1 if unknown)."""
        try:
            fcntl.lockf(self._file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            request = _FLOCK.pack(fcntl.F_WRLCK, os.SEEK_SET, 0, 0, 0)
            return int(_FLOCK.unpack(fcntl.fcntl(self._file, fcntl.F_GETLK, request))[4]) or -1
        with contextlib.suppress(OSError):  # the lock holds on a full file system too
            os.ftruncate(self._file, 0)
            os.pwrite(self._file, octets("\0".join(identity)), 0)
        return 0

    def read_identity(self) -> list[str]:
        """The identity that the lock's holder wrote."""
        return os.fsdecode(os.pread(self._file, 8192, 0)).split("\0")


def place(socket_path: str, identity: Identity, *, fixed: bool = False) -> str:
    """Take the lock for this agent's control socket and return its path: the given one or, beside another agent, one in
    a folder of its own below it. Raises EngineRunningError.

    fixed: the user chose the path.
    """
    folder, name = os.path.split(socket_path)
    own = os.path.join(folder, identity.name or f"net-{identity.namespace}", name)
    if not fixed and os.path.exists(handover_file.path_of(own)):
        socket_path = own  # the path before a restart
    other, other_identity = agent(socket_path, identity)
    if not other:
        return socket_path
    is_separate = other_identity[0] != identity.namespace or (bool(identity.name) and other_identity != list(identity))
    if is_separate and not fixed and socket_path != own and not agent(own, identity)[0]:
        return own
    raise EngineRunningError(
        f"lvs-agent serves here already (process {other}: {command_line(other)});"
        " `lvs-agent reload` has it read its file"
    )


def agent(socket_path: str, identity: Identity) -> tuple[int, list[str]]:
    """The pid and identity of a running agent with this control socket; 0 if there is none.

    This process then holds the lock.
    """
    try:
        lock = Lock(socket_path)
    except OSError:
        return 0, []
    other = lock.take(identity)
    if other:
        holder_identity = lock.read_identity()
        return other, holder_identity if any(holder_identity) else list(
            identity._replace(namespace=namespace(str(other)))
        )
    try:  # an older version without the lock
        other = int(unix.ask({"command": "ping"}, socket_path, 1.0)["pid"])
    except (OSError, ValueError, KeyError, TypeError):
        return 0, []
    return (0 if other == os.getpid() else other), [namespace(str(other))]


def take_over_lock(socket_path: str, timeout: float = 5.0) -> None:
    """Take over the lock from the process that forked this one and is about to end."""
    identity, ends = Identity(namespace()), time.monotonic() + timeout
    try:
        lock = Lock(socket_path)
    except OSError:
        return  # a read-only folder: the agent serves without the lock, as `agent` has decided
    holder_identity = lock.read_identity()
    while (
        lock.take(Identity(*holder_identity) if len(holder_identity) == len(identity) else identity)
        and time.monotonic() < ends
    ):
        time.sleep(0.01)


def refuse_keepalived(roles: Roles) -> None:
    """Raise EngineRunningError if a keepalived has one of these roles in this network namespace."""
    other = keepalived(roles)
    if other is not None:
        raise EngineRunningError(
            f"keepalived serves here already (process {other}: {command_line(other)}):"
            " each would take addresses and table away"
            " from the other. Stop it first (systemctl disable --now keepalived), or give this one a pid file (-p)"
        )


def retry_while_running(attempt: Callable[[], str], seconds: float) -> str:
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
    own_namespace = namespace()
    for entry in os.listdir("/proc"):
        words = _words(entry) if entry.isdigit() else []
        if not words or os.path.basename(words[0]) != "keepalived" or namespace(entry) != own_namespace:
            continue
        if _program(entry).startswith("python"):
            continue  # an agent with `process_name keepalived`, which its own check finds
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


def namespace(pid: str = "self") -> str:
    """The inode number of a process's network namespace, '' if it cannot be read."""
    try:
        return os.readlink(f"/proc/{pid}/ns/net").strip("net:[]")
    except OSError:
        return ""


def _program(pid: str) -> str:
    """The file name of a process's program, '' if it cannot be read."""
    try:
        return os.path.basename(os.readlink(f"/proc/{pid}/exe"))
    except OSError:
        return ""


def _parent(pid: str) -> str:
    try:
        with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
            return file.read().rpartition(")")[2].split()[1]
    except OSError:
        return "0"
