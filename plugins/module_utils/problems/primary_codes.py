# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The run-time codes of `one_primary`."""

from __future__ import annotations

from .declaration import ERROR, WARNING, Code, Source

CODES = (
    Code(
        "two-primaries",
        ERROR,
        Source.AGENT,
        "With one_primary, a second server passes beside the primary. It gets no clients, but may have other data.",
        "keep the data of both until you know which is right. The message compares them, and says how to move the"
        " clients. If both have all writes, write `same_data: true`",
    ),
    Code(
        "primary-unknown",
        ERROR,
        Source.AGENT,
        "With one_primary, clients are refused although a server passes, because it may lack acknowledged writes.",
        "start or promote a server that has the data. The message says how to choose this server instead",
        fails_clients=True,
    ),
    Code(
        "role-unchecked",
        WARNING,
        Source.AGENT,
        "With one_primary, the check does not tell a role, as after a refused login or without a grant. The last known"
        " primary stays.",
        "repair the login, its grants or the server; `lvs-agent status` shows what the check has seen",
    ),
    Code(
        "replica-behind",
        WARNING,
        Source.AGENT,
        "With one_primary, a replica does not keep up. Half of a pair gets no clients, and a promotion loses writes.",
        "repair its replication; the database's log says why it has stopped",
    ),
    Code(
        "writes-missing",
        WARNING,
        Source.AGENT,
        "With one_primary, a server has become the primary within the last hour, and lacked writes of the last one.",
        "if you need those writes, copy the former primary's data before you rebuild it",
    ),
)
