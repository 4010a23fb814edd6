# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""RADIUS_CHECK: an Access-Request with a password (PAP) must be accepted, by a server that knows the secret.

RFC 2865, 3 and 5.2; RFC 3579, 3.2 for the Message-Authenticator, which is sent, and verified if the answer has one.
"""

from __future__ import annotations

import hashlib
import hmac
import math
import secrets
import struct
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ...system import md5
from ..outcome import Exchange, Outcome

if TYPE_CHECKING:
    from ..endpoint import Endpoint

_HEADER = struct.Struct("!BBH16s")
_REQUEST, _ACCEPT = 1, 2
_CODES = {3: "Access-Reject", 11: "Access-Challenge"}
_USER_NAME, _USER_PASSWORD, _NAS_IDENTIFIER, _MESSAGE_AUTHENTICATOR = 1, 2, 32, 80
_EMPTY_AUTHENTICATOR = bytes(16)


@dataclass(frozen=True)
class RadiusCheck:
    """One RADIUS_CHECK."""

    endpoint: Endpoint
    login: str
    passwd: str
    secret: str
    name = "RADIUS_CHECK"
    steps = 1
    protocol = 0

    def exchange(self, token: int) -> Exchange:
        """Start one request."""
        return _AccessRequest(self, token & 0xFF, secrets.token_bytes(16))


def request(check: RadiusCheck, number: int, authenticator: bytes) -> bytes:
    """Encode the Access-Request."""
    secret = octets(check.secret)
    attributes = (
        _attribute(_MESSAGE_AUTHENTICATOR, _EMPTY_AUTHENTICATOR)
        + _attribute(_USER_NAME, octets(check.login)[:253])
        + _attribute(_USER_PASSWORD, encrypt_password(octets(check.passwd)[:128], secret, authenticator))
        + _attribute(_NAS_IDENTIFIER, b"lvs-agent")
    )
    data = _HEADER.pack(_REQUEST, number, _HEADER.size + len(attributes), authenticator) + attributes
    return _sign(data, _HEADER.size + 2, secret)


def encrypt_password(passwd: bytes, secret: bytes, authenticator: bytes) -> bytes:
    """Encrypt the password for User-Password (RFC 2865, 5.2)."""
    passwd = passwd.ljust(max(16, math.ceil(len(passwd) / 16) * 16), b"\0")
    ciphertext, before = b"", authenticator
    for start in range(0, len(passwd), 16):
        mask = hashlib.md5(secret + before, usedforsecurity=False).digest()
        before = bytes(one ^ other for one, other in zip(passwd[start : start + 16], mask))
        ciphertext += before
    return ciphertext


class _AccessRequest(Exchange):
    __slots__ = ("_authenticator", "_check", "_number")

    def __init__(self, check: RadiusCheck, number: int, authenticator: bytes) -> None:
        self._check, self._number, self._authenticator = check, number, authenticator

    def request(self) -> bytes:
        """The Access-Request."""
        return request(self._check, self._number, self._authenticator)

    def received(self, data: bytes) -> Outcome | None:
        """Accept an answer with the request's identifier, and verify its authenticators."""
        if len(data) < _HEADER.size:
            return None
        code, number, size, authenticator = _HEADER.unpack_from(data)
        if number != self._number or not _HEADER.size <= size <= len(data):
            return None
        data, secret = data[:size], octets(self._check.secret)
        signed_data = data[:4] + self._authenticator + data[_HEADER.size :]
        if not hmac.compare_digest(hashlib.md5(signed_data + secret, usedforsecurity=False).digest(), authenticator):
            return Outcome(False, "the response is not signed with our secret")
        offset = _find(data, _MESSAGE_AUTHENTICATOR)
        if offset:
            bare = signed_data[:offset] + _EMPTY_AUTHENTICATOR + signed_data[offset + 16 :]
            if not hmac.compare_digest(_sign(bare, offset, secret), signed_data):
                return Outcome(False, "the response's Message-Authenticator is wrong")
        if code != _ACCEPT:
            return Outcome(False, _CODES.get(code, f"response of code {code}"))
        return Outcome(True, "Access-Accept")

    def silence(self) -> Outcome:
        """No answer: the server is down, or does not accept requests from this host."""
        return Outcome(
            False, "no response (is the secret right, and this host one of its clients?)", kind=FailureKind.SILENT
        )


def _attribute(kind: int, value: bytes) -> bytes:
    return bytes([kind, len(value) + 2]) + value


def _sign(data: bytes, offset: int, secret: bytes) -> bytes:
    """Replace the 16 zeros at this offset by the packet's Message-Authenticator."""
    return data[:offset] + md5.hmac(secret, data) + data[offset + 16 :]


def _find(data: bytes, kind: int) -> int:
    """The offset of an attribute's 16 bytes; 0 if it is missing."""
    offset = _HEADER.size
    while offset + 2 <= len(data) and data[offset + 1] >= 2:
        if data[offset] == kind and data[offset + 1] == 18 and offset + 18 <= len(data):
            return offset + 2
        offset += data[offset + 1]
    return 0
