# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""PGSQL_CHECK: expects an answer from PostgreSQL; can also log in and run a query that must return a row.

PostgreSQL's documentation, chapter "Frontend/Backend Protocol" (version 3.0), "Message Flow" and "Message Formats".
Supported authentication: cleartext, md5, SCRAM-SHA-256. TLS follows an SSLRequest ("SSL Session Encryption").

The client side of SCRAM-SHA-256 without channel binding. RFC 5802, 3 and 5; RFC 7677.
"""

from __future__ import annotations

import base64
import binascii
import hashlib
import hmac
import re
import secrets
import struct
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ...primary_evidence import BYTES, Lineage, Position
from ...system import md5
from ..outcome import NO_ROW, Conversation, Outcome, Step
from ..starttls import Upgradable
from ..tls_settings import Tls, TlsCheck
from .excerpt import make_excerpt

if TYPE_CHECKING:
    from ..endpoint import Endpoint

MAX_ITERATIONS = 100_000
"""The most hash iterations for a check, because a server could request any number."""


class ScramError(Exception):
    """The server's message is invalid, or the server does not know the password."""


class _UnsupportedError(Exception):
    """The server wants a login method that the check lacks."""


class Scram:
    """One exchange: `first`, then `final` on the server's first message, then `verify` on its last."""

    def __init__(self, user: str, password: str, nonce: str) -> None:
        """nonce: printable, without a comma, new for every exchange."""
        name = user.replace("=", "=3D").replace(",", "=2C")
        self._bare = f"n={name},r={nonce}"
        self._password, self._nonce = password, nonce
        self._signature = b""

    def first(self) -> bytes:
        """client-first-message."""
        return octets(f"n,,{self._bare}")

    def final(self, message: bytes) -> bytes:
        """client-final-message for a server-first-message. Raises ScramError."""
        attributes = _attributes(message)
        try:
            nonce, salt, count = attributes["r"], base64.b64decode(attributes["s"], validate=True), int(attributes["i"])
        except (KeyError, ValueError, binascii.Error):
            raise ScramError("no SCRAM message") from None
        if not nonce.startswith(self._nonce) or nonce == self._nonce:
            raise ScramError("another's nonce")
        if not 0 < count <= MAX_ITERATIONS:
            raise ScramError(f"{count} iterations")
        salted = hashlib.pbkdf2_hmac("sha256", octets(self._password), salt, count)
        client_key = _hmac(salted, b"Client Key")
        without_proof = f"c=biws,r={nonce}"
        auth_message = ",".join((self._bare, message.decode("utf-8", "replace"), without_proof)).encode()
        signature = _hmac(hashlib.sha256(client_key).digest(), auth_message)
        proof = bytes(one ^ other for one, other in zip(client_key, signature))
        self._signature = _hmac(_hmac(salted, b"Server Key"), auth_message)
        return octets(f"{without_proof},p={base64.b64encode(proof).decode()}")

    def verify(self, message: bytes) -> None:
        """Verify by the server-final-message that the server knows the password. Raises ScramError."""
        attributes = _attributes(message)
        if "e" in attributes:
            raise ScramError(make_excerpt(octets(attributes["e"]), 120, self._password).decode("utf-8", "replace"))
        try:
            signature = base64.b64decode(attributes.get("v", ""), validate=True)
        except (ValueError, binascii.Error):
            signature = b""
        if not self._signature or not hmac.compare_digest(signature, self._signature):
            raise ScramError("the server does not know the password")


def _hmac(key: bytes, text: bytes) -> bytes:
    return hmac.new(key, text, hashlib.sha256).digest()


def _attributes(message: bytes) -> dict[str, str]:
    parts = message.decode("utf-8", "replace").split(",")
    return {part[0]: part[2:] for part in parts if part[1:2] == "="}


MAX_MESSAGE_SIZE = 1 << 20
"""The longest message in bytes."""

