# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections of /proc as the records that another kernel takes: method, mark, state and what counts as active."""

from __future__ import annotations

from socket import AF_INET, AF_INET6

import pytest
from sync_records import read_datagram

from lvs_agent.ipvs import sync, transfer
from lvs_agent.ipvs.connections import read
from lvs_agent.ipvs.stats import Timeouts
from lvs_agent.ipvs.table import Destination, Forward, Service, ServiceKey, Table, table

HEAD = "Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires PEName PEData\n"


def services(*rows: tuple[ServiceKey, str, int, Forward]) -> Table:
    return table((Service(key, "rr"), [Destination(to, port, forward, 1)]) for key, to, port, forward in rows)


TABLE = services(
    (ServiceKey(AF_INET, 6, "10.0.0.100", 80), "10.0.0.22", 80, Forward.DR),
    (ServiceKey(AF_INET, 6, "10.0.0.101", 0), "10.0.0.23", 0, Forward.MASQ),
    (ServiceKey(AF_INET, 17, "10.0.0.100", 53), "10.0.0.22", 53, Forward.TUN),
    (ServiceKey(AF_INET, fwmark=5), "10.0.0.24", 0, Forward.DR),
    (ServiceKey(AF_INET6, 6, "fd00::64", 80), "fd00::16", 80, Forward.DR),
    (ServiceKey(AF_INET6, fwmark=6), "fd00::17", 0, Forward.TUN),
)
DR, OUT, IDLE, TEMPLATE = 3, sync.F_NOOUTPUT, sync.F_INACTIVE, sync.F_TEMPLATE


@pytest.mark.parametrize(
    ("line", "flags", "state", "mark"),
    [
        ("TCP 0A000001 9C40 0A000064 0050 0A000016 0050 ESTABLISHED     899", DR | OUT, 1, 0),
        ("TCP 0A000001 9C40 0A000064 0050 0A000016 0050 SYN_RECV        59", DR | OUT, 3, 0),
        ("TCP 0A000001 9C40 0A000064 0050 0A000016 0050 FIN_WAIT        59", DR | OUT | IDLE, 4, 0),
        ("TCP 0A000001 0000 0A000064 0050 0A000016 0050 NONE            59", DR | OUT | TEMPLATE, 0, 0),
        ("TCP 0A000001 0000 0A000064 0050 0A000016 0050 ASSURED         59", DR | OUT | TEMPLATE, 1, 0),
        ("TCP 0A000001 9C40 0A000065 01BB 0A000017 01BB CLOSE_WAIT      59", IDLE, 7, 0),
        ("UDP 0A000001 9C40 0A000064 0035 0A000016 0035 UDP             59", 2 | OUT, 0, 0),
        # of a mark: by its template, and by the server that only this mark has
        ("IP  0A000001 0000 00000005 0000 0A000018 0000 NONE            59", DR | OUT | TEMPLATE, 0, 5),
        ("TCP 0A000001 9C40 0A000077 0050 0A000018 0050 ESTABLISHED     59", DR | OUT, 1, 5),
        (
            "TCP fd00:0:0:0:0:0:0:1 9C40 fd00:0:0:0:0:0:0:64 0050 fd00:0:0:0:0:0:0:16 0050 ESTABLISHED 9",
            DR | OUT, 1, 0,
        ),
        ("IP  fd00:0:0:0:0:0:0:1 0000 0:6:0:0:0:0:0:0 0000 fd00:0:0:0:0:0:0:17 0000 NONE 9", 2 | OUT | TEMPLATE, 0, 6),
    ],
)  # fmt: skip
def test_one(line: str, flags: int, state: int, mark: int) -> None:
    (record,) = transfer.records(read([HEAD, line]), transfer.Ways(TABLE))
    assert (record.flags, record.state, record.fwmark) == (flags, state, mark)
    assert record.timeout == int(line.rsplit(maxsplit=1)[-1]) + 1
    (datagram,) = sync.datagrams(7, [record], 1400)
    assert read_datagram(datagram) == (7, (record,))
    assert list(transfer.encode([HEAD, line], transfer.Ways(TABLE))) == [sync.record(record)]
    assert transfer.find_key(line) == sync.find_key(sync.record(record))
    assert transfer.find_key(HEAD) == b""
    assert not transfer.is_outdated(line, sync.record(record))


LINE = "TCP 0A000001 9C40 0A000064 0050 0A000016 0050 {}"
LINE6 = "TCP fd00:0:0:0:0:0:0:1 9C40 fd00:0:0:0:0:0:0:64 0050 fd00:0:0:0:0:0:0:16 0050 {}"


