# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parent process's parameters from the command line."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ..control import unix
from ..paths import AGENT_STATE


@dataclass(frozen=True)
class Options:
    """The command-line options of `run`."""

    file: str
    vrrp: bool = True
    checkers: bool = True
    keep: frozenset[str] = frozenset()
    """Children that leave their settings in the kernel when the agent stops (-V: vrrp, -I: checker)."""
    respawn: bool = True
    ignore_sigint: bool = False
    scripts_umask: int = -1
    """The umask of scripts and of the processes that run them; -1: the parent's."""
    socket_path: str = unix.PATH
    status_file: str = "/run/lvs-agent/status.json"
    pid_file: str | None = None
    child_pid_files: Mapping[str, str] = field(default_factory=dict)
    """By the child's name: vrrp, checker, bfd."""
    journal: str = f"{AGENT_STATE}/drains.json"
    """The drained servers; it survives a reboot."""
    snmp: bool = False
    """Enable SNMP regardless of the file (-x)."""
    snmp_socket: str | None = None
    """The SNMP master agent's socket, overriding the file (-A)."""

    def at(self, folder: str, socket_path: str) -> Options:
        """The same options with another control socket, and status and journal in `folder`."""
        own = {name: os.path.join(folder, f"{name}.json") for name in ("status", "drains")}
        return replace(self, socket_path=socket_path, status_file=own["status"], journal=own["drains"])
