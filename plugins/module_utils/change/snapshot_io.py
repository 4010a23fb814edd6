# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the present file, engine, addresses and table of a director, once. It changes nothing."""

from __future__ import annotations

import os
import shutil
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ..director_files import file_io as configuration
from ..engine import commands
from ..engine import systemd_io as service
from ..engine.systemd_io import ask_agent
from ..host import firewalls, ipvs_table
from ..host.ipvs_table_io import read_table_text
from ..host.real_server import LINKS
from ..interfaces import InterfaceError, Run, read_interfaces
from ..paths import SEARCH_PATH
from ..programs_io import ProgramResult, run_program
from ..service_key import format_destination

if TYPE_CHECKING:
    from ..status_types import Weight

COMMAND_TIMEOUT = 100
"""Seconds. systemd itself waits 90 for a unit, and then says what is wrong."""


def run(words: Sequence[str], text: str | None = None) -> ProgramResult:
    """Run a program with a text as its input. AnsibleModule.run_command would end the guard if it is missing."""
    return run_program(words, text, timeout=COMMAND_TIMEOUT)


def run_tool(words: Sequence[str], text: str | None = None) -> tuple[int, str, str]:
    """Run a system tool with a text on its standard input, as linux_io.Run."""
    program = shutil.which(words[0], path=f"{os.environ.get('PATH', '')}:{SEARCH_PATH}".lstrip(":"))
    if program is None:
        return firewalls.NOT_FOUND, "", f"{words[0]} is not installed"
    return run([program, *words[1:]], text)


def own_addresses() -> set[str]:
    """The addresses of this host, without the virtual addresses that it has as a real server."""
    try:
        interfaces = [interface for interface in read_interfaces(run) if interface.name not in LINKS]
    except InterfaceError:
        return set()
    return {address for interface in interfaces for address, _length in interface.addresses}


def saved_table() -> str | None:
    """The kernel's table in the format of `ipvsadm -Sn`. None if the host has no program that can print it."""
    if not ipvs_table.servers_by_service(read_table_text()):
        return ""
    for words in (["lvs-agent", "ipvs", "save"], ["ipvsadm", "-Sn"]):
        program = next(
            (f"{folder}/{words[0]}" for folder in _FOLDERS if os.access(f"{folder}/{words[0]}", os.X_OK)), ""
        )
        status, out, _error = run([program, *words[1:]]) if program else (1, "", "")
        if status == 0:
            return out
    return None


_FOLDERS = ("/usr/local/sbin", "/usr/sbin", "/sbin")


def read_weights() -> list[Weight]:
    """The weights that the running agent has from `lvs-agent weight`."""
    return list((ask_agent("weights") or {}).get("weights", ()))


def connections() -> dict[str, tuple[int, int]]:
    """The active and inactive connections, by `service -> destination`."""
    return {
        format_destination(row.service, row.destination): (row.active, row.inactive)
        for row in ipvs_table.rows(read_table_text())
    }


class DirectorState:
    """The current state of the director, and the commands that would change it to the new one."""

    def __init__(self, run: Run, path: str, *, systemd: bool = True) -> None:
        self.path = path
        self.before = configuration.content(path)
        self.private = self.before is not None and configuration.is_private(path)
        self.units = service.read_units(run) if systemd else {}
        self.engine: str | None = next((name for name, unit in self.units.items() if unit.runs), None)
        answer = service.ask_agent("status") if self.engine == "agent" else None
        self.program = str(answer["status"].get("program", "")) if answer and answer.get("ok") else None
        status = service.extract_status(answer)
        self.agent_version = status["version"] if status else ""
        self.loaded_digest = status["config"]["sha256"] if status else ""
        self.stale, self.outdated = service.is_stale(answer), service.is_outdated(answer)

    def differs(self, digest: str) -> bool:
        """Whether the file differs from the one with this digest."""
        return self.before is None or configuration.digest(self.before) != digest

    def orders(self, engine: str, digest: str) -> tuple[commands.Command, ...]:
        """The arguments for systemctl that apply the file with this digest."""
        units = dict(self.units)
        if not units[engine].exists:
            # In a normal run, an earlier task would have installed the engine.
            units[engine] = commands.Unit("loaded", "inactive", "disabled")
        fresh = self.differs(digest) or self.stale
        return commands.plan_commands(units, engine, fresh, self.outdated)
