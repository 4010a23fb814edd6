# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A master's requests and its health checks have one source address, so they share a server's rate limit."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.dialogue import Dialogue
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import HANDSHAKE, HTTP
from test_probes_of_directors import ALARM, LOST, QUIET, R2, SERVED, WEB, pair, read  # noqa: F401

from lvs_agent.measure import host_io
from lvs_agent.measure.plan import plan_probes
from lvs_agent.peers.ability import Health

CHECK = "HTTP_GET {;url {;path /;};}"
PROBE = plan_probes(read(check=CHECK)).probes[WEB]


@pytest.fixture
def site(pair):  # noqa: F811
    pair.start(check=CHECK).after(20)
    report_health(pair, Health.SERVES)
    return pair


def report_health(site, health):
    site.directors["d1"].on_health({PROBE.pool_name: health})


def respond(dialogue, status):
    dialogue.on_connected()
    dialogue.on_data(b"HTTP/1.1 %d Status\r\n\r\n" % status)
    return dialogue.outcome


def give_status(site, status, sender="backup", seconds=22):
    """The next round of requests begins within the default time."""
    outcome = respond(Dialogue(PROBE.target["request"]), status)
    if sender == "backup":
        site.outcome = outcome
    else:
        site.direct_outcomes = {R2: outcome}
    site.after(seconds)
    site.outcome, site.direct_outcomes = SERVED, {}


def watch_direct_requests(site, seconds):
    """Return the kinds of request that the master sends meanwhile."""
    site.sent_directly.clear()
    site.after(seconds)
    return {target["request"]["kind"] for batch in site.sent_directly for target in batch}


@pytest.mark.parametrize("sender", ["master", "backup"])
@pytest.mark.parametrize(
    ("status", "health", "kind"),
    [
        (429, Health.SERVES, HANDSHAKE),
        (503, Health.SERVES, HANDSHAKE),
        (503, Health.FLAPPING, HANDSHAKE),  # the requests have already made checks fail
        (503, Health.DOWN, HTTP),
        (500, Health.SERVES, HTTP),
        (404, Health.SERVES, HTTP),
    ],
)
def test_the_master_leaves_a_rate_limit_to_its_checks(site, sender, status, health, kind):
    report_health(site, health)
    give_status(site, status, sender)
    assert watch_direct_requests(site, 45) == {kind}
    assert {target["request"]["kind"] for batch in site.sent for target in batch} == {HTTP}


def test_the_master_sends_no_request_in_the_round_in_which_the_backup_meets_the_limit(site):
    site.outcome = respond(Dialogue(PROBE.target["request"]), 429)
    assert watch_direct_requests(site, 600) == {HANDSHAKE}


@pytest.mark.parametrize("pause", [0, 600, 3600])
def test_the_503_of_a_deploy_hides_a_broken_server_only_briefly(site, pause):
    for _deploy in range(5 if pause else 1):
        site.after(pause)
        give_status(site, 503, seconds=22 if pause == 0 else 30)
    site.direct_outcomes = {R2: respond(Dialogue(PROBE.target["request"]), 500)}
    assert site.after(180) == ALARM


def test_a_limit_that_is_met_again_and_again_is_remembered_for_an_hour_and_across_a_reload(site):
    give_status(site, 429, seconds=600)
    site.directors["d1"].configure(read(check=CHECK))
    assert watch_direct_requests(site, 3500) == {HANDSHAKE}
    site.after(120)
    assert watch_direct_requests(site, 60) == {HTTP}


def test_another_error_of_the_application_lets_the_master_look_for_the_broken_server(site):
    give_status(site, 429, seconds=600)
    give_status(site, 500, seconds=30)
    assert watch_direct_requests(site, 60) == {HTTP}


def test_the_limit_is_forgotten_with_the_check(site):
    give_status(site, 503)
    site.directors["d1"].configure(read(check=""))
    assert watch_direct_requests(site, 60) == {"half-open"}


def test_a_server_with_a_limit_that_loses_the_vip_is_reported(site):
    give_status(site, 429, seconds=600)
    assert site.after(60) == QUIET
    site.direct_outcomes = {R2: LOST}
    assert site.after(60) == ALARM


def test_servers_that_give_503_to_checks_and_clients_are_reported(site):
    report_health(site, Health.FLAPPING)
    site.outcome = respond(Dialogue(PROBE.target["request"]), 503)
    assert site.after(60) == ALARM


class Server:
    """A transport whose first response has this status, and all later ones 200."""

    def __init__(self, status):
        self.statuses = itertools.chain([status], itertools.repeat(200))

    def find_source(self, _target):
        return "192.0.2.2/24"

    def start(self, _target, dialogue):
        respond(dialogue, next(self.statuses))

    def wait(self, _seconds):
        pass

    def close(self):
        pass


@pytest.mark.parametrize(("status", "detail"), [(503, "HTTP status 503"), (429, "HTTP status 429"), (500, "")])
def test_a_backup_reports_a_limit_also_if_its_retry_is_served(monkeypatch, status, detail):
    monkeypatch.setattr(rounds_io, "FIRST_TIMEOUT", 0)
    server = Server(status)
    (measurement,) = rounds_io.measure([{**PROBE.target, "count": 1}], lambda *_round: server, rounds_io.Patience())
    result = host_io.make_result(measurement)
    assert result.outcome == "served"
    assert result.detail == detail
