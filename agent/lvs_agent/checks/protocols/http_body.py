# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the body of an HTTP/1 response and its end, and decodes chunks. RFC 9112, 6.3, 7.1 and 8."""

from __future__ import annotations

import re

MAX_LINE_SIZE = 65536
"""The longest line with the size of a chunk, in bytes."""

_FRAMING_FIELD = re.compile(rb"\n(content-length|transfer-encoding):(.*(?:\n[ \t].*)*)")
_LENGTH = re.compile(rb"0*([0-9]{1,18})")
_CHUNK_SIZE = re.compile(rb"([0-9a-fA-F]+)[ \t]*(?:;.*)?")
_INCOMPLETE = "the body is incomplete"


class Body:
    """A body that ends with the connection."""

    is_complete = False
    """Whether the end is known to have arrived."""

    def decode(self, data: bytes) -> bytes:
        """Take received bytes, and return the content among them."""
        return data

    def find_fault(self) -> str:
        """Return what is wrong with the body if nothing more arrives, or ''."""
        return ""


class _SizedBody(Body):
    def __init__(self, length: int) -> None:
        self._remaining = length
        self.is_complete = length == 0

    def decode(self, data: bytes) -> bytes:
        content = data[: self._remaining]
        self._remaining -= len(content)
        self.is_complete = self._remaining == 0
        return content

    def find_fault(self) -> str:
        return "" if self.is_complete else _INCOMPLETE


class _ChunkedBody(Body):
    """Complete with the chunk of size 0; the trailer is ignored."""

    def __init__(self) -> None:
        self._partial_line = b""
        self._remaining = 0
        self._in_chunk = False
        self._is_malformed = False

    def decode(self, data: bytes) -> bytes:
        data = self._partial_line + data
        self._partial_line = b""
        parts = []
        offset = 0
        while offset < len(data) and not (self.is_complete or self._is_malformed):
            if self._remaining:
                part = data[offset : offset + self._remaining]
                parts.append(part)
                offset += len(part)
                self._remaining -= len(part)
                continue
            end = data.find(b"\n", offset, offset + MAX_LINE_SIZE)
            if end < 0:
                self._partial_line = data[offset:]
                self._is_malformed = len(self._partial_line) >= MAX_LINE_SIZE
                break
            self._read_line(data[offset:end].strip())
            offset = end + 1
        return b"".join(parts)

    def _read_line(self, line: bytes) -> None:
        """Read the line end after the data of a chunk, or the size of the next chunk."""
        size = _CHUNK_SIZE.fullmatch(line)
        if self._in_chunk:
            self._is_malformed = bool(line)
            self._in_chunk = False
        elif size is None:
            self._is_malformed = True
        else:
            self._remaining = int(size[1], 16)
            self.is_complete = self._remaining == 0
            self._in_chunk = True

    def find_fault(self) -> str:
        if self._is_malformed:
            return "a chunk is malformed"
        return "" if self.is_complete else _INCOMPLETE


def choose_body(method: str, status: int, header: bytes) -> Body:
    """Return the decoder for what follows a header. An invalid length counts as none, as in keepalived."""
    if method == "HEAD" or status in (204, 304):
        return _SizedBody(0)
    codings: list[bytes] = []
    lengths: set[int | None] = set()
    for name, value in _FRAMING_FIELD.findall(header.lower()):
        items = value.replace(b",", b" ").split()
        if name == b"transfer-encoding":
            codings += items
        else:
            lengths.update(map(_parse_length, items))
    if codings:
        return _ChunkedBody() if codings[-1] == b"chunked" else Body()
    length = lengths.pop() if len(lengths) == 1 else None
    return Body() if length is None else _SizedBody(length)


def _parse_length(text: bytes) -> int | None:
    digits = _LENGTH.fullmatch(text)
    return int(digits[1]) if digits else None
