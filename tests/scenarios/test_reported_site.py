# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A floating site that fails most requests is never clean for a minute, and a healthy one is never critical.

The health page always passes. The probe's own rounds and retries run, against a function that gives each response.
"""

import random

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import packets, rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.rounds_io import measure

from .directors.processes import running
from .test_best_host import HEALTH, Host, start

SLOW, CLOSES = 0, 444
"""In place of a status."""


class Proxy:
    """A transport and its clock. respond: takes the time, and gives the status of a page."""

    def __init__(self, respond):
        self.respond, self.now = respond, 0.0

    def measure(self, targets, _open_transport, patience):
        self.now = running.process.director.cluster.now
        return measure(targets, lambda *_round: self, patience)

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    wait = sleep

    def find_source(self, _target):
        return "192.0.2.2/24"

    def start(self, _target, dialogue):
        dialogue.on_connected()
        status = CLOSES if dialogue.closes_at_once or dialogue.outcome else self.respond(self.now)
        if status == CLOSES:
            dialogue.on_closed()
        elif status != SLOW:
            dialogue.on_data(b"HTTP/1.1 %d X\r\n\r\n" % status)

    def close(self):
        pass


def serve(monkeypatch, respond):
    monkeypatch.setattr(rounds_io, "time", proxy := Proxy(respond))
    monkeypatch.setattr(rounds_io, "measure", proxy.measure)


def watch(site, seconds):
    """Return the severities of all hosts' problems with requests, every other second."""
    seen = []
    for _look in range(seconds // 2):
        site.run(2)
        rows = [row for host in site.directors for row in host.read_status()["problems"]]
        seen.append({row["severity"] for row in rows if row["code"] in ("not-served", "probe-inconclusive")})
    return seen


def fail_share(share, status):
    chance = random.Random(status)
    return lambda _now: status if chance.random() < share else 200


def limit_rate(seconds):
    """As nginx without a burst."""
    served = [-seconds]

    def respond(now):
        if now < served[-1] + seconds:
            return 503
        served.append(now)
        return 200

    return respond


@pytest.mark.parametrize("has_served", [True, False])
@pytest.mark.parametrize(
    ("share", "status"), [(0.7, 502), (0.99, 502), (0.7, 503), (0.99, 503), (1, 503), (0.9, SLOW), (0.9, CLOSES)]
)
def test_a_site_that_fails_most_requests_is_reported(monkeypatch, share, status, has_served):
    with start(HEALTH) as (site, _master, _backup), monkeypatch.context() as patch:
        if has_served:
            site.run(20)
        serve(patch, fail_share(share, status))
        assert any(watch(site, 58))
        assert any(watch(site, 58))
        serve(patch, lambda _now: 200)
        assert not watch(site, 40)[-1]


@pytest.mark.parametrize("status", [502, SLOW])
def test_a_move_of_the_vip_does_not_start_the_count_again(monkeypatch, status):
    with start(HEALTH) as (site, _master, backup), monkeypatch.context() as patch:
        site.run(20)
        serve(patch, fail_share(0.99, status))
        assert not any(watch(site, 18))
        assert backup.request("takeover")["ok"]
        assert any(watch(site, 14))


@pytest.mark.parametrize("has_served", [True, False])
@pytest.mark.parametrize(
    "make",
    [
        lambda: limit_rate(1),
        lambda: limit_rate(12),
        lambda: fail_share(1, SLOW),
        lambda: fail_share(0.5, SLOW),
        lambda: fail_share(1, CLOSES),
        lambda: fail_share(1, 403),
        lambda: fail_share(1, 404),
        lambda: fail_share(1, 429),
        lambda: fail_share(0.02, 500),
    ],
    ids=["1r/s", "5r/m", "slow", "often slow", "return 444", "allow-list", "no page", "429", "a rare error"],
)
def test_a_healthy_site_is_never_critical(monkeypatch, make, has_served):
    with start(HEALTH) as (site, _master, _backup), monkeypatch.context() as patch:
        if has_served:
            site.run(20)
        serve(patch, make())
        assert "critical" not in set().union(*watch(site, 120))


@pytest.mark.parametrize(
    ("ports", "code"),
    [([80] * 3, "not-served"), ([80], "client-port-unknown"), ([80] * 3 + [8443] * 9, "client-port-unknown")],
    ids=["its clients are refused", "a scanner", "most clients use another port"],
)
def test_a_proxy_that_listens_only_on_loopback(monkeypatch, ports, code):
    monkeypatch.setattr(Host, "is_bound_to_localhost", True)
    with start(HEALTH) as (site, master, _backup):
        master.listeners = [("127.0.0.1", 80), ("0.0.0.0", 8443)]
        master.arrivals = {packets.Flow(packets.TCP, b"", number, b"", port) for number, port in enumerate(ports)}
        site.run(50)
        assert master.list_problems() == [code]
