# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Names a check of the agent's status, for `lvs-agent status` and the verdict."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .status_types import Check, ServerStatus


def is_at_server(server: ServerStatus, check: Check) -> bool:
    """Return whether a check goes to its server's address and port. Only the server's name has the protocol."""
    address, _bracket, rest = server["name"].partition("]")
    return check.get("target") in (server["name"], f"{address}]:{rest.rpartition(':')[2]}")


def name_check(server: ServerStatus, check: Check) -> str:
    """Return a check's keyword. If it has failed somewhere else than at the server's address and port, add where."""
    target = check.get("target", "")
    is_elsewhere = target.startswith("[") and not is_at_server(server, check)
    if check.get("ok") is False and is_elsewhere and check["check"] != "PING_CHECK":
        return f"{check['check']} of {target}"
    return check["check"]
