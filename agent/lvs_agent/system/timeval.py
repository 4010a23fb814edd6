# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodes the value of SO_RCVTIMEO and SO_SNDTIMEO (socket(7)). Pure."""

from __future__ import annotations

import struct

_TIME64_OPTIONS = (66, 67)
"""SO_RCVTIMEO_NEW and SO_SNDTIMEO_NEW. Python has these numbers on 32-bit systems whose time_t has 64 bits."""


def pack_timeout(option: int, seconds: float) -> bytes:
    """Return the struct timeval that the kernel expects with this option number."""
    layout = "=qq" if option in _TIME64_OPTIONS else "@ll"
    return struct.pack(layout, int(seconds), int(seconds % 1 * 1e6))
