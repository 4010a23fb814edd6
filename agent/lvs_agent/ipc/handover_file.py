# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The handover file, by which a new parent process finds the children of the previous one and their last reports.

A child whose parent is gone (killed, or replaced by `lvs-agent restart`) serves for another ORPHAN_TIME. A parent
that starts in that time finds it by this file, kills it so that the kernel keeps addresses and table, and lets its own
child continue from that state. Without a new parent the child stops gracefully.
"""

from __future__ import annotations

import contextlib
import json
import os
import signal
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file

from ..system import processes_io
from ..system.process_start_io import start_time

if TYPE_CHECKING:
    from ..loop import Loop

ORPHAN_TIME = 10.0
"""Seconds that a child serves without a parent."""
CLAIM = ".claim"
"""Appended to the file's name: the file in which a starting parent announces itself."""
POLL_INTERVAL = 0.5
"""Seconds between two checks whether a parent runs."""
EXIT_TIMEOUT = 10.0
"""Seconds that a child may take to stop gracefully."""


@dataclass(frozen=True)
class Orphan:
    """A running child of a parent that has ended. born: its start time in clock ticks since boot, which distinguishes
    it from a later process with the same pid.
    """

    pid: int
    born: int
    states: Mapping[str, str] = field(default_factory=dict)

    @property
    def served(self) -> bool:
        """Whether it served the present file. Otherwise `read` kept only its sysctls, whose keys are paths."""
        return any(not key.startswith("/") for key in self.states)


def path_of(socket_path: str) -> str:
    """The path of the handover file, next to the control socket."""
    return os.path.join(os.path.dirname(socket_path), "succession.json")


def claim(path: str) -> None:
    """Announce to orphaned children that a new parent is starting, so that they wait however long that takes."""
    try:
        if not _alive(_load(path)):
            return
        descriptor = os.open(path + CLAIM, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        with open(descriptor, "w", encoding="ascii") as file:
            file.write(f"{os.getpid()} {start_time(os.getpid())}")
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return  # there are no children, or they stop after ORPHAN seconds


def withdraw_claim(path: str) -> None:
    """Undo `claim`: this parent succeeds another agent, so these children must not wait for it."""
    with contextlib.suppress(OSError), open(path + CLAIM, encoding="ascii", errors="replace") as file:
        if file.read().partition(" ")[0] == str(os.getpid()):
            os.unlink(path + CLAIM)


def is_claimed(path: str) -> bool:
    """Whether a parent that called `claim` is running."""
    try:
        with open(path + CLAIM, encoding="ascii") as file:
            pid, since = map(int, file.read().split())
    except (OSError, ValueError):
        return False
    return bool(since) and start_time(pid) == since


def write(path: str, sha256: str, children: Mapping[str, Orphan], keep: Collection[str] = ()) -> None:
    """Write the running children to the file atomically. keep: those under -I or -V. Raises OSError."""
    text = json.dumps(
        {
            "parent": os.getpid(),
            "born": start_time(os.getpid()),
            "sha256": sha256,
            "keep": sorted(keep),
            "children": {name: [each.pid, each.born, dict(each.states)] for name, each in children.items()},
        }
    )
    replace_file(path, text.encode(), sync=False)


def serves(name: str, path: str) -> bool:
    """Whether the child of that name runs, with or without a parent."""
    try:
        return name in _alive(_load(path))
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return False


def is_kept(name: str, path: str) -> bool:
    """Whether the last agent was to leave that child's settings in the kernel (-I, -V), however it has ended."""
    try:
        return name in _load(path)["keep"]
    except (OSError, ValueError, LookupError, TypeError):
        return False


def read(path: str, sha256: str) -> dict[str, Orphan]:
    """The orphaned children that this process can take over; none if their parent still runs or the file is unreadable.
    Of a VRRP process that served another configuration, only the changed sysctls (keys that are paths) are kept.
    """
    try:
        content = _load(path)
        parent, since, same = int(content["parent"]), int(content["born"]), content["sha256"] == sha256
        alive = _alive(content)
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return {}
    if parent != os.getpid() and start_time(parent) == since:
        return {}
    if not same and "vrrp" in alive:
        last_states = alive["vrrp"].states.items()
        alive["vrrp"] = replace(alive["vrrp"], states={key: text for key, text in last_states if key.startswith("/")})
    return alive


def last_report(name: str, path: str) -> dict[str, str]:
    """The last report of the child of that name, running or not; empty if the file is unreadable."""
    try:
        states = _load(path)["children"][name][2]
        return {str(key): str(value) for key, value in states.items()}
    except (OSError, ValueError, LookupError, TypeError, AttributeError):
        return {}


def _load(path: str) -> Any:
    with open(path, encoding="utf-8") as file:
        return json.load(file)


def _alive(content: Any) -> dict[str, Orphan]:
    """The children in the file's data that still run."""
    orphans = {
        str(name): Orphan(int(pid), int(start), {str(key): str(value) for key, value in states.items()})
        for name, (pid, start, states) in content["children"].items()
    }
    return {name: each for name, each in orphans.items() if start_time(each.pid) == each.born}


def end(orphan: Orphan, *, keep: bool) -> None:
    """End a child and wait for its end. keep: by SIGKILL, so that its settings stay in the kernel; else gracefully."""
    try:
        os.kill(orphan.pid, signal.SIGKILL if keep else signal.SIGTERM)
        os.kill(orphan.pid, signal.SIGCONT)  # a stopped process would not see SIGTERM
    except ProcessLookupError:
        return
    processes_io.wait_for_end(orphan.pid, EXIT_TIMEOUT)


def make_orphan_handler(
    loop: Loop, path: str, extra_time: float = 0.0, before_stop: Callable[[], None] = lambda: None
) -> Callable[[], None]:
    """Return the function that a child calls when its parent closes the channel. Call this while the parent runs.

    The child continues for ORPHAN_TIME if the parent is dead. It continues without limit while the parent is
    replaced by a new program (`lvs-agent restart`) or another parent starts (`claim`), which will end this child. path:
    the handover file. extra_time: seconds more, for a child that should end after the others.
    before_stop: called when no parent has come.
    """
    parent = os.getppid()

    def leave(now: float) -> None:
        if is_claimed(path):
            loop.wake("orphaned", now + POLL_INTERVAL, leave)
        else:
            before_stop()
            loop.stop()

    def due(now: float) -> None:
        if os.getppid() == parent:
            loop.wake("orphaned", now + POLL_INTERVAL, due)
        else:
            loop.wake("orphaned", now + ORPHAN_TIME + extra_time, leave)

    return lambda: due(loop.now())
