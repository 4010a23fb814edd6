# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices at once that one of the checker's routes is deleted.

Whenever systemd-networkd configures a link, it deletes the foreign routes of that link and those without a device, in
every table (link_drop_routes in networkd-route.c). NetworkManager does so for its devices. The periodic repair alone
would leave a VIP withdrawn for seconds.

An announcement with `dev lo` would survive, but after a rollback an earlier agent could not withdraw it.
"""

from __future__ import annotations

import contextlib
import logging
import select
import socket
from collections.abc import Sequence
from typing import TYPE_CHECKING, Callable

from ..system.bpf_io import attach_filter
from ..system.namespaces_io import inside

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("checker")

_REPAIR_PAUSE = 0.1
"""Seconds between two repairs, so that a program that insists cannot keep the checks from running."""
_PER_TURN = 256  # messages
_GROUPS = 0x40 | 0x400  # RTMGRP_IPV4_ROUTE, RTMGRP_IPV6_ROUTE
_RTM_DELROUTE = 25
_LOAD_HALF, _LOAD_BYTE, _JUMP_IF_EQUAL, _RETURN = 0x28, 0x30, 0x15, 0x06  # classic BPF
_TYPE_OFFSET, _PROTOCOL_OFFSET = 4, 21  # nlmsg_type, rtm_protocol


class RouteWatch:
    """Calls `repair` after a deletion, also after one by the checker itself."""

    def __init__(self, loop: Loop, repair: Callable[[], None]) -> None:
        self._loop, self._repair = loop, repair
        self._socket: socket.socket | None = None
        self._watched: tuple[Sequence[int], str | None] | None = None
        self._next_repair = 0.0

    def configure(self, protocols: Sequence[int], namespace: str | None) -> None:
        """Watch the routes with these protocol numbers."""
        if (protocols, namespace) == self._watched:
            return
        self.close()
        if not protocols:
            return
        try:
            with inside(namespace):
                self._socket = _open_socket(protocols)
        except OSError as error:
            log.warning("routes cannot be watched, so deleted ones are restored only by the periodic repair: %s", error)
            return
        self._watched = protocols, namespace
        self._loop.watch(self._socket.fileno(), select.EPOLLIN, self._on_deleted)

    def close(self) -> None:
        """Stop watching."""
        if self._socket is not None:
            self._loop.cancel(self)
            self._loop.forget(self._socket.fileno())
            self._socket.close()
        self._socket = self._watched = None

    def _on_deleted(self, _events: int) -> None:
        if self._socket is None:
            return
        with contextlib.suppress(OSError):  # no more messages, or lost ones: the repair reads all routes anyway
            for _message in range(_PER_TURN):
                self._socket.recv(1)
        if self._loop.now() < self._next_repair:
            self._loop.wake(self, self._next_repair, self._run_repair)
        else:
            self._run_repair(self._loop.now())

    def _run_repair(self, _now: float) -> None:
        self._loop.cancel(self)
        self._repair()
        self._next_repair = self._loop.now() + _REPAIR_PAUSE


def _open_socket(protocols: Sequence[int]) -> socket.socket:
    """The kernel filters the messages, because a routing daemon can change thousands of routes a second."""
    steps = [
        (_LOAD_HALF, 0, 0, _TYPE_OFFSET),
        (_JUMP_IF_EQUAL, 0, len(protocols) + 1, socket.htons(_RTM_DELROUTE)),
        (_LOAD_BYTE, 0, 0, _PROTOCOL_OFFSET),
        *((_JUMP_IF_EQUAL, len(protocols) - position, 0, number) for position, number in enumerate(protocols)),
        (_RETURN, 0, 0, 0),
        (_RETURN, 0, 0, 0xFFFF),
    ]
    sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
    attach_filter(sock, steps)
    try:
        sock.bind((0, _GROUPS))
    except OSError:
        sock.close()
        raise
    return sock
