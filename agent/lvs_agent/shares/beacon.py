# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The frame that each director sends to the shared MAC address about once a second. Pure.

It takes the way of the clients' frames and needs neither the link nor its key. So it shows whether the switch delivers
those frames, and who else accepts clients. It is not authenticated, and therefore can only keep a director from
sharing, never give it clients.
"""

from __future__ import annotations

import struct
from dataclasses import dataclass

ETHERTYPE = 0x88B5
"""For local experiments (IEEE 802)."""
_PAYLOAD = struct.Struct("!16s???45s")


@dataclass(frozen=True)
class Beacon:
    """address: the shared one; name: the sender's on the link; claims: it accepts clients, or may at any moment."""

    address: str
    name: str = ""
    claims: bool = False
    master: bool = False
    has_key: bool = False


def encode(beacon: Beacon) -> bytes:
    """The frame's payload."""
    return _PAYLOAD.pack(beacon.address.encode(), beacon.claims, beacon.master, beacon.has_key, beacon.name.encode())


def decode(payload: bytes) -> Beacon:
    """Read any payload; missing bytes count as zeros."""
    address, claims, master, has_key, name = _PAYLOAD.unpack_from(payload.ljust(_PAYLOAD.size, b"\0"))
    return Beacon(_decode_text(address), _decode_text(name), claims, master, has_key)


def _decode_text(field: bytes) -> str:
    return field.rstrip(b"\0").decode("ascii", "replace")
