# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the checks of databases make of a server's errors and of its cluster, and how they prepare a password."""

from __future__ import annotations

import struct

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols import mysql, pgsql, redis
from lvs_agent.checks.protocols.saslprep import prepare_password
from lvs_agent.primary_evidence import BYTES, TRANSACTIONS, Lineage, Position

END = Endpoint("192.0.2.1", 3306)
BAD, NOT_ASKED, STANDBY = FailureKind.BAD_RESPONSE, FailureKind.NOT_ASKED, FailureKind.REPLICA
LOGGED_IN = mysql.encode_packet(0, b"\x0a8\0\x07\0\0\0" + bytes(8)), mysql.encode_packet(2, bytes(7))
EOF = b"\xfe\0\0\x02\0"


def converse(check, *responses):
    conversation = check.converse(0)
    outcome = conversation.opened()[1]
    for response in responses:
        assert outcome is None
        outcome = conversation.received(response)[1]
    return outcome


def encode_error(code):
    return mysql.encode_packet(1, b"\xff" + struct.pack("<H", code) + b"#HY000no")


def encode_result(*rows, columns=("Variable_name", "Value")):
    def encode(values):
        return b"".join(b"\xfc" + struct.pack("<H", len(value)) + value.encode() for value in values)

    definitions = [encode(("def", "", "", "", name, name)) + b"\x0c" + bytes(12) for name in columns]
    packets = (bytes([len(columns)]), *definitions, EOF, *map(encode, rows), EOF)
    return b"".join(mysql.encode_packet(number, packet) for number, packet in enumerate(packets, 1))


@pytest.mark.parametrize(
    ("stage", "code", "kind"),
    [
        pytest.param("greeting", 1040, NOT_ASKED, id="full"),
        pytest.param("greeting", 1135, NOT_ASKED, id="no thread"),
        pytest.param("login", 1045, NOT_ASKED, id="wrong password"),
        pytest.param("login", 1862, NOT_ASKED, id="expired password"),
        pytest.param("login", 1053, BAD, id="shutting down"),
        pytest.param("login", 3032, BAD, id="offline_mode"),
        pytest.param("query", 1820, NOT_ASKED, id="password must be changed"),
        pytest.param("query", 1142, NOT_ASKED, id="no privilege"),
        pytest.param("query", 1047, BAD, id="Galera is not ready"),
        pytest.param("query", 1146, BAD, id="no such table"),
    ],
)
def test_the_kind_of_an_error_of_mysql(stage, code, kind):
    before = LOGGED_IN[: ("greeting", "login", "query").index(stage)]
    assert converse(mysql.MysqlCheck(END, "me", query="select 1"), *before, encode_error(code)).kind is kind


@pytest.mark.parametrize(
    ("stage", "state", "kind"),
    [
        pytest.param("login", b"28P01", NOT_ASKED, id="wrong password"),
        pytest.param("login", b"08P01", NOT_ASKED, id="wrong password at PgBouncer"),
        pytest.param("login", b"28000", NOT_ASKED, id="pg_hba.conf"),
        pytest.param("login", b"3D000", NOT_ASKED, id="no such database"),
        pytest.param("login", b"53300", NOT_ASKED, id="full"),
        pytest.param("login", b"57P03", BAD, id="starting or shutting down"),
        pytest.param("query", b"42501", NOT_ASKED, id="no privilege"),
        pytest.param("query", b"58030", BAD, id="I/O error"),
    ],
)
def test_the_kind_of_an_error_of_postgresql(stage, state, kind):
    before = [pgsql.message(b"Z", b"I")] if stage == "query" else []
    error = pgsql.message(b"E", b"C" + state + b"\0Mno\0\0")
    assert converse(pgsql.PgsqlCheck(END, "me", query="select 1"), *before, error).kind is kind


def encode_values(*values):
    return b"".join(pgsql.message(b"D", struct.pack("!HI", 1, len(value)) + value) for value in values)


TIMELINE_26 = Lineage("7/26", system="7", timeline=26)
LSN, FORK = Position((("7", 0x1_0000_00A0),), BYTES, "1/A0"), Position((("7", 0x28),), BYTES, "0/28")
POSTGRESQL = {
    "promoted": (
        True,
        encode_values(b"7 primary 1A 1/A0 0/28"),
        False,
        TIMELINE_26._replace(position=LSN, inherited=FORK),
    ),
    "with its next transaction": (
        True,
        encode_values(b"7 primary 1A 1/A0 741"),
        False,
        TIMELINE_26._replace(position=LSN._replace(commits=741)),
    ),
    "restarted": (True, encode_values(b"7 primary 1A 1/A0"), False, TIMELINE_26._replace(position=LSN)),
    "a standby's position": (
        False,
        encode_values(b"7 standby 1a 1/A0"),
        False,
        Lineage(sources=("7/26",), position=LSN),
    ),
    "a primary": (True, encode_values(b"7 primary 0000001A"), False, TIMELINE_26),
    "read-only": (True, encode_values(b"on", b"7 primary 0000001A"), True, TIMELINE_26),
    "a standby": (False, encode_values(b"on", b"7 standby 1a"), False, Lineage(sources=("7/26",))),
    "a standby that the user's query asks for": (True, encode_values(b"7 standby 1a"), False, None),
    "no privilege": (True, pgsql.message(b"E", b"C42501\0Mno\0\0"), False, None),
}


