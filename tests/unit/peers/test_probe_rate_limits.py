# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A master's requests and its health checks have one source address, so they share a server's rate limit."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import HANDSHAKE, HTTP, Outcome
from test_probes_of_directors import ALARM, LOST, QUIET, R2, SERVED, WEB, pair, read  # noqa: F401

from lvs_agent.measure.plan import plan_probes
from lvs_agent.peers.ability import Health

CHECK = "HTTP_GET {;url {;path /;};}"


@pytest.fixture
def site(pair):  # noqa: F811
    pair.start(check=CHECK).after(20)
    report_health(pair, Health.SERVES)
    return pair


def report_health(site, health):
    site.directors["d1"].on_health({plan_probes(read(check=CHECK)).probes[WEB].pool_name: health})


def fail_one_round(site, status, sender="backup"):
    outcome = Outcome("bad-response", f"HTTP status {status}")
    if sender == "backup":
        site.outcome = outcome
    else:
        site.direct_outcomes = {R2: outcome}
    site.after(22)
    assert site.directors["d1"].report()["targets"][WEB]["state"] == "retrying"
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
    ],
)
def test_the_master_leaves_a_rate_limit_to_its_checks(site, sender, status, health, kind):
    report_health(site, health)
    fail_one_round(site, status, sender)
    assert watch_direct_requests(site, 600) == {kind}
    assert {target["request"]["kind"] for batch in site.sent for target in batch} == {HTTP}


def test_the_limit_is_remembered_across_a_reload_and_for_an_hour(site):
    fail_one_round(site, 503)
    site.directors["d1"].configure(read(check=CHECK))
    assert watch_direct_requests(site, 3590) == {HANDSHAKE}
    site.after(20)
    assert watch_direct_requests(site, 60) == {HTTP}


def test_the_limit_is_forgotten_with_the_check(site):
    fail_one_round(site, 503)
    site.directors["d1"].configure(read(check=""))
    assert watch_direct_requests(site, 60) == {"half-open"}


def test_a_server_with_a_limit_that_loses_the_vip_is_reported(site):
    fail_one_round(site, 503)
    assert site.after(60) == QUIET
    site.direct_outcomes = {R2: LOST}
    assert site.after(60) == ALARM


def test_servers_that_give_503_to_checks_and_clients_are_reported(site):
    report_health(site, Health.FLAPPING)
    site.outcome = Outcome("bad-response", "HTTP status 503")
    assert site.after(60) == ALARM
