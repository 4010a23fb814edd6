# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the client probe sends after an HTTP error, in virtual time."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import FRONT_PAGE_FAILS

from .test_measured import plan
from .test_planned_requests import with_check


class Server:
    """A transport and a clock. respond: gives the status for a path, or None for silence."""

    def __init__(self, respond):
        self.respond, self.now, self.paths = respond, 0.0, []

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    wait = sleep

    def find_source(self, _target):
        return "192.0.2.2/24"

    def start(self, _target, dialogue):
        self.paths.append(dialogue.on_connected().split()[1].decode())
        if status := self.respond(self.paths[-1]):
            dialogue.on_data(b"HTTP/1.1 %d X\r\n\r\n" % status)

    def close(self):
        pass


def measure(monkeypatch, server, extra):
    monkeypatch.setattr(rounds_io, "time", server)
    (target,) = plan(with_check("HTTP_GET {;url {;path /health;};}", extra=extra))
    return rounds_io.measure([target], lambda *_round: server, rounds_io.Patience())[0]


@pytest.mark.parametrize(
    ("health", "front", "is_outage"),
    [(503, 200, False), (503, 404, False), (None, 200, False), (502, 502, True), (None, None, True)],
)
def test_one_request_for_the_front_page_tells_an_outage_from_a_broken_check(monkeypatch, health, front, is_outage):
    server = Server(lambda path: front if path == "/" else health)
    assert measure(monkeypatch, server, "@lvs_agent fail_open")["detail"].endswith(FRONT_PAGE_FAILS) == is_outage
    assert server.paths.count("/") == 1


@pytest.mark.parametrize(("status", "extra"), [(200, "@lvs_agent fail_open"), (503, "")])
def test_the_front_page_is_otherwise_left_alone(monkeypatch, status, extra):
    server = Server(lambda _path: status)
    measure(monkeypatch, server, extra)
    assert "/" not in server.paths
