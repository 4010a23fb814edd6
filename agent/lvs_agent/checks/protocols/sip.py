# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""SIP_CHECK: sends OPTIONS over UDP, TCP or TLS and expects 200. RFC 3261, 7, 8.1.1, 11 and 18."""

from __future__ import annotations

import re
import secrets
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_host
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..outcome import Conversation, Exchange, Outcome, Step
from ..tls_settings import TlsCheck

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..tls_settings import Tls

MAX_HEADER_SIZE = 65536
"""The longest header of an answer in bytes, including provisional answers before it."""

_STATUS = re.compile(rb"SIP/2\.0 ([1-6][0-9][0-9])[ \r]", re.IGNORECASE)
_LENGTH = re.compile(rb"\r\n(?:Content-Length|l)[ \t]*:\s*([0-9]{1,18})", re.IGNORECASE)
_CALL = re.compile(rb"\r\n(?:Call-ID|i)[ \t]*:\s*([^\r\n \t]+)", re.IGNORECASE)


@dataclass(frozen=True)
class SipCheck:
    """One SIP_CHECK over UDP. user: the user in the request, None for the server itself."""

    endpoint: Endpoint
    user: str | None = None
    name = "SIP_CHECK"
    steps = 1
    protocol = 0

    def exchange(self, token: int) -> Exchange:
        """One OPTIONS."""
        return _DatagramRequest(self.endpoint, self.user, f"{token:08x}{secrets.token_hex(8)}")


@dataclass(frozen=True)
class SipStreamCheck(TlsCheck):
    """One SIP_CHECK over TCP, or over TLS."""

    endpoint: Endpoint
    user: str | None = None
    tls: Tls | None = None
    name = "SIP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """One OPTIONS."""
        return _StreamRequest(self.endpoint, self.user, "TLS" if self.tls else "TCP", secrets.token_hex(12))


def encode_options(end: Endpoint, user: str | None, transport: str, call: str) -> bytes:
    """The request. call: unique for every request. With rport the answer goes to the request's source (RFC 3581)."""
    host, source = format_host(end.address), "[::1]" if ":" in end.address else "127.0.0.1"
    uri = f"sip:{user}@{host}:{end.port}" if user else f"sip:{host}:{end.port}"
    return octets(
        f"OPTIONS {uri} SIP/2.0\r\n"
        f"Via: SIP/2.0/{transport} {source};branch=z9hG4bK{call};rport\r\n"
        f"Max-Forwards: 70\r\nFrom: <sip:lvs-agent@{source}>;tag={call}\r\nTo: <{uri}>\r\nCall-ID: {call}@lvs-agent\r\n"
        f"CSeq: 1 OPTIONS\r\nContact: <sip:lvs-agent@{source}>\r\nUser-Agent: lvs-agent\r\nAccept: application/sdp\r\n"
        "Content-Length: 0\r\n\r\n"
    )


def evaluate_response(answer: bytes, call: str) -> Outcome | None:
    """Evaluate the header of an answer; None for a provisional one, or one to another request."""
    status = _STATUS.match(answer)
    if status is None:
        return Outcome(False, f"response is not SIP: {answer[:40]!r}")
    call_id = _CALL.search(answer)
    if call_id is None or call_id.group(1) != octets(f"{call}@lvs-agent") or status.group(1)[:1] == b"1":
        return None
    line = answer.partition(b"\r\n")[0][:80].decode("utf-8", "replace")
    return Outcome(status.group(1) == b"200", line)


class _DatagramRequest(Exchange):
    __slots__ = ("_call", "_end", "_user")

    def __init__(self, end: Endpoint, user: str | None, call: str) -> None:
        self._end, self._user, self._call = end, user, call

    def request(self) -> bytes:
        """OPTIONS."""
        return encode_options(self._end, self._user, "UDP", self._call)

    def received(self, data: bytes) -> Outcome | None:
        """Evaluate a datagram, which is a complete answer."""
        return evaluate_response(data, self._call)

    def silence(self) -> Outcome:
        """No answer."""
        return Outcome(False, "no response", kind=FailureKind.SILENT)


class _StreamRequest(Conversation):
    __slots__ = ("_buffer", "_call", "_request", "_start")

    def __init__(self, end: Endpoint, user: str | None, transport: str, call: str) -> None:
        self._request, self._call = encode_options(end, user, transport, call), call
        self._buffer = b""
        self._start = 0
        """The offset of the next message; beyond the buffer while a body is skipped."""

    def opened(self) -> Step:
        """OPTIONS."""
        return self._request, None

    def received(self, data: bytes) -> Step:
        """Handle part of a response. Skip empty lines (7.5), and provisional responses with their bodies (18.3)."""
        self._buffer += data
        while (end := self._buffer.find(b"\r\n\r\n", self._start, MAX_HEADER_SIZE)) >= 0:
            header = self._buffer[self._start : end + 2].lstrip(b"\r\n")
            outcome = evaluate_response(header, self._call) if header else None
            if outcome is not None:
                return b"", outcome
            length = _LENGTH.search(header)
            self._start = end + 4
            if length:
                self._start += int(length[1])
        if len(self._buffer) > MAX_HEADER_SIZE:
            return b"", Outcome(False, "the response header is too long")
        return b"", None
