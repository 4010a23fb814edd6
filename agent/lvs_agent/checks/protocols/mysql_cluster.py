# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks a MySQL or MariaDB server for its place among others: in Galera, in Group Replication, or as a replica.

read_only tells none of this. It is off by default on a replica, on a member outside its group, and on a node without
the quorum, which answers a query without a table but commits no write.
"""

from __future__ import annotations

import re
from collections.abc import Generator
from typing import NamedTuple, Optional

from ...primary_evidence import TRANSACTIONS, Lineage, Position, make_position

Rows = Optional[list[dict[str, str]]]
"""The result of a query, with the names of its columns in lower case; None after an error."""

SETTINGS = (
    "show variables where variable_name in ('server_id', 'version', 'gtid_mode', 'log_bin', 'wsrep_on',"
    " 'wsrep_provider', 'wsrep_reject_queries', 'group_replication_group_name',"
    " 'group_replication_single_primary_mode')"
)
"""Unlike a SELECT, this needs no privilege, and works where the variables do not exist."""
GALERA_STATUS = "show global status where variable_name in ('wsrep_ready', 'wsrep_cluster_status', 'wsrep_local_state')"
_SYNCED = "4"
GROUP_MEMBERS = (
    "select member_state, member_id = @@server_uuid as is_own from performance_schema.replication_group_members"
)
GROUP_MAJORITY = "select group_replication_get_write_concurrency()"
"""It needs no privilege, and fails unless the member is online with a majority. MySQL 5.7 lacks it."""
MARIADB_SOURCES, MYSQL_SOURCES = ("show all slaves status",), ("show replica status", "show slave status")
"""MySQL has the first spelling since 8.0.22, and the second until 8.3."""
MARIADB_GTIDS = "select concat_ws(',', @@global.gtid_binlog_pos, nullif(@@global.gtid_slave_pos, '')) as gtids"
MYSQL_GTIDS = "select @@global.gtid_executed as gtids"
"""They need no privilege. SHOW VARIABLES would cut a long value."""
_MARIADB_GTID = re.compile(r"(\d{1,10})-\d{1,10}-(\d{1,20})", re.ASCII)
_MYSQL_INTERVAL = re.compile(r"(?:\d{1,20}-)?(\d{1,20})", re.ASCII)


class Node(NamedTuple):
    """fault: why the node cannot commit writes, or ''. remark: what else keeps clients from it.

    is_equal: other nodes accept writes too. is_desynced: its writes may hang, as those of a donor do.
    """

    fault: str = ""
    remark: str = ""
    is_equal: bool = False
    is_desynced: bool = False
    lineage: Lineage | None = None


def examine_node(*, asks_role: bool) -> Generator[str, Rows, Node]:
    """Yield queries and take their results. A server that rejects a query, as a proxy may, has no fault for that."""
    settings = _index((yield SETTINGS))
    if settings.get("wsrep_on") == "ON" and settings.get("wsrep_provider", "").lower() not in ("", "none"):
        if settings.get("wsrep_reject_queries", "NONE") != "NONE":
            return Node("Galera: the node rejects queries (wsrep_reject_queries)")
        return _judge_galera(_index((yield GALERA_STATUS)))
    if settings.get("group_replication_group_name"):
        if (members := (yield GROUP_MEMBERS)) is not None:
            fault = _find_member_fault(members)
        else:
            fault = "" if (yield GROUP_MAJORITY) else "is outside its group, or has no quorum"
        is_equal = settings.get("group_replication_single_primary_mode") == "OFF"
        return Node(fault and f"Group Replication: the member {fault}", is_equal=is_equal)
    if not asks_role:
        return Node()
    name, is_mariadb = settings.get("server_id", ""), "MariaDB" in settings.get("version", "")
    position = None
    has_gtids = is_mariadb or settings.get("gtid_mode") == "ON"
    if has_gtids and (rows := (yield MARIADB_GTIDS if is_mariadb else MYSQL_GTIDS)):
        position = (_read_mariadb_gtids if is_mariadb else _read_mysql_gtids)(rows[0].get("gtids", ""))
    lineage = Lineage(name, position=position, is_unlogged=settings.get("log_bin") == "OFF")
    for query in MARIADB_SOURCES if is_mariadb else MYSQL_SOURCES:
        if (channels := (yield query)) is not None:
            return _judge_channels(lineage, channels)
    grant = "SLAVE MONITOR" if is_mariadb else "REPLICATION CLIENT"
    return Node(lineage=lineage._replace(hides_sources=True, grant=grant))


def _read_mariadb_gtids(text: str) -> Position:
    """Each is domain-server-sequence. A replica without log_slave_updates has its source's only in gtid_slave_pos."""
    gtids = sorted(_MARIADB_GTID.finditer(text), key=lambda gtid: int(gtid[2]))
    latest = {gtid[1]: gtid for gtid in gtids}
    counters = ((domain, int(gtid[2])) for domain, gtid in latest.items())
    return make_position(counters, TRANSACTIONS, ",".join(latest[domain][0] for domain in sorted(latest)))


