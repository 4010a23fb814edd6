# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodes and decodes BFD Control packets (RFC 5880 section 4.1) without authentication. Intervals are in
microseconds.
"""

from __future__ import annotations

import enum
import struct
from dataclasses import dataclass

from ansible_collections.lvs.cluster.plugins.module_utils.network import BFD_MULTIHOP_PORT, BFD_PORT

PORT, MULTIHOP_PORT = BFD_PORT, BFD_MULTIHOP_PORT
_FORM = struct.Struct("!BBBBIIIII")
_POLL, _FINAL, _AUTH, _MULTIPOINT = 0x20, 0x10, 0x04, 0x01


class State(enum.IntEnum):
    """RFC 5880 4.1."""

    ADMIN_DOWN = 0
    DOWN = 1
    INIT = 2
    UP = 3


@dataclass(frozen=True)
class Control:
    """One Control packet. `tx` and `rx` are the desired intervals."""

    state: State
    my_discriminator: int
    your_discriminator: int
    tx: int
    rx: int
    multiplier: int
    diagnostic: int = 0
    poll: bool = False
    final: bool = False

    def encode(self) -> bytes:
        """The packet's 24 bytes."""
        flags = self.state << 6 | _POLL * self.poll | _FINAL * self.final
        head = 1 << 5 | self.diagnostic, flags, self.multiplier, _FORM.size
        return _FORM.pack(*head, self.my_discriminator, self.your_discriminator, self.tx, self.rx, 0)


def decode(data: bytes) -> Control | None:
    """Decode a packet; None for one that RFC 5880 6.8.6 discards before selecting the session."""
    if len(data) < _FORM.size:
        return None
    first, flags, multiplier, length, my_discriminator, your_discriminator, tx, rx, _echo = _FORM.unpack_from(data)
    if first >> 5 != 1 or not _FORM.size <= length <= len(data) or flags & (_AUTH | _MULTIPOINT):
        return None
    state = State(flags >> 6)
    if (
        not multiplier
        or not my_discriminator
        or (not your_discriminator and state not in (State.DOWN, State.ADMIN_DOWN))
    ):
        return None
    return Control(
        state,
        my_discriminator,
        your_discriminator,
        tx,
        rx,
        multiplier,
        first & 31,
        bool(flags & _POLL),
        bool(flags & _FINAL),
    )
