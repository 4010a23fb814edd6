# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""MYSQL_CHECK: expects the greeting of MySQL or MariaDB; can also log in and run a query that must return a row.

MariaDB's and MySQL's documentation of the client/server protocol: handshake version 10, mysql_native_password and the
fast path of caching_sha2_password. Its full path needs TLS or RSA and counts as a failed login here.

Closing the connection after the greeting counts as an interrupted handshake: after max_connect_errors of them without a
successful login, the server blocks the host with error 1129. A refused login is not counted (host_cache in MySQL's and
MariaDB's manuals; observed on MariaDB 10.11). So the check always completes the handshake, even if the login is then
refused: without a configured login it uses a user that need not exist, and it also goes on if it lacks the requested
method.
"""

from __future__ import annotations

import hashlib
import struct
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable

from ...text import octets
from ..outcome import NO_ROW, Conversation, Outcome, Step
from .excerpt import make_excerpt

if TYPE_CHECKING:
    from ..endpoint import Endpoint

_LONG_PASSWORD, _CONNECT_WITH_DB, _PROTOCOL_41 = 0x1, 0x8, 0x200
_SECURE_CONNECTION, _PLUGIN_AUTH, _TRANSACTIONS = 0x8000, 0x80000, 0x2000
_UTF8 = 33
_OK, _AUTH_MORE, _SWITCH, _ERROR = 0x00, 0x01, 0xFE, 0xFF
_FAST, _FULL = 3, 4
_MAX_EOF_SIZE, _LOCAL_FILE = 8, 0xFB
_QUIT, _QUERY = b"\x01", b"\x03"
_PROBE_USER = "lvs-agent"
_NOT_ABOUT_USER = {1040, 1053, 1129}
"""Errors that do not concern the user: too many connections, shutting down, this host is blocked."""
_HINTS = {1129: "this host is blocked (max_connect_errors): run FLUSH HOSTS on the server; docs/checks.md says why"}
_NATIVE, _SHA2 = "mysql_native_password", "caching_sha2_password"


@dataclass(frozen=True)
class MysqlCheck:
    """One MYSQL_CHECK. login: None checks only the greeting; query: must return at least one row."""

    endpoint: Endpoint
    login: str | None = None
    passwd: str = ""
    database: str | None = None
    query: str | None = None
    name = "MYSQL_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        return _Session(self)


def encode_packet(number: int, content: bytes) -> bytes:
    """Encode one packet."""
    return struct.pack("<I", len(content))[:3] + bytes([number & 0xFF]) + content


def scramble_password(plugin: str, passwd: str, nonce: bytes) -> bytes:
    """The answer to a nonce. Raises ValueError for an unsupported method."""
    if plugin == _NATIVE:
        if not passwd:
            return b""
        once = hashlib.sha1(octets(passwd), usedforsecurity=False).digest()
        twice = hashlib.sha1(once, usedforsecurity=False).digest()
        mask = hashlib.sha1(nonce + twice, usedforsecurity=False).digest()
    elif plugin == _SHA2:
        if not passwd:
            return b""
        once = hashlib.sha256(octets(passwd)).digest()
        mask = hashlib.sha256(hashlib.sha256(once).digest() + nonce).digest()
    else:
        raise ValueError(f"the server requires {plugin}, which this check does not support")
    return bytes(one ^ other for one, other in zip(once, mask))


class _Session(Conversation):
    __slots__ = ("_buffer", "_check", "_columns", "_handle", "_known_outcome", "_rows")

    def __init__(self, check: MysqlCheck) -> None:
        self._check = check
        self._buffer = b""
        self._handle: Callable[[int, bytes], Step] = self._greeting
        self._known_outcome: Outcome | None = None
        """The outcome, if it is known before the handshake is complete."""
        self._columns, self._rows = -1, False

    def opened(self) -> Step:
        """Wait for the server's greeting."""
        return b"", None

    def received(self, data: bytes) -> Step:
        """Part of an answer."""
        self._buffer += data
        reply = b""
        while len(self._buffer) >= 4:
            size = int.from_bytes(self._buffer[:3], "little")
            if len(self._buffer) < size + 4:
                # No expected answer needs a packet of this size.
                if size > 1 << 20:
                    return b"", self._refuse(self._buffer)
                break
            number, content = self._buffer[3], self._buffer[4 : size + 4]
            self._buffer = self._buffer[size + 4 :]
            try:
                more, outcome = self._handle(number, content)
            except (struct.error, IndexError):
                more, outcome = b"", self._refuse(content)
            reply += more
            if outcome is not None:
                return reply, outcome
        return reply, None

    def ended(self) -> Outcome:
        """The server closed the connection too early."""
        return self._known_outcome or Outcome(False, "closed without a response")

    def on_timeout(self) -> Outcome | None:
        """A greeting counts even if the server delays its answer to the login (MySQL's connection_control)."""
        return self._known_outcome

    def _refuse(self, data: bytes) -> Outcome:
        return Outcome(False, f"response is not MySQL's: {make_excerpt(data, 40, self._check.passwd)!r}")

    def _greeting(self, number: int, content: bytes) -> Step:
        if content[0] == _ERROR:
            return b"", Outcome(False, f"greeting: {_error(content, self._check.passwd)}")
        if content[0] != 10:
            return b"", self._refuse(content)
        version, _zero, rest = content[1:].partition(b"\0")
        if self._check.login is None:
            self._known_outcome = Outcome(True, f"greets: {version[:40].decode('ascii', 'replace')}")
        nonce, plugin = rest[4:12], _NATIVE
        if len(rest) > 31:
            more = max(13, rest[20] - 8)
            nonce += rest[31 : 31 + more]
            plugin = rest[31 + more :].partition(b"\0")[0].decode("ascii", "replace") or _NATIVE
        self._handle = self._login
        return encode_packet(number + 1, self._response(self._check.login or _PROBE_USER, plugin, nonce[:20])), None

    def _response(self, login: str, plugin: str, nonce: bytes) -> bytes:
        method = plugin if plugin in (_NATIVE, _SHA2) else _NATIVE
        answer = scramble_password(method, self._check.passwd, nonce)
        capabilities = _LONG_PASSWORD | _PROTOCOL_41 | _SECURE_CONNECTION | _PLUGIN_AUTH | _TRANSACTIONS
        database = b""
        if self._check.database is not None:
            capabilities |= _CONNECT_WITH_DB
            database = octets(self._check.database) + b"\0"
        head = struct.pack("<IIB23x", capabilities, 1 << 24, _UTF8)
        return head + octets(login) + b"\0" + bytes([len(answer)]) + answer + database + octets(method) + b"\0"

    def _login(self, number: int, content: bytes) -> Step:
        kind = content[0]
        if kind == _ERROR:
            unrelated_to_user = struct.unpack_from("<H", content, 1)[0] in _NOT_ABOUT_USER
            return b"", (None if unrelated_to_user else self._known_outcome) or Outcome(
                False, f"login: {_error(content, self._check.passwd)}"
            )
        if kind == _SWITCH:
            name, _zero, nonce = content[1:].partition(b"\0")
            return encode_packet(number + 1, self._switch_method(name.decode("ascii", "replace"), nonce[:20])), None
        if kind == _AUTH_MORE:
            if content[1] == _FAST:
                return b"", None
            text = "login: caching_sha2_password requires TLS for the first login; log in once with another client"
            self._known_outcome = self._known_outcome or Outcome(False, text)
            return encode_packet(number + 1, b"\0"), None
        if kind != _OK:
            raise struct.error
        if self._known_outcome is not None:
            return encode_packet(0, _QUIT), self._known_outcome
        if self._check.query is None:
            return encode_packet(0, _QUIT), Outcome(True, "accepts the login")
        self._handle = self._result
        return encode_packet(0, _QUERY + octets(self._check.query)), None

    def _switch_method(self, plugin: str, nonce: bytes) -> bytes:
        if self._known_outcome is not None:
            return b""
        try:
            return scramble_password(plugin, self._check.passwd, nonce)
        except ValueError as error:
            self._known_outcome = Outcome(False, f"login: {error}")
            return b""

    def _result(self, _number: int, content: bytes) -> Step:
        """The answer to the query: the number of columns, each column, EOF, each row, EOF."""
        if content[0] == _ERROR:
            return b"", Outcome(False, f"query: {_error(content, self._check.passwd)}")
        last = content[0] == _SWITCH and len(content) <= _MAX_EOF_SIZE
        if self._columns < 0:
            if content[0] in (_OK, _LOCAL_FILE):
                return encode_packet(0, _QUIT), NO_ROW
            self._columns = content[0]
        elif self._columns:
            self._columns -= 1
        elif not self._rows:
            self._rows = last
        else:
            return encode_packet(0, _QUIT), NO_ROW if last else Outcome(True, "the query gives a row")
        return b"", None


def _error(content: bytes, passwd: str) -> str:
    """The message of an error packet."""
    (code,) = struct.unpack_from("<H", content, 1)
    text = content[3:]
    if code in _HINTS:
        return f"{code} {_HINTS[code]}"
    if text.startswith(b"#"):  # the SQL state
        text = text[6:]
    return f"{code} {make_excerpt(text, 120, passwd).decode('utf-8', 'replace')}"
