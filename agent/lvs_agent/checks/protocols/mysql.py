# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""MYSQL_CHECK: expects the greeting of MySQL or MariaDB; can also log in and run a query that must return a row.

MariaDB's and MySQL's documentation of the client/server protocol: handshake version 10, the SSL request,
mysql_native_password, caching_sha2_password and sha256_password. The last two may ask for the password itself. Like
MySQL's client with its defaults, the check sends it only inside TLS, and does not fetch the server's RSA key instead.

Closing the connection after the greeting counts as an interrupted handshake: after max_connect_errors of them without a
successful login, the server blocks the host with error 1129. A refused login is not counted (host_cache in MySQL's and
MariaDB's manuals; observed on MariaDB 10.11). So the check always completes the handshake, even if the login is then
refused: without a configured login it uses a user that need not exist, and it also goes on if it lacks the requested
method.
"""

from __future__ import annotations

import hashlib
import struct
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..outcome import NO_ROW, Conversation, Outcome, Step
from ..starttls import Upgradable
from ..tls_settings import Tls, TlsCheck
from .excerpt import make_excerpt
from .mysql_cluster import Node, Rows, examine_node

if TYPE_CHECKING:
    from ..endpoint import Endpoint

_LONG_PASSWORD, _CONNECT_WITH_DB, _PROTOCOL_41, _SSL = 0x1, 0x8, 0x200, 0x800
_SECURE_CONNECTION, _PLUGIN_AUTH, _TRANSACTIONS = 0x8000, 0x80000, 0x2000
_UTF8 = 33
_OK, _AUTH_MORE, _SWITCH, _ERROR = 0x00, 0x01, 0xFE, 0xFF
_FAST = 3
_MAX_EOF_SIZE, _LOCAL_FILE = 8, 0xFB
_QUIT, _QUERY = b"\x01", b"\x03"
_PROBE_USER = "lvs-agent"
_NOT_ABOUT_USER = {1040, 1053, 1129}
"""Errors that do not concern the user: too many connections, shutting down, this host is blocked."""
_UNFIT = {1047, 1053, 3032}
"""Galera is not ready, a shutdown, offline_mode. Any other refusal of a login says nothing about the server."""
_ABOUT_ACCOUNT = {1044, 1142, 1143, 1226, 1227, 1370, 1820}
"""The same for a query: a privilege is missing, the account's limit is reached, or its password has expired."""
_HINTS = {1129: "this host is blocked (max_connect_errors): run `mysqladmin flush-hosts` there; see docs/databases.md"}
_NATIVE, _SHA2, _SHA256 = "mysql_native_password", "caching_sha2_password", "sha256_password"
_NULL, _LENGTH_SIZES = 0xFB, {0xFC: 2, 0xFD: 3, 0xFE: 8}
_COLUMN_NAME = 4
"""In the definition of a column, after its catalogue, its schema and two names of its table."""
_MAX_ROWS = 64
"""Of a query about the cluster. A group has at most nine members."""


@dataclass(frozen=True)
class MysqlCheck(TlsCheck):
    """One MYSQL_CHECK. login: None checks only the greeting; query: must return at least one row.

    needs_quorum: the server is to get writes, so a node of a cluster must be able to commit them.
    asks_role: with that, it also asks any other server whether it is a replica.
    """

    endpoint: Endpoint
    login: str | None = None
    passwd: str = ""
    database: str | None = None
    query: str | None = None
    tls: Tls | None = None
    needs_quorum: bool = False
    asks_role: bool = False
    keeps_session: bool = field(default=False, repr=False)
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


class _Greeting(NamedTuple):
    version: str
    plugin: str
    nonce: bytes
    offers_tls: bool


def _decode_greeting(content: bytes) -> _Greeting:
    version, _zero, rest = content[1:].partition(b"\0")
    nonce, plugin = rest[4:12], _NATIVE
    if len(rest) > 31:
        more = max(13, rest[20] - 8)
        nonce += rest[31 : 31 + more]
        plugin = rest[31 + more :].partition(b"\0")[0].decode("ascii", "replace") or _NATIVE
    offers_tls = bool(int.from_bytes(rest[13:15], "little") & _SSL)
    return _Greeting(version[:40].decode("ascii", "replace"), plugin, nonce[:20], offers_tls)


def _decode_row(content: bytes) -> tuple[str, ...]:
    """Return the values of a row of the text protocol; NULL is ''."""
    values, start = [], 0
    while start < len(content):
        first, start = content[start], start + 1
        size = 0 if first == _NULL else first
        if more := _LENGTH_SIZES.get(first):
            size, start = int.from_bytes(content[start : start + more], "little"), start + more
        values.append(content[start : start + size].decode("utf-8", "replace"))
        start += size
    return tuple(values)


class _Session(Upgradable):
    __slots__ = ("_buffer", "_check", "_columns", "_examination", "_greeted", "_handle", "_names", "_node", "_rows")

    def __init__(self, check: MysqlCheck) -> None:
        super().__init__(keeps_session=check.keeps_session)
        self._check = check
        self._buffer = b""
        self._handle: Callable[[int, bytes], Step] = self._greeting
        self._greeted = _Greeting("", _NATIVE, b"", offers_tls=False)
        self._examination = examine_node(asks_role=check.asks_role)
        self._node: Node | None = None
        """None while the queries about the cluster run, which come before the user's."""
        self._columns = -1
        self._names: list[str] = []
        self._rows: Rows = None

    def ask_again(self, *, is_last: bool) -> bytes:
        """Repeat all queries."""
        self._is_last, self._is_idle, self._node = is_last, False, None
        self._examination = examine_node(asks_role=self._check.asks_role)
        return self._begin_queries()[0]

    def _begin_queries(self) -> Step:
        return self._send_query(next(self._examination)) if self._check.needs_quorum else self._ask_node(Node())

    def opened(self) -> Step:
        """Wait for the server's greeting. After the handshake of TLS, log in."""
        return (self._log_in(2) if self.uses_tls else b""), None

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

    def _refuse(self, data: bytes) -> Outcome:
        return Outcome(False, f"response is not MySQL's: {make_excerpt(data, 40, self._check.passwd)!r}")

    def _greeting(self, number: int, content: bytes) -> Step:
        if content[0] == _ERROR:
            return b"", self._read_error("greeting", content)
        if content[0] != 10:
            return b"", self._refuse(content)
        self._greeted, self._handle = _decode_greeting(content), self._login
        tls = self._check.tls
        if tls is None or (tls.is_optional and (self._check.login is None or not self._greeted.offers_tls)):
            return self._log_in(number + 1), None
        if not self._greeted.offers_tls:
            # Even the user's name would be sent in clear text, so the handshake is completed under another.
            self._known_outcome = Outcome(False, "TLS: the server does not offer it", kind=FailureKind.NOT_ASKED)
            self._check = MysqlCheck(self._check.endpoint)
            return self._log_in(number + 1), None
        if self._buffer:  # these bytes would count as sent inside TLS
            return b"", self._refuse(self._buffer)
        self.uses_tls = True
        return encode_packet(number + 1, self._encode_capabilities()), None

    def _encode_capabilities(self) -> bytes:
        """Encode the start of the login, which on its own is the request for TLS."""
        capabilities = _LONG_PASSWORD | _PROTOCOL_41 | _SECURE_CONNECTION | _PLUGIN_AUTH | _TRANSACTIONS
        if self._check.database is not None:
            capabilities |= _CONNECT_WITH_DB
        if self.uses_tls:
            capabilities |= _SSL
        return struct.pack("<IIB23x", capabilities, 1 << 24, _UTF8)

    def _log_in(self, number: int) -> bytes:
        check, greeted = self._check, self._greeted
        if check.login is None:
            self._known_outcome = self._known_outcome or Outcome(True, f"greets: {greeted.version}")
        method = greeted.plugin if greeted.plugin in (_NATIVE, _SHA2) else _NATIVE
        answer = scramble_password(method, check.passwd, greeted.nonce)
        account = octets(check.login or _PROBE_USER) + b"\0" + bytes([len(answer)]) + answer
        database = b"" if check.database is None else octets(check.database) + b"\0"
        return encode_packet(number, self._encode_capabilities() + account + database + octets(method) + b"\0")

    def _login(self, number: int, content: bytes) -> Step:
        kind = content[0]
        if kind == _ERROR:
            unrelated_to_user = struct.unpack_from("<H", content, 1)[0] in _NOT_ABOUT_USER
            return b"", (None if unrelated_to_user else self._known_outcome) or self._read_error("login", content)
        if kind == _SWITCH:
            name, _zero, nonce = content[1:].partition(b"\0")
            return encode_packet(number + 1, self._switch_method(name.decode("ascii", "replace"), nonce[:20])), None
        if kind == _AUTH_MORE:
            return (b"" if content[1] == _FAST else encode_packet(number + 1, self._reveal_password(_SHA2))), None
        if kind != _OK:
            raise struct.error
        if self._known_outcome is not None:
            return encode_packet(0, _QUIT), self._known_outcome
        self._handle = self._result
        return self._begin_queries()

    def _switch_method(self, plugin: str, nonce: bytes) -> bytes:
        if self._known_outcome is not None:
            return b""
        if plugin == _SHA256:
            return self._reveal_password(plugin)
        try:
            return scramble_password(plugin, self._check.passwd, nonce)
        except ValueError as error:
            self._known_outcome = Outcome(False, f"login: {error}", kind=FailureKind.NOT_ASKED)
            return b""

    def _reveal_password(self, plugin: str) -> bytes:
        """Return the password inside TLS. Otherwise return an empty one, which completes the handshake."""
        if self.uses_tls:
            return octets(self._check.passwd) + b"\0"
        text = f"login: {plugin} needs TLS, or the password is wrong"
        self._known_outcome = self._known_outcome or Outcome(False, text, kind=FailureKind.NOT_ASKED)
        return b"\0"

    def _send_query(self, query: str) -> Step:
        self._columns, self._names, self._rows = -1, [], None
        return encode_packet(0, _QUERY + octets(query)), None

    def _examine_further(self, rows: Rows) -> Step:
        try:
            return self._send_query(self._examination.send(rows))
        except StopIteration as end:
            return self._ask_node(end.value)

    def _ask_node(self, node: Node) -> Step:
        """Send the user's query, unless the outcome is known without it."""
        self._node = node
        if node.fault:
            return encode_packet(0, _QUIT), Outcome(False, node.fault)
        if self._check.query is None:
            return encode_packet(0, _QUIT), _succeed("accepts the login", node)
        return self._send_query(self._check.query)

    def _result(self, _number: int, content: bytes) -> Step:
        """The answer to a query: the number of columns, each column, EOF, each row, EOF."""
        node = self._node
        if content[0] == _ERROR:
            if node is None:
                return self._examine_further(None)
            return encode_packet(0, _QUIT), self._read_error("query", content)
        is_eof = content[0] == _SWITCH and len(content) <= _MAX_EOF_SIZE
        if self._columns < 0:
            if content[0] in (_OK, _LOCAL_FILE):
                return self._examine_further([]) if node is None else (encode_packet(0, _QUIT), NO_ROW)
            self._columns = content[0]
        elif self._columns:
            self._columns -= 1
            self._names += _decode_row(content)[_COLUMN_NAME : _COLUMN_NAME + 1]
        elif self._rows is None:
            self._rows = [] if is_eof else None
        elif node is not None:
            return self._judge_rows(node, is_eof=is_eof)
        elif is_eof:
            return self._examine_further(self._rows)
        elif len(self._rows) < _MAX_ROWS:
            self._rows.append(dict(zip(map(str.lower, self._names), _decode_row(content))))
        return b"", None

    def _judge_rows(self, node: Node, *, is_eof: bool) -> Step:
        """The first row of the user's query decides. Only a session that goes on has to read the others."""
        if not is_eof:
            self._rows = [{}]
            if not self._is_last:
                return b"", None
        outcome = _succeed("the query gives a row", node) if self._rows else NO_ROW._replace(lineage=node.lineage)
        self._is_idle = not self._is_last
        return b"" if self._is_idle else encode_packet(0, _QUIT), outcome

    def _read_error(self, stage: str, content: bytes) -> Outcome:
        """Return the outcome of an error packet."""
        (code,) = struct.unpack_from("<H", content, 1)
        text = content[3:]
        if text.startswith(b"#"):  # the SQL state
            text = text[6:]
        reason = _HINTS.get(code) or make_excerpt(text, 120, self._check.passwd).decode("utf-8", "replace")
        is_bad = code not in _ABOUT_ACCOUNT if stage == "query" else code in _UNFIT
        kind = FailureKind.BAD_RESPONSE if is_bad else FailureKind.NOT_ASKED
        return Outcome(False, f"{stage}: {code} {reason}", kind=kind)


def _succeed(text: str, node: Node) -> Outcome:
    text = f"{text}, but {node.remark}" if node.remark else text
    return Outcome(True, text, is_equal=node.is_equal, is_read_only=node.is_desynced, lineage=node.lineage)
