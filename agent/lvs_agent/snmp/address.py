# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the address of the master agent in net-snmp's notation. Pure."""

from __future__ import annotations

from typing import NamedTuple

PORT = 705


class Place(NamedTuple):
    """A path, or a host and its port."""

    kind: str
    """unix, tcp or tcp6."""
    address: str | tuple[str, int]


def place(text: str) -> Place:
    """Parse `/PATH`, `unix:/PATH`, `[tcp:|tcp6:]HOST[:PORT]` or `[tcp:]PORT`. Raises ValueError for others."""
    kind, colon, rest = text.partition(":")
    kind = kind.lower()
    if text.startswith("/"):
        return Place("unix", text)
    if colon and kind == "unix":
        return Place("unix", rest)
    if colon and kind in ("udp", "udp6", "dtls", "dtlsudp", "tls", "tlstcp", "ssh"):
        raise ValueError(f"{kind} is not a supported AgentX transport: write a socket's path, or tcp:HOST:PORT")
    if colon and kind in ("tcp", "tcp6"):
        text = rest
    else:
        kind = "tcp"
    if text.startswith("["):
        host, _bracket, port = text[1:].partition("]")
        return Place("tcp6", (host, _port(port.lstrip(":"), text)))
    host, colon, port = text.rpartition(":")
    if colon:
        return Place(kind, (host, _port(port, text)))
    return Place(kind, ("localhost", int(text))) if text.isdigit() else Place(kind, (text, PORT))


def _port(port: str, text: str) -> int:
    if not port:
        return PORT
    if not port.isdigit() or not 0 < int(port) < 65536:
        raise ValueError(f"{text}: {port} is not a valid port")
    return int(port)
