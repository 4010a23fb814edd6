# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What distinguishes the agents of one host, and the names of their directories. Pure."""

from __future__ import annotations

import os
import re
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.paths import PID_FILE, PID_FOLDER
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..config.prepared_table import digest

MAIN = "main"
"""The name of the agent that has nothing of its own: no network namespace, instance or pid file."""
_MAX_LABEL_LENGTH = 48
"""The path of a socket has at most 107 bytes."""


class Identity(NamedTuple):
    """What an agent writes into its lock. namespace: the inode number."""

    namespace: str
    instance: str = ""
    pid_file: str = ""

    @property
    def name(self) -> str:
        """The instance or the pid file's name; '' if only the namespace is known."""
        return re.sub(r"[^\w.-]", "_", self.instance or os.path.basename(self.pid_file).replace(".pid", ""))

    @property
    def own_pid_file(self) -> str:
        """The pid file, unless it is the one that the agent has without an option."""
        prefix = f"{self.instance}_" if self.instance else ""
        return "" if self.pid_file in (PID_FILE, f"{PID_FOLDER}/{prefix}keepalived.pid") else self.pid_file


class Names(NamedTuple):
    """The names of an agent's run directory and of the directory of its stored state."""

    run: str
    state: str


def name_directories(identity: Identity, namespace_name: str | None, file: str) -> Names:
    """Name the directories after the whole identity.

    namespace_name: '' for the host's namespace, None for another without a name. Such a namespace has another inode
    number at the next start, so the pid file stands in for it, or for stored state the configuration file.
    """
    pid_file = identity.own_pid_file
    if namespace_name == "" and not identity.instance and not pid_file:
        return Names(MAIN, MAIN)
    label = "-".join(filter(None, (namespace_name, identity._replace(pid_file=pid_file).name))) or "net"
    label = re.sub(r"[^\w.-]", "_", label, flags=re.ASCII)[:_MAX_LABEL_LENGTH].lstrip(".-")

    def make_name(namespace: str) -> str:
        key = f"{namespace}\0{identity.instance}\0{pid_file}"
        return f"{label}-{digest(octets(key))[:12]}".lstrip("-")

    if namespace_name is None and not pid_file:
        return Names(make_name(f"/{identity.namespace}"), make_name(file))
    name = make_name(namespace_name or "")
    return Names(name, name)
