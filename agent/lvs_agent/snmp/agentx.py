# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""AgentX (RFC 2741): encodes and decodes the messages between a subagent and the master agent. Pure.

It has only what a read-only subagent needs. The existing libraries (pyagentx of 2015 and its forks of 2023) are not
used, because they are unmaintained, use blocking threads and keep every value in memory.
"""

from __future__ import annotations

import enum
import struct
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple, Union

Oid = tuple[int, ...]
Value = Union[int, bytes, Oid, None]
"""A number, octets or an object identifier, depending on the kind."""

HEADER = struct.Struct("!BBBBIIII")
MAX_MESSAGE_SIZE = 1 << 20
"""The longest accepted message in bytes; snmpd sends a few thousand."""
_INTERNET = (1, 3, 6, 1)
_NETWORK_ORDER, _OTHER_CONTEXT = 0x10, 0x08
_DEFAULT_PRIORITY = 127


class Pdu(enum.IntEnum):
    """Kinds of messages (RFC 2741 6.1)."""

    OPEN = 1
    CLOSE = 2
    REGISTER = 3
    GET = 5
    GET_NEXT = 6
    GET_BULK = 7
    TEST_SET = 8
    COMMIT_SET = 9
    UNDO_SET = 10
    CLEANUP_SET = 11
    NOTIFY = 12
    PING = 13
    RESPONSE = 18


class Kind(enum.IntEnum):
    """Kinds of values (RFC 2741 5.4). Unsigned32 is sent as Gauge32."""

    INTEGER = 2
    OCTETS = 4
    NULL = 5
    NAME = 6
    ADDRESS = 64
    COUNTER = 65
    GAUGE = 66
    TICKS = 67
    COUNTER64 = 70
    NO_OBJECT = 128
    NO_INSTANCE = 129
    END = 130


class Binding(NamedTuple):
    """An object identifier and its value."""

    name: Oid
    kind: Kind
    value: Value = None


class Range(NamedTuple):
    """A requested range: from `start` (itself only with `include`) up to but without `end` (empty: no end)."""

    start: Oid
    include: bool
    end: Oid


@dataclass(frozen=True)
class Message:
    """Any message; `body` is the data after the header, in the byte order `order`."""

    kind: int
    session: int = 0
    transaction: int = 0
    packet: int = 0
    body: bytes = b""
    order: str = "!"
    context: bool = False
    """Whether the body begins with the name of a non-default context."""


class WrongMessageError(ValueError):
    """The data is not a valid AgentX message."""


def encode(message: Message) -> bytes:
    """Encode a message with its header, in network byte order."""
    head = (1, message.kind, _NETWORK_ORDER, 0, message.session, message.transaction, message.packet)
    return HEADER.pack(*head, len(message.body)) + message.body


def split(data: bytes) -> tuple[list[Message], bytes]:
    """Decode all complete messages; return them and the remaining data. Raises WrongMessageError."""
    messages, at = [], 0
    while len(data) - at >= HEADER.size:
        version, kind, flags, _reserved = data[at : at + 4]
        order = "!" if flags & _NETWORK_ORDER else "<"
        session, transaction, packet, length = struct.unpack_from(f"{order}IIII", data, at + 4)
        if version != 1 or length > MAX_MESSAGE_SIZE or length % 4:
            raise WrongMessageError(f"no AgentX: version {version}, {length} bytes")
        end = at + HEADER.size + length
        if len(data) < end:
            break
        body = data[at + HEADER.size : end]
        messages.append(Message(kind, session, transaction, packet, body, order, bool(flags & _OTHER_CONTEXT)))
        at = end
    return messages, data[at:]


def name(oid: Oid) -> bytes:
    """Encode an object identifier (5.1); the prefix 1.3.6.1.N is abbreviated."""
    prefix = 0
    if len(oid) > 4 and oid[:4] == _INTERNET and 0 < oid[4] < 256:
        prefix, oid = oid[4], oid[5:]
    return struct.pack(f"!BBBB{len(oid)}I", len(oid), prefix, 0, 0, *oid)


def octets(value: bytes) -> bytes:
    """Encode an octet string (5.3), padded to four bytes."""
    return struct.pack("!I", len(value)) + value + bytes(-len(value) % 4)


def binding(one: Binding) -> bytes:
    """Encode a name with its value (5.4)."""
    kind, value = one.kind, one.value
    head = struct.pack("!HH", kind, 0) + name(one.name)
    if isinstance(value, int):
        if kind is Kind.COUNTER64:
            return head + struct.pack("!Q", value & 0xFFFFFFFFFFFFFFFF)
        return head + struct.pack("!I", value & 0xFFFFFFFF)
    if isinstance(value, bytes):
        return head + octets(value)
    return head if value is None else head + name(value)


def opening(identity: Oid, text: str) -> bytes:
    """The body of OPEN (6.2.1), which identifies the subagent. The master's default timeout applies."""
    return bytes(4) + name(identity) + octets(text.encode())


def closing(reason: int = 5) -> bytes:
    """The body of CLOSE (6.2.2); 5: the subagent shuts down."""
    return bytes((reason, 0, 0, 0))


def registration(subtree: Oid) -> bytes:
    """The body of REGISTER (6.2.3) for a whole subtree."""
    return bytes((0, _DEFAULT_PRIORITY, 0, 0)) + name(subtree)


def notification(bindings: Sequence[Binding]) -> bytes:
    """The body of NOTIFY (6.2.10)."""
    return b"".join(binding(each) for each in bindings)


def response(bindings: Sequence[Binding] = (), error: int = 0, index: int = 0) -> bytes:
    """The body of a RESPONSE (6.2.16); the master does not read a subagent's uptime."""
    return struct.pack("!IHH", 0, error, index) + b"".join(binding(each) for each in bindings)


class _Reader:
    """Decodes a body. Raises WrongMessageError if it ends too early."""

    def __init__(self, message: Message) -> None:
        self.data, self.order, self.at = message.body, message.order, 0
        if message.context:
            self.octets()

    def take(self, form: str) -> tuple[Any, ...]:
        try:
            values = struct.unpack_from(self.order + form, self.data, self.at)
        except struct.error:
            raise WrongMessageError("an AgentX message ends too early") from None
        self.at += struct.calcsize(self.order + form)
        return values

    def octets(self) -> bytes:
        (length,) = self.take("I")
        if length > len(self.data):
            raise WrongMessageError("an AgentX message ends too early")
        (value,) = self.take(f"{length}s")
        self.at += -length % 4
        return bytes(value)

    def name(self) -> tuple[Oid, bool]:
        count, prefix, include, _reserved = self.take("BBBB")
        rest = self.take(f"{count}I")
        return ((*_INTERNET, prefix, *rest) if prefix else rest), bool(include)

    @property
    def more(self) -> bool:
        return self.at < len(self.data)


def ranges(message: Message) -> tuple[int, int, list[Range]]:
    """Decode GET, GET_NEXT or GET_BULK: (number of non-repeated ranges, repetitions of the others, all ranges)."""
    reader = _Reader(message)
    single, often = reader.take("HH") if message.kind == Pdu.GET_BULK else (0, 1)
    result = []
    while reader.more:
        (start, include), (end, _unused) = reader.name(), reader.name()
        result.append(Range(start, include, end))
    return single, often, result


def error(message: Message) -> int:
    """The error code of a RESPONSE, 0 for success (6.2.16)."""
    _uptime, code, _index = _Reader(message).take("IHH")
    return int(code)
