# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages and attributes as all netlink families have them (netlink(7)). Pure."""

from __future__ import annotations

import struct
from collections.abc import Iterator

HEADER = struct.Struct("=IHHII")  # nlmsghdr: length, type, flags, sequence number, port id
ATTRIBUTE = struct.Struct("=HH")  # nlattr: length with this header, type

REQUEST, ACK, DUMP = 0x001, 0x004, 0x300  # NLM_F_*
REPLACE, EXCL, CREATE = 0x100, 0x200, 0x400  # NLM_F_* of requests that create an object
ERROR, DONE = 2, 3  # NLMSG_*
NESTED, TYPE_MASK = 0x8000, 0x3FFF  # NLA_F_NESTED; the type without its two flag bits


class Message:
    """One message in a datagram: ``body`` is everything after the nlmsghdr."""

    __slots__ = ("body", "kind", "sequence")

    def __init__(self, kind: int, sequence: int, body: memoryview) -> None:
        self.kind, self.sequence, self.body = kind, sequence, body


def attribute(kind: int, value: bytes) -> bytes:
    """Encode one attribute, padded to four bytes."""
    return ATTRIBUTE.pack(4 + len(value), kind) + value + bytes(-len(value) % 4)


def nested(kind: int, *attributes: bytes) -> bytes:
    """Encode an attribute that contains attributes."""
    value = b"".join(attributes)
    return ATTRIBUTE.pack(4 + len(value), kind | NESTED) + value


def frame(kind: int, flags: int, sequence: int, body: bytes) -> bytes:
    """Prepend the nlmsghdr to ``body``, which must be padded to four bytes."""
    return HEADER.pack(HEADER.size + len(body), kind, flags, sequence, 0) + body


def messages(datagram: bytes) -> Iterator[Message]:
    """The messages in one datagram. Raises ValueError for an invalid length."""
    view, offset, total = memoryview(datagram), 0, len(datagram)
    while offset < total:
        if total - offset < HEADER.size:
            raise ValueError("netlink datagram ends within a header")
        length, kind, _flags, sequence, _port = HEADER.unpack_from(view, offset)
        if not HEADER.size <= length <= total - offset:
            raise ValueError(f"netlink message of {length} bytes where {total - offset} are left")
        yield Message(kind, sequence, view[offset + HEADER.size : offset + length])
        offset += (length + 3) & ~3


def answers(datagram: bytes, sequence: int) -> tuple[list[memoryview], int | None]:
    """The bodies in a datagram that answer the request ``sequence``, and the errno that ends the answer.

    None: more may follow. 0: DONE or an acknowledgement. Answers to other requests are ignored.
    """
    bodies: list[memoryview] = []
    for message in messages(datagram):
        if message.sequence == sequence:
            if message.kind in (DONE, ERROR):
                return bodies, error(message)
            bodies.append(message.body)
    return bodies, None


def error(message: Message) -> int:
    """The errno of an ERROR or DONE message: 0 for success or an acknowledgement, positive for a failure."""
    if len(message.body) < 4:
        return 0
    return -int(struct.unpack_from("=i", message.body)[0])


def attributes(view: memoryview) -> dict[int, memoryview]:
    """Decode attributes to {type: value}; the last of a type counts. Raises ValueError for an invalid length."""
    by_type, offset, total = {}, 0, len(view)
    while offset < total:
        if total - offset < 4:
            raise ValueError("netlink attributes end within a header")
        length, kind = ATTRIBUTE.unpack_from(view, offset)
        if not 4 <= length <= total - offset:
            raise ValueError(f"netlink attribute of {length} bytes where {total - offset} are left")
        by_type[kind & TYPE_MASK] = view[offset + 4 : offset + length]
        offset += (length + 3) & ~3
    return by_type