_SSL_REQUEST = struct.pack("!II", 8, 80877103)
_VERSION = 196608
_TERMINATE = b"X\0\0\0\x04"
_OK, _CLEAR, _MD5, _SASL, _SASL_CONTINUE, _SASL_FINAL = 0, 3, 5, 10, 11, 12
_REFUSED_LOGIN = b"28"
"""The class of SQLSTATEs for a wrong password and for the rules of pg_hba.conf."""
_NO_PRIVILEGE = b"42501"
_UNFIT = (b"57", b"58", b"XX")
"""The server starts, shuts down or is damaged. Any other refusal of a login, as by PgBouncer, says nothing of it."""
ROLE_QUERY = (
    "select setting from pg_catalog.pg_settings where name = 'default_transaction_read_only' and setting = 'on'"
    " and source !~ 'user|database';"
    " select concat_ws(' ', system_identifier, case when pg_is_in_recovery()"
    " then concat_ws(' ', 'standby', to_hex((pg_control_checkpoint()).timeline_id),"
    " greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()))"
    " else concat_ws(' ', 'primary', left(pg_walfile_name(pg_current_wal_lsn()), 8),"
    " pg_current_wal_flush_lsn(), pg_last_wal_replay_lsn(), txid_snapshot_xmax(txid_current_snapshot()),"
    " catalog_version_no) end) from pg_control_system()"
)
"""A read-only account or database of the check says nothing about the server. The name of the present WAL file begins
with the timeline, which the control file gets only at the next checkpoint. A standby gets only what is flushed, and
replays all that it has before a promotion. The end of that replay stays until a restart. Reading the snapshot
uses up no transaction ID. No privilege is needed."""
_READ_ONLY = b"on"
_LSN = r"[0-9A-F]{1,8}/[0-9A-F]{1,8}"
_ROLE_ROW = re.compile(
    rf"(-?\d{{1,20}}) (primary|standby) ([0-9A-Fa-f]{{1,8}})(?: ({_LSN}))?(?: ({_LSN}))?"
    r"(?: (\d{1,20})(?: (\d{1,10}))?)?",
    re.ASCII,
)
_GIVES_ROW = Outcome(True, "the query gives a row")


@dataclass(frozen=True)
class PgsqlCheck(TlsCheck):
    """One PGSQL_CHECK. login: None checks only whether PostgreSQL answers; query: must return at least one row.

    asks_role: after that query, it asks whether the server is configured as read-only, and how far its data goes.
    hides_password: the password itself goes only inside TLS.
    """

    endpoint: Endpoint
    login: str | None = None
    passwd: str = ""
    database: str | None = None
    query: str | None = None
    tls: Tls | None = None
    asks_role: bool = False
    hides_password: bool = False
    keeps_session: bool = field(default=False, repr=False)
    name = "PGSQL_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        if self.login is None and (self.tls is None or self.tls.is_optional):
            return _Greeting()
        return _Session(self, self.login or "", secrets.token_urlsafe(18))


class _Greeting(Conversation):
    """Checks without a login: PostgreSQL answers an SSLRequest with one letter."""

    def opened(self) -> Step:
        return _SSL_REQUEST, None

    def received(self, data: bytes) -> Step:
        if data in (b"S", b"N"):
            return b"", Outcome(True, "answers")
        return b"", Outcome(False, f"response is not PostgreSQL's: {data[:40]!r}")


def message(kind: bytes, content: bytes) -> bytes:
    """Encode one message."""
    return kind + struct.pack("!I", len(content) + 4) + content


