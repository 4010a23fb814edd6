# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Causes a fault on this host and repairs it, each in a separate process. It also has the lock that separates drills.

The process for the repair is started first. It sleeps for `hold` seconds and then repairs the fault, even if the
controller, the connection to it, or the process that causes the fault is gone. Both processes send the times of their
actions to the probes (marks.py). The state is in FOLDER, which is empty after a reboot.
"""

from __future__ import annotations

import fcntl
import json
import os
import signal
import socket
import subprocess
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypedDict

from ..atomic_io import replace_file
from ..host.detach import detach
from . import records

if TYPE_CHECKING:
    from ..host.detach import Report

FOLDER = "/run/lvs-drill"
COMMAND_LIMIT = 60.0
LOCK = "lock"


class FaultError(Exception):
    """The fault cannot be caused or repaired. The message says why."""


@dataclass(frozen=True)
class Fault:
    """A fault. `do` and `undo` are shell commands, which run in order. `delay`: the time in seconds until the fault.
    `hold`: the time in seconds from the fault to its repair. `probes`: the addresses and ports that receive the marks,
    which contain `token`.
    """

    name: str
    do: tuple[str, ...]
    undo: tuple[str, ...]
    delay: float
    hold: float
    probes: tuple[tuple[str, int], ...]
    token: str
    host: str

    def mark(self, label: str, wall: float) -> None:
        """Send a mark to every probe. It may get lost, so it can be sent again; a probe recognises repeats by
        `wall`."""
        data = records.pack_mark(self.token, label, self.host, wall)
        for address, port in self.probes:
            family = socket.AF_INET6 if ":" in address else socket.AF_INET
            try:
                with socket.socket(family, socket.SOCK_DGRAM) as sock:
                    sock.setblocking(False)
                    sock.sendto(data, (address, port))
            except OSError:
                pass


def _path(name: str) -> str:
    return os.path.join(FOLDER, name)


def arm(fault: Fault) -> None:
    """Start the process that will repair the fault, then the one that causes it. Raises FaultError."""
    os.makedirs(FOLDER, mode=0o700, exist_ok=True)
    if state(fault.name).get("armed"):
        raise FaultError(f"{fault.name} is armed already")
    if fault.undo:
        detach(lambda report: _repair_later(fault, report))
    detach(lambda report: _cause(fault, report))


def _repair_later(fault: Fault, report: Report) -> None:
    # The lock shows that this process is running, so it is taken before the process reports that it is ready.
    fd = os.open(_path(fault.name + ".armed"), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    os.ftruncate(fd, 0)
    os.write(fd, str(os.getpid()).encode())
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, signal.SIG_IGN)
    # SIGUSR1 asks for an immediate repair. It is blocked, so that it is not lost if it arrives before the wait.
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGUSR1})
    report("armed")
    signal.sigtimedwait({signal.SIGUSR1}, fault.delay + fault.hold)
    started_at = time.time()
    fault.mark("undo", started_at)
    results = _run(fault.undo)
    ended = time.time()
    # The fault may have interrupted the network path to the probes, so the marks are sent again.
    for _turn in range(3):
        fault.mark("undo", started_at)
        fault.mark("undone", ended)
        time.sleep(0.3)
    _write(fault.name + ".undone", {"results": results, "at": time.time()})
    os.unlink(_path(fault.name + ".armed"))


def _cause(fault: Fault, report: Report) -> None:
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)
    report("waiting")
    time.sleep(fault.delay)
    fault.mark("fault", time.time())
    results = _run(fault.do)
    fault.mark("done", time.time())
    _write(fault.name + ".done", {"results": results, "at": time.time()})


def _run(commands: tuple[str, ...]) -> list[CommandResult]:
    """Run all commands in order, even if one fails. Each is ended after COMMAND_LIMIT seconds."""
    results: list[CommandResult] = []
    environment = dict(os.environ, PATH="/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin", LC_ALL="C")
    for command in commands:
        try:
            # AnsibleModule.run_command has no time limit, and the module has already ended.
            process = subprocess.run(  # pylint: disable=ansible-bad-function
                ["/bin/sh", "-c", command],
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                timeout=COMMAND_LIMIT,
                check=False,
            )
            results.append(
                {"command": command, "rc": process.returncode, "output": process.stdout.decode(errors="replace")}
            )
        except (OSError, subprocess.TimeoutExpired) as error:
            results.append({"command": command, "rc": -1, "output": str(error)})
    return results


def _write(name: str, value: Mapping[str, object]) -> None:
    replace_file(_path(name), json.dumps(value).encode(), 0o644, sync=False)


def _read(name: str) -> Any:
    try:
        with open(_path(name), encoding="utf-8") as file:
            value = json.load(file)
    except (FileNotFoundError, ValueError):
        return None
    return value if isinstance(value, dict) else None


class CommandResult(TypedDict):
    """rc: the exit status, -1 if the command could not be run or took too long."""

    command: str
    rc: int
    output: str


class Outcome(TypedDict):
    """The results of the commands of a fault or of its repair, and the time of their end in seconds since 1970."""

    results: list[CommandResult]
    at: float


class State(TypedDict):
    """`armed`: the process ID of the waiting repair, or 0. `done` and `undone`: the results of the commands."""

    armed: int
    done: Outcome | None
    undone: Outcome | None


def state(name: str) -> State:
    """The state of the fault with this name."""
    armed = 0
    try:
        fd = os.open(_path(name + ".armed"), os.O_RDONLY | os.O_CLOEXEC)
    except FileNotFoundError:
        pass
    else:
        try:
            fcntl.flock(fd, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            armed = int(os.read(fd, 20) or b"0")
        finally:
            os.close(fd)
    return {"armed": armed, "done": _read(name + ".done"), "undone": _read(name + ".undone")}


def restore(name: str, limit: float) -> State:
    """Repair the fault now and wait for the end of that, at most `limit` seconds. Returns the state. Raises
    FaultError."""
    armed = state(name)["armed"]
    if armed:
        os.kill(armed, signal.SIGUSR1)
    until = time.monotonic() + limit
    while state(name)["armed"]:
        if time.monotonic() > until:
            raise FaultError(f"{name}: the repair (process {armed}) did not end within {limit:g} s")
        time.sleep(0.05)
    return state(name)


def lock(owner: str, seconds: float) -> bool:
    """Lock the host for one drill, for at most `seconds`. Returns False if `owner` already had the lock.

    Raises FaultError if another drill has it.
    """
    os.makedirs(FOLDER, mode=0o700, exist_ok=True)
    fd = os.open(_path(LOCK), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(fd, fcntl.LOCK_EX)
        held = _read(LOCK) or {}
        left = float(held.get("until", 0.0)) - _uptime()
        if left > 0 and held.get("owner") != owner:
            raise FaultError(f"{held.get('owner')} is running a drill on this host, for {left:.0f} s more at most")
        with os.fdopen(os.dup(fd), "r+", encoding="utf-8") as file:
            file.truncate(0)
            json.dump({"owner": owner, "until": _uptime() + seconds}, file)
        return left <= 0
    finally:
        os.close(fd)


def unlock(owner: str) -> bool:
    """Unlock the host. Returns False if `owner` did not have the lock."""
    if (_read(LOCK) or {}).get("owner") != owner:
        return False
    os.unlink(_path(LOCK))
    return True


def _uptime() -> float:
    # Not the wall clock, because a drill can change that.
    return time.clock_gettime(time.CLOCK_BOOTTIME)
