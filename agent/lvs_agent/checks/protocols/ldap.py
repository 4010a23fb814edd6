# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""LDAP_CHECK: a simple bind and a search for one base object, which must be found. RFC 4511, 4.2 and 4.5.

The part of BER (X.690) that LDAP needs: definite lengths and one-byte tags.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..outcome import Conversation, Outcome, Step
from ..tls_settings import TlsCheck

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..tls_settings import Tls
    from .match import Expression

INTEGER, OCTETS, ENUMERATED, SEQUENCE, BOOLEAN = 0x02, 0x04, 0x0A, 0x30, 0x01


class Element(NamedTuple):
    """One element: its tag byte and its content."""

    tag: int
    content: bytes

    @property
    def number(self) -> int:
        """The content as a signed number."""
        return int.from_bytes(self.content, "big", signed=True)


def element(tag: int, *parts: bytes) -> bytes:
    """Encode an element that contains these parts."""
    content = b"".join(parts)
    size = len(content)
    if size < 0x80:
        return bytes([tag, size]) + content
    length = size.to_bytes((size.bit_length() + 7) // 8, "big")
    return bytes([tag, 0x80 | len(length)]) + length + content


def ber_number(value: int, tag: int = INTEGER) -> bytes:
    """Encode a non-negative number."""
    return element(tag, value.to_bytes(value.bit_length() // 8 + 1, "big"))


def decode_element(data: bytes, max_size: int) -> tuple[Element, bytes] | None:
    """Decode the first element; return it and the rest, None if incomplete. ValueError: longer than
    `max_size` bytes.
    """
    if len(data) < 2:
        return None
    size, start = data[1], 2
    if size & 0x80:
        count = size & 0x7F
        if not 0 < count <= 4:
            raise ValueError("invalid length field")
        if len(data) < 2 + count:
            return None
        size, start = int.from_bytes(data[2 : 2 + count], "big"), 2 + count
    if size > max_size:
        raise ValueError(f"an element of {size} bytes")
    if len(data) < start + size:
        return None
    return Element(data[0], data[start : start + size]), data[start + size :]


def elements(data: bytes) -> Iterator[Element]:
    """Decode the elements in `data`. Raises ValueError if the last one is incomplete."""
    while data:
        decoded = decode_element(data, len(data))
        if decoded is None:
            raise ValueError("an element is truncated")
        item, data = decoded
        yield item


MAX_MESSAGE_SIZE = 1 << 20
"""The longest message in bytes."""

_BIND, _BIND_ANSWER = 0x60, 0x61
_SEARCH, _ENTRY, _DONE, _REFERENCE = 0x63, 0x64, 0x65, 0x73
_UNBIND = 0x42
_NOTICE = 0x78  # 4.4.1; the check makes no extended request
_RESULTS = {_BIND_ANSWER: "bind", _DONE: "search", _NOTICE: "the server disconnects"}
_SIMPLE, _PRESENT = 0x80, 0x87
_CODES = {1: "operationsError", 2: "protocolError", 8: "strongerAuthRequired", 10: "referral", 32: "noSuchObject"}
_CODES.update({48: "inappropriateAuthentication", 49: "invalidCredentials", 50: "insufficientAccessRights"})
_CODES.update({51: "busy", 52: "unavailable", 53: "unwillingToPerform", 34: "invalidDNSyntax"})


@dataclass(frozen=True)
class LdapCheck(TlsCheck):
    """One LDAP_CHECK. base: the object to search for ("": the root DSE); receive: an expression that must match it."""

    endpoint: Endpoint
    base: str = ""
    login: str = ""
    passwd: str = ""
    receive: Expression | None = None
    tls: Tls | None = None
    name = "LDAP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Bind and search."""
        return _Session(self)


def message(number: int, operation: bytes) -> bytes:
    """Encode an LDAPMessage."""
    return element(SEQUENCE, ber_number(number), operation)


def bind(login: str, passwd: str) -> bytes:
    """Encode a simple bind of version 3, anonymous if both are empty."""
    words = (ber_number(3), element(OCTETS, octets(login)), element(_SIMPLE, octets(passwd)))
    return message(1, element(_BIND, *words))


def search(base: str) -> bytes:
    """Encode a search for only the base object, with (objectClass=*) and at most two entries."""
    return message(
        2,
        element(
            _SEARCH,
            element(OCTETS, octets(base)),
            ber_number(0, ENUMERATED),  # scope: the base object
            ber_number(0, ENUMERATED),  # do not dereference aliases
            ber_number(2),
            ber_number(0),
            element(BOOLEAN, b"\0"),
            element(_PRESENT, b"objectClass"),
            element(SEQUENCE),
        ),
    )


class _Session(Conversation):
    __slots__ = ("_buffer", "_check", "_entries")

    def __init__(self, check: LdapCheck) -> None:
        self._check = check
        self._buffer = b""
        self._entries: list[bytes] = []

    def opened(self) -> Step:
        """Bind."""
        return bind(self._check.login, self._check.passwd), None

    def received(self, data: bytes) -> Step:
        """Part of an answer."""
        self._buffer += data
        reply = b""
        try:
            while True:
                decoded = decode_element(self._buffer, MAX_MESSAGE_SIZE)
                if decoded is None:
                    return reply, None
                envelope, self._buffer = decoded
                parts = list(elements(envelope.content))
                if envelope.tag != SEQUENCE or len(parts) < 2:
                    raise ValueError("no message")
                more, outcome = self._message(parts[1])
                reply += more
                if outcome is not None:
                    return reply, outcome
        except ValueError as error:
            return b"", Outcome(False, f"response is not LDAP: {error}")

    def _message(self, operation: Element) -> Step:
        if operation.tag == _ENTRY:
            self._entries.append(operation.content)
            return b"", None if len(self._entries) == 1 else Outcome(False, "search: 2 entries")
        if operation.tag == _REFERENCE:
            return b"", None
        if operation.tag not in _RESULTS:
            raise ValueError(f"operation {operation.tag:#x}")
        name = _RESULTS[operation.tag]
        code = next(elements(operation.content), Element(0, b"\x01")).number
        if code or operation.tag == _NOTICE:
            return b"", Outcome(False, f"{name}: {_CODES.get(code, f'result code {code}')}")
        if name == "bind":
            return search(self._check.base), None
        if len(self._entries) != 1:
            return b"", Outcome(False, f"search: {len(self._entries)} entries")
        expression = self._check.receive
        try:
            if expression is not None and expression.search(self._entries[0]) is None:
                return b"", Outcome(False, "the entry does not match")
        except ValueError as error:
            return b"", Outcome(False, f"the search for a match was aborted: {error}")
        return message(3, element(_UNBIND)), Outcome(True, "binds and finds the entry")
