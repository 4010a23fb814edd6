# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves to a probe behind a router that this director has the virtual address. proof.py explains the reason."""

from __future__ import annotations

import contextlib
import select
import socket
import time

from ..segment import socket_io
from . import proof, records

IP_FREEBIND = 15
RETRY_INTERVAL = 0.2
"""The time in seconds between two datagrams to a probe that does not answer."""


class ProverError(Exception):
    """The probe did not answer, or this host does not have the address. The message says which."""


def prove(address: str, probe: tuple[str, int], token: str, host: str, limit: float, *, routed: bool = False) -> None:
    """Send from `address` to the probe until it has returned both datagrams. Raises ProverError.

    routed: this host has the address by a local route. Routers that hash ports may give the returned datagram to
    another director, so each attempt has a new port until one leads back here.
    """
    until = time.monotonic() + limit
    sockets: list[socket.socket] = []
    with contextlib.ExitStack() as opened:
        for label in (proof.PROVE, proof.PROVEN):
            data = records.pack_mark(token, label, host, time.time())
            while True:
                if label == proof.PROVE:
                    sockets.append(opened.enter_context(socket.socket(socket_io.family(address), socket.SOCK_DGRAM)))
                    _bind(sockets[-1], address, routed=routed)
                returned = _returned(sockets, data, probe)
                if returned:
                    sockets = [returned]
                    break
                if time.monotonic() > until:
                    raise ProverError(
                        f"the probe at {probe[0]} port {probe[1]} does not reply to {address}: its route there"
                        " does not lead to this cluster, or a firewall drops UDP between them"
                    )


def _bind(sock: socket.socket, address: str, *, routed: bool) -> None:
    sock.setblocking(False)
    if routed:  # for IPv6, a local route is not enough to bind
        sock.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
    try:
        sock.bind((address, 0))
    except OSError as error:
        raise ProverError(f"this host does not have {address}: {error.strerror}") from error


def _returned(sockets: list[socket.socket], data: bytes, probe: tuple[str, int]) -> socket.socket | None:
    """Send the data once from the last socket. Returns the socket that gets the same data within RETRY_INTERVAL."""
    end = time.monotonic() + RETRY_INTERVAL
    try:
        sockets[-1].sendto(data, probe)
        while time.monotonic() < end:
            ready: list[socket.socket] = select.select(sockets, [], [], max(0.0, end - time.monotonic()))[0]
            for sock in ready:
                if sock.recv(1024) == data:
                    return sock
    except OSError:  # no route, or an ICMP error; wait before the next attempt
        time.sleep(max(0.0, end - time.monotonic()))
    return None
