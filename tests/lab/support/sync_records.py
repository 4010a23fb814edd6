# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decodes the records of the kernel's sync protocol, which the agent only writes and passes on (ipvs/sync.py)."""

from __future__ import annotations

import struct
from collections.abc import Iterator
from socket import AF_INET, AF_INET6, inet_ntop

from lvs_agent.ipvs.sync import Record, Sequences, split

_RECORD = struct.Struct("!BBHIHHHHII")
_SEQUENCES = struct.Struct("!6I")
_SEQ_DATA, _PE_DATA, _PE_NAME, _OPTIONAL = 1, 2, 3, 0x40


def read_datagram(datagram: bytes) -> tuple[int, tuple[Record, ...]]:
    """Decode a version 1 datagram to (syncid, records). Raises ValueError for those that the kernel drops too."""
    syncid, encoded = split(datagram)
    return syncid, tuple(map(_read_record, encoded))


def _read_record(encoded: bytes) -> Record:
    kind, protocol, _length, flags, state, cport, vport, dport, fwmark, timeout = _RECORD.unpack_from(encoded)
    family, wide = (AF_INET6, 16) if kind else (AF_INET, 4)
    start, options = _RECORD.size, _RECORD.size + 3 * wide
    client, virtual, destination = (inet_ntop(family, encoded[at : at + wide]) for at in range(start, options, wide))
    parameters = dict(_options(encoded[options:]))
    sequences = parameters.get(_SEQ_DATA)
    if sequences is not None and len(sequences) != _SEQUENCES.size:
        raise ValueError(f"sync record with {len(sequences)} bytes of sequence data")
    return Record(
        protocol,
        client,
        cport,
        virtual,
        vport,
        destination,
        dport,
        flags,
        state,
        fwmark,
        timeout,
        Sequences._make(_SEQUENCES.unpack(sequences)) if sequences is not None else None,
        parameters.get(_PE_NAME, b"").decode("ascii", "replace"),
        parameters.get(_PE_DATA, b""),
    )


def _options(data: bytes) -> Iterator[tuple[int, bytes]]:
    """The options as (type, value). Raises ValueError for an unknown one that is not marked as optional."""
    offset = 0
    while offset < len(data):
        if offset + 2 > len(data) or offset + 2 + data[offset + 1] > len(data):
            raise ValueError("sync record ends within an option")
        kind, length = data[offset], data[offset + 1]
        option_type = kind & ~_OPTIONAL
        if option_type in (_SEQ_DATA, _PE_DATA, _PE_NAME):
            yield option_type, data[offset + 2 : offset + 2 + length]
        elif not kind & _OPTIONAL:
            raise ValueError(f"sync record with an option of type {kind}")
        offset += 2 + length
