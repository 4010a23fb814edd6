# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard on the real iptables, with more clients than xt_recent remembers."""

import contextlib
import select
import socket
import subprocess
import time

import pytest
from netns import Host, wait

from lvs_agent.peers.partition_filter import PartitionFilter

pytestmark = pytest.mark.uml(limit=180)
ADDRESS, TCP_REPAIR = "127.0.0.80", 19


def test_every_client_gets_its_reset():
    rules = PartitionFilter((ADDRESS,), delay=1).iptables(wide=False)
    with contextlib.closing(Host("guarded")) as host, host, contextlib.ExitStack() as stack:
        subprocess.run(["iptables-legacy-restore", "--noflush"], input=rules, text=True, check=True)
        server = stack.enter_context(socket.create_server((ADDRESS, 80)))
        clients = []
        for number in range(1, 251):
            clients.append(stack.enter_context(socket.create_connection((ADDRESS, 80), 5, (f"127.0.1.{number}", 0))))
            with server.accept()[0] as accepted:
                accepted.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)  # it is forgotten without a packet
        for client in clients:
            client.send(b"x")
            time.sleep(0.004)  # so they retransmit in turn, and each displaces another from the list
        assert wait(lambda: len(select.select(clients, [], [], 0)[0]) == len(clients), 10, 0.2) is not None
