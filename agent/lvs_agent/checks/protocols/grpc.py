# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""GRPC_CHECK: one call of grpc.health.v1.Health/Check, which must answer SERVING.

The call is that of gRPC's PROTOCOL-HTTP2.md. Request and answer of health.proto have one field each, the service's name
and its status, in the encoding of Protocol Buffers.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..outcome import Conversation, Outcome
from ..tls_settings import TlsCheck
from .http import Headers, list_http2_fields

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..tls_settings import Tls

MAX_ANSWER_SIZE = 65536
"""The longest answer in bytes."""

_PATH = "/grpc.health.v1.Health/Check"
_SERVING = 1
_STATUSES = {0: "UNKNOWN", _SERVING: "SERVING", 2: "NOT_SERVING", 3: "SERVICE_UNKNOWN"}
_ERRORS = {
    b"4": "DEADLINE_EXCEEDED",
    b"5": "NOT_FOUND: the server does not know the service",
    b"7": "PERMISSION_DENIED",
    b"12": "UNIMPLEMENTED: the server has no health service",
    b"14": "UNAVAILABLE",
    b"16": "UNAUTHENTICATED",
}
_VARINT, _BYTES = 0, 2
_FIXED_SIZES = {1: 8, 5: 4}


@dataclass(frozen=True)
class GrpcCheck(TlsCheck):
    """One GRPC_CHECK. service: '' for the server as a whole. headers: the call's metadata."""

    endpoint: Endpoint
    service: str = ""
    virtualhost: str | None = None
    headers: Headers = field(default=(), repr=False)
    tls: Tls | None = None
    proxy_protocol: str | None = None
    name = "GRPC_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one call."""
        from .http2 import Http2Conversation  # noqa: PLC0415 - h2 takes time and memory, and few files need it

        tls_name = self.tls.sni_name if self.tls is not None else None
        host = self.virtualhost or tls_name or format_endpoint(self.endpoint.address, self.endpoint.port)
        headers = (("content-type", "application/grpc"), ("te", "trailers"), *self.headers)
        fields = list_http2_fields("POST", host, _PATH, headers, secured=self.tls is not None)
        name = octets(self.service)
        message = b"\x0a" + _encode_varint(len(name)) + name if name else b""
        return Http2Conversation(fields, frame_message(message), _Answer())


def frame_message(message: bytes) -> bytes:
    """A message as it is sent: not compressed, after its length."""
    return b"\0" + len(message).to_bytes(4, "big") + message


class _Answer:
    """The server's grpc-message is never shown, because it may quote the metadata."""

    def __init__(self) -> None:
        self._body = b""

    def add_body(self, data: bytes) -> None:
        if len(self._body) <= MAX_ANSWER_SIZE:
            self._body += data

    def evaluate(self, fields: dict[bytes, bytes]) -> Outcome:
        http_status, code = fields.get(b":status", b""), fields.get(b"grpc-status", b"")
        if http_status != b"200":
            return Outcome(False, f"HTTP status code {http_status[:3].decode('ascii', 'replace')}")
        if not code.isdigit() or not fields.get(b"content-type", b"").startswith(b"application/grpc"):
            return Outcome(False, "response is not gRPC")
        if code != b"0":
            return Outcome(False, f"gRPC status {code[:3].decode()} {_ERRORS.get(code, '')}".rstrip())
        status = _decode_status(self._body)
        if status is None:
            return Outcome(False, "response is not that of the health service")
        return Outcome(status == _SERVING, _STATUSES.get(status, f"health status {status}"))


def _decode_status(body: bytes) -> int | None:
    """Field 1 of the one message in the body; None if it is malformed. Other fields are skipped."""
    if len(body) > MAX_ANSWER_SIZE or body != frame_message(body[5:]):
        return None
    status, at = 0, 5
    try:
        while at < len(body):
            tag, at = _decode_varint(body, at)
            if tag & 7 in (_VARINT, _BYTES):
                value, at = _decode_varint(body, at)
                at += value if tag & 7 == _BYTES else 0
                status = value if tag == 1 << 3 | _VARINT else status
            else:
                at += _FIXED_SIZES[tag & 7]
    except (KeyError, ValueError):
        return None
    return status if at == len(body) else None


def _encode_varint(number: int) -> bytes:
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + _encode_varint(number >> 7)


def _decode_varint(data: bytes, start: int) -> tuple[int, int]:
    """The number and the offset after it. Raises ValueError."""
    number = 0
    for count, byte in enumerate(data[start : start + 10]):
        number |= (byte & 0x7F) << 7 * count
        if byte < 0x80:
            return number, start + count + 1
    raise ValueError("truncated varint")
