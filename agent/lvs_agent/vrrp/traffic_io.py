# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for the first sign that an interface passes frames. A carrier is none: a bond or a switch port may block."""

from __future__ import annotations

import select
import socket
from typing import TYPE_CHECKING, Callable

from ..system.bpf_io import attach_filter

if TYPE_CHECKING:
    from ..loop import Loop

CLOSE_INTERVAL = 0.5
"""Seconds between two closes. Each blocks for some milliseconds, and a router may have hundreds of interfaces."""
_ETH_P_ALL = 0x0003
_LOAD_WORD, _IF_EQUAL, _RETURN, _PACKET_TYPE = 0x20, 0x15, 0x06, 0xFFFFF004
_UNICAST = (
    (_LOAD_WORD, 0, 0, _PACKET_TYPE),
    (_IF_EQUAL, 1, 0, socket.PACKET_HOST),
    (_IF_EQUAL, 0, 1, socket.PACKET_OTHERHOST),  # also that for a macvlan
    (_RETURN, 0, 0, 1),
    (_RETURN, 0, 0, 0),
)
"""Classic BPF. A port that blocks still sends the multicasts of spanning tree, LACP and LLDP."""


class Traffic:
    """A packet socket for each interface, until its first unicast frame."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._sockets: dict[str, socket.socket] = {}
        self._retired: list[socket.socket] = []

    def await_frame(self, interface: str, on_frame: Callable[[], None]) -> None:
        """Call `on_frame` at the interface's next unicast frame, or at once if the interface cannot be watched.

        This replaces an earlier callback for the interface.
        """
        self._retire(interface)
        try:
            self._sockets[interface] = sock = _open_socket(interface)
        except OSError:
            on_frame()
            return

        def read(_events: int) -> None:
            try:
                sock.recv(1)
            except OSError:  # the interface is down, and the socket resumes with it
                return
            self._retire(interface)
            on_frame()

        self._loop.watch(sock.fileno(), select.EPOLLIN, read)

    def _retire(self, interface: str) -> None:
        """Stop reading the socket of an interface, and queue it to be closed later."""
        sock = self._sockets.pop(interface, None)
        if sock is not None:
            self._loop.forget(sock.fileno())
            self._retired.append(sock)
            self._loop.wake(self, self._loop.now() + CLOSE_INTERVAL, self._close_next)

    def _close_next(self, now: float) -> None:
        self._retired.pop().close()
        self._loop.wake(self, now + CLOSE_INTERVAL if self._retired else None, self._close_next)


def _open_socket(interface: str) -> socket.socket:
    sock = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_CLOEXEC | socket.SOCK_NONBLOCK, 0)
    attach_filter(sock, _UNICAST)
    try:
        sock.bind((interface, _ETH_P_ALL))
    except OSError:
        sock.close()
        raise
    return sock
