# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads this host's interfaces and their addresses, for the modules, the guard, `doctor` and the segment check."""

from __future__ import annotations

import json
from typing import Any, Callable, NamedTuple

from .network import RETAINED_LABEL

Run = Callable[[list[str]], tuple[int, str, str]]
"""Runs a program and returns its exit status, output and error output, like AnsibleModule.run_command."""


class InterfaceError(Exception):
    """The interfaces cannot be read. The message has the command and its error."""


class Interface(NamedTuple):
    """A network interface."""

    name: str
    altnames: list[str]
    mac: str
    link_type: str
    """Such as ether, loopback or ipip."""
    flags: list[str]
    addresses: list[tuple[str, int]]
    """Each with its prefix length."""
    parent: str
    """The interface below a macvlan or ipvlan. It is read only with `details`."""


def read_interfaces(run: Run, *, details: bool = False) -> list[Interface]:
    """Return all interfaces. Raises InterfaceError."""
    options = ["-details", "-json"] if details else ["-json"]
    words = ["ip", *options, "address", "show"]
    status, output, error_output = run(words)
    if status:
        raise InterfaceError(f"{' '.join(words)}: exit {status}: {error_output.strip()}")
    try:
        rows = json.loads(output or "[]")
    except ValueError as error:
        raise InterfaceError(f"{' '.join(words)} printed no JSON: {error}") from error
    return [_parse_row(row) for row in rows if "ifname" in row]


def _parse_row(row: dict[str, Any]) -> Interface:
    is_virtual = row.get("linkinfo", {}).get("info_kind") in ("macvlan", "ipvlan")
    entries = [entry for entry in row.get("addr_info", ()) if "local" in entry and entry.get("label") != RETAINED_LABEL]
    return Interface(
        name=row["ifname"],
        altnames=row.get("altnames", []),
        mac=row.get("address", ""),
        link_type=row.get("link_type", ""),
        flags=row.get("flags", []),
        addresses=[(entry["local"], entry["prefixlen"]) for entry in entries],
        parent=(row.get("link") or "") if is_virtual else "",
    )
