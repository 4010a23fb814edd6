# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Samples the adverts that reach any interface, before this host's routing and firewall can drop them."""

from __future__ import annotations

import contextlib
import socket
from collections.abc import Iterator
from typing import NamedTuple

from ..system.bpf_io import attach_filter
from . import ah, packet

SAMPLE_SIZE = 128
"""The most packets to read at once. The buffer holds fewer, so a sample has none from before the last one."""
_BUFFER = 32 * 1024
_ETHER_TYPES = {4: 0x0800, 6: 0x86DD}
_PROTOCOL_OFFSETS = {4: 9, 6: 6}
_LOAD_WORD, _LOAD_BYTE, _IF_EQUAL, _IF_ANY_BIT, _RETURN = 0x20, 0x30, 0x15, 0x45, 0x06
_ETHER_TYPE, _VLAN_TAG, _HAS_VLAN_TAG = 0xFFFFF000, 0xFFFFF02C, 0xFFFFF030
"""SKF_AD_PROTOCOL, SKF_AD_VLAN_TAG and SKF_AD_VLAN_TAG_PRESENT."""
_VLAN_ID = 0x0FFF
"""A VLAN's frame arrives once more, on its own interface. One with the ID 0 only has a priority, and does not."""
_ETH_P_ALL, _SOL_PACKET, _IGNORE_OUTGOING = 3, 263, 23


class Arrival(NamedTuple):
    """An advert on an interface. Its datagram has no Authentication Header."""

    interface: str
    datagram: packet.Datagram


class Tap:
    """One packet socket for each family. They wake no process, and stay open: closing one blocks."""

    def __init__(self) -> None:
        self._sockets: dict[int, socket.socket] = {}

    def read(self, family: int) -> Iterator[Arrival]:
        """List what has arrived since the last call; nothing on a host without packet sockets."""
        try:
            if family not in self._sockets:
                self._sockets[family] = _open_socket(family)
            for _packet in range(SAMPLE_SIZE):
                data, (interface, _protocol, kind, *_hardware) = self._sockets[family].recvfrom(2048)
                datagram = _parse(data, family)
                if datagram is not None and kind not in (socket.PACKET_OTHERHOST, socket.PACKET_OUTGOING):
                    yield Arrival(interface, datagram)
        except OSError:
            return


def _parse(data: bytes, family: int) -> packet.Datagram | None:
    if family == 6:
        is_advert = len(data) > 40 and data[6] == packet.PROTOCOL
        return packet.Datagram(data[8:24], data[24:40], data[7], data[40:]) if is_advert else None
    has_ah = len(data) > 20 and data[9] == ah.AH
    datagram = packet.datagram4(data, ah.AH if has_ah else packet.PROTOCOL)
    if isinstance(datagram, packet.Discard):
        return None
    if not has_ah:
        return datagram
    is_advert = datagram.payload.startswith(bytes((packet.PROTOCOL,)))
    return datagram._replace(payload=datagram.payload[ah.LENGTH :]) if is_advert else None


def _open_socket(family: int) -> socket.socket:
    """Return a socket for all protocols. For one that asks for IP, recent kernels clone every IP packet of the host."""
    kind = socket.SOCK_DGRAM | socket.SOCK_CLOEXEC | socket.SOCK_NONBLOCK
    sock = socket.socket(socket.AF_PACKET, kind, socket.htons(_ETH_P_ALL))
    steps = (
        (_LOAD_BYTE, 0, 0, _PROTOCOL_OFFSETS[family]),
        (_IF_EQUAL, 1, 0, packet.PROTOCOL),
        (_IF_EQUAL, 0, 7, ah.AH),
        (_LOAD_WORD, 0, 0, _ETHER_TYPE),
        (_IF_EQUAL, 0, 5, _ETHER_TYPES[family]),
        (_LOAD_WORD, 0, 0, _HAS_VLAN_TAG),
        (_IF_EQUAL, 2, 0, 0),
        (_LOAD_WORD, 0, 0, _VLAN_TAG),
        (_IF_ANY_BIT, 1, 0, _VLAN_ID),
        (_RETURN, 0, 0, 2048),
        (_RETURN, 0, 0, 0),
    )
    attach_filter(sock, steps)
    with contextlib.suppress(OSError):  # since Linux 4.20
        sock.setsockopt(_SOL_PACKET, _IGNORE_OUTGOING, 1)
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, _BUFFER)
    return sock
