# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""With bad_response_grace, new clients leave a server as soon as without it, and sticky ones only if the fault lasts."""

import contextlib

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2, R3

GRACE = 4
CHECKS = {"HTTP_GET": "HTTP_GET {\nurl {\npath /\n}", "SMTP_CHECK": "SMTP_CHECK {"}


@contextlib.contextmanager
def start(scheduler="wlc", check="HTTP_GET", pause=1):
    """Yield the site, whose `faults` has the kind of failure by server."""
    service = files.service(80, [R1, R2, R3], "inhibit_on_failure", files.own(f"bad_response_grace {GRACE}"))
    service = service.replace("wrr", scheduler).replace("delay_loop 2", "delay_loop 1")
    service = service.replace("delay_before_retry 1", f"delay_before_retry {pause}")
    with linked_site.start(rest=service.replace("TCP_CHECK {", CHECKS[check]), priorities=(200,), link=None) as site:
        site.faults = {}

        def respond(check):
            kind = site.faults.get(check.endpoint.address)
            return 0.01, Outcome(False, "nonsense", kind=kind) if kind else Outcome(True, "")

        site.directors[0].run_check = respond
        yield site


def read_share(site, address=R1):
    (servers,) = site.directors[0].kernel.destinations.values()
    server = next(server for server in servers.values() if server.address == address)
    return "none" if not server.weight else "sticky clients" if server.upper else "all"


def measure_until(site, share):
    began = site.now
    site.run_until(lambda: read_share(site) == share, step=0.1)
    return site.now - began


@pytest.mark.parametrize("check", CHECKS)
def test_a_short_fault_moves_no_sticky_client(check):
    with start(check=check) as site:
        site.faults[R1] = FailureKind.BAD_RESPONSE
        measure_until(site, "sticky clients")
        site.run(GRACE - 2)
        site.faults.clear()
        seen = set()
        for _step in range(50):
            site.run(0.1)
            seen.add(read_share(site))
        assert seen == {"sticky clients", "all"}
        assert read_share(site) == "all"


@pytest.mark.parametrize("pause", [0.2, 1])
@pytest.mark.parametrize("check", CHECKS)
def test_a_lasting_fault_takes_the_server_out_after_the_grace_time(check, pause):
    with start(check=check, pause=pause) as site:
        site.faults[R1] = FailureKind.BAD_RESPONSE
        measure_until(site, "sticky clients")
        assert measure_until(site, "none") == pytest.approx(GRACE, abs=0.5)


def test_a_queue_that_was_full_for_a_moment_gets_clients_again_at_once():
    with start(pause=0.2) as site:
        site.faults[R1] = FailureKind.BAD_RESPONSE
        measure_until(site, "sticky clients")
        site.faults.clear()
        assert measure_until(site, "all") < 0.55  # one retry, and one look at the checks


@pytest.mark.parametrize("kind", [FailureKind.REFUSED, FailureKind.UNREACHABLE, FailureKind.SILENT])
def test_no_other_failure_gets_a_grace_time(kind):
    with start() as site:
        site.faults[R1] = kind
        assert measure_until(site, "none") < GRACE - 1


def test_a_refusal_ends_the_grace_time():
    with start() as site:
        site.faults[R1] = FailureKind.BAD_RESPONSE
        measure_until(site, "sticky clients")
        site.faults[R1] = FailureKind.REFUSED
        assert measure_until(site, "none") < 1.5


def test_new_clients_go_to_the_last_server_without_errors():
    with start() as site:
        site.faults.update(dict.fromkeys([R1, R2], FailureKind.BAD_RESPONSE))
        site.run(GRACE / 2)
        assert [read_share(site, server) for server in (R1, R2, R3)] == ["sticky clients", "sticky clients", "all"]


@pytest.mark.parametrize(("scheduler", "failing"), [("sh", [R1]), ("wlc", [R1, R2, R3])])
def test_no_limit_is_set_where_new_clients_would_be_refused(scheduler, failing):
    with start(scheduler) as site:
        site.faults.update(dict.fromkeys(failing, FailureKind.BAD_RESPONSE))
        site.run(GRACE)
        assert read_share(site) == "all"


def test_a_rate_limit_brings_no_quick_retry():
    with start(pause=0.2) as site:
        asked = []

        def limit(check):
            asked.extend([site.now] * (check.endpoint.address == R1))
            return 0.01, Outcome(check.endpoint.address != R1, "HTTP status code 429", status=429)

        site.directors[0].run_check = limit
        measure_until(site, "none")
        assert min(later - one for one, later in zip(asked, asked[1:])) >= 1
