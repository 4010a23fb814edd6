# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""DNS_CHECK: sends a query over UDP and expects an answer without error code; it may be empty. RFC 1035, 4.1."""

from __future__ import annotations

import struct
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..outcome import Exchange, Outcome

if TYPE_CHECKING:
    from ..endpoint import Endpoint

TYPES = {"A": 1, "NS": 2, "CNAME": 5, "SOA": 6, "MX": 15, "TXT": 16, "AAAA": 28, "RRSIG": 46, "DNSKEY": 48}
NXDOMAIN = 3
_CODES = {1: "FORMERR", 2: "SERVFAIL", NXDOMAIN: "NXDOMAIN", 4: "NOTIMP", 5: "REFUSED"}
_HEADER = struct.Struct("!HHHHHH")
_RECURSION_DESIRED = 0x0100
_RESPONSE = 0x8000
_CLASS_IN = 1


@dataclass(frozen=True)
class DnsCheck:
    """One DNS_CHECK: the record type and name to query."""

    endpoint: Endpoint
    type: str = "SOA"
    qname: str = "."
    name = "DNS_CHECK"
    steps = 1
    protocol = 0

    def exchange(self, token: int) -> Exchange:
        """Start a query with a new ID."""
        return Query(token & 0xFFFF, self.type, self.qname)


def encode_query(number: int, kind: str, name: str) -> bytes:
    """Encode the query. Raises ValueError for a label that is empty or longer than 63 bytes."""
    encoded = b""
    if name.rstrip("."):
        for label in name.rstrip(".").split("."):
            raw = label.encode("idna") if not label.isascii() else label.encode()
            if not 0 < len(raw) < 64:
                raise ValueError(label)
            encoded += bytes([len(raw)]) + raw
    return (
        _HEADER.pack(number, _RECURSION_DESIRED, 1, 0, 0, 0)
        + encoded
        + b"\0"
        + struct.pack("!HH", TYPES[kind], _CLASS_IN)
    )


class Query(Exchange):
    """One query. shown_name: for outcomes, in place of the name. good_code: an error code that counts as an answer."""

    __slots__ = ("_good_code", "_kind", "_name", "_number", "_title")

    def __init__(self, number: int, kind: str, name: str, *, shown_name: str = "", good_code: int = 0) -> None:
        self._number, self._kind, self._name, self._good_code = number, kind, name, good_code
        self._title = f"{kind} {shown_name or name}"

    def request(self) -> bytes:
        """The query."""
        return encode_query(self._number, self._kind, self._name)

    def received(self, data: bytes) -> Outcome | None:
        """Evaluate a response with the query's ID; ignore others."""
        if len(data) < _HEADER.size:
            return None
        number, flags = struct.unpack_from("!HH", data)
        if number != self._number or not flags & _RESPONSE:
            return None
        code = flags & 0xF
        if code not in (0, self._good_code):
            return Outcome(False, f"{self._title}: {_CODES.get(code, f'error {code}')}")
        return Outcome(True, f"{self._title}: answered")

    def silence(self) -> Outcome:
        """No answer."""
        return Outcome(False, f"{self._title}: no answer", kind=FailureKind.SILENT)
