# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the kernel's sockets show of an application whose check times out."""

from __future__ import annotations

import contextlib
import socket
import time

import pytest
from netns import becomes

from lvs_agent.link import connections_io
from lvs_agent.tracker_process.ports_io import Responses

pytestmark = pytest.mark.netns

VIP, OTHER, PORT = "127.0.0.80", "127.0.0.81", 8080
PACKED = {socket.inet_aton(VIP)}


class Application(contextlib.ExitStack):
    """Its socket is one of IPv6, which carries IPv4 too."""

    def __init__(self):
        super().__init__()
        self.listener = self.enter_context(
            socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
        )
        self.responses = Responses(PACKED, {PORT})

    def connect(self, address=VIP):
        client = self.enter_context(socket.create_connection((address, PORT)))
        client.sendall(b"request")
        return client

    def accept(self, address=VIP):
        return self.connect(address), self.enter_context(self.listener.accept()[0])

    def has_responded(self, action):
        """The kernel's ages are in ticks of up to 10 ms, so what came before the first look must be older than that."""
        time.sleep(0.05)
        self.responses.has_responded(time.monotonic())
        time.sleep(0.05)
        action()
        return self.responses.has_responded(time.monotonic())


@pytest.fixture
def application():
    with Application() as application:
        yield application


def test_a_response_counts_once(application):
    _client, server = application.accept()
    assert application.has_responded(lambda: server.sendall(b"response"))
    assert not application.has_responded(tuple)


def test_a_connection_that_the_application_has_completed_counts(application):
    client, server = application.accept()
    server.recv(99)
    assert application.has_responded(lambda: (server.close(), client.recv(1), client.close()))


def test_clients_that_wait_or_give_up_do_not(application):
    client, _server = application.accept()
    application.connect()
    assert not application.has_responded(lambda: (client.close(), application.connect()))


def test_nor_does_the_handshake_of_a_new_connection_or_another_address(application):
    _client, server = application.accept(OTHER)
    assert not application.has_responded(lambda: (server.sendall(b"1"), application.accept()[1].sendall(b"hello")))


def test_a_request_is_unread_only_on_a_connection_that_is_accepted(application):
    def count_unread():
        return sum(activity.is_unread for _connection, activity in connections_io.list_connections(PACKED))

    _client, server = application.accept()
    application.connect()
    becomes(count_unread, 1)
    server.recv(99)
    assert count_unread() == 0
