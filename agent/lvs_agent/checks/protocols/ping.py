# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""PING_CHECK: sends an ICMP echo request. RFC 792 (echo), RFC 4443 section 4, RFC 1071 (checksum).

On a ping socket the kernel sets the identifier and checksum. On a raw socket it does not, and answers include the IPv4
header.
"""

from __future__ import annotations

import struct
from dataclasses import dataclass
from socket import AF_INET6, IPPROTO_ICMP, IPPROTO_ICMPV6
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.network import checksum

from ..outcome import Exchange, Outcome

if TYPE_CHECKING:
    from ..endpoint import Endpoint

PAYLOAD = b"keepalived check - " * 3
_ECHO = struct.Struct("!BBHHH")
_REQUEST, _REPLY = {4: 8, 6: 128}, {4: 0, 6: 129}


@dataclass(frozen=True)
class PingCheck:
    """One PING_CHECK; the endpoint's ports are ignored."""

    endpoint: Endpoint
    name = "PING_CHECK"
    steps = 1

    @property
    def protocol(self) -> int:
        """IPPROTO_ICMP or IPPROTO_ICMPV6."""
        return IPPROTO_ICMPV6 if self.endpoint.family == AF_INET6 else IPPROTO_ICMP

    def exchange(self, token: int) -> Exchange:
        """Start one echo request, identified by `token`."""
        return _Echo(6 if self.endpoint.family == AF_INET6 else 4, token)


@dataclass(frozen=True)
class OptionalPingCheck(PingCheck):
    """One that has `optional` (ping_io.py)."""


class _Echo(Exchange):
    __slots__ = ("_ident", "_sequence", "_version")

    def __init__(self, version: int, token: int) -> None:
        self._version = version
        self._ident, self._sequence = token >> 16 & 0xFFFF, token & 0xFFFF

    def request(self) -> bytes:
        """Encode the echo request; for IPv6 the kernel sets the checksum."""
        kind = _REQUEST[self._version]
        blank = _ECHO.pack(kind, 0, 0, self._ident, self._sequence) + PAYLOAD
        total = checksum(blank) if self._version == 4 else 0
        return _ECHO.pack(kind, 0, total, self._ident, self._sequence) + PAYLOAD

    def received(self, data: bytes) -> Outcome | None:
        """Accept a reply with our sequence number. The identifier is not compared: a ping socket changes it."""
        if self._version == 4 and data[:1] and data[0] >> 4 == 4 and data[0] & 0xF >= 5:
            data = data[(data[0] & 0xF) * 4 :]
        if len(data) < _ECHO.size:
            return None
        kind, _code, _sum, _ident, sequence = _ECHO.unpack_from(data)
        if kind != _REPLY[self._version] or sequence != self._sequence or data[_ECHO.size :] != PAYLOAD:
            return None
        return Outcome(True, "echo answered")

    def silence(self) -> Outcome:
        """No echo."""
        return Outcome(False, "echo not answered", kind=FailureKind.UNREACHABLE)
