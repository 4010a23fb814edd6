# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""MD5 for protocols that prescribe it. FIPS mode allows it only with `usedforsecurity=False`, and never in `hmac`."""

from __future__ import annotations

import hashlib

_BLOCK_SIZE = 64
_INNER_PAD, _OUTER_PAD = (bytes(octet ^ pad for octet in range(256)) for pad in (0x36, 0x5C))


def digest(data: bytes) -> bytes:
    """The MD5 of the data. Raises ValueError where the system has none."""
    return hashlib.md5(data, usedforsecurity=False).digest()


def hmac(key: bytes, data: bytes) -> bytes:
    """HMAC-MD5 (RFC 2104)."""
    block = (digest(key) if len(key) > _BLOCK_SIZE else key).ljust(_BLOCK_SIZE, b"\0")
    return digest(block.translate(_OUTER_PAD) + digest(block.translate(_INNER_PAD) + data))


class Unavailable(ValueError):  # noqa: N818 - reads well in `raise` and `except`
    """The system does not compute MD5 at all."""

    def __init__(self, purpose: str) -> None:
        super().__init__(f"{purpose} needs MD5, which this system refuses (FIPS mode)")
        self.purpose = purpose


def is_available() -> bool:
    """Whether this system computes MD5."""
    try:
        digest(b"")
    except ValueError:
        return False
    return True


def require(purpose: str) -> None:
    """Raise Unavailable, naming `purpose`, if this system does not compute MD5."""
    if not is_available():
        raise Unavailable(purpose)