def encode_line(line: str) -> bytes:
    (record,) = transfer.encode([line], transfer.Ways(TABLE))
    return record


@pytest.mark.parametrize("line", [LINE, LINE6])
@pytest.mark.parametrize(
    ("earlier", "later"),
    [
        ("SYN_RECV 59", "ESTABLISHED 899"),
        ("NONE 800", "ESTABLISHED 700"),
        ("ESTABLISHED 899", "FIN_WAIT 119"),
        ("ESTABLISHED 500", "TIME_WAIT 20"),
        ("ESTABLISHED 898", "CLOSE 9"),
        ("ESTABLISHED 898", "CLOSE_WAIT 59"),
        ("ESTABLISHED 899", "FIN_WAIT 116"),  # the copy has come late
        ("FIN_WAIT 115", "ESTABLISHED 899"),  # the port is used again
        ("CLOSE 2", "ESTABLISHED 898"),
    ],
)
def test_the_later_state_wins_on_both_directors(line: str, earlier: str, later: str) -> None:
    assert transfer.is_outdated(line.format(earlier), encode_line(line.format(later)))
    assert not transfer.is_outdated(line.format(later), encode_line(line.format(earlier)))


def test_an_end_does_not_replace_a_handshake() -> None:
    assert not transfer.is_outdated(LINE.format("SYN_RECV 50"), encode_line(LINE.format("CLOSE 9")))


def test_another_server_shows_a_new_connection() -> None:
    closed, opened = LINE.format("FIN_WAIT 119").replace("0A000016", "0A000017"), LINE.format("ESTABLISHED 899")
    assert transfer.is_outdated(closed, encode_line(opened))
    assert not transfer.is_outdated(opened, encode_line(closed))


def test_an_end_that_was_long_under_way_closes_no_newer_connection() -> None:
    assert not transfer.is_outdated(LINE.format("ESTABLISHED 890"), encode_line(LINE.format("FIN_WAIT 119")), delay=30)


def test_idle_times_follow_lvs_timeouts() -> None:
    record = encode_line(LINE.format("FIN_WAIT 29"))
    assert transfer.is_outdated(LINE.format("ESTABLISHED 7199"), record, Timeouts(7200, 30))


@pytest.mark.parametrize(("state", "count"), [("ESTABLISHED 700", 1), ("ESTABLISHED 895", 0), ("FIN_WAIT 50", 0)])
def test_only_an_idle_connection_becomes_dormant(state: str, count: int) -> None:
    records = transfer.encode_dormant(LINE.format(state), transfer.Ways(TABLE), transfer.DEFAULT_TIMEOUTS, 0)
    assert list(records) == [encode_line(LINE.format("NONE 700"))] * count


def test_a_reused_record_is_the_one_of_its_own_line() -> None:
    ends = [
        "0A000064 0050 0A000016 0050", "0A000065 01BB 0A000017 01BB", "0A000065 0050 0A000017 0050",
        "0A000077 0050 0A000018 0050", "0A000099 0050 0A000099 0050", "0A000064 0035 0A000016 0035",
    ]  # fmt: skip
    places = [(client, end) for client in ("0A000001", "C0000207") for end in ends]
    places += [(f"fd00:0:0:0:0:0:0:{last}", "fd00:0:0:0:0:0:0:64 0050 fd00:0:0:0:0:0:0:16 0050") for last in (1, 2)]
    lines = [
        f"{protocol} {client} {port} {end} {rest}"
        for protocol in ("TCP", "UDP")
        for client, end in places
        for port in ("0000", "9C40", "0001")
        for rest in ("ESTABLISHED 899", "ESTABLISHED 3", "FIN_WAIT 3", "NONE 7 sip one", "NONE 7 sip two")
    ]
    records = list(transfer.records(read(lines), transfer.Ways(TABLE)))
    encoded = list(transfer.encode(lines, transfer.Ways(TABLE)))
    assert encoded == [sync.record(one) for one in records]
    keys = {(one.protocol, one.client, one.client_port, one.virtual, one.virtual_port) for one in records}
    assert len(set(map(sync.find_key, encoded))) == len(keys) == 42
    assert set(map(sync.find_key, encoded)) <= set(map(transfer.find_key, lines))


def test_what_no_service_has_is_left_out() -> None:
    line = "TCP 0A000001 9C40 0A000099 0050 0A000099 0050 ESTABLISHED     899"
    assert list(transfer.records(read([HEAD, line]), transfer.Ways(TABLE))) == []
