# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses an HTTP/1.1 response in parts: its status, its end, and the name of the server. No sockets.

It supports the parts of RFC 9112 that a probe needs: status line, Content-Length, chunked coding and Connection: close.
"""

from __future__ import annotations

import re

MAX_RESPONSE_SIZE = 262144
"""The largest size in octets of a response that a probe reads."""
_STATUS = re.compile(rb"HTTP/1\.[01] ([1-5][0-9][0-9])")


class ResponseError(Exception):
    """The data is not an HTTP response, or it is too long."""


class Response:
    """A response that gets its bytes from `feed`. `status` is set when the status line has arrived."""

    def __init__(self) -> None:
        self._data = b""
        self._head: bytes | None = None
        self.status: int | None = None

    def feed(self, data: bytes) -> None:
        """Add bytes from the connection. Raises ResponseError."""
        self._data += data
        if len(self._data) > MAX_RESPONSE_SIZE:
            raise ResponseError("longer than a probe reads")
        if self.status is None and (b"\n" in self._data or len(self._data) > 64):
            match = _STATUS.match(self._data)
            if not match:
                raise ResponseError("not HTTP")
            self.status = int(match.group(1))
        if self._head is None and b"\r\n\r\n" in self._data:
            self._head, _end, self._data = self._data.partition(b"\r\n\r\n")

    def header(self, name: str) -> str | None:
        """The value of a header. None if it is missing, or if the headers are not complete yet."""
        if self._head is None:
            return None
        for text in self._head.split(b"\r\n")[1:]:
            key, _colon, value = text.partition(b":")
            if key.strip().lower() == name.lower().encode():
                return value.strip().decode("latin-1")
        return None

    @property
    def complete(self) -> bool:
        """Whether the whole response has arrived, as far as its headers show."""
        if self._head is None:
            return False
        length = self.header("content-length")
        if length is not None and length.isdigit():
            return len(self._data) >= int(length)
        if (self.header("transfer-encoding") or "").lower() == "chunked":
            return self._data.endswith(b"0\r\n\r\n")
        return self.status in (204, 304)

    @property
    def closes(self) -> bool:
        """Whether the server closes the connection after this response."""
        return (self.header("connection") or "").lower() == "close"

    def name(self, header: str) -> str:
        """The name of the server: the value of `header`, or the first line of the body. At most 40 characters."""
        if header:
            return (self.header(header) or "")[:40]
        lines = self._data.decode("latin-1").splitlines()
        text = lines[0].strip()[:40] if lines else ""
        return text if text.isprintable() and "<" not in text else ""
