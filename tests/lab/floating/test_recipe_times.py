# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's recipes for a floating IP with real servers: seconds from the death of the service to the first
answer from the other host, beside keepalived with the usual script every 2 seconds."""

from __future__ import annotations

import os
import signal
from contextlib import closing
from functools import partial

import pytest
from netns import wait
from recipe_clients import Database, ask_proxy, time_failover
from recipes import ADDRESSES, VIP, Site

pytestmark = pytest.mark.netns(limit=600)

SERVICES = {
    "haproxy": ("proxy", Site.start_proxies),
    "nginx": ("proxy", Site.start_nginx),
    "apiserver": ("apiserver", Site.start_proxies),
    "postgresql": ("primary", Site.start_databases),
}


def measure_failover(service, engine, number):
    """(seconds, of which the promotion) after this signal to the service's process group on d1."""
    check, start = SERVICES[service]
    with closing(Site()) as site, closing(Database(VIP, "vip")) as database:
        first, _second = start(site)
        site.start_engines(engine, check)
        ask = database.ask_primary if check == "primary" else partial(ask_proxy, VIP)
        with site.client, closing(Database(ADDRESSES["d2"], "postgres")) as standby:
            times = time_failover(ask, partial(os.killpg, first.pid, number), standby if check == "primary" else None)
        assert wait(lambda: not site.hosts["d1"].has(VIP), 10) is not None
        return times


@pytest.mark.parametrize("service", list(SERVICES))
def test_the_other_host_answers_sooner_than_with_keepalived_and_a_script(service):
    number = signal.SIGQUIT if service == "postgresql" else signal.SIGKILL
    (ours, promotion), (theirs, _promotion) = (
        measure_failover(service, one, number) for one in ("agent", "keepalived")
    )
    print(f"{service}: agent {ours:.2f} s (promotion {promotion:.2f} s), keepalived {theirs:.2f} s", end=", ")
    print(f"load {os.getloadavg()[0]:.1f}")
    assert ours < theirs


@pytest.mark.parametrize("service", ["haproxy", "nginx", "apiserver"])
def test_a_frozen_service_loses_the_address(service):
    print(f"{service}, frozen: agent {measure_failover(service, 'agent', signal.SIGSTOP)[0]:.2f} s")


def test_a_standby_that_cannot_be_checked_differs_from_one_that_works():
    with closing(Site()) as site:
        primary, standby = site.start_databases()
        site.start_engines("agent", "primary")

        def expect(words, codes):
            def is_shown():
                problems = site.status("d2")["problems"]
                return [one["code"] for one in problems] == codes and all(words in one["text"] for one in problems[-1:])

            assert wait(is_shown, 10, 0.2) is not None, site.status("d2")["problems"]

        working, broken = [], ["vrrp-fault", "tracked-unchecked"]
        expect("", working)
        site.sql("d1", "ALTER ROLE vip PASSWORD 'other'")
        expect("cannot be checked (PGSQL_CHECK: login: password authentication failed", broken)
        site.sql("d1", "ALTER ROLE vip PASSWORD 'secret'; REVOKE EXECUTE ON FUNCTION pg_is_in_recovery FROM PUBLIC")
        expect("cannot be checked (PGSQL_CHECK: query: permission denied", broken)
        site.sql("d1", "GRANT EXECUTE ON FUNCTION pg_is_in_recovery TO PUBLIC")
        expect("", working)
        site.hosts["d1"].stop(primary, signal.SIGQUIT)
        expect("query: no row", ["vrrp-fault"])  # no host has the address
        site.hosts["d2"].stop(standby, signal.SIGQUIT)
        expect("cannot be checked (PGSQL_CHECK: Connection refused", broken)
