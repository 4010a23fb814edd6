# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sockets on the other host. They belong to this process, because a program for each case would cost more CPU."""

from __future__ import annotations

import ctypes
import socket
import struct
import time
from concurrent.futures import ThreadPoolExecutor
from ipaddress import ip_address
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..place import Place

CLONE_NEWNET, ETH_P_ALL, VRRP = 0x40000000, 3, 112
SILENCE = 1.2
"""Seconds without an advert after which a router counts as silent: three intervals."""
MAX_PACKETS = 4096


def open_socket(place: Place, family: int, kind: int) -> socket.socket:
    """Return a socket in the network namespace of a host."""

    def enter_and_open() -> socket.socket:
        with open(f"/proc/{place.pid}/ns/net", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET):
                raise OSError(ctypes.get_errno(), "cannot enter the host's namespace")
        return socket.socket(family, kind)

    with ThreadPoolExecutor(1) as thread:  # only this thread changes its namespace
        return thread.submit(enter_and_open).result()


class Adverts:
    """The director's adverts, as the other host receives them."""

    def __init__(self, lan: Place) -> None:
        self.socket = open_socket(lan, socket.AF_PACKET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        self.socket.bind(("eth0", ETH_P_ALL))
        self._last: dict[int, tuple[float, str]] = {}

    def read(self) -> list[str]:
        """Return one line for each virtual router that advertises now. Call it several times a second."""
        now = time.monotonic()
        for _packet in range(MAX_PACKETS):
            try:
                packet, (_device, protocol, direction, _kind, mac) = self.socket.recvfrom(2048)
            except BlockingIOError:
                break
            if direction == socket.PACKET_OUTGOING:
                continue
            if protocol == 0x0800 and packet[9] == VRRP:
                source, advert = packet[12:16], packet[20:]
            elif protocol == 0x86DD and packet[6] == VRRP:
                source, advert = packet[8:24], packet[40:]
            else:
                continue
            vrid, priority = struct.unpack_from("!xBB", advert)
            self._last[vrid] = now, f"V{vrid} priority {priority} from {ip_address(source)} {mac.hex(':')}"
            if not priority:
                del self._last[vrid]
        return sorted(line for moment, line in self._last.values() if now - moment < SILENCE)
