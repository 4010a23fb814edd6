# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned work on the HAProxy pair of docs/floating-ip.md costs no download."""

from __future__ import annotations

import collections
import socket
import threading
from dataclasses import replace

import pytest
from existing_pair import PAIR, VIP, holders, write
from netns import SLOWER, becomes
from recipe_hosts import paste_recipe, play_with_reboots, read_boots, start_proxies

pytestmark = pytest.mark.hosts

PIECES, PIECE = 100, b"x" * 2000
PACE = 0.15
"""Seconds between two pieces. A download takes longer than a host needs to begin its reboot."""
SERVER = ("10.7.0.10", 8080)
FRONTEND = f"""
listen downloads
  bind :81
  mode tcp
  timeout client 1m
  timeout server 1m
  server files {SERVER[0]}:{SERVER[1]}
"""


class Downloads:
    """One begins every half second. The server behind the proxies is on the client's host."""

    def __init__(self, cluster):
        self.outcomes, self._is_over, self._cluster = collections.Counter(), threading.Event(), cluster
        self._is_listening, self._running = threading.Event(), []
        threading.Thread(target=self._serve, daemon=True).start()
        assert self._is_listening.wait(10 * SLOWER)
        self._starter = threading.Thread(target=self._start_many, daemon=True)
        self._starter.start()

    def _serve(self):
        self._cluster.enter()
        self._listener = socket.create_server(SERVER)
        self._is_listening.set()
        for _connection in range(10_000):
            threading.Thread(target=send_file, args=(self._listener.accept()[0],), daemon=True).start()

    def _start_many(self):
        self._cluster.enter()
        while not self._is_over.wait(0.5) and len(self._running) < 5000:
            self._running.append(threading.Thread(target=lambda: self.outcomes.update([download()]), daemon=True))
            self._running[-1].start()

    def stop(self):
        self._is_over.set()
        self._starter.join()
        for thread in self._running:
            thread.join()
        return self.outcomes


def send_file(connection):
    pause = threading.Event()
    with connection:
        for _piece in range(PIECES):
            connection.sendall(PIECE)
            pause.wait(PACE)


def download():
    try:
        with socket.create_connection((VIP, 81), 10 * SLOWER) as client, client.makefile("rb") as file:
            return "whole" if file.read() == PIECE * PIECES else "cut"
    except OSError as error:
        return repr(error)


@pytest.fixture(scope="module")
def user():
    hosts = tuple(replace(host, kernel="new") for host in PAIR.hosts)  # Debian's User Mode Linux has no ingress hook
    with paste_recipe("proxy", replace(PAIR, hosts=hosts)) as user:
        start_proxies(user.cluster)
        for name in user.cluster.hosts:
            text = user.cluster.ssh(name, "cat /etc/haproxy.cfg").stdout
            write(user.cluster, name, {"/etc/haproxy.cfg": text + FRONTEND})
            user.cluster.ssh(name, "systemctl add-wants multi-user.target haproxy; systemctl restart haproxy")
        user.type("ansible-playbook -i inventory.yml lvs.cluster.site")
        yield user


def test_reboots_of_both_hosts_and_a_restart_of_the_service_break_no_download(user):
    cluster, boots = user.cluster, read_boots(user.cluster)
    downloads = Downloads(cluster)
    output = play_with_reboots(user, "ansible-playbook -i inventory.yml lvs.cluster.maintain -e maintain_reboot=true")
    assert boots.isdisjoint(read_boots(cluster))
    assert "has reset" not in output
    (master,) = holders(cluster)
    cluster.ssh(master, "systemctl stop lvs-agent")
    assert "lo:finishing" in cluster.ssh(master, "ip address").stdout, "the stop hook has removed it"
    becomes(
        lambda: cluster.ssh(master, "ip rule | grep -c 112112; ip address | grep -c finishing; true").stdout,
        "0\n0\n",
        30,
    )
    cluster.ssh(master, "systemctl start lvs-agent")
    (master,) = holders(cluster)
    cluster.ssh(master, "systemctl restart lvs-agent")
    outcomes = downloads.stop()
    print(dict(outcomes))
    assert list(outcomes) == ["whole"]
