# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The header of the PROXY protocol (HAProxy's proxy-protocol.txt, 2.1 and 2.2), with a check's own addresses."""

from __future__ import annotations

import struct
from socket import AF_INET, AF_INET6, inet_pton

_SIGNATURE = b"\r\n\r\n\0\r\nQUIT\n"
_PROXY_COMMAND = 0x21
_TCP4, _TCP6 = 0x11, 0x21


def encode_header(version: str, source: tuple[str, int], target: tuple[str, int]) -> bytes:
    """The first bytes of a connection, before TLS too. version: v1 or v2."""
    addresses = [address.partition("%")[0] for address, _port in (source, target)]
    six = ":" in target[0]
    if version == "v1":
        return f"PROXY TCP{6 if six else 4} {' '.join(addresses)} {source[1]} {target[1]}\r\n".encode()
    block = b"".join(inet_pton(AF_INET6 if six else AF_INET, address) for address in addresses)
    block += struct.pack("!HH", source[1], target[1])
    return _SIGNATURE + struct.pack("!BBH", _PROXY_COMMAND, _TCP6 if six else _TCP4, len(block)) + block
