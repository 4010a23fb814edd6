# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agents of a host: each has a record in its run directory, by which commands and other agents find it."""

from __future__ import annotations

import json
import os
from collections.abc import Sequence
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file

from ..system import surroundings_io
from ..system.process_start_io import start_time
from . import unix

RECORD = "agent.json"
LOCK = "lock"


class Record(NamedTuple):
    """One agent, which runs or has left its run directory behind."""

    run_directory: str
    state_directory: str
    pid: int
    born: int
    """The start time of its parent process, in clock ticks since boot."""
    file: str
    namespace: str
    """The inode number of its network namespace."""
    namespace_name: str
    instance: str
    pid_file: str

    @property
    def socket_path(self) -> str:
        """The path of its control socket."""
        return locate_socket(self.run_directory)

    def is_running(self) -> bool:
        """Whether its parent process runs."""
        return start_time(self.pid) == self.born

    def is_called(self, word: str) -> bool:
        """Whether a word is its pid file, configuration file, instance, network namespace or run directory."""
        names = (self.instance, self.namespace_name, os.path.basename(self.run_directory))
        paths = [os.path.realpath(path) for path in (self.pid_file, self.file) if path]
        return word in names or os.path.realpath(word) in paths

    def describe(self) -> str:
        """One line for a list from which the operator chooses."""
        parts = {"namespace": self.namespace_name, "instance": self.instance, "pid file": self.pid_file}
        details = [self.file, *(f"{label} {value}" for label, value in parts.items() if value)]
        return f"  --agent {os.path.basename(self.run_directory)}  ({', '.join(details)})"


def locate_top() -> str:
    """The run directory of the host's main agent. Those of the others are in it."""
    return os.path.dirname(unix.PATH)


def locate_socket(run_directory: str) -> str:
    """The path of the control socket in a run directory."""
    return os.path.join(run_directory, os.path.basename(unix.PATH))


def write_record(record: Record) -> None:
    """Write a record that all users can read, as members of socket_group need it. Raises OSError."""
    replace_file(os.path.join(record.run_directory, RECORD), json.dumps(record._asdict()).encode(), 0o644, sync=False)


def read_records() -> list[Record]:
    """The records of all agents that do not run with --socket."""
    top = locate_top()
    try:
        directories = [top, *sorted(entry.path for entry in os.scandir(top) if entry.is_dir(follow_symlinks=False))]
    except OSError:
        return []
    records = []
    for directory in directories:
        try:
            with open(os.path.join(directory, RECORD), encoding="utf-8") as file:
                stored = {**json.load(file), "run_directory": directory}
            records.append(Record(*(stored[field] for field in Record._fields)))
        except (OSError, ValueError, KeyError, TypeError):
            continue
    return records


def list_running() -> list[Record]:
    """The records of the agents that run."""
    return [record for record in read_records() if record.is_running()]


def has_main_agent() -> bool:
    """Whether a main agent has run since the host booted."""
    try:
        return os.path.getsize(os.path.join(locate_top(), LOCK)) > 0
    except OSError:
        return False


def find_named_socket(word: str) -> str:
    """The control socket of the agent that a word names. Raises LookupError, whose text lists the choices."""
    running = list_running()
    matching = [record for record in running if word and record.is_called(word)]
    if len(matching) > 1:
        here = surroundings_io.read_namespace()
        matching = [record for record in matching if record.namespace == here] or matching
    if len(matching) == 1:
        return matching[0].socket_path
    reason = "several agents match" if matching else "no running agent matches"
    raise LookupError(f"{reason} {word!r}{format_choices(matching or running)}")


def find_default_socket(file: str = "") -> str:
    """The control socket for a command that names no agent. Nothing listens there if the choice is ambiguous.

    The command is for this network namespace: for the agent of `file`, else the one with neither pid file nor instance,
    else the only one. From a namespace without an agent it is for the host's main agent.
    """
    records, top = read_records(), locate_top()
    if all(record.run_directory == top for record in records) or surroundings_io.is_service():
        return unix.PATH
    namespace, name = surroundings_io.read_namespace(), surroundings_io.find_namespace_name()
    here = [record for record in records if record.namespace == namespace]
    running = [record for record in here if record.is_running()]
    of_file = [record for record in here if file and record.is_called(file)]
    main = [record for record in here if record.run_directory == top]
    plain = [record for record in here if not record.pid_file and not record.instance]
    if len(of_file) != 1 and name == "" and has_main_agent():
        return unix.PATH
    for matching in (of_file, main, plain, running):
        if len(matching) == 1:
            return matching[0].socket_path
    if name == "" or (not here and (name is None or has_main_agent())):
        return unix.PATH
    return locate_socket(os.path.join(top, f"net-{namespace}"))


def format_choices(records: Sequence[Record]) -> str:
    """The end of a message: the options that select these agents; '' if there is none."""
    if not records:
        return ""
    return "\n".join(["; choose one of these:", *(record.describe() for record in records)])


def guess_own_sockets(file: str, pid_file: str) -> list[str]:
    """The control sockets of the agents that a starting one may succeed; its configuration has not been read yet."""
    if surroundings_io.is_service():
        return [unix.PATH]
    records = read_records()
    same = [record for record in records if record.file == file and (not pid_file or record.is_called(pid_file))]
    here = [record for record in same if record.namespace == surroundings_io.read_namespace()]
    if same:
        return [record.socket_path for record in here or same]
    return [] if records and pid_file else [unix.PATH]
