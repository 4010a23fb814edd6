# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodes and splits the kernel's connection sync protocol, version 1, which a master daemon sends to 224.0.0.81:8848.

Layouts from net/netfilter/ipvs/ip_vs_sync.c; everything is in network order. One UDP datagram is a header of 8 bytes
and up to 255 records, each beginning at a multiple of four:

    header  reserved=0 u8 | syncid u8 | size u16 | records u8 | version=1 s8 | spare=0 u16
    record  type u8 (1: IPv6) | protocol u8 | version 0, length u16 | flags u32 | state, ports u16 | mark, timeout u32
            | client, virtual, destination address | options: type u8 | length u8 | value

Version 0 is not supported. The file has no socket and no pacing, and does not choose what to send.
"""

from __future__ import annotations

import struct
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from socket import AF_INET, AF_INET6, inet_pton
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

# Connection flags in the messages (IP_VS_CONN_F_*); the lowest three bits are table.Forward.
F_NOOUTPUT = 0x0080
F_INACTIVE = 0x0100
F_OUT_SEQ = 0x0200
F_IN_SEQ = 0x0400
F_TEMPLATE = 0x1000

_HEADER = struct.Struct("!BBHBbH")
_RECORD = struct.Struct("!BBHIHHHHII")
_RECORD_START = struct.Struct("!BxH")  # type and length
_CLIENT_FIELDS = struct.Struct("!10sH8sI")  # a record with only its client port and timeout as numbers
_SEQUENCES = struct.Struct("!6I")
_TYPE_INET6 = 0x01
_LENGTH = 0x0FFF  # of the second field; the bits above are the record's version, 0
_SEQ_DATA, _PE_DATA, _PE_NAME = 1, 2, 3
MAX_RECORDS = 255  # records in a datagram


class Sequences(NamedTuple):
    """TCP sequence deltas (ip_vs_seq, in then out) of a connection whose payload a helper changes (FTP over NAT)."""

    in_init: int
    in_delta: int
    in_previous: int
    out_init: int
    out_delta: int
    out_previous: int


@dataclass(frozen=True)
class Record:
    """One connection or, with F_TEMPLATE, one persistence template. ``timeout`` in seconds; ``state`` by protocol."""

    protocol: int
    client: str
    client_port: int
    virtual: str
    virtual_port: int
    destination: str
    destination_port: int
    flags: int = 0
    state: int = 0
    fwmark: int = 0
    timeout: int = 0
    sequences: Sequences | None = None
    pe_name: str = ""
    pe_data: bytes = b""

    @property
    def family(self) -> int:
        """AF_INET or AF_INET6: that of the client's address."""
        return AF_INET6 if ":" in self.client else AF_INET


def record(value: Record) -> bytes:
    """Encode one record without padding. Raises OSError if an address is invalid or not of the client's family."""
    family = value.family
    options = b""
    if value.sequences:
        options += bytes((_SEQ_DATA, _SEQUENCES.size)) + _SEQUENCES.pack(*value.sequences)
    if value.pe_data:
        options += bytes((_PE_DATA, len(value.pe_data))) + value.pe_data
    if value.pe_name:
        name = octets(value.pe_name)
        options += bytes((_PE_NAME, len(name))) + name
    addresses = b"".join(inet_pton(family, text) for text in (value.client, value.virtual, value.destination))
    head = _RECORD.pack(
        _TYPE_INET6 if family == AF_INET6 else 0,
        value.protocol,
        _RECORD.size + len(addresses) + len(options),
        value.flags,
        value.state,
        value.client_port,
        value.virtual_port,
        value.destination_port,
        value.fwmark,
        value.timeout,
    )
    return head + addresses + options


def replace_client(encoded: bytes, client: bytes, port: int, timeout: int) -> bytes:
    """An encoded record for another client of the same family, with another timeout."""
    head = _CLIENT_FIELDS.pack(encoded[:10], port, encoded[12:20], timeout)
    return head + client + encoded[_RECORD.size + len(client) :]


def find_key(encoded: bytes) -> bytes:
    """What identifies the connection of an encoded record: protocol, then ports and addresses of client and service."""
    return encoded[1:2] + encoded[10:14] + encoded[_RECORD.size : _RECORD.size + (32 if encoded[0] else 8)]


def read_state(encoded: bytes) -> int:
    """The state of the connection of an encoded record."""
    return int(_RECORD.unpack_from(encoded)[4])


def read_server(encoded: bytes) -> tuple[bytes, int]:
    """The packed address and the port of the real server of an encoded record."""
    size = 16 if encoded[0] else 4
    start = _RECORD.size + 2 * size
    return encoded[start : start + size], int(_RECORD.unpack_from(encoded)[7])


def read_timeout(encoded: bytes) -> int:
    """The seconds after which the connection of an encoded record expires."""
    return int(_CLIENT_FIELDS.unpack_from(encoded)[3])


def datagrams(syncid: int, records: Iterable[Record], maxlen: int) -> Iterator[bytes]:
    """Encode the records, in order, in as few datagrams of at most ``maxlen`` bytes as possible."""
    return join(syncid, map(record, records), maxlen)


def join(syncid: int, encoded: Iterable[bytes], maxlen: int) -> Iterator[bytes]:
    """Like `datagrams`, for records that are encoded already."""
    parts: list[bytes] = []
    size = _HEADER.size
    for part in encoded:
        if parts and (len(parts) == MAX_RECORDS or size + len(part) > maxlen):
            yield _datagram(syncid, parts)
            parts, size = [], _HEADER.size
        parts.append(part)
        size += _aligned(len(part))
    if parts:
        yield _datagram(syncid, parts)


def fit(datagram: bytes, maxlen: int) -> list[bytes]:
    """The records of a datagram in datagrams of at most ``maxlen`` bytes (0: any). A malformed one stays as it is."""
    if not maxlen or len(datagram) <= maxlen:
        return [datagram]
    try:
        return list(join(*split(datagram), maxlen))
    except ValueError:
        return [datagram]


def _aligned(size: int) -> int:
    return (size + 3) & ~3


def _datagram(syncid: int, parts: list[bytes]) -> bytes:
    body = b"".join(part + bytes(-len(part) % 4) for part in parts[:-1]) + parts[-1]
    return _HEADER.pack(0, syncid, _HEADER.size + len(body), len(parts), 1, 0) + body


def split(datagram: bytes) -> tuple[int, list[bytes]]:
    """Split a datagram into its syncid and its encoded records, whose options are not checked.

    Raises ValueError for a datagram that the kernel drops too.
    """
    if len(datagram) < _HEADER.size:
        raise ValueError("sync datagram shorter than its header")
    reserved, syncid, size, count, version, spare = _HEADER.unpack_from(datagram)
    if (reserved, version, spare) != (0, 1, 0):
        raise ValueError("sync datagram of another version than 1")
    if size != len(datagram):
        raise ValueError(f"sync datagram of {len(datagram)} bytes says it has {size}")
    encoded, offset = [], _HEADER.size
    for _record in range(count):
        if offset + _RECORD.size > size:
            raise ValueError("sync datagram ends within a record")
        kind, length = _RECORD_START.unpack_from(datagram, offset)
        if length > _LENGTH or kind > _TYPE_INET6:
            raise ValueError(f"sync record of type {kind}, version {length >> 12}")
        if not _RECORD.size + (48 if kind else 12) <= length <= size - offset:
            raise ValueError(f"sync record of {length} bytes at {offset} of {size}")
        encoded.append(datagram[offset : offset + length])
        offset += _aligned(length)
    return syncid, encoded
