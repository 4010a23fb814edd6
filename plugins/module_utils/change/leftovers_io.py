# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the services that a dead agent has left in the IPVS table.

An agent that stops empties its table. One that has crashed leaves it, so that clients are served until the next start.
An uninstall has no next start.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, Callable

from ..conf.files_io import read_file
from ..engine import layout
from ..health import expectations
from ..paths import CONFIG_FILE
from ..service_key import ServiceKey

_PROTOCOLS = {"-t": "TCP", "-u": "UDP", "--sctp-service": "SCTP"}


def select_foreign_lines(saved: str, own: Collection[ServiceKey]) -> str:
    """Return a table in the format of `ipvsadm -Sn` without the services `own`."""
    kept = []
    for line in saved.splitlines(keepends=True):
        _verb, kind, name, *rest = line.split()
        text = f"FWM {name} IPv{6 if '-6' in rest else 4}" if kind == "-f" else f"{_PROTOCOLS[kind]} {name}"
        if ServiceKey.parse(text) not in own:
            kept.append(line)
    return "".join(kept)


def remove_services(run_command: Callable[..., Any]) -> str:
    """Remove the services of the installed file, and keep those of other programs. Returns an error or ''."""
    try:
        services = expectations.derive(read_file(CONFIG_FILE).document)["services"]
        if not services:
            return ""
        own = {ServiceKey.parse(service["name"]) for service in services}
        status, saved, error = run_command([layout.LAUNCHER, "ipvs", "save"], handle_exceptions=False)
        if not status and (kept := select_foreign_lines(saved, own)) != saved:
            status, _output, error = run_command([layout.LAUNCHER, "ipvs", "restore", "--clear"], data=kept or "\n")
    except (OSError, KeyError, ValueError) as failure:
        return str(failure)
    return str(error).strip() if status else ""
