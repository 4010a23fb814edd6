# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated servers of `prove`."""

from __future__ import annotations

import socket
from contextlib import closing

import pytest

from lvs_agent.loop import Loop
from lvs_agent.prove.faulty_servers_io import LOOPBACK, Stubs


def exchange(kind, port):
    with socket.socket(socket.AF_INET, kind) as client:
        client.settimeout(60)
        client.connect((LOOPBACK, port))
        client.send(b"?")
        return client.recv(1)


@pytest.mark.parametrize("kind", [socket.SOCK_STREAM, socket.SOCK_DGRAM], ids=["tcp", "udp"])
def test_a_closed_port_refuses_clients_and_is_given_to_no_other_server(kind):
    with closing(Loop()) as loop, closing(Stubs(loop)) as stubs, socket.socket(socket.AF_INET, kind) as other:
        port = stubs.closed(kind)
        with pytest.raises(ConnectionRefusedError):
            exchange(kind, port)
        with pytest.raises(OSError, match="Address already in use"):
            other.bind((LOOPBACK, port))