class _Session(Upgradable):
    __slots__ = ("_awaits_tls", "_buffer", "_check", "_logged_in", "_login", "_nonce", "_rows", "_scram")

    def __init__(self, check: PgsqlCheck, login: str, nonce: str) -> None:
        super().__init__(keeps_session=check.keeps_session)
        self._check, self._login, self._nonce = check, login, nonce
        self._awaits_tls = False
        self._buffer = b""
        self._scram: Scram | None = None
        self._logged_in = False
        self._rows = 0

    def ask_again(self, *, is_last: bool) -> bytes:
        """Repeat the query."""
        self._is_last, self._is_idle, self._rows, self._known_outcome = is_last, False, 0, None
        return message(b"Q", octets(self._check.query or "") + b"\0")

    def _finish(self, outcome: Outcome) -> Step:
        self._is_idle = not self._is_last
        return b"" if self._is_idle else _TERMINATE, outcome

    def opened(self) -> Step:
        """Ask for TLS first, if the check may use it."""
        if self._check.tls is not None and not self.uses_tls:
            self._awaits_tls = True
            return _SSL_REQUEST, None
        return self._start_up()

    def _start_up(self) -> Step:
        if self._check.login is None:
            return b"", Outcome(True, "answers with TLS")
        words = ("user", self._login, "database", self._check.database or self._login, "application_name", "lvs-agent")
        content = struct.pack("!I", _VERSION) + b"".join(octets(word) + b"\0" for word in words) + b"\0"
        return struct.pack("!I", len(content) + 4) + content, None

    def received(self, data: bytes) -> Step:
        """Part of an answer."""
        if self._awaits_tls:
            return self._negotiate_tls(data)
        self._buffer += data
        reply = b""
        while len(self._buffer) >= 5:
            (size,) = struct.unpack_from("!I", self._buffer, 1)
            if not 4 <= size <= MAX_MESSAGE_SIZE:
                excerpt = make_excerpt(self._buffer, 40, self._check.passwd)
                return b"", Outcome(False, f"response is not PostgreSQL's: {excerpt!r}")
            if len(self._buffer) < size + 1:
                break
            kind, content = self._buffer[:1], self._buffer[5 : size + 1]
            self._buffer = self._buffer[size + 1 :]
            try:
                more, outcome = self._message(kind, content)
            except (_UnsupportedError, md5.Unavailable) as error:
                more, outcome = b"", self._refuse_login(f"login: {error}")
            except (ScramError, struct.error) as error:
                more, outcome = b"", Outcome(False, f"login: {error}")
            reply += more
            if outcome is not None:
                return reply, outcome
        return reply, None

    def _negotiate_tls(self, data: bytes) -> Step:
        """Handle the response to the SSLRequest. Only a single letter is valid: more bytes could be an attacker's."""
        self._awaits_tls = False
        if data == b"S":
            self.uses_tls = True
            return b"", None
        if data.startswith(b"E"):  # a server that cannot fork, or a proxy that does not know the request
            return b"", Outcome(False, "TLS: the server responds to the request with an error", may_be_tls=True)
        if data != b"N":  # a proxy may also take the request for a login
            excerpt = make_excerpt(data, 40, self._check.passwd)
            return b"", Outcome(False, f"response is not PostgreSQL's: {excerpt!r}", may_be_tls=True)
        if self._check.tls is not None and not self._check.tls.is_optional:
            return b"", Outcome(False, "TLS: the server does not offer it", kind=FailureKind.NOT_ASKED)
        return self._start_up()

    def _refuse_login(self, text: str) -> Outcome:
        """pg_hba.conf can have another rule for a connection without TLS."""
        return Outcome(False, text, kind=FailureKind.NOT_ASKED, may_be_tls=self.uses_tls)

    def _read_error(self, content: bytes) -> Outcome:
        """Return the outcome of an ErrorResponse."""
        fields = {part[:1]: part[1:] for part in content.split(b"\0") if part}
        words, state = fields.get(b"M", b"error"), fields.get(b"C", b"")
        if state == _NO_PRIVILEGE and b"D" in fields:  # only the detail names the privilege
            words += b": " + fields[b"D"]
        reason = make_excerpt(words, 120, self._check.passwd).decode("utf-8", "replace")
        text = f"{'query' if self._logged_in else 'login'}: {reason}"
        if state.startswith(_REFUSED_LOGIN) and not self._logged_in:
            return self._refuse_login(text)
        is_bad = state != _NO_PRIVILEGE if self._logged_in else state.startswith(_UNFIT)
        return Outcome(False, text, kind=FailureKind.BAD_RESPONSE if is_bad else FailureKind.NOT_ASKED)

    def _message(self, kind: bytes, content: bytes) -> Step:
        if self._known_outcome is not None:
            if kind == b"D":
                self._known_outcome = _add_role(self._known_outcome, content[6:])
            if kind == b"Z":
                return self._finish(self._known_outcome)
            return (_TERMINATE, self._known_outcome) if kind == b"E" else (b"", None)
        if kind == b"E":
            return b"", self._read_error(content)
        if kind == b"R":
            return self._authenticate(content), None
        if kind == b"D":
            self._rows += 1
        return self._on_ready() if kind == b"Z" else (b"", None)

    def _on_ready(self) -> Step:
        query = self._check.query
        if query is None:
            return _TERMINATE, Outcome(True, "accepts the login")
        if not self._logged_in:
            self._logged_in = True
            return message(b"Q", octets(query) + b"\0"), None
        outcome = _GIVES_ROW if self._rows else NO_ROW
        if not self._check.asks_role:
            return self._finish(outcome)
        self._known_outcome = outcome
        return message(b"Q", ROLE_QUERY.encode() + b"\0"), None

    def _authenticate(self, content: bytes) -> bytes:
        (method,) = struct.unpack_from("!I", content)
        rest, passwd = content[4:], self._check.passwd
        if method == _OK:
            return b""
        if method == _CLEAR:
            if self._check.hides_password and not self.uses_tls:
                raise _UnsupportedError("the server wants the password in clear text; repair TLS, or write `tls off`")
            return message(b"p", octets(passwd) + b"\0")
        if method == _MD5:
            md5.require("the server's login method")
            inner = hashlib.md5(octets(f"{passwd}{self._login}"), usedforsecurity=False).hexdigest()
            return message(
                b"p",
                b"md5" + hashlib.md5(octets(inner) + rest[:4], usedforsecurity=False).hexdigest().encode() + b"\0",
            )
        if method == _SASL and b"SCRAM-SHA-256" in rest.split(b"\0"):
            # PostgreSQL takes the user from the start-up message and ignores the name in SCRAM.
            self._scram = Scram("", _normalise(passwd), self._nonce)
            first = self._scram.first()
            return message(b"p", b"SCRAM-SHA-256\0" + struct.pack("!I", len(first)) + first)
        if method == _SASL_CONTINUE and self._scram is not None:
            return message(b"p", self._scram.final(rest))
        if method == _SASL_FINAL and self._scram is not None:
            self._scram.verify(rest)
            return b""
        raise _UnsupportedError(
            f"the server requires authentication method {method}, which this check does not support"
        )


