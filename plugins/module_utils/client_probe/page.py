# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the status and the end of the response to a GET (RFC 9112, 6.3 and 7.1), and keeps none of its body; pure."""

from __future__ import annotations

import re
from collections.abc import Generator

MAX_SIZE = 1 << 20
"""Bytes after which a response counts as complete, so that a download or a stream does not load the servers."""
MAX_LINE_LENGTH = 65536
_STATUS = re.compile(rb"HTTP/\d\.\d +([1-9]\d\d)")
_WITHOUT_BODY = (204, 304)


class PageError(Exception):
    """The response is not valid. The message quotes nothing of it."""


class PageReader:
    """Takes a response in parts.

    status: the final one, or 0 before it has come.
    size: the bytes so far.
    ends_at_close: the head is complete, and gives no length.
    """

    def __init__(self) -> None:
        self.status = 0
        self.size = 0
        self.ends_at_close = False
        self.is_complete = False
        self._unread = bytearray()
        self._steps = self._read_response()

    def feed(self, data: bytes) -> None:
        """Take the next bytes. Raises PageError."""
        self.size += len(data)
        self._unread += data
        next(self._steps, None)
        if self.status and self.size >= MAX_SIZE:
            self.is_complete = True

    def _read_response(self) -> Generator[None, None, None]:
        """Yields when it needs more bytes."""
        fields: dict[bytes, bytes] = {}
        while not self.status:
            fields = yield from self._read_head()
        if self.status not in _WITHOUT_BODY:
            yield from self._read_body(fields)
        self.is_complete = True

    def _read_head(self) -> Generator[None, None, dict[bytes, bytes]]:
        status = _STATUS.match((yield from self._read_line()))
        if not status:
            raise PageError("the response is not HTTP")
        if int(status[1]) >= 200:
            self.status = int(status[1])
        fields = {}
        while line := (yield from self._read_line()):
            name, _colon, value = line.lower().partition(b":")
            fields[name] = value.strip()
        return fields

    def _read_body(self, fields: dict[bytes, bytes]) -> Generator[None, None, None]:
        if fields.get(b"transfer-encoding", b"").endswith(b"chunked"):
            while size := _parse_length((yield from self._read_line()).partition(b";")[0], 16):
                yield from self._skip(size)
                if (yield from self._read_line()):
                    raise PageError("a chunk of the response is longer than it says")
        elif b"content-length" in fields:
            yield from self._skip(_parse_length(fields[b"content-length"].partition(b",")[0], 10))
        else:
            self.ends_at_close = True
            yield from self._skip(MAX_SIZE)

    def _read_line(self) -> Generator[None, None, bytes]:
        while (end := self._unread.find(b"\n")) < 0:
            if len(self._unread) > MAX_LINE_LENGTH:
                raise PageError("the response is not HTTP")
            yield
        line = bytes(self._unread[:end])
        del self._unread[: end + 1]
        return line.rstrip(b"\r")

    def _skip(self, size: int) -> Generator[None, None, None]:
        while size > len(self._unread):
            size -= len(self._unread)
            self._unread.clear()
            yield
        del self._unread[:size]


def _parse_length(text: bytes, base: int) -> int:
    if not re.fullmatch(rb"[0-9]{1,20}" if base == 10 else rb"[0-9a-fA-F]{1,20}", text.strip()):
        raise PageError("the response has an invalid length")
    return int(text, base)
