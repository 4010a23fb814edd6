# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enters network namespaces by their names."""

from __future__ import annotations

import contextlib
import ctypes
import os
from collections.abc import Iterator


def enter(name: str) -> None:
    """Move into the network namespace that `ip netns` calls `name`. Raises OSError."""
    descriptor = os.open(f"/run/netns/{name}", os.O_RDONLY | os.O_CLOEXEC)
    try:
        _enter(descriptor)
    finally:
        os.close(descriptor)


def _enter(descriptor: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, 0x40000000) != 0:  # CLONE_NEWNET
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


@contextlib.contextmanager
def inside(name: str | None) -> Iterator[None]:
    """Enter that network namespace for the duration of the context (None: stay). Sockets opened in it remain there.

    Raises OSError.
    """
    if not name:
        yield
        return
    home = os.open("/proc/thread-self/ns/net", os.O_RDONLY | os.O_CLOEXEC)
    try:
        enter(name)
        yield
    finally:
        _enter(home)
        os.close(home)
