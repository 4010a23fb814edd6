# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the status and the end of the response to a GET (RFC 9112, 6.3 and 7.1), for all probes and drills; pure.

The health checks have their own reader, because they must accept exactly what keepalived accepts.
"""

from __future__ import annotations

import re
from collections.abc import Generator

MAX_SIZE = 1 << 20
"""Bytes after which a response counts as complete, so that a download or a stream does not load the servers."""
MAX_LINE_LENGTH = 65536
BODY_START_SIZE = 256
_STATUS = re.compile(rb"HTTP/(\d\.\d) +([1-9]\d\d)")
_NOT_HTTP = "the response is not HTTP"
_WITHOUT_BODY = (204, 304)


class PageError(Exception):
    """The response is not valid. The message quotes nothing of it."""


class PageReader:
    """Takes a response in parts.

    status: the final one, or 0 before it has come.
    fields: the header fields, by their names in lower case.
    body_start: the first bytes of the body, without the framing of chunks. The rest is not kept.
    size: the bytes so far.
    ends_at_close: the head is complete, and gives no length.
    is_complete: the whole body has come, or MAX_SIZE bytes.
    has_ended: the last byte has come, so the connection is ready for another request.
    """

    def __init__(self) -> None:
        self.status = 0
        self.fields: dict[bytes, bytes] = {}
        self.body_start = b""
        self.size = 0
        self.ends_at_close = False
        self.is_complete = False
        self.has_ended = False
        self._version = b""
        self._unread = bytearray()
        self._steps = self._read_response()

    @property
    def closes_connection(self) -> bool:
        """Whether the server closes the connection after this response (RFC 9112, 9.3)."""
        options = [option.strip() for option in self.fields.get(b"connection", b"").lower().split(b",")]
        if self.ends_at_close or b"close" in options:
            return True
        return self._version == b"1.0" and b"keep-alive" not in options

    def feed(self, data: bytes) -> None:
        """Take the next bytes. Raises PageError."""
        self.size += len(data)
        self._unread += data
        next(self._steps, None)
        if self.size >= MAX_SIZE:
            if not self.status:
                raise PageError(_NOT_HTTP)
            self.is_complete = True

    def feed_eof(self) -> None:
        """The server has closed the connection, without a reset."""
        if self.ends_at_close:
            self.is_complete = self.has_ended = True

    def _read_response(self) -> Generator[None, None, None]:
        """Yields when it needs more bytes."""
        while not self.status:
            yield from self._read_status()
            self.fields = yield from self._read_fields()
        if self.status not in _WITHOUT_BODY:
            yield from self._read_body()
        self.is_complete = self.has_ended = True

    def _read_status(self) -> Generator[None, None, None]:
        # Another protocol may never send the end of a line.
        while b"HTTP/".startswith(self._unread):
            yield
        if not self._unread.startswith(b"HTTP/"):
            raise PageError(_NOT_HTTP)
        match = _STATUS.match((yield from self._read_line()))
        if not match:
            raise PageError(_NOT_HTTP)
        if int(match[2]) >= 200:
            self._version, self.status = match[1], int(match[2])

    def _read_fields(self) -> Generator[None, None, dict[bytes, bytes]]:
        fields = {}
        size = 0
        while line := (yield from self._read_line()):
            size += len(line)
            if size > MAX_SIZE:
                raise PageError(_NOT_HTTP)
            name, _colon, value = line.partition(b":")
            fields[name.strip().lower()] = value.strip()
        return fields

    def _read_body(self) -> Generator[None, None, None]:
        if self.fields.get(b"transfer-encoding", b"").lower().endswith(b"chunked"):
            yield from self._read_chunks()
        elif b"content-length" in self.fields:
            yield from self._read_content(_parse_length(self.fields[b"content-length"].partition(b",")[0], 10))
        else:
            self.ends_at_close = True
            yield from self._read_content(MAX_SIZE)

    def _read_chunks(self) -> Generator[None, None, None]:
        while size := _parse_length((yield from self._read_line()).partition(b";")[0], 16):
            yield from self._read_content(size)
            if (yield from self._read_line()):
                raise PageError("a chunk of the response is longer than its declared size")
        self.is_complete = True
        yield from self._read_fields()  # the trailer

    def _read_line(self) -> Generator[None, None, bytes]:
        while (end := self._unread.find(b"\n")) < 0:
            if len(self._unread) > MAX_LINE_LENGTH:
                raise PageError(_NOT_HTTP)
            yield
        line = bytes(self._unread[:end])
        del self._unread[: end + 1]
        return line.rstrip(b"\r")

    def _read_content(self, size: int) -> Generator[None, None, None]:
        while size:
            while not self._unread:
                yield
            part = self._unread[:size]
            del self._unread[:size]
            self.body_start += part[: BODY_START_SIZE - len(self.body_start)]
            size -= len(part)


def _parse_length(text: bytes, base: int) -> int:
    if not re.fullmatch(rb"[0-9]{1,20}" if base == 10 else rb"[0-9a-fA-F]{1,20}", text.strip()):
        raise PageError("the response has an invalid length")
    return int(text, base)
