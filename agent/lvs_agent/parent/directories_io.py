# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides where an agent keeps its files, and removes run directories. No other file makes that decision.

The main agent has /run/lvs-agent and /var/lib/lvs-agent: it is the host's service, or has no identity of its own. Each
other agent has a directory below both, named after its identity (identity.py). Two exceptions keep what exists:

- An agent that replaces itself, or follows one of an earlier version, stays in that run directory. Earlier versions
  gave the top directories to the agent that started first.
- The state that an earlier version stored in /var/lib/lvs-agent stays there, and the file OWNER names its agent.
"""

from __future__ import annotations

import contextlib
import fcntl
import logging
import os
from collections.abc import Iterator
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.module_utils.optional_io import read_text
from ansible_collections.lvs.cluster.plugins.module_utils.paths import AGENT_STATE, OTHER_AGENTS

from ..control import agents, unix
from ..system import pid_files, surroundings_io
from ..system.process_start_io import start_time
from . import engines_io as engines
from .identity import MAIN, Identity, name_directories

log = logging.getLogger("lvs-agent")

OWNER = "owner"
SERVICE_UNIT = f"/etc/systemd/system/{surroundings_io.SERVICE}"
_EARLIER_STATE = ("drains.json", "weights.json")
"""What versions without OWNER have stored."""
_DISPOSABLE = frozenset({agents.LOCK, agents.RECORD, "status.json"})
"""The files of a run directory that the next start does not need."""


class Directories(NamedTuple):
    """Where one agent keeps its files."""

    run: str
    """For the control socket, and for all that ends with a reboot."""
    state: str
    """For all that survives a reboot. It may not exist yet."""
    is_inherited: bool = False
    """After a reboot the run directory will be another."""


def take_directories(identity: Identity, file: str, *, is_service: bool) -> Directories:
    """Choose an agent's directories and lock them. Raises engines.EngineRunningError if it runs already."""
    top, namespace_name = agents.locate_top(), surroundings_io.find_namespace_name()
    run_name, state_name = (MAIN, MAIN) if is_service else name_directories(identity, namespace_name, file)
    own = top if run_name == MAIN else os.path.join(top, run_name)
    me = (os.getpid(), start_time(os.getpid()))
    with _exclude_others():
        records = agents.read_records()
        before = next((record for record in records if (record.pid, record.born) == me), None)
        if is_service and not before:
            _refuse_same_identity(identity, records)
        run = before.run_directory if before else _find_earlier_directory(identity) or own
        if run == top:
            remove_link()
        engines.take_lock(agents.locate_socket(run), identity)
        if before:
            state = before.state_directory
        elif run not in (top, own):
            state = run  # as the earlier version had it
        else:
            state = _choose_state_directory(state_name, identity, has_top=run == top, is_service=is_service)
        names = (namespace_name or "", identity.instance, identity.own_pid_file)
        try:
            agents.write_record(agents.Record(run, state, *me, file, identity.namespace, *names))
        except OSError as error:
            log.warning("cannot write to %s: %s", run, error.strerror)
        _tidy()
    return Directories(run, state, run != own)


def leave_run_directory(run: str) -> None:
    """Remove the run directory of this agent, which has stopped, unless it has something for the next start."""
    with _exclude_others(), contextlib.suppress(OSError):
        if run != agents.locate_top() and set(os.listdir(run)) <= _DISPOSABLE:
            _remove_directory(run)
        _tidy(stopped=run)


def remove_link() -> None:
    """Free the default path of the control socket for the main agent."""
    if os.path.islink(unix.PATH):
        pid_files.remove(unix.PATH)


@contextlib.contextmanager
def _exclude_others() -> Iterator[None]:
    """Let one agent at a time create or remove directories. Where /run is read-only, an agent serves without them."""
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(OSError):
            os.makedirs(agents.locate_top(), mode=0o755, exist_ok=True)
            path = os.path.join(agents.locate_top(), "directories.lock")
            descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
            stack.callback(os.close, descriptor)
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield


def _refuse_same_identity(identity: Identity, records: list[agents.Record]) -> None:
    """Raise EngineRunningError if the service's identity runs outside the unit, where it has another lock."""
    own = (identity.namespace, identity.instance, identity.own_pid_file)
    for record in records:
        if (record.namespace, record.instance, record.pid_file) == own and record.is_running():
            raise engines.EngineRunningError(engines.describe_agent(record.pid))


def _find_earlier_directory(identity: Identity) -> str:
    """The run directory that an earlier version gave to this agent; '' if there is none."""
    top = agents.locate_top()
    for directory in (os.path.join(top, identity.name or f"net-{identity.namespace}"), top):
        if engines.read_lock(directory) == identity:
            return directory
    return ""


def _choose_state_directory(name: str, identity: Identity, *, has_top: bool, is_service: bool) -> str:
    """has_top: the agent runs in the main agent's run directory."""
    path = os.path.join(AGENT_STATE, OWNER)
    owner = read_text(path)
    if owner != name and (is_service or (not owner and (has_top or _has_left_state(identity)))):
        owner = name
        with contextlib.suppress(OSError):  # where nothing can be stored, nothing has an owner
            os.makedirs(AGENT_STATE, mode=0o700, exist_ok=True)
            replace_file(path, f"{name}\n".encode())
    return AGENT_STATE if owner == name else os.path.join(AGENT_STATE, OTHER_AGENTS, name)


def _has_left_state(identity: Identity) -> bool:
    """Whether an earlier version has stored state for its only agent, and nothing shows that this was another one."""
    if all(read_text(os.path.join(AGENT_STATE, name)) in ("", "[]") for name in _EARLIER_STATE):
        return False
    last = engines.read_lock(agents.locate_top())
    if last is None:
        return not os.path.exists(SERVICE_UNIT)
    return last[1:] == identity[1:] and last.namespace not in surroundings_io.list_namespaces()


def _tidy(stopped: str = "") -> None:
    """Remove the run directories of deleted namespaces, and link the default socket to an agent that runs alone.

    stopped: the run directory of an agent that is about to exit.
    """
    others = [record for record in agents.read_records() if record.run_directory not in (agents.locate_top(), stopped)]
    running = [record for record in others if record.is_running()]
    dead = [record for record in others if record not in running]
    namespaces = surroundings_io.list_namespaces() if dead else set()
    for record in dead:
        # The lock also tells of an agent in another pid namespace.
        if record.namespace not in namespaces and not engines.is_locked(record.run_directory):
            _remove_directory(record.run_directory)
    target = ""
    if len(running) == 1 and not agents.has_main_agent():
        # Relative, for those who reach the directory through a mount or /proc/PID/root.
        target = os.path.relpath(running[0].socket_path, agents.locate_top())
    if os.path.islink(unix.PATH) and os.readlink(unix.PATH) == target:
        return
    remove_link()
    if target:
        with contextlib.suppress(OSError):  # commands find the agent without it
            os.symlink(target, unix.PATH)


def _remove_directory(directory: str) -> None:
    with contextlib.suppress(OSError):  # the next start or stop of any agent tries again
        for name in sorted(os.listdir(directory), key=lambda name: name == agents.RECORD):
            os.unlink(os.path.join(directory, name))
        os.rmdir(directory)
