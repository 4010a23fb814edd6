# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One request over HTTP/2 (RFC 9113), by the library h2. Import this file only when a check needs it."""

from __future__ import annotations

import logging
import re
from collections.abc import Sequence
from typing import Protocol

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from h2 import events
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.exceptions import H2Error
from h2.settings import SettingCodes, Settings

from ..outcome import Conversation, Outcome, Step

logging.getLogger("hpack").setLevel(logging.WARNING)  # its debug lines have the values of headers

Fields = Sequence[tuple[bytes, bytes]]

_FRAME_HEADER_SIZE = 9
_MAX_FRAME_SIZE = 16384
_HEADERS, _SETTINGS, _GOAWAY, _CONTINUATION = 1, 4, 7, 9
_MAX_INTEGER_SIZE = 1024
_LONG_INTEGER = re.compile(rb"(?<![\x80-\xff])[\x80-\xff]{%d}" % _MAX_INTEGER_SIZE)
"""Bytes that continue an integer (RFC 7541, 5.1), for which hpack 4.1 needs quadratic time (CVE-2026-59980)."""
_STREAM = 1
_OUR_SETTINGS = {SettingCodes.ENABLE_PUSH: 0, SettingCodes.MAX_HEADER_LIST_SIZE: 65536}
_FIELD_NAME = re.compile(rb"[!-9;-@\[-~]+")
_FORBIDDEN_IN_VALUE = re.compile(rb"[\0\r\n]")
_CONNECTION_FIELDS = (b"connection", b"keep-alive", b"proxy-connection", b"transfer-encoding", b"upgrade")


class Response(Protocol):
    """Collects and evaluates the answer."""

    def add_body(self, data: bytes) -> None:
        """Take part of the body."""

    def evaluate(self, fields: dict[bytes, bytes]) -> Outcome:
        """The answer is complete. fields: its header and trailer."""


class Http2Conversation(Conversation):
    """Sends one request with the connection's preface, and ends when its stream has ended."""

    __slots__ = ("_body", "_buffer", "_connection", "_fields", "_greeted", "_header_end", "_request", "_response")

    def __init__(self, request: Fields, body: bytes, response: Response) -> None:
        self._request, self._body, self._response = request, body, response
        self._connection = H2Connection(H2Configuration(client_side=True, validate_inbound_headers=False))
        self._connection.local_settings = Settings(client=True, initial_values=_OUR_SETTINGS)
        self._buffer = self._header_end = b""
        self._fields: dict[bytes, bytes] = {}
        self._greeted = False

    @property
    def has_total_timeout(self) -> bool:
        """Always: a server whose application hangs can still send pings."""
        return True

    def opened(self) -> Step:
        """Send the request."""
        connection = self._connection
        try:
            connection.initiate_connection()
            connection.send_headers(_STREAM, self._request, end_stream=not self._body)
            if self._body:
                connection.send_data(_STREAM, self._body, end_stream=True)
        except H2Error as error:  # its text may have the value of a header
            return b"", Outcome(
                False, f"the HTTP/2 request cannot be sent: {type(error).__name__}", kind=FailureKind.NOT_ASKED
            )
        return connection.data_to_send(), None

    def received(self, data: bytes) -> Step:
        """Handle the complete frames so far."""
        self._buffer += data
        try:
            outcome = self._read_frames()
            if outcome is not None:
                self._connection.close_connection()
        except (H2Error, ValueError) as error:  # ValueError: a field that should be a number
            reason = str(error).partition(":")[0][:80]  # what follows may quote the value of a header
            outcome = Outcome(False, f"response is not valid HTTP/2: {type(error).__name__} ({reason})")
        return self._connection.data_to_send(), outcome

    def ended(self) -> Outcome:
        """The server closed the connection before the stream."""
        return Outcome(False, "closed before the end of the response" if self._greeted else "closed without a response")

    def _read_frames(self) -> Outcome | None:
        """Pass the frames on one by one (4.1), but not a GOAWAY that promises our answer (6.8): h2 would refuse all
        that follows it, and nginx sends it first if `keepalive_timeout` is 0.
        """
        buffer, start = self._buffer, 0
        while len(buffer) - start >= _FRAME_HEADER_SIZE:
            size, kind = int.from_bytes(buffer[start : start + 3], "big"), buffer[start + 3]
            if size > _MAX_FRAME_SIZE or not (self._greeted or kind in (_SETTINGS, _GOAWAY)):
                return Outcome(False, "response is not HTTP/2")
            end = start + _FRAME_HEADER_SIZE + size
            if end > len(buffer):
                break
            frame, start, self._greeted = buffer[start:end], end, True
            if kind == _GOAWAY and size >= 8 and any(frame[9:13]) and not any(frame[13:17]):
                continue
            if kind in (_HEADERS, _CONTINUATION):
                self._header_end = self._header_end[-_MAX_INTEGER_SIZE:] + frame[_FRAME_HEADER_SIZE:]
                if _LONG_INTEGER.search(self._header_end):
                    return Outcome(False, "response is not valid HTTP/2: its header has an endless number")
            for event in self._connection.receive_data(frame):
                outcome = self._handle(event)
                if outcome is not None:
                    return outcome
        self._buffer = buffer[start:]
        return None

    def _handle(self, event: object) -> Outcome | None:
        if isinstance(event, (events.ResponseReceived, events.TrailersReceived)):
            fields = [(name, value.strip(b" \t")) for name, value in event.headers]
            fault = _find_malformed_field(fields, is_trailer=isinstance(event, events.TrailersReceived))
            if fault:
                return Outcome(False, f"response is not valid HTTP/2: {fault}")
            self._fields.update(fields)
        elif isinstance(event, events.DataReceived):
            self._response.add_body(event.data)
            self._connection.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
        elif isinstance(event, events.StreamEnded):
            return self._response.evaluate(self._fields)
        elif isinstance(event, (events.StreamReset, events.ConnectionTerminated)):
            return Outcome(False, f"HTTP/2 request refused: {getattr(event.error_code, 'name', event.error_code)}")
        return None


def _find_malformed_field(fields: Fields, *, is_trailer: bool) -> str:
    """Return why clients refuse a header or trailer (8.2 and 8.3), or ''.

    h2's own validation also refuses a space at the end of a value, which curl accepts, and its errors quote values.
    """
    if not is_trailer:
        if not fields or fields[0][0] != b":status" or not fields[0][1].isdigit():
            return "the header does not begin with a status code"
        fields = fields[1:]
    for name, value in fields:
        subject = f"the field {name[:40].decode('latin-1')!a}"
        if name.startswith(b":") or name in _CONNECTION_FIELDS:
            return f"{subject} is not allowed"
        if not _FIELD_NAME.fullmatch(name):
            return f"{subject} has an invalid name"
        if _FORBIDDEN_IN_VALUE.search(value):
            return f"{subject} has a line break or NUL"
    return ""
