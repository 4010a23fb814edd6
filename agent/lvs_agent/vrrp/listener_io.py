# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Receives gratuitous ARPs, replies to ARP probes and neighbour advertisements of other hosts, on all interfaces."""

from __future__ import annotations

import select
import socket
from typing import TYPE_CHECKING, Callable

from ..system.bpf_io import attach_filter

if TYPE_CHECKING:
    from ..loop import Loop

PACKETS_PER_TURN = 32
_ETH_P_ARP = 0x0806
_LOAD_WORD, _LOAD_BYTE, _COPY, _IF_EQUAL, _IF_SAME, _RETURN = 0x20, 0x30, 0x07, 0x15, 0x1D, 0x06
_ACCEPT_OR_DROP = ((_RETURN, 0, 0, 64), (_RETURN, 0, 0, 0))
_FILTERS = {
    # RFC 826: the target's address is the sender's, or 0.0.0.0 in the reply to a probe
    4: ((_LOAD_WORD, 0, 0, 14), (_COPY, 0, 0, 0), (_LOAD_WORD, 0, 0, 24), (_IF_SAME, 1, 0, 0), (_IF_EQUAL, 0, 1, 0)),
    # RFC 4861 4.4: type 136
    6: ((_LOAD_BYTE, 0, 0, 0), (_IF_EQUAL, 0, 1, 136)),
}
"""Classic BPF (linux/filter.h), so that no other packet wakes the process."""
_AND, _PACKET_TYPE = 0x54, 0xFFFFF004
_REPLY_FILTERS = {
    # the reply to a probe, unless it is for another host
    4: (
        (_LOAD_WORD, 0, 0, _PACKET_TYPE),
        (_IF_EQUAL, 3, 0, socket.PACKET_OTHERHOST),
        (_LOAD_WORD, 0, 0, 24),
        (_IF_EQUAL, 0, 1, 0),
    ),
    # the flags Solicited and Override; a proxy does not set the latter (RFC 4861 7.2.8)
    6: (
        (_LOAD_BYTE, 0, 0, 0),
        (_IF_EQUAL, 0, 4, 136),
        (_LOAD_BYTE, 0, 0, 4),
        (_AND, 0, 0, 0x60),
        (_IF_EQUAL, 0, 1, 0x60),
    ),
}
_ADDRESS = {4: slice(14, 18), 6: slice(8, 24)}
_MAC = {4: slice(8, 14), 6: slice(26, 32)}


class Listener:
    """One socket for each family that was asked for. They stay open: closing a packet socket blocks."""

    def __init__(self, loop: Loop, *, only_replies: bool = False) -> None:
        self._loop = loop
        self._filters = _REPLY_FILTERS if only_replies else _FILTERS
        self._sockets: dict[int, socket.socket] = {}

    def listen(self, family: int, on_announcement: Callable[[bytes, bytes], None]) -> bool:
        """Begin to listen, unless it does so already; return whether it does. The callback gets the packed address and
        the MAC address.
        """
        if family in self._sockets:
            return True
        try:
            self._sockets[family] = sock = _open_socket(family, self._filters[family])
        except OSError:
            return False

        def read(_events: int) -> None:
            for _packet in range(PACKETS_PER_TURN):
                try:
                    data = sock.recv(64)
                except OSError:
                    return
                on_announcement(data[_ADDRESS[family]], data[_MAC[family]])

        self._loop.watch(sock.fileno(), select.EPOLLIN, read)
        return True


def _open_socket(family: int, steps: tuple[tuple[int, int, int, int], ...]) -> socket.socket:
    flags = socket.SOCK_CLOEXEC | socket.SOCK_NONBLOCK
    if family == 4:
        sock = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM | flags, socket.htons(_ETH_P_ARP))
    else:
        sock = socket.socket(socket.AF_INET6, socket.SOCK_RAW | flags, socket.IPPROTO_ICMPV6)
    attach_filter(sock, steps + _ACCEPT_OR_DROP)
    return sock
