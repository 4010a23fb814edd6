# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the kernel says of a port between two attempts of a tracked check, and what the application notices of that."""

from __future__ import annotations

import select
import socket
import subprocess

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols.tcp import TcpCheck
from lvs_agent.checks.protocols.udp import UdpCheck
from lvs_agent.loop import Loop
from lvs_agent.tracker_process import ports_io
from lvs_agent.tracker_process.child import Tracker

pytestmark = pytest.mark.netns(limit=60)

MAIL = Endpoint("127.0.0.1", 25)
FILE = """@lvs_agent vrrp_track_check mail {
@lvs_agent   interval 0.1
@lvs_agent   TCP_CHECK {
@lvs_agent     connect_port 25
@lvs_agent   }
@lvs_agent }
vrrp_instance V {
  interface eth0
  virtual_router_id 5
  virtual_ipaddress {
    10.0.0.9
  }
  @lvs_agent track_check {
  @lvs_agent   mail
  @lvs_agent }
}
"""


@pytest.fixture(autouse=True)
def _loopback():
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


@pytest.fixture
def _published_port():
    rule = "tcp dport 25 dnat to 127.0.0.2:2525"
    table = f"table ip published {{ chain out {{ type nat hook output priority -100; {rule}; }}; }}"
    subprocess.run(["nft", table], check=True)
    yield
    subprocess.run(["nft", "delete table ip published"], check=True)


@pytest.mark.parametrize(("address", "is_open"), [("", True), ("::", True), ("127.0.0.1", True), ("127.0.0.2", False)])
def test_the_application_sees_no_connection(address, is_open):
    options = {"family": socket.AF_INET6, "dualstack_ipv6": True} if ":" in address else {}
    with socket.create_server((address, 25), **options) as server:
        assert ports_io.is_open(TcpCheck(MAIL)) is is_open
        assert select.select([server], [], [], 0.3)[0] == []
    assert not ports_io.is_open(TcpCheck(MAIL))


@pytest.mark.usefixtures("_published_port")
def test_a_published_port_is_open_while_its_container_listens():
    with socket.create_server(("127.0.0.2", 2525)):
        assert ports_io.is_open(TcpCheck(MAIL))
    with socket.create_server(("", 25)):  # as Podman reserves the number
        assert not ports_io.is_open(TcpCheck(MAIL))


@pytest.mark.parametrize(("address", "is_open"), [("", True), ("::", True), ("127.0.0.1", True), ("127.0.0.2", False)])
def test_a_udp_port_is_open_while_it_has_a_socket(address, is_open):
    with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind((address, 25))
        assert ports_io.is_open(UdpCheck(MAIL)) is is_open
    assert not ports_io.is_open(UdpCheck(MAIL))


def track_until_down(loop):
    """Return the text of the failure."""
    failures = []

    def receive(message):
        if getattr(message, "verdicts", {}).get("mail") is False:
            failures.append(message.texts["mail"])
            loop.stop()

    Tracker(loop, receive, {}).configure(conf.read(FILE, "f").document)
    loop.wake("limit", loop.now() + 4.5, lambda _now: loop.stop())  # less than one rest
    loop.run()
    return "".join(failures)


def test_a_server_gets_one_connection_and_its_end_is_found():
    loop, clients = Loop(), []
    with socket.create_server(("", 25)) as server:

        def accept(_events):
            clients.append(server.accept()[0].close())

        def end(_now):
            loop.forget(server.fileno())
            server.close()

        loop.watch(server.fileno(), select.EPOLLIN, accept)
        loop.wake("end", loop.now() + 1.5, end)
        assert "Connection refused" in track_until_down(loop)
    assert len(clients) <= 2  # the first look can come before the server has accepted


def test_a_server_that_accepts_nobody_gets_no_rest():
    with socket.create_server(("", 25), backlog=3):
        assert "no connection within" in track_until_down(Loop())
