# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the client probe sends after an HTTP error, in virtual time."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import rounds_io

from lvs_agent.measure import host_io
from lvs_agent.measure.host_io import make_result

from .test_measured import plan
from .test_planned_requests import with_check


class Server:
    """A transport and a clock. respond: gives the status for a path, or None for silence."""

    acknowledges = True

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
        if dialogue.closes_at_once:
            dialogue.on_connected()
            if self.acknowledges:
                dialogue.on_closed()
            return
        self.paths.append(dialogue.on_connected().split()[1].decode())
        if status := self.respond(self.paths[-1]):
            dialogue.on_data(b"HTTP/1.1 %d X\r\n\r\n" % status)

    def close(self):
        pass


def measure(monkeypatch, server, extra, **changes):
    monkeypatch.setattr(rounds_io, "time", server)
    (target,) = plan(with_check("HTTP_GET {;url {;path /health;};}", extra=extra))
    return rounds_io.measure([{**target, **changes}], lambda *_round: server, rounds_io.Patience())[0]


@pytest.mark.parametrize("extra", ["", "@lvs_agent fail_open"])
@pytest.mark.parametrize(
    ("health", "front", "result"),
    [
        (503, 200, "served"),
        (200, 404, "served"),
        (200, 401, "served"),
        (200, 502, "bad-response"),
        (200, None, "timeout"),
    ],
)
def test_the_front_page_is_requested_in_place_of_a_health_page(monkeypatch, health, front, result, extra):
    server = Server(lambda path: front if path == "/" else health)
    assert measure(monkeypatch, server, extra)["result"] == result
    assert set(server.paths) == {"/"}


def test_a_path_that_passes_only_the_syn_is_no_slow_page(monkeypatch):
    server = Server(lambda _path: None)
    server.acknowledges = False
    assert measure(monkeypatch, server, "")["result"] == "refused"


@pytest.mark.parametrize("status", [500, 503])
def test_an_error_is_passed_on_although_its_retry_is_served(monkeypatch, status):
    statuses = iter([status, 200])
    result = make_result(measure(monkeypatch, Server(lambda _path: next(statuses)), "", count=1))
    assert (result.outcome, result.symptom.status) == ("served", status)


def test_a_limit_that_rejects_all_retries_does_not_hide_the_request_that_it_let_through(monkeypatch):
    statuses = itertools.chain([200], itertools.repeat(503))
    measurement = measure(monkeypatch, Server(lambda _path: next(statuses)), "", count=2)
    assert (measurement["status"], measurement["served"]) == (503, 1)


def test_a_limit_that_a_check_has_just_used_up_lets_a_repeated_request_pass(monkeypatch):
    server = Server(lambda _path: 503 if server.now % 1 < 0.05 else 200)
    assert measure(monkeypatch, server, "")["served"]


@pytest.mark.parametrize(("servers", "count"), [(1, 1), (2, 2), (2, 6), (3, 3)])
def test_a_request_gets_through_a_limit_that_checks_use_up_for_half_of_each_second(monkeypatch, servers, count):
    for checked_at in itertools.product([0, 0.2, 0.4, 0.6, 0.8], repeat=servers):
        turns = itertools.cycle(checked_at)
        server = Server(None)
        server.respond = lambda _path, server=server, turns=turns: 503 if (server.now - next(turns)) % 1 < 0.5 else 200
        assert measure(monkeypatch, server, "", count=count)["served"], checked_at


def test_a_site_that_is_unavailable_gets_a_bounded_number_of_requests(monkeypatch):
    server = Server(lambda _path: 503)
    measurement = measure(monkeypatch, server, "", count=2)
    assert (measurement["served"], measurement["status"], len(server.paths)) == (0, 503, 14)
    assert server.now < 6


def test_a_backup_sweeps_only_at_the_beginning_of_each_outage(monkeypatch):
    server = Server(None)
    monkeypatch.setattr(rounds_io, "time", server)
    monkeypatch.setattr(host_io, "WireTransport", lambda *_arguments: server)
    monkeypatch.setattr(host_io.Prober, "_read_links", lambda _prober, **_options: {})
    prober = host_io.Prober(conf.read(with_check("HTTP_GET {;url {;path /health;};}"), "file").document)
    requests = []
    for status in (503, 503, 503, 200, 503):
        server.respond, server.paths = lambda _path, status=status: status, []
        prober.send(dict.fromkeys(prober.plan.probes, 1))
        requests.append(len(server.paths))
    assert requests == [2 + rounds_io.SWEEP, 2, 2, 1, 2 + rounds_io.SWEEP]