def _add_role(outcome: Outcome, value: bytes) -> Outcome:
    """Return the outcome of the user's query with a row of ROLE_QUERY."""
    if value == _READ_ONLY and outcome.ok:
        return outcome._replace(text="the query gives a row, but the server is read-only", is_read_only=True)
    match = _ROLE_ROW.fullmatch(value.decode("latin-1"))
    if match is None or outcome.ok is (match[2] == "standby"):  # the user's query may ask for a standby
        return outcome
    system, timeline = match[1], int(match[3], 16)
    name, position, replayed = f"{system}/{timeline}", _read_lsn(system, match[4]), _read_lsn(system, match[5])
    if not outcome.ok:
        return outcome._replace(lineage=Lineage(sources=(name,), position=position))
    if position is not None and match[6] is not None:
        position = position._replace(commits=int(match[6]), version=int(match[7] or 0))
    lineage = Lineage(name, system=system, timeline=timeline, position=position, inherited=replayed)
    return outcome._replace(lineage=lineage)


def _read_lsn(system: str, text: str | None) -> Position | None:
    if text is None:
        return None
    high, low = (int(half, 16) for half in text.split("/"))
    return Position(((system, high << 32 | low),), BYTES, text)


def _normalise(passwd: str) -> str:
    if passwd.isascii():
        return passwd
    from .saslprep import prepare_password  # noqa: PLC0415 - Unicode's tables take memory, and few passwords need them

    return prepare_password(passwd)
