# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""AgentX against bytes that others made: the examples' forms of RFC 2741, and the order that net-snmp on x86 sends, which is not the network's."""

from __future__ import annotations

import struct

import pytest

from lvs_agent.snmp import agentx
from lvs_agent.snmp.address import place
from lvs_agent.snmp.agentx import Binding, Kind, Message, Pdu, Range, WrongMessageError
from lvs_agent.snmp.session import LostError, Session

K = (1, 3, 6, 1, 4, 1, 9586, 100, 5)


def test_a_name_is_written_as_the_rfc_has_it() -> None:
    """RFC 2741 5.1: sysDescr.0 is 1.3.6.1.2.1.1.1.0, five parts of which are its prefix 2; the null name is zeros."""
    parts = "04 02 00 00  00 00 00 01  00 00 00 01  00 00 00 01  00 00 00 00"
    assert agentx.name((1, 3, 6, 1, 2, 1, 1, 1, 0)) == bytes.fromhex(parts)
    assert agentx.name(()) == bytes(4)
    assert agentx.name((1, 2, 3)) == bytes.fromhex("03 00 00 00  00 00 00 01  00 00 00 02  00 00 00 03")


@pytest.mark.parametrize(
    ("binding", "wanted"),
    [
        (Binding((1, 2), Kind.INTEGER, -7), "0002 0000 02000000 00000001 00000002 fffffff9"),
        (Binding((1, 2), Kind.COUNTER64, 1 << 40), "0046 0000 02000000 00000001 00000002 0000010000000000"),
        (Binding((1, 2), Kind.OCTETS, b"abcde"), "0004 0000 02000000 00000001 00000002 00000005 6162636465000000"),
        (Binding((1, 2), Kind.OCTETS, b""), "0004 0000 02000000 00000001 00000002 00000000"),
        (Binding((1, 2), Kind.NAME, (1, 3)), "0006 0000 02000000 00000001 00000002 02000000 00000001 00000003"),
        (Binding((1, 2), Kind.END), "0082 0000 02000000 00000001 00000002"),
    ],
)
def test_a_value_is_written_as_its_kind_has_it(binding: Binding, wanted: str) -> None:
    assert agentx.binding(binding).hex() == wanted.replace(" ", "")


@pytest.mark.parametrize("order", ["!", "<"])
def test_requests_of_both_byte_orders_are_understood(order: str) -> None:
    body = struct.pack(f"{order}HH", 1, 5)
    for count, prefix, include, rest in ((2, 4, 1, (1, 9586)), (1, 4, 0, (2,)), (3, 0, 0, (1, 3, 7)), (0, 0, 0, ())):
        body += struct.pack(f"{order}BBBB{len(rest)}I", count, prefix, include, 0, *rest)
    flags = 0x10 if order == "!" else 0
    head = struct.pack(f"{order}BBBBIIII", 1, Pdu.GET_BULK, flags, 0, 3, 4, 5, len(body))
    (message,), rest_of_it = agentx.split(head + body + head[:7])
    assert rest_of_it == head[:7]
    assert (message.session, message.transaction, message.packet) == (3, 4, 5)
    assert agentx.ranges(message) == (
        1,
        5,
        [Range((1, 3, 6, 1, 4, 1, 9586), True, (1, 3, 6, 1, 4, 2)), Range((1, 3, 7), False, ())],
    )


@pytest.mark.parametrize("cut", [1, 5, 21])
def test_a_message_that_ends_too_early_is_none(cut: int) -> None:
    body = struct.pack("!BBBB3I", 3, 0, 0, 0, 1, 3, 7) + bytes(4)
    with pytest.raises(WrongMessageError):
        agentx.ranges(Message(Pdu.GET, body=body[:-cut] if cut < len(body) else b"\1\0\0\0"))


def test_what_is_no_agentx_is_told() -> None:
    with pytest.raises(WrongMessageError, match="version 71"):
        agentx.split(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n")


# -- the conversation -------------------------------------------------------------


def answer(asked: bytes, *, session: int = 9, error: int = 0) -> bytes:
    (message, *_more), _rest = agentx.split(asked)
    return agentx.encode(Message(Pdu.RESPONSE, session, 0, message.packet, agentx.response(error=error)))


def opened(*subtrees: agentx.Oid) -> Session:
    session = Session(K, "here", subtrees)
    outgoing, _requests = session.take(answer(session.begin()))
    messages, _rest = agentx.split(outgoing)
    assert [each.kind for each in messages] == [Pdu.REGISTER] * len(subtrees)
    assert {each.session for each in messages} <= {9}
    assert not session.serves or not subtrees
    for message in messages:
        session.take(answer(agentx.encode(message)))
    return session


def test_it_opens_then_registers_then_serves() -> None:
    assert opened((*K, 1), (*K, 2)).serves


def test_a_refused_subtree_is_asked_for_again() -> None:
    session = Session(K, "here", ((*K, 2),))
    outgoing, _requests = session.take(answer(session.begin()))
    session.take(answer(outgoing, error=263))
    assert session.refused == {(*K, 2): 263}
    again = session.retry_registrations()
    assert agentx.split(again)[0][0].kind == Pdu.REGISTER
    session.take(answer(again))
    assert (session.refused, session.serves) == ({}, True)


def test_nothing_can_be_written() -> None:
    """RFC 2741 7.2.4: the first of the four phases is refused, and the last has no answer."""
    session = opened((*K, 2))
    asked = agentx.encode(Message(Pdu.TEST_SET, 9, 1, 77, agentx.binding(Binding((*K, 2), Kind.INTEGER, 1))))
    outgoing, requests = session.take(asked)
    (message,), _rest = agentx.split(outgoing)
    assert (requests, message.packet, agentx.error(message)) == ([], 77, 17)
    assert session.take(agentx.encode(Message(Pdu.CLEANUP_SET, 9, 1, 78))) == (b"", [])


def test_a_master_that_closes_or_refuses_is_lost() -> None:
    session = opened((*K, 2))
    with pytest.raises(LostError, match="closed"):
        session.take(agentx.encode(Message(Pdu.CLOSE, 9, 0, 1, agentx.closing())))
    session = Session(K, "here", ())
    with pytest.raises(LostError, match="error 256"):
        session.take(answer(session.begin(), error=256))


def test_a_ping_without_an_answer_shows() -> None:
    session = opened((*K, 2))
    assert not session.silent
    asked = session.ping()
    assert session.silent
    session.take(answer(asked))
    assert not session.silent


@pytest.mark.parametrize(
    ("text", "wanted"),
    [
        ("/var/agentx/master", ("unix", "/var/agentx/master")),
        ("unix:/run/x", ("unix", "/run/x")),
        ("tcp:localhost:705", ("tcp", ("localhost", 705))),
        ("localhost:1705", ("tcp", ("localhost", 1705))),
        ("tcp:705", ("tcp", ("localhost", 705))),
        ("tcp6:[::1]:705", ("tcp6", ("::1", 705))),
        ("192.0.2.9", ("tcp", ("192.0.2.9", 705))),
    ],
)
def test_the_masters_place_is_written_as_net_snmp_has_it(text: str, wanted: tuple) -> None:
    assert place(text) == wanted


@pytest.mark.parametrize("text", ["udp:localhost:705", "tcp:localhost:agentx", "localhost:99999"])
def test_a_place_that_is_none_is_told(text: str) -> None:
    with pytest.raises(ValueError, match=r"not a supported AgentX transport|not a valid port"):
        place(text)
