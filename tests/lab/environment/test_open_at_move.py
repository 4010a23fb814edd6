# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A capture excuses only the requests that were open on a host when it gave up the address."""

from __future__ import annotations

import pytest
from open_at_move import find_open_at_move, list_connections

OLD, NEW = "02:00:0a:07:00:01", "02:00:0a:07:00:02"


def format_packet(time, mac, port, flags, rest):
    return (
        f"{time:.6f} {mac} > 2e:f1:6c:67:11:60, ethertype IPv4 (0x0800), length 74:"
        f" 10.7.0.100.80 > 10.7.0.10.{port}: Flags [{flags}], {rest}"
    )


def accept(time, mac, port):
    """The handshake, and the acknowledgement of the request."""
    return [
        format_packet(time, mac, port, "S.", f"seq {port}000, ack 1, win 65160, length 0"),
        format_packet(time, mac, port, ".", "ack 19, win 509, length 0"),
    ]


def answer(time, mac, port):
    return [format_packet(time, mac, port, "P.", "seq 1:22, ack 19, win 509, length 21: HTTP: HTTP/1.1 200 OK")]


def serve(time, mac, port):
    return accept(time, mac, port) + answer(time, mac, port)


CAPTURES = {
    "open at the move": (serve(1, OLD, 1) + accept(1.1, OLD, 2) + serve(2, NEW, 3), [2]),
    "answered before the move": (accept(1, OLD, 1) + answer(1.9, OLD, 1) + serve(2, NEW, 2), []),
    "lost before another was answered": (accept(1, OLD, 1) + serve(1.1, OLD, 2) + serve(2, NEW, 3), []),
    "waiting long before the move": (accept(1, OLD, 1) + accept(1.9, OLD, 2) + serve(2, NEW, 3), [2]),
    "handshake sent again": (accept(1, OLD, 1) + accept(1.2, OLD, 1) + serve(2, NEW, 2), [1]),
    "lost on the new holder": (serve(1, OLD, 1) + accept(2, NEW, 2), []),
}


@pytest.mark.parametrize("name", CAPTURES)
def test_which_requests_are_excused(name):
    lines, ports = CAPTURES[name]
    assert [connection.port for connection in find_open_at_move(list_connections(lines))] == ports
