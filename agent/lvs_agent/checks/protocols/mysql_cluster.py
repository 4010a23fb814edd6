# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks a MySQL or MariaDB server whether it is a node of Galera or Group Replication, and whether it has the quorum.

A node without the quorum keeps read_only off and answers a query without a table, but commits no write.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import NamedTuple, Optional

Rows = Optional[list[tuple[str, ...]]]
"""The result of a query; None after an error."""

SETTINGS = (
    "show variables where variable_name in ('wsrep_on', 'wsrep_provider', 'wsrep_reject_queries',"
    " 'group_replication_group_name', 'group_replication_single_primary_mode')"
)
"""Unlike a SELECT, this needs no privilege, and works where the variables do not exist."""
GALERA_STATUS = "show global status where variable_name in ('wsrep_ready', 'wsrep_cluster_status')"
_MEMBERS_TABLE = "performance_schema.replication_group_members"
GROUP_MEMBERS = f"select member_state, member_id = @@server_uuid from {_MEMBERS_TABLE}"  # noqa: S608 - a constant


class Node(NamedTuple):
    """fault: why the node cannot commit writes, or ''. is_equal: other nodes accept writes too."""

    fault: str = ""
    is_equal: bool = False
    warning: str = ""


def examine_node() -> Generator[str, Rows, Node]:
    """Yield queries and take their results. A server that rejects a query, as a proxy may, has no fault for that."""
    settings = _index((yield SETTINGS))
    if settings.get("wsrep_on") == "ON" and settings.get("wsrep_provider", "").lower() not in ("", "none"):
        if settings.get("wsrep_reject_queries", "NONE") != "NONE":
            return Node("Galera: the node rejects queries (wsrep_reject_queries)")
        return _judge_galera(_index((yield GALERA_STATUS)))
    if settings.get("group_replication_group_name"):
        is_equal = settings.get("group_replication_single_primary_mode") == "OFF"
        return _judge_member((yield GROUP_MEMBERS), is_equal=is_equal)
    return Node()


def _index(rows: Rows) -> dict[str, str]:
    return {row[0].lower(): row[-1] for row in rows or ()}


def _judge_galera(status: dict[str, str]) -> Node:
    if status.get("wsrep_cluster_status", "Primary").lower() != "primary":
        return Node("Galera: the node has no quorum")
    if status.get("wsrep_ready") == "OFF":
        return Node("Galera: the node is not ready")
    return Node(is_equal=True)


def _judge_member(members: Rows, *, is_equal: bool) -> Node:
    if members is None:
        warning = f"a loss of the quorum is not noticed: grant the account SELECT on {_MEMBERS_TABLE}"
        return Node(is_equal=is_equal, warning=warning)
    own_state = next((row[0] for row in members if row[-1] == "1"), "OFFLINE")
    if own_state == "OFFLINE":  # the group is configured but not started, so this is a server like any other
        return Node()
    if own_state != "ONLINE":
        return Node(f"Group Replication: the member is {'recovering' if own_state == 'RECOVERING' else 'in error'}")
    reachable = sum(row[0] != "UNREACHABLE" for row in members)
    if 2 * reachable <= len(members):
        return Node(f"Group Replication: the member has no quorum, it reaches {reachable} of {len(members)}")
    return Node(is_equal=is_equal)