def _read_mysql_gtids(text: str) -> Position:
    """Each is a UUID with intervals, as in uuid:1-5:7. Since MySQL 8.3, a tag may stand before some of them."""
    text, counters = "".join(text.split()), []
    for uuid, *parts in (gtids.split(":") for gtids in text.split(",")):
        stream = uuid
        for part in parts:
            if interval := _MYSQL_INTERVAL.fullmatch(part):
                counters.append((stream[:80], int(interval[1])))
            else:
                stream = f"{uuid}:{part}"
    return make_position(counters, TRANSACTIONS, text)


def _index(rows: Rows) -> dict[str, str]:
    return {row.get("variable_name", "").lower(): row.get("value", "") for row in rows or ()}


def _judge_galera(status: dict[str, str]) -> Node:
    if status.get("wsrep_cluster_status", "Primary").lower() != "primary":
        return Node("Galera: the node has no quorum")
    if status.get("wsrep_ready") == "OFF":
        return Node("Galera: the node is not ready")
    if status.get("wsrep_local_state", _SYNCED) != _SYNCED:
        return Node(remark="the node is a donor or desynced", is_equal=True, is_desynced=True)
    return Node(is_equal=True)


def _find_member_fault(members: list[dict[str, str]]) -> str:
    states = [row.get("member_state") for row in members]
    own_state = next((state for state, row in zip(states, members) if row.get("is_own") == "1"), "OFFLINE")
    if own_state != "ONLINE":
        return {"OFFLINE": "is outside its group", "RECOVERING": "is recovering"}.get(own_state or "", "is in error")
    reachable = len(states) - states.count("UNREACHABLE")
    return "" if 2 * reachable > len(states) else f"has no quorum, it reaches {reachable} of {len(states)}"


def _judge_channels(lineage: Lineage, channels: list[dict[str, str]]) -> Node:
    """A replica whose threads are stopped, as for a backup, is still one. Only RESET REPLICA ALL ends that.

    The ID of a source is 0 until the replica has reached it once since its start.
    """
    rows = [{_modernise(column): value for column, value in row.items()} for row in channels]
    sources = tuple(sorted({row.get("source_server_id", "0") for row in rows}))
    is_stopped = any("No" in (row.get("replica_io_running"), row.get("replica_sql_running")) for row in rows)
    is_connecting = any(row.get("replica_io_running") not in ("Yes", "No") for row in rows)
    lineage = lineage._replace(sources=sources, is_stopped=is_stopped, is_connecting=is_connecting)
    return Node(remark="it replicates from another server" if rows else "", lineage=lineage)


def _modernise(column: str) -> str:
    return column.replace("master", "source").replace("slave", "replica")
