# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sabotage of test_sabotage_status.py with the README's service, while clients send five requests a second.

Each case gets a new site with only the forwarding method that it breaks.
"""

from __future__ import annotations

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import pytest
from netns import wait
from plays import VIPS
from routed_site import RECOMMENDED, SERVICES, Site
from sabotage import CASES, YIELDS, apply

pytestmark = pytest.mark.uml(limit=1800, mem="1200M")

SITES, WATCH_TIME, INTERVAL = 4, 100, 0.2
UNSEEN = ("master-drops-the-clients", "router-neighbour-entry")
"""No packet of a client reaches IPVS, which looks like a site without traffic."""
AVOIDED = (
    "server-input-DR",
    "server-output-TUN",
    "server-tunnel-protocol-TUN",
    "server-blackhole-rule-DR",
    "server-rule-IPv6-TUN",
    "server-rp-filter-TUN",
    "server-lacks-the-VIP-DR",
    "tunnel-down-TUN",
    "listener-on-its-own-address-DR",
)
"""One server completes no handshake at the VIP, so the master ends the outage by giving it weight 0."""
STREAKS = (
    "server-bypasses-gateway-NAT",
    "master-rule-NAT",
    "server-default-route-DR",
    "server-ttl-NAT",
    "neighbour-gateway-NAT",
    "neighbour-router-IPv6-DR",
    "server-route-to-the-clients",
)
"""The responses of one server get lost. wlc gives it one client a minute, and six in a row have to fail."""
STREAK_TIME = 540


class Trial(NamedTuple):
    critical: list
    warnings: list
    seconds: float
    served: list


def is_probed(site, service):
    try:
        return site.read_states("d1").get(service) == "served"
    except OSError:  # several sites start on one processor
        return False


def try_case(number, name):
    method = next((method for method in VIPS if name.endswith(method)), "DR")
    families = (4, 6) if "IPv6" in name else (4,)
    service = next(service for service, (vip, _source) in SERVICES.items() if vip == VIPS[method][families[-1]])
    with contextlib.closing(Site(f"c{number}")) as site, ThreadPoolExecutor(20) as clients:
        site.start_pair(methods=[method], families=families, settings=RECOMMENDED)
        assert wait(lambda: is_probed(site, service), 60, 2) is not None
        apply(site, name, is_repair=False)
        began, requests, critical = time.monotonic(), [], []
        while not critical and time.monotonic() < began + (STREAK_TIME if name in STREAKS else WATCH_TIME):
            for _request in range(10):
                requests.append(clients.submit(site.request, service))
                time.sleep(INTERVAL)
            critical = site.list_critical("d1")
        if critical not in ([], ["not-served"]):
            print(site.locate("d1", "log").read_text())
        seconds, warnings = time.monotonic() - began, site.list_problems("d1", "warning")
        return Trial(critical, warnings, seconds, [request.result() for request in requests])


@pytest.fixture(scope="module")
def trials(request):
    names = [item.callspec.params["name"] for item in request.session.items]
    with ThreadPoolExecutor(SITES) as threads:
        yield {name: threads.submit(try_case, number, name) for number, name in enumerate(names)}


@pytest.mark.parametrize("name", CASES)
def test_the_master_is_critical_exactly_when_it_can_see_clients_fail(trials, name):
    trial = trials[name].result()
    served = f"{sum(trial.served)} of {len(trial.served)} served"
    print(f"{name}: {trial.critical} and {trial.warnings} after {trial.seconds:.0f} s; {served}")
    if name not in YIELDS:
        assert all(trial.served) != CASES[name].fails
    if name in AVOIDED:
        assert "path-broken" in trial.warnings
        assert all(trial.served[len(trial.served) // 2 :])
    is_reported = CASES[name].fails and name not in UNSEEN + AVOIDED
    assert trial.critical == (["forwarding-off" if name in YIELDS else "not-served"] if is_reported else [])
