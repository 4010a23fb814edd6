# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parent process's parameters from the command line."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ansible_collections.lvs.cluster.plugins.module_utils.paths import AGENT_STATE

from ..control import unix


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
    journal: str = f"{AGENT_STATE}/ledger.json"
    """The ledger of drains and weights; it survives a reboot."""
    snmp: bool = False
    """Enable SNMP regardless of the file (-x)."""
    snmp_socket: str | None = None
    """The SNMP master agent's socket, overriding the file (-A)."""
    as_keepalived: bool = False
    """The agent was called as `keepalived`: its processes have that name, and SIGHUP tolerates what a start does."""
    config_id: str = ""
    """The id of the file's @ID lines (-i); empty: the short host name."""

    @property
    def state_directory(self) -> str:
        """The directory for files that survive a reboot (directories_io.py). It may not exist yet."""
        return os.path.dirname(self.journal)

    def at(self, state_directory: str, socket_path: str) -> Options:
        """The same options with another directory for stored state, and another control socket and run directory."""
        status_file = os.path.join(os.path.dirname(socket_path), "status.json")
        journal = os.path.join(state_directory, "ledger.json")
        return replace(self, socket_path=socket_path, status_file=status_file, journal=journal)
