# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""auth_hmac: a signed trailer after an advertisement, as in keepalived since 2.4.2.

Source: draft-cassen-vrrp-auth-hmac.

28 bytes: type 1, key id, 16 reserved bits, a sequence (seconds, 1/65536 seconds, counter), 16 bytes of HMAC-SHA256.
Signed are a pseudo-header (family, version, VRID, source), the message with its checksum read as zero, and the trailer;
neither the IP header nor the destination. Pure: clock, sequence and replay marks are the caller's.
"""

from __future__ import annotations

import enum
import hashlib
import hmac
import struct
from dataclasses import dataclass

from .packet import Discard

LENGTH = 28
MULTICAST_SENDERS = 4
_HEAD = struct.Struct("!BBHQ")
_SHA256 = 1


class Mode(enum.Enum):
    """Whether adverts without a trailer are accepted, and whether ours have one."""

    ENFORCE = "enforce"
    PERMISSIVE = "permissive"
    RECEIVE_ONLY = "receive-only"


@dataclass(frozen=True)
class Keys:
    """One auth_hmac block. `keys` are (id, 32 to 64 bytes), `active` signs; `window` in seconds, None for monotonic."""

    keys: tuple[tuple[int, bytes], ...]
    active: int
    window: int | None
    mode: Mode = Mode.ENFORCE

    def key(self, number: int) -> bytes | None:
        """The key with that id."""
        return dict(self.keys).get(number)


Marks = tuple[tuple[bytes, int], ...]
"""The highest sequence received from each source, most recent source first."""


def _is_later(one: int, other: int) -> bool:
    """Serial number arithmetic (RFC 1982) over 64 bits."""
    return 0 < (one - other) % (1 << 64) < 1 << 63


def _age(now: float, sequence: int) -> int:
    """Seconds by which our clock is ahead of the sequence's (negative: behind), modulo 32 bits."""
    difference = (int(now) - (sequence >> 32)) % (1 << 32)
    return difference - (1 << 32) if difference >= 1 << 31 else difference


def next_sequence(last: int, now: float, window: int | None) -> int:
    """The next sequence to send; `now` in seconds since the epoch.

    It is taken from the clock, or one more than the last if the clock has not advanced. If the last one is further
    ahead than receivers accept, because the clock was set back, it restarts from the clock. Without a window it never
    does, because then it must always grow.
    """
    clock = (int(now) % (1 << 32)) << 32 | int(now % 1 * 65536) << 16
    if _is_later(clock, last) or (window is not None and -_age(now, last) > window):
        return clock
    return (last + 1) % (1 << 64)


def _signature(key: bytes, message: bytes, head: bytes, version: int, source: bytes) -> bytes:
    pseudo = struct.pack("!BBBB16s", 6 if len(source) == 16 else 4, version, message[1], 0, source)
    signed = pseudo + message[:6] + b"\0\0" + message[8:] + head + bytes(16)
    return hmac.new(key, signed, hashlib.sha256).digest()[:16]


def sign(keys: Keys, message: bytes, version: int, source: bytes, sequence: int) -> bytes:
    """Make the trailer of a message. Raises KeyError if the active key does not exist."""
    key = keys.key(keys.active)
    if key is None:
        raise KeyError(keys.active)
    head = _HEAD.pack(_SHA256, keys.active, 0, sequence)
    return head + _signature(key, message, head, version, source)


def verify(
    keys: Keys, marks: Marks, message: bytes, trailer: bytes, *, version: int, source: bytes, now: float, senders: int
) -> tuple[Discard | None, Marks]:
    """Verify a message: return None if it is authentic and fresh, else the cause, and the new marks. b"": no trailer.

    Marks change only for authentic messages, and at most `senders` are kept, so forged sources cannot displace real
    ones.
    """
    if not trailer:
        return (Discard.HMAC_MISSING if keys.mode is Mode.ENFORCE else None), marks
    kind, number, reserved, sequence = _HEAD.unpack_from(trailer)
    if len(trailer) != LENGTH or kind != _SHA256 or reserved:
        return Discard.HMAC_MALFORMED, marks
    if keys.window is not None and abs(_age(now, sequence)) > keys.window:
        return Discard.HMAC_STALE, marks  # checked first because it is cheap
    key = keys.key(number)
    if key is None:
        return Discard.HMAC_UNKNOWN_KEY, marks
    expected = _signature(key, message, trailer[: _HEAD.size], version, source)
    if not hmac.compare_digest(trailer[_HEAD.size :], expected):
        return Discard.HMAC_INVALID, marks
    last = dict(marks).get(source)
    if last is not None and keys.window is not None and abs(_age(now, last)) > keys.window:
        last = None  # the window already refuses replays of it; the sender restarted after its clock was changed
    if last is not None and not _is_later(sequence, last):
        return Discard.HMAC_REPLAY, marks
    others = tuple(mark for mark in marks if mark[0] != source)
    return None, ((source, sequence), *others)[:senders]