@pytest.mark.parametrize("server", POSTGRESQL)
def test_the_query_decides_whatever_postgresql_says_of_itself(server):
    has_row, response, is_read_only, lineage = POSTGRESQL[server]
    ready, check = pgsql.message(b"Z", b"I"), pgsql.PgsqlCheck(END, "me", query="select 1", asks_role=True)
    outcome = converse(check, ready, encode_values(b"1") * has_row + ready, response + ready)
    assert (outcome.ok, outcome.is_read_only, outcome.lineage) == (has_row, is_read_only, lineage)


REDIS = {
    "never a replica": ("role:master master_replid:a master_replid2:000", Lineage("a", parent="")),
    "promoted": ("role:master master_replid:b master_replid2:a total_net_repl_input_bytes:9", Lineage("b", parent="a")),
    "promoted, before Redis 7": ("role:master master_replid:b master_replid2:a", Lineage("b", parent="a")),
    "started from a replica's file": (
        "role:master master_replid:b master_replid2:a total_net_repl_input_bytes:0 | cmdstat_info:calls=2,usec=9",
        Lineage("b", parent=""),
    ),
    "promoted after such a start": (
        "role:master master_replid:b master_replid2:a total_net_repl_input_bytes:0 | cmdstat_slaveof:calls=1,usec=9",
        Lineage("b", parent="a"),
    ),
    "without a backlog": (
        "role:master master_replid:a repl_backlog_active:0",
        Lineage("a", parent="", is_unlogged=True),
    ),
    "with its log": (
        "role:master master_replid:a aof_enabled:1 db0:keys=5,expires=0",
        Lineage("a", parent="", is_durable=True),
    ),
    "with an empty log": ("role:master master_replid:a aof_enabled:1", Lineage("a", parent="")),
    "with offsets": (
        "role:master master_replid:b master_replid2:a master_repl_offset:9 second_repl_offset:6",
        Lineage(
            "b",
            parent="a",
            position=Position((("b", 9),), BYTES, "offset 9"),
            inherited=Position((("a", 5),), BYTES, "offset 5"),
        ),
    ),
    "a replica": ("role:slave master_replid:a", Lineage(sources=("a",))),
    "a shard of Redis Cluster": ("role:master master_replid:a cluster_enabled:1", None),
}


@pytest.mark.parametrize("server", REDIS)
def test_the_lineage_of_redis(server):
    fields, lineage = REDIS[server]
    texts = ["".join(f"{field}\r\n" for field in response.split()).encode() for response in fields.split("|")]
    outcome = converse(redis.RedisCheck(END), *(b"$%d\r\n%s\r\n" % (len(text), text) for text in texts))
    assert (outcome.lineage, outcome.is_equal) == (lineage, "Cluster" in server)


ROW, NO_ROW = encode_result(("1", "1")), encode_result()
WSREP = ("wsrep_on", "ON"), ("wsrep_provider", "/usr/lib/galera/libgalera_smm.so")
GALERA = encode_result(*WSREP, ("wsrep_reject_queries", "NONE"))
SINGLE, MULTI = (
    encode_result(("group_replication_group_name", "a"), ("group_replication_single_primary_mode", mode))
    for mode in ("ON", "OFF")
)


def encode_galera(component, ready, state="4"):
    return encode_result(("wsrep_cluster_status", component), ("wsrep_ready", ready), ("wsrep_local_state", state))


def encode_members(own, *others):
    return encode_result(*((state, "0") for state in others), (own, "1"), columns=("MEMBER_STATE", "is_own"))


NODES = {
    "no cluster": ((NO_ROW, ROW), "single"),
    "a replica": ((NO_ROW, NO_ROW), STANDBY),
    "a proxy that rejects SHOW": ((encode_error(1064), ROW), "single"),
    "wsrep without a provider": ((encode_result(("wsrep_on", "ON"), ("wsrep_provider", "none")), ROW), "single"),
    "Galera": ((GALERA, encode_galera("Primary", "ON"), ROW), "equal"),
    "Galera, a donor": ((GALERA, encode_galera("Primary", "ON", "2"), ROW), "last resort"),
    "Galera, read-only": ((GALERA, encode_galera("Primary", "ON"), NO_ROW), STANDBY),
    "Galera without quorum": ((GALERA, encode_galera("non-Primary", "OFF")), BAD),
    "Galera, joining": ((GALERA, encode_galera("Primary", "OFF")), BAD),
    "Galera in maintenance": ((encode_result(*WSREP, ("wsrep_reject_queries", "ALL")),), BAD),
    "a group's primary": ((SINGLE, encode_members("ONLINE", "ONLINE", "UNREACHABLE"), ROW), "single"),
    "a group's secondary": ((SINGLE, encode_members("ONLINE", "ONLINE"), NO_ROW), STANDBY),
    "a group of primaries": ((MULTI, encode_members("ONLINE", "RECOVERING"), ROW), "equal"),
    "half of a group": ((MULTI, encode_members("ONLINE", "UNREACHABLE")), BAD),
    "an expelled member": ((SINGLE, encode_members("ERROR")), BAD),
    "a member that has not joined": ((MULTI, encode_members("OFFLINE")), BAD),
    "a group without the privilege": ((MULTI, encode_error(1142), ROW, ROW), "equal"),
    "outside a group, without the privilege": ((SINGLE, encode_error(1142), encode_error(1123)), BAD),
}


