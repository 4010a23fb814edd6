# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows, one file a subject. A row that is added to one of them is played; a new file is named here."""

from __future__ import annotations

from typing import TYPE_CHECKING

from . import elections, files, groups, interfaces, notices, refusals, reloads, scripts, servers, starting, tracking

if TYPE_CHECKING:
    from ..row import Row

SUBJECTS: dict[str, tuple[Row, ...]] = {
    "Starting and stopping": starting.ROWS,
    "What the file says": files.ROWS,
    "Errors that public files have": refusals.ROWS,
    "Interfaces, addresses, routes": interfaces.ROWS,
    "Tracked scripts": scripts.ROWS,
    "Other things that are tracked": tracking.ROWS,
    "Several instances and groups": groups.ROWS,
    "Another router": elections.ROWS,
    "Notifications": notices.ROWS,
    "Reloads": reloads.ROWS,
    "Virtual and real servers": servers.ROWS,
}
ROWS: dict[str, Row] = {row.name: row for rows in SUBJECTS.values() for row in rows}
_MODULES = (starting, files, refusals, interfaces, scripts, tracking, groups, elections, notices, reloads, servers)
FILES: dict[str, tuple[str, ...]] = {
    module.__name__.rpartition(".")[2]: tuple(row.name for row in module.ROWS) for module in _MODULES
}
"""Names of rows by the file that they stand in."""
