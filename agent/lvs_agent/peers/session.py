# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The protocol between two directors: messages authenticated by a shared key, not encrypted. Pure.

Each side starts with an opening of 64 bytes: a protocol word, its name and a new random number. The connection's key is
derived from both openings and the shared key, so messages of other connections are invalid in it. A message consists of
its length, its bytes and an HMAC-SHA256 over direction, message number and bytes. If a message was changed, repeated,
dropped or reflected, the connection is closed.
"""

from __future__ import annotations

import hmac
import struct

WORD = b"lvs-agent peer 1"
NAME = 16
"""The length of a process's random name, by which it detects a connection to itself."""
NUMBER = 32
OPENING = len(WORD) + NAME + NUMBER
LONGEST = 64 * 1024
"""The longest message in bytes."""
LONGEST_UNPROVED = 4096
"""The longest first message in bytes, before the peer is authenticated."""

_LENGTH = struct.Struct("!I")
_HEAD = struct.Struct("!cQ")
_TAG = 32


class RefusedError(ValueError):
    """The data is not authentic or not in order; the connection must be closed."""


def opening(name: bytes, number: bytes) -> bytes:
    """The first bytes of one side. name: NAME bytes; number: NUMBER random bytes, only for this connection."""
    if (len(name), len(number)) != (NAME, NUMBER):
        raise ValueError("a name or number of another length")
    return WORD + name + number


class Session:
    """One side of a connection. `caller`: whether it opened the connection."""

    def __init__(self, key: bytes, ours: bytes, *, caller: bool) -> None:
        """ours: our opening, which is sent before anything else."""
        self.proved = False
        """Whether the peer is authenticated."""
        self._key, self._ours, self._caller = key, ours, caller
        self._secret = b""
        self._inbox = bytearray()
        self._sent = self._received = 0

    @property
    def open(self) -> bool:
        """Whether the peer's opening has arrived, which `seal` needs."""
        return bool(self._secret)

    def seal(self, body: bytes) -> bytes:
        """Encode and sign a message."""
        if not self._secret:
            raise ValueError("nothing can be sealed before the other side has opened")
        if len(body) > LONGEST:
            raise ValueError(f"a message of {len(body)} bytes")
        self._sent += 1
        return _LENGTH.pack(len(body)) + body + self._tag(self._caller, self._sent, body)

    def receive(self, data: bytes) -> list[bytes]:
        """Add received data and return the complete messages. Raises RefusedError if the connection must be closed."""
        self._inbox += data
        if not self._secret:
            if not WORD.startswith(bytes(self._inbox[: len(WORD)])):
                raise RefusedError("it does not speak the peer link protocol")
            if len(self._inbox) < OPENING:
                return []
            self._derive_key(bytes(self._inbox[:OPENING]))
            del self._inbox[:OPENING]
        bodies: list[bytes] = []
        while len(self._inbox) >= _LENGTH.size:
            (size,) = _LENGTH.unpack_from(self._inbox)
            if size > (LONGEST if self.proved else LONGEST_UNPROVED):
                raise RefusedError(
                    "a message exceeds the size limit" if self.proved else "it does not have the same peer_key"
                )
            end = _LENGTH.size + size + _TAG
            if len(self._inbox) < end:
                break
            body = bytes(self._inbox[_LENGTH.size : _LENGTH.size + size])
            self._received += 1
            if not hmac.compare_digest(
                self._tag(not self._caller, self._received, body), bytes(self._inbox[end - _TAG : end])
            ):
                raise RefusedError(
                    "a message was altered in transit" if self.proved else "it does not have the same peer_key"
                )
            self.proved = True
            del self._inbox[:end]
            bodies.append(body)
        return bodies

    def _derive_key(self, theirs: bytes) -> None:
        name = slice(len(WORD), len(WORD) + NAME)
        if theirs[name] == self._ours[name]:
            raise RefusedError("that is this director's own address; remove the `peer` line")
        both = self._ours + theirs if self._caller else theirs + self._ours
        self._secret = hmac.digest(self._key, both, "sha256")

    def _tag(self, caller: bool, number: int, body: bytes) -> bytes:
        return hmac.digest(self._secret, _HEAD.pack(b"c" if caller else b"a", number) + body, "sha256")
