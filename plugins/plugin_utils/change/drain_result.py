# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Words the result of the playbook `drain`; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

_STATES = {"drained": "drained", "maintenance": "in maintenance", "serving": "in service"}


def describe_drain(
    server: str, state: str, results: Mapping[str, Mapping[str, Any]], failed: Sequence[str], *, is_check_mode: bool
) -> list[str]:
    """Return a line for each director, and one for all. results: those of real_server_state, by director."""
    used = {host: result for host, result in results.items() if not result.get("skipped")}
    lines = []
    for host, result in used.items():
        verb = "would be" if is_check_mode and result.get("changed") else "is"
        clients = format_count(int(result.get("active", 0)), "active connection")
        if result.get("sessions"):
            clients += f", {format_count(int(result['sessions']), 'sticky client')}"
        lines.append(f"{host}: {server} {verb} {_STATES[state]}; {clients}")
    if failed:
        lines.append(f"{', '.join(failed)}: failed, see above; {server} may be in another state there")
    if state != "serving" and not is_check_mode:
        # A backup has copies of the master's connections, so the numbers cannot simply be added.
        busy = [host for host, result in used.items() if result.get("active")]
        left = f"connections are left on {', '.join(busy)}" if busy else "no connection is left"
        if sticky := [host for host, result in used.items() if result.get("sessions")]:
            left += f"; sticky clients are left on {', '.join(sticky)}"
        lines += [f"{server} is {_STATES[state]} on {', '.join(used)}, and {left}"] if used else []
    return lines