@pytest.mark.parametrize("node", NODES)
def test_a_node_of_a_cluster(node):
    responses, expected = NODES[node]
    outcome = converse(mysql.MysqlCheck(END, "me", query="select 1", needs_quorum=True), *LOGGED_IN, *responses)
    success = "last resort" if outcome.is_read_only else "equal" if outcome.is_equal else "single"
    assert (success if outcome.ok else outcome.kind) == expected


MARIADB, MYSQL = (encode_result(("server_id", "2"), ("version", version)) for version in ("10.11.6-MariaDB", "8.4.2"))
OLD_COLUMNS = ("Slave_IO_Running", "Slave_SQL_Running", "Master_Server_Id")
NEW_COLUMNS = ("Replica_IO_Running", "Replica_SQL_Running", "Source_Server_Id")
RUNNING, DENIED, UNKNOWN = ("Yes", "Yes", "1"), encode_error(1227), encode_error(1064)
SOURCES = {
    "a primary": ((MYSQL, encode_result(columns=NEW_COLUMNS)), Lineage("2")),
    "a replica": ((MYSQL, encode_result(RUNNING, columns=NEW_COLUMNS)), Lineage("2", ("1",))),
    "a replica of MySQL 5.7": ((MYSQL, UNKNOWN, encode_result(RUNNING, columns=OLD_COLUMNS)), Lineage("2", ("1",))),
    "two sources, one dead": (
        (MYSQL, encode_result(RUNNING, ("Connecting", "Yes", "3"), columns=NEW_COLUMNS)),
        Lineage("2", ("1", "3"), is_connecting=True),
    ),
    "stopped": ((MARIADB, DENIED, encode_result(("Yes", "No", "1"), columns=OLD_COLUMNS)), Lineage("2", ("1",), True)),
    "MariaDB without the grant": ((MARIADB, DENIED, DENIED), Lineage("2", hides_sources=True, grant="SLAVE MONITOR")),
    "MySQL without the grant": ((MYSQL, DENIED, UNKNOWN), Lineage("2", hides_sources=True, grant="REPLICATION CLIENT")),
}


@pytest.mark.parametrize("is_writable", [True, False])
@pytest.mark.parametrize("server", SOURCES)
def test_mysql_tells_its_sources_whatever_read_only_says(server, is_writable):
    responses, lineage = SOURCES[server]
    check = mysql.MysqlCheck(END, "me", query="select 1", needs_quorum=True, asks_role=True)
    outcome = converse(check, *LOGGED_IN, *responses, ROW if is_writable else NO_ROW)
    assert (outcome.ok, outcome.lineage) == (is_writable, lineage)


@pytest.mark.parametrize(
    ("version", "gtids", "counters"),
    [
        ("8.4.2", "", {}),
        ("8.4.2", "aa-1:1-5:7,\nbb-2:3", {"aa-1": 7, "bb-2": 3}),
        ("8.4.2", "aa-1:1-5:tag:1-2", {"aa-1": 5, "aa-1:tag": 2}),
        ("10.11.6-MariaDB", "", {}),
        ("10.11.6-MariaDB", "0-1-100,1-2-7,0-2-99", {"0": 100, "1": 7}),
    ],
)
def test_the_position_of_mysql_needs_no_grant(version, gtids, counters):
    settings = encode_result(("version", version), ("gtid_mode", "ON"))
    refusals = [DENIED] * (1 if "MariaDB" in version else 2)
    check = mysql.MysqlCheck(END, "me", query="select 1", needs_quorum=True, asks_role=True)
    outcome = converse(check, *LOGGED_IN, settings, encode_result((gtids,), columns=("gtids",)), *refusals, ROW)
    assert (dict(outcome.lineage.position.counters), outcome.lineage.position.unit) == (counters, TRANSACTIONS)


@pytest.mark.parametrize(
    ("password", "prepared"),
    [
        ("I\u00adX", "IX"),  # RFC 4013, 3
        ("\u00aa", "a"),
        ("\u2168", "IX"),
        ("a\u00a0b", "a b"),
        ("\u00aa\u0007", "\u00aa\u0007"),  # PostgreSQL keeps what the RFC refuses
        ("\u0627\u00a01", "\u0627\u00a01"),
        ("\u00ad", "\u00ad"),
        ("\u00aa\udcff", "\u00aa\udcff"),  # not UTF-8
    ],
    ids=ascii,
)
def test_saslprep(password, prepared):
    assert prepare_password(password) == prepared


def test_a_reset_by_redis_names_tls():
    assert "TLS" in redis.RedisCheck(END).converse(0).on_read_error("Connection reset by peer").text
