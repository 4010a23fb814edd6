# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the packets of a socket by classic BPF (filter.rst in the kernel's documentation)."""

from __future__ import annotations

import ctypes
import socket
import struct
from collections.abc import Sequence

_SO_ATTACH_FILTER = 26


def attach_filter(sock: socket.socket, steps: Sequence[tuple[int, int, int, int]]) -> None:
    """Attach a program. Closes the socket and raises OSError if that fails."""
    program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    try:
        sock.setsockopt(socket.SOL_SOCKET, _SO_ATTACH_FILTER, struct.pack("HP", len(steps), ctypes.addressof(program)))
    except OSError:
        sock.close()
        raise
