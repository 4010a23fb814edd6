# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The link between directors: only who has the key is heard, and each message once, in its order."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.peers.session import LONGEST, LONGEST_UNPROVED, NAME, NUMBER, OPENING, RefusedError, Session, opening

KEY, OTHER = b"k" * 32, b"o" * 32


def pair(key: bytes = KEY, number: int = 1) -> tuple[Session, Session]:
    """Who called and who was called, their openings exchanged."""
    ours, theirs = opening(b"a" * NAME, bytes([number]) * NUMBER), opening(b"b" * NAME, bytes([number + 1]) * NUMBER)
    caller, called = Session(KEY, ours, caller=True), Session(key, theirs, caller=False)
    assert caller.receive(theirs) == called.receive(ours) == []
    return caller, called


def test_both_ways_in_order() -> None:
    caller, called = pair()
    assert not called.proved
    assert called.receive(caller.seal(b"one") + caller.seal(b"")) == [b"one", b""]
    assert called.proved
    assert caller.receive(called.seal(b"two")) == [b"two"]


@given(st.lists(st.binary(max_size=300), max_size=5), st.integers(1, 70))
def test_the_parts_in_which_bytes_arrive_do_not_matter(bodies: list[bytes], size: int) -> None:
    caller, called = pair()
    data = b"".join(caller.seal(body) for body in bodies)
    actual = [body for at in range(0, len(data), size) for body in called.receive(data[at : at + size])]
    assert actual == bodies


@given(st.data())
def test_a_changed_byte_ends_it(data: st.DataObject) -> None:
    caller, called = pair()
    called.receive(caller.seal(b"first"))
    sealed = bytearray(caller.seal(b"a message"))
    at = data.draw(st.integers(0, len(sealed) - 1))
    sealed[at] ^= data.draw(st.integers(1, 255))
    try:
        assert called.receive(bytes(sealed)) == []  # a greater length: more is waited for
        assert at < 4
    except RefusedError:
        pass


def refused(session: Session, data: bytes) -> str:
    with pytest.raises(RefusedError) as refusal:
        session.receive(data)
    return str(refusal.value)


def test_repeated_left_out_and_turned_round() -> None:
    caller, called = pair()
    first, second = caller.seal(b"one"), caller.seal(b"two")
    assert "key" in refused(pair()[1], second)  # the first one is missing
    assert called.receive(first) == [b"one"]
    assert "altered" in refused(called, first)
    caller, called = pair()
    mirrored = caller.seal(b"one")
    assert "key" in refused(caller, mirrored)


def test_what_another_connection_said_counts_nothing() -> None:
    recorded = pair(number=1)[0].seal(b"take over")
    assert "key" in refused(pair(number=3)[1], recorded)


def test_another_key() -> None:
    caller, called = pair(key=OTHER)
    assert "key" in refused(called, caller.seal(b"hello"))
    assert not called.proved


def test_itself_and_strangers() -> None:
    ours = opening(b"a" * NAME, b"1" * NUMBER)
    assert "own address" in refused(Session(KEY, ours, caller=True), opening(b"a" * NAME, b"2" * NUMBER))
    assert "protocol" in refused(Session(KEY, ours, caller=False), b"GET / HTTP/1.1\r\n")
    assert Session(KEY, ours, caller=False).receive(ours[:20]) == []
    assert len(ours) == OPENING == 64


def test_lengths() -> None:
    caller, called = pair()
    assert "key" in refused(called, (LONGEST_UNPROVED + 1).to_bytes(4, "big"))
    with pytest.raises(ValueError, match="a message of"):
        caller.seal(bytes(LONGEST + 1))
    caller, called = pair()
    called.receive(caller.seal(b""))
    assert "size limit" in refused(called, (LONGEST + 1).to_bytes(4, "big"))
    with pytest.raises(ValueError, match="before the other side"):
        Session(KEY, opening(b"a" * NAME, b"1" * NUMBER), caller=True).seal(b"early")


@pytest.mark.parametrize(("name", "number"), [(NAME - 1, NUMBER), (NAME, 0), (NAME + 1, NUMBER - 1)])
def test_an_opening_has_fields_of_fixed_length(name: int, number: int) -> None:
    with pytest.raises(ValueError, match="another length"):
        opening(b"a" * name, b"1" * number)
